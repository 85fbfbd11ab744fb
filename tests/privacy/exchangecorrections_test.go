package privacy

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// A reader who keeps what she read before a correction must learn no secret from what she reads after it.

func handsOn(id string, against ...string) *commandv1.RecordAgreement {
	return &commandv1.RecordAgreement{
		Workspace: exchangeWorkspace, Decision: id, Item: exchangeItem, Wording: ClearText("Apriamo."),
		LastWord: eventv1.LastWord_LAST_WORD_GROUP, Hands: &commandv1.ShowOfHands{Against: against, ByMajority: true},
	}
}

func presenceIn(id, person string, isPresent bool) *commandv1.CorrectAttendance {
	_, session, _ := decision.Split(id)
	c := &commandv1.CorrectAttendance{
		Workspace: exchangeWorkspace, Session: session, Present: []string{person},
		ByOutcome: &commandv1.PresenceByOutcome{Participant: person},
	}
	c.ByOutcome.Outcomes = []*commandv1.PresenceInOutcome{{Decision: id, Present: isPresent, Choice: eventv1.Choice_CHOICE_FOR}}
	return c
}

// compareCorrectedBallots holds two shows of hands in which one of the two people is against. The second person is then
// taken out of one in the meeting, and said to have abstained in the other after the close. Either changes the totals by
// her ballot. She also confirms an agreement on one server and denies it on the other, before it becomes one person's
// request.
func (g *preparedGroup) compareCorrectedBallots(t *testing.T) {
	early, late, people := exchangeDecisions[0], exchangeDecisions[1], g.people
	agreed := handsOn(exchangeDecisions[2])
	agreed.Hands = nil

	var servers [2]*exchangeServer
	for i, dissenter := range []string{people[firstPerson], people[secondPerson]} {
		servers[i] = startFromCopy(t, g.options)
		servers[i].group = g
		servers[i].discuss(drawSecrets(0, len(people)))
		servers[i].asFacilitator(handsOn(early, dissenter, people[3], people[4]), handsOn(late, dissenter, people[3], people[4]))
		servers[i].asFacilitator(proto.Clone(agreed)) // sealing modifies a command
		servers[i].as(people[secondPerson], &commandv1.AnswerAgreement{
			Workspace: exchangeWorkspace, Decision: agreed.Decision, Participant: people[secondPerson],
			Answer: ClearText(decision.AnswerText(people[secondPerson], i == 0)),
		})
	}
	compare := func(when string, readers ...string) (read string) {
		for _, srv := range servers {
			srv.AwaitViews()
		}
		for _, reader := range readers {
			first := servers[0].readAbout(reader, early, late, agreed.Decision)
			expectSameReading(t, reader+" "+when, first, servers[1].readAbout(reader, early, late, agreed.Decision))
			read += strings.Join(slices.Collect(maps.Values(first)), "\n")
		}
		return read
	}

	compare("before the corrections", "evaluator")
	for _, srv := range servers {
		srv.asFacilitator(presenceIn(early, people[secondPerson], false),
			&commandv1.CloseSession{Workspace: exchangeWorkspace, Session: exchangeSession})
		srv.AwaitEntries(srv.Subscribe(`{}`).Token, 3)

		abstention := presenceIn(late, people[secondPerson], true)
		abstention.ByOutcome.Outcomes[0].Choice = eventv1.Choice_CHOICE_ABSTAIN
		srv.asFacilitator(abstention)
		srv.AwaitEntries(srv.Subscribe(`{}`).Token, 4)
		srv.asFacilitator(&commandv1.RecordMemberRequest{
			Workspace: exchangeWorkspace, Decision: agreed.Decision, Item: exchangeItem, Wording: ClearText("Apriamo."), Corrects: true,
		})
		srv.AwaitEntries(srv.Subscribe(`{}`).Token, 5)
	}

	read := compare("after the corrections", "evaluator", "public", "association")
	for _, mark := range []string{"outcome_changed", "The count was corrected.", "Was a decision of the group."} {
		if !strings.Contains(read, mark) {
			t.Errorf("no compared response has %q", mark)
		}
	}
	if first, second := servers[0].marks(), servers[1].marks(); len(first.LateChanges) == 0 || !proto.Equal(first, second) {
		t.Errorf("the group reads the marks %v and %v, want the same, whatever the ballot was", first, second)
	}
}

func (srv *exchangeServer) marks() *apiv1.SessionView {
	view := MustCallAs[apiv1.SessionView](srv.Operator(), &apiv1.GetSessionRequest{Workspace: exchangeWorkspace, Session: exchangeSession})
	return &apiv1.SessionView{LateChanges: view.LateChanges}
}
