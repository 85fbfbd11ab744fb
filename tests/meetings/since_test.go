package meetings

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/domain/decider/decidertest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const shuttleRequest, lockerRequest = notedSession + ":navetta", notedSession + ":armadietti"

// askAndMeetAgain records a request of the group, one of Ada's and a shared task, and opens the next meeting.
func (e *notedMeeting) askAndMeetAgain() {
	e.send(e.devices["Marta"],
		&commandv1.RecordAgreement{
			Workspace: DSM, Decision: shuttleRequest, Item: tripItem, Wording: ClearText("Una navetta"),
			LastWord: eventv1.LastWord_LAST_WORD_ADVICE, Matter: eventv1.Matter_MATTER_SERVICE,
		},
		&commandv1.RecordMemberRequest{
			Workspace: DSM, Decision: lockerRequest, Item: tripItem, Wording: ClearText("Un armadietto"), By: e.ids["Ada"],
		},
		&commandv1.TakeTask{
			Workspace: DSM, Initiative: Orari, Session: notedSession, Item: tripItem, Decision: shuttleRequest,
			Text: ClearText("Scrivere la lettera"), Participant: e.ids["Ada"], Others: []string{e.ids["Piero"]},
		},
		&commandv1.CloseSession{Workspace: DSM, Session: notedSession},
		&commandv1.PrepareSession{Workspace: DSM, Session: nextSession},
		&commandv1.OpenSession{Workspace: DSM, Session: nextSession},
		&commandv1.SeatParticipants{Workspace: DSM, Session: nextSession, Seats: []*eventv1.ParticipantSeated{
			{Participant: e.ids["Marta"]}, {Participant: e.ids["Piero"]},
		}})
}

func answerInPart(reason string) *commandv1.RecordFollowUp {
	return &commandv1.RecordFollowUp{
		Workspace: DSM, Decision: shuttleRequest, InSession: nextSession,
		Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_IN_PART, Reason: ClearText(reason),
	}
}

func TestStandInsReportsAreLinesOfTheMinutes(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.askAndMeetAgain()
	marta, piero := e.devices["Marta"], e.devices["Piero"]
	review := &commandv1.ReviewTask{
		Workspace: DSM, Initiative: Orari, Number: 1, InSession: nextSession, Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_DONE,
	}
	answer := answerInPart("Una al mese, dice Mino")
	if piero.Call(review, &commandv1.Receipt{}) == "" || piero.Call(answer, &commandv1.Receipt{}) == "" {
		t.Fatal("a member's report was accepted, want a refusal")
	}

	e.send(marta, &commandv1.HandOverLead{Workspace: DSM, Session: nextSession, Participant: e.ids["Piero"]})
	e.send(piero, answer, review, &commandv1.AdoptMinutes{
		Workspace: DSM, Session: notedSession, InSession: nextSession, Read: decidertest.LatestMinutes(),
	})
	if answer.InSession = ""; piero.Call(answer, &commandv1.Receipt{}) == "" {
		t.Error("the stand-in's answer outside the meeting was accepted, want a refusal")
	}
	e.send(marta, &commandv1.RecordFollowUp{
		Workspace: DSM, Decision: lockerRequest, Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_NO,
	})
	e.send(piero, &commandv1.CloseSession{Workspace: DSM, Session: nextSession})

	for _, address := range []string{
		"/w/" + DSM + "/s/" + nextSession + "/minutes", "/v1/workspaces/" + DSM + "/sessions/" + nextSession + "/minutes.md",
	} {
		marta.ExpectPage(address, nil, http.StatusOK, "Since last time", "are approved",
			"The answer is yes, in part.", "Una navetta.", "“Una al mese, dice someone” Written down by Piero.", "!Mino",
			"Scrivere la lettera.", "Ada and Piero. Written down by Piero.",
			"The answer is no.", "Un armadietto.", "Request of one member")
	}

	e.devices["Ada"].ExpectPage(groupAddress+"/roles", nil, http.StatusOK, "“Una navetta”", "as written down: “Una al mese")
	e.operator.Evaluator("Eva").ExpectPage(departmentPage, nil, http.StatusOK, "“Una navetta”", "!Una al mese")
	marta.ExpectPage("/w/"+DSM+"/report?initiative="+Orari, nil, http.StatusOK, "“Una navetta”", "!Una al mese")

	// The first minutes were approved after the answer had been written down.
	ExpectTexts(t, "the first minutes", e.minutes()["page"], "Addressed to", "Request of Ada",
		"Ada and Piero.", "!in part", "!The group decided", "!Not decided")
}

func TestApprovedMinutesKeepTheLinesOfStruckOutcomes(t *testing.T) {
	t.Parallel()

	const thirdSession = Orari + ":terzo"
	e := openNotedMeeting(t)
	e.askAndMeetAgain()
	marta := e.devices["Marta"]
	e.send(marta, answerInPart("Una al mese"),
		&commandv1.RecordFollowUp{Workspace: DSM, Decision: lockerRequest, Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_NO},
		&commandv1.AdoptMinutes{
			Workspace: DSM, Session: notedSession, InSession: nextSession, Read: decidertest.LatestMinutes(),
		},
		&commandv1.CloseSession{Workspace: DSM, Session: nextSession},
		&commandv1.PrepareSession{Workspace: DSM, Session: thirdSession},
		&commandv1.OpenSession{Workspace: DSM, Session: thirdSession},
		&commandv1.AdoptMinutes{
			Workspace: DSM, Session: nextSession, InSession: thirdSession, Read: decidertest.LatestMinutes(),
		})
	read := func() string {
		file, _, _ := marta.Page("/v1/workspaces/"+DSM+"/sessions/"+nextSession+"/minutes.md", nil)
		return file
	}

	approved := read()
	ExpectTexts(t, "the approved minutes", approved, "Approved on", "Una navetta", "Una al mese", "Un armadietto")
	e.send(marta, &commandv1.StrikeDecision{Workspace: DSM, Decision: shuttleRequest, Reason: ClearText("Un errore")},
		&commandv1.StrikeDecision{Workspace: DSM, Decision: lockerRequest, Reason: ClearText("Un errore")})
	if d := cmp.Diff(approved, read()); d != "" {
		t.Errorf("the minutes have changed (-approved +now):\n%s", d)
	}
}

func TestReasonLeavesTheGroupAtItsMeetingsClose(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.send(e.operator, &commandv1.SetPublication{Workspace: DSM, Initiative: Orari, Public: true, WithPast: true})
	e.askAndMeetAgain()
	e.send(e.devices["Marta"], answerInPart("Una al mese, dice Ada"))
	published := func(text string) (page string) {
		Until(t, "the public page has "+text, func() bool {
			page, _, _ = e.server.Browser().Page("/public/"+DSM, nil)
			return strings.Contains(page, text)
		})
		return page
	}

	ExpectTexts(t, "the public page during the meeting", published("Una navetta"), "!Una al mese")
	e.send(e.devices["Marta"], &commandv1.CloseSession{Workspace: DSM, Session: nextSession})
	published("Una al mese, dice […]")
}

func TestManagementsMemberIsOfferedAnEarlierRequest(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.askAndMeetAgain()
	e.send(e.devices["Marta"],
		&commandv1.RecordFollowUp{Workspace: DSM, Decision: shuttleRequest, Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_SENT},
		&commandv1.NameManagement{Workspace: DSM, Initiative: Orari, Participant: new(e.ids["Piero"])})

	page := func(id string) string { return "/w/" + DSM + "/d/" + id + "/page" }
	e.devices["Piero"].ExpectPage(page(shuttleRequest), nil, http.StatusOK, "Answer for management")
	e.devices["Piero"].ExpectPage(page(lockerRequest), nil, http.StatusOK, "!Answer for management") // it is unsent
	e.devices["Ada"].ExpectPage(page(shuttleRequest), nil, http.StatusOK, "!Answer for management")
}

func TestSharedTaskKeepsItsWordsAfterAnErasure(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.askAndMeetAgain()
	erase := func(name string) *apiv1.TaskView {
		MustCallAs[apiv1.ForgetPersonResponse](e.operator, &apiv1.ForgetPersonRequest{
			Workspace: DSM, Initiative: Orari, Participant: e.ids[name], Reason: "Chiesto", AtOnce: true,
		})
		Until(t, name+" is erased", func() bool { return FindParticipant(e.operator.Initiative(), e.ids[name]).Forgotten })
		return e.room(e.devices["Marta"]).Tasks[0]
	}

	if task := erase("Ada"); task.Text != "Scrivere la lettera" || task.Participant != e.ids["Piero"] {
		t.Errorf("task = %v, want Piero's, with its text", task)
	}
	erase("Piero")
	Until(t, "the text is destroyed", func() bool { return e.room(e.devices["Marta"]).Tasks[0].Text == "" })
}
