package meetings

import (
	"net/http"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

func TestOutcomeAdoptsOnlyChosenPassages(t *testing.T) {
	t.Parallel()

	const rules, silence = Orari + ":regole", "Silenzio dopo le 22"
	const open, agreed = eventv1.PassageStatus_PASSAGE_STATUS_OPEN, eventv1.PassageStatus_PASSAGE_STATUS_AGREED
	e := openNotedMeeting(t)
	marta, ada := e.devices["Marta"], e.ids["Ada"]
	e.send(marta, &commandv1.CreateJointDocument{Workspace: DSM, Jointdocument: rules, Title: ClearText("Regole")})
	e.send(e.devices["Ada"],
		&commandv1.WritePassage{Workspace: DSM, Jointdocument: rules, By: ada, Text: ClearText(silence)},
		&commandv1.TablePassage{Workspace: DSM, Jointdocument: rules, By: ada, Passage: 1, Item: tripItem, Objection: ClearText("No.")})

	agreement := func(wording string, texts ...uint32) *commandv1.RecordAgreement {
		c := e.showOfHands(wording)
		c.Hands, c.Passages = nil, &eventv1.ChosenPassages{}
		for _, number := range texts {
			c.Passages.Texts = append(c.Passages.Texts, &eventv1.ChosenPassage{Jointdocument: rules, Number: number})
		}
		return c
	}
	expect := func(version uint32, want eventv1.PassageStatus, inMinutes ...string) *apiv1.JointDocumentView {
		t.Helper()
		document := MustCallAs[apiv1.ListJointDocumentsResponse](marta,
			&apiv1.ListJointDocumentsRequest{Workspace: DSM, Jointdocument: rules, Version: version}).Documents[0]
		if got := document.Passages[0].Status; got != want {
			t.Errorf("the passage is %v, want %v", got, want)
		}
		marta.ExpectPage(notedMinutes, nil, http.StatusOK, inMinutes...)
		return document
	}

	ExpectCode(t, "a text that no one wrote", marta.Call(agreement("Sì.", 2), &commandv1.Receipt{}), "jointdocument/passage-unknown")
	e.send(marta, agreement("Togliamo la regola."))
	if !expect(0, open, "Togliamo la regola.", "!"+silence).Passages[0].Disputed {
		t.Error("an outcome that left the passage aside ended the objection")
	}

	typo := correcting(agreement("Teniamo la regola."))
	typo.Passages = nil
	e.send(marta, correcting(agreement("Tenamo la regola.", 1)), typo)
	draft := expect(0, agreed, "Teniamo la regola.", "Text of the joint document:", silence)

	e.send(marta, &commandv1.PublishVersion{Workspace: DSM, Jointdocument: rules, Change: draft.Change})
	expect(1, agreed)
	e.send(marta, correcting(agreement("Togliamo la regola.")))
	expect(1, open, "!"+silence)

	// The sheet showed the first text, and its entry arrives after an edit.
	e.send(e.devices["Ada"], &commandv1.WritePassage{
		Workspace: DSM, Jointdocument: rules, By: ada, Passage: 1, Replaces: []uint32{1}, Text: ClearText("Mai rumore"),
	})
	late, ofProgram := agreement("Va bene così.", 1), agreement("Approvato.")
	late.Decision, ofProgram.Decision, ofProgram.Passages = agreementID(1), agreementID(2), nil
	e.send(marta, late)
	expect(0, open, silence, "!Mai rumore")
	e.send(marta, ofProgram)
	expect(0, agreed, "Mai rumore")
}
