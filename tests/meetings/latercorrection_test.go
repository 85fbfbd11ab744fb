package meetings

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"tavolo/pkg/domain/decider/decidertest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

func (e *notedMeeting) laterNotesIn(session string) string {
	view := MustCallAs[apiv1.SessionView](e.devices["Marta"],
		&apiv1.GetSessionRequest{Workspace: DSM, Session: session, AtLeastSequence: e.sequence})

	var words strings.Builder
	for _, notes := range view.LaterNotes {
		for _, paragraph := range notes.Paragraphs {
			for _, part := range paragraph.Parts {
				words.WriteString(part.Text)
			}
		}
	}
	return words.String()
}

func TestACorrectionFollowsApprovedMinutesEverywhere(t *testing.T) {
	t.Parallel()

	const (
		minutes, file = "/w/" + DSM + "/s/" + notedSession + "/minutes", "/v1/workspaces/" + DSM + "/sessions/" + notedSession
		form          = minutes + "/correction"
		decision      = "/w/" + DSM + "/d/" + notedSession + ":gita"
		third, fourth = Orari + ":terza", Orari + ":quarta"
	)
	e := openNotedMeeting(t)
	marta, mino := e.devices["Marta"], e.devices["Mino"]
	begin := func(session string) {
		e.send(marta, &commandv1.PrepareSession{Workspace: DSM, Session: session}, &commandv1.OpenSession{Workspace: DSM, Session: session})
	}
	correction := func(text, found string, dismissed ...string) url.Values {
		return url.Values{"command": {NewID()}, "text": {text}, "found": {found}, "dismissed": dismissed}
	}

	e.send(marta, takeNotes("Il pulmino costa 180 euro."), &commandv1.RecordAgreement{
		Workspace: DSM, Decision: notedSession + ":gita", Item: tripItem, Wording: ClearText("Si va al lago."),
		LastWord: eventv1.LastWord_LAST_WORD_GROUP,
	}, &commandv1.CloseSession{Workspace: DSM, Session: notedSession})
	marta.ExpectPage(form, correction("Sono 160.", ""), http.StatusConflict, "not approved yet", "Sono 160.")
	marta.ExpectPage(decision+"/change", nil, http.StatusOK, "Correct notes", "!Add a correction")

	begin(nextEvening)
	e.send(marta, &commandv1.AdoptMinutes{
		Workspace: DSM, Session: notedSession, InSession: nextEvening, Read: decidertest.LatestMinutes(),
	})
	marta.ExpectPage(decision+"/change", nil, http.StatusOK, "Add a correction")
	mino.ExpectPage(decision+"/change", nil, http.StatusOK, "what else you can do", "!Add a correction")
	mino.ExpectPage(minutes, nil, http.StatusOK, "Is something wrong?", "!Add a correction")
	mino.ExpectPage(decision, nil, http.StatusOK, "!later note")
	mino.ExpectPage(form, correction("Sono 10.", ""), http.StatusForbidden, "Tell the facilitator")

	const text = "Sono 160 euro, dice Olga Verdi.\r\nPaga Ada, in via Mino."
	marta.ExpectPage(form, correction("Piero dice 160.", "Piero"), http.StatusUnprocessableEntity, "be quoted", "Piero dice 160.")
	marta.ExpectPage(form, correction(text, ""), http.StatusUnprocessableEntity, "Not saved yet", "Sono 160")
	if body, _, status := marta.Page(form, correction(text, "Olga Verdi\nAda\nMino", "Mino")); status >= http.StatusBadRequest {
		t.Fatalf("save the correction: got status %d:\n%s", status, body)
	}

	e.send(marta, &commandv1.CloseSession{Workspace: DSM, Session: nextEvening})
	begin(third)
	for _, address := range []string{minutes, minutes + "/large", file + "/minutes-only.md"} {
		mino.ExpectPage(address, nil, http.StatusOK, "180 euro", "160 euro", "Paga Ada, in via Mino", "!Olga", "!Verdi")
	}
	mino.ExpectPage(minutes+"/outside", nil, http.StatusOK, "!160 euro")
	mino.ExpectPage(decision, nil, http.StatusOK, "later note", "!contested")
	if got, want := e.laterNotesIn(third), "Sono 160 euro, dice .Paga Ada, in via Mino."; got != want {
		t.Errorf("in the next meeting: got %q, want %q", got, want)
	}

	MustCallAs[apiv1.ForgetPersonResponse](e.operator, &apiv1.ForgetPersonRequest{
		Workspace: DSM, Initiative: Orari, Participant: e.ids["Ada"], Reason: "Chiesto", AtOnce: true,
	})
	Until(t, "Ada's name has gone", func() bool { return !strings.Contains(e.laterNotesIn(third), "Ada") })
	mino.ExpectPage(file+"/minutes-only.md", nil, http.StatusOK, "160 euro", "!Paga Ada")

	e.send(marta, &commandv1.CloseSession{Workspace: DSM, Session: third})
	begin(fourth)
	if got := e.laterNotesIn(fourth); got != "" {
		t.Errorf("in the meeting after the next: got %q, want nothing", got)
	}
}

func TestACorrectionKnowsTheRefusalOfAMergedSeat(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta := e.devices["Marta"]
	e.listAgain("Piero", "Pierino")
	e.send(marta, &commandv1.CloseSession{Workspace: DSM, Session: notedSession},
		&commandv1.PrepareSession{Workspace: DSM, Session: nextEvening}, &commandv1.OpenSession{Workspace: DSM, Session: nextEvening},
		&commandv1.AdoptMinutes{
			Workspace: DSM, Session: notedSession, InSession: nextEvening, Read: decidertest.LatestMinutes(),
		})

	form := url.Values{"command": {NewID()}, "text": {"Pierino dice 160."}, "found": {"Pierino"}}
	marta.ExpectPage("/w/"+DSM+"/s/"+notedSession+"/minutes/correction", form, http.StatusUnprocessableEntity, "be quoted")
}

func TestApprovalFormApprovesTheVersionOfItsPage(t *testing.T) {
	t.Parallel()

	const address = "/w/" + DSM + "/s/" + nextEvening + "/approval"
	e := openNotedMeeting(t)
	marta := e.devices["Marta"]
	e.send(marta, &commandv1.CloseSession{Workspace: DSM, Session: notedSession},
		&commandv1.PrepareSession{Workspace: DSM, Session: nextEvening},
		&commandv1.OpenSession{Workspace: DSM, Session: nextEvening})
	versionField := regexp.MustCompile(`name="initial"[^>]* value="(\d+)"`)
	openForm := func() url.Values {
		version := versionField.FindStringSubmatch(marta.ExpectPage(address, nil, http.StatusOK))
		if version == nil {
			t.Fatal("the form names no version, want one")
		}
		return url.Values{"command": {NewID()}, "do": {"adopt-minutes"}, "who": {notedSession}, "initial": {version[1]}}
	}

	outdated := openForm()
	e.send(marta, takeNotes("Il pulmino costa 180 euro."))
	marta.ExpectPage(address, outdated, http.StatusOK, "The approval does not count")
	marta.ExpectPage(address, openForm(), http.StatusOK, "Approved on", "!The approval does not count")
}
