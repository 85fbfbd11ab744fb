package aggregate_test

import (
	"slices"
	"testing"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	endGroup    = &commandv1.EndInitiative{Workspace: "dsm", Initiative: "csm", Reason: reason, Sessions: []string{s1}}
	reopenGroup = &commandv1.ReopenInitiative{Workspace: "dsm", Initiative: "csm"}
)

func TestGroupEndsOnlyWhenNothingRuns(t *testing.T) {
	t.Parallel()

	ledger := newMeeting(t)
	ledger.accept(t, charterForManagement("p1", 10), openVoting, castOne)
	ledger.when(t, endGroup).Refused("initiative/end-with-meeting")
	ledger.accept(t, &commandv1.CloseSession{Workspace: "dsm", Session: s1})
	ledger.when(t, endGroup).Refused("initiative/end-with-vote")
	ledger.accept(t, closeVoting)
	ledger.when(t, &commandv1.EndInitiative{Workspace: "dsm", Initiative: "csm"}).Refused("initiative/end-without-reason")

	ledger.accept(t, endGroup)
	ledger.when(t, report("", yes)).Refused("initiative/ended")
	ledger.accept(t, reopenGroup, report("", yes))
}

func TestManagementAnswersAnEndedGroup(t *testing.T) {
	t.Parallel()

	e := closedEvening(t, agreement(groupAdvises))
	e.must(letterWith("a", "secret", d1), &commandv1.EndInitiative{Workspace: "dsm", Initiative: "csm", Reason: reason})
	e.try(t, answer(true, nil, "")).Refused("initiative/ended")
	e.try(t, byLink(yes, "guessed")).Refused("initiative/ended")

	e.must(byLink(yes, "secret"))
	e.wantLabel(decision.LabelAccepted)
	e.must(byMember("", &commandv1.TakeBackStep{Workspace: "dsm", Decision: d1, Sequence: e.history(d1).Answer.Seq, Link: "secret"}))
	e.wantLabel(decision.LabelWaiting)
}

func TestGroupEndsOnlyWhenItAsksNothing(t *testing.T) {
	t.Parallel()

	ledger := newMeeting(t)
	ledger.accept(t,
		&commandv1.CloseSession{Workspace: "dsm", Session: s1},
		&commandv1.PrepareSession{Workspace: "dsm", Session: "csm:next"},
		&commandv1.OpenQuestionnaire{
			Workspace: "dsm", Questionnaire: "csm:q1", Title: reason, Questions: questions, ClosesAt: tomorrow,
			Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, Respondents: eventv1.Respondents_RESPONDENTS_LISTED,
			Recipients: &commandv1.NewRecipients{Participants: []string{"u1"}},
		})

	end := &commandv1.EndInitiative{Workspace: "dsm", Initiative: "csm", Reason: reason, Sessions: []string{"csm:next"}}
	ledger.when(t, end).Refused("initiative/end-with-planned-meeting")
	end.Questionnaires = []string{"csm:q1"}
	ledger.when(t, end).Refused("initiative/end-with-questionnaire")
}

// The tour has every command of the contract. Each is tried on a copy of the ledger in which the group has just ended.
func TestEndedGroupAcceptsOnlyPersonalRights(t *testing.T) {
	t.Parallel()

	mayChange := []string{
		"ReopenInitiative", "SetPublication", "PublishPlaces", "RevokeLetterLink",
		"StateConsents", "NameParticipant", "ChooseTutor", "WithdrawContribution", "HideContribution", "WithdrawDocument",
		"HideDocument", "DeleteAnswerText", "ForgetParticipant", "ForgetContribution", "ForgetDocument", "ForgetAnswers",
		"ForgetNotes", "EndMembership", "ResumeMembership", "ConfirmPerson", "MergeSeats", "SplitSeats",
		"RecordVisit", "WithdrawVisit", "ForgetWording",
	}

	ledger, refused := newTestLedger(), 0
	end := decidertest.Command(&commandv1.EndInitiative{Workspace: "dsm", Initiative: "csm", Reason: reason})
	for _, body := range tour {
		cmd, ended := decidertest.Command(body), ledger.clone()
		if ended.execute(end) == nil && cmd.Actor.GetCapacity() != eventv1.Capacity_CAPACITY_CLERK {
			key, events, err := ended.decide(cmd)
			name := string(cmd.ProtoReflect().WhichOneof(cmd.ProtoReflect().Descriptor().Oneofs().ByName("of")).Message().Name())
			switch isRefused := decider.CodeOf(err) == "initiative/ended"; {
			case isRefused && slices.Contains(mayChange, name):
				t.Errorf("an ended group refuses %s", name)
			case isRefused:
				refused++
			case name == "AnswerConfirmation", name == "TakeBackStep": // see TestManagementAnswersAnEndedGroup
			case len(events) > 0 && key.Kind != aggregate.Workspace && !slices.Contains(mayChange, name):
				t.Errorf("%s changes an ended group", name)
			}
		}
		ledger.accept(t, body)
	}

	if refused < len(tour)/2 {
		t.Errorf("an ended group refused %d of %d commands, want most", refused, len(tour))
	}
}
