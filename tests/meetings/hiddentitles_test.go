package meetings

import (
	"net/http"
	"strings"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

func TestHiddenAndErasedNamesTakeTheirTitles(t *testing.T) {
	t.Parallel()

	const (
		typed    = "La dott.ssa Gallotti risponde. Lo chiediamo al sig. Bassi. De Santis chiede una sala. La proposta di Anna."
		withGaps = "[…] risponde. Lo chiediamo a […]. […] chiede una sala. La proposta di […]."
		inWords  = "Una persona risponde. Lo chiediamo a una persona. Una persona chiede una sala. La proposta di una persona."
	)
	e := openNotedMeeting(t)
	marta, hidden := e.devices["Marta"], []string{"Anna Gallotti", "Ugo Bassi", "Ivo De Santis"}
	for _, name := range hidden {
		e.enter(apiv1.Grant_GRANT_TAKE_PART, &apiv1.EnterRequest{Name: name, ConsentsRefused: []string{"name_in_minutes"}})
	}
	e.send(e.operator, &commandv1.SetPublication{Workspace: DSM, Initiative: Orari, Public: true, WithPast: true})
	e.agreeOn("Deciso. " + typed)
	e.send(marta, takeNotes("Detto. "+typed),
		&commandv1.DescribeItem{Workspace: DSM, Item: tripItem, Title: ClearText("Sig. Bassi")},
		&commandv1.CloseSession{Workspace: DSM, Session: notedSession})

	expectEverywhere := func() {
		t.Helper()
		ExpectTexts(t, "the room", jsonOf(e.room(marta)), "Deciso. "+withGaps)
		ExpectTexts(t, "the operator's view", jsonOf(e.room(e.operator)), "Deciso. "+withGaps)
		marta.ExpectPage("/w/"+DSM+"/s/"+notedSession+"/minutes?lang=it", nil, http.StatusOK, "Deciso. "+inWords, "Detto. "+inWords)
		Until(t, "the public page has the wording", func() bool {
			body, _, _ := e.server.Browser().Page("/public/"+DSM, nil)
			return strings.Contains(body, "Deciso. "+withGaps)
		})

		file := e.exported(notedSession)
		ExpectTexts(t, "the minutes file", file, "Deciso. "+withGaps, "Detto. "+withGaps)
		if receipt := e.importFile("verbale.json", file); receipt.Commits != 0 {
			t.Errorf("importing the export made %d commits, want none", receipt.Commits)
		}
	}

	expectEverywhere()
	for _, name := range hidden {
		MustCallAs[apiv1.ForgetPersonResponse](e.operator, &apiv1.ForgetPersonRequest{
			Workspace: DSM, Initiative: Orari, Participant: e.ids[name], Reason: "Chiesto", AtOnce: true,
		})
		Until(t, name+" is erased", func() bool { return FindParticipant(e.operator.Initiative(), e.ids[name]).Forgotten })
	}
	expectEverywhere()
}

func TestCorrectedAndCopiedGapsKeepTheirTitles(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta := e.devices["Marta"]
	e.send(marta,
		&commandv1.DescribeItem{Workspace: DSM, Item: tripItem, Title: ClearText("La gita della dott.ssa Olga")},
		&commandv1.DescribeItem{Workspace: DSM, Item: tripItem, Title: ClearText("La festa di […]")})
	e.agreeOn("La festa di […] si fa")

	e.allowOlgasName()
	ExpectTexts(t, "the room", jsonOf(e.room(marta)), `"La festa della dott.ssa Olga"`, "La festa della dott.ssa Olga si fa")
}
