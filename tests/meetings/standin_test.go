package meetings

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// ledRoom is a meeting of two users and three professionals, with one more user absent. Under a simple majority the
// professionals win; under a rule that counts the sides they do not.
type ledRoom struct {
	operator, facilitator, standIn *Browser
	users, professionals           []string
	sequence                       uint64
	votes                          int
}

const ledSession, ledItem = Orari + ":s", Orari + ":i"

func (room *ledRoom) send(sender *Browser, commands ...proto.Message) {
	sender.Server.T.Helper()
	for _, command := range commands {
		room.sequence = max(room.sequence, MustCallAs[commandv1.Receipt](sender, command).Sequence)
	}
}

func openLedRoom(t *testing.T) *ledRoom {
	server := StartServer(t, node.Options{})
	room := &ledRoom{operator: server.Operator()}
	room.send(room.operator, &commandv1.FoundWorkspace{Workspace: DSM}, &commandv1.OpenInitiative{Workspace: DSM, Initiative: Orari})

	seats := &commandv1.SeatParticipants{Workspace: DSM, Session: ledSession}
	join := func(side string, grant apiv1.Grant) (*Browser, string) {
		person := server.Browser()
		participant := MustCallAs[apiv1.MeView](person, &apiv1.EnterRequest{
			Secret: room.operator.Invite(grant).Secret, Name: NewID(), Constituency: side, Id: NewID(),
			ConsentsGiven: []string{"capacity_beside_name"},
		}).Memberships[0].Participant

		seats.Seats = append(seats.Seats, &eventv1.ParticipantSeated{Participant: participant})
		if side == "user" {
			room.users = append(room.users, participant)
		} else {
			room.professionals = append(room.professionals, participant)
		}
		return person, participant
	}

	var leader string
	room.facilitator, _ = join("professional", apiv1.Grant_GRANT_FACILITATE)
	room.standIn, leader = join("user", apiv1.Grant_GRANT_TAKE_PART)
	for _, side := range []string{"user", "professional", "professional"} {
		join(side, apiv1.Grant_GRANT_TAKE_PART)
	}

	room.send(room.operator,
		&commandv1.EnrolParticipants{Workspace: DSM, Initiative: Orari, Enrolments: []*commandv1.Enrolment{
			{Ref: ClearText("away"), Constituency: "user"},
		}},
		&commandv1.PrepareSession{Workspace: DSM, Session: ledSession}, &commandv1.ProposeItem{Workspace: DSM, Item: ledItem},
		&commandv1.OpenSession{Workspace: DSM, Session: ledSession}, seats,
		&commandv1.HandOverLead{Workspace: DSM, Session: ledSession, Participant: leader})

	return room
}

// ruleFor returns a valid rule with a method.
func (room *ledRoom) ruleFor(method eventv1.Method) *eventv1.Rule {
	rule := &eventv1.Rule{Method: method}
	switch method {
	case eventv1.Method_METHOD_CONSTITUENCIES:
		rule.Constituencies = []*eventv1.ConstituencyRule{{Of: []string{"user"}}, {Of: []string{"professional"}}}
	case eventv1.Method_METHOD_SOLE:
		rule.Holder = room.professionals[1]
	case eventv1.Method_METHOD_DOTS:
		rule.Dots, rule.Most = 1, 1
	}
	return rule
}

func (room *ledRoom) hold(leader *Browser, charter *eventv1.Charter) *apiv1.DecisionView {
	room.votes++
	id := fmt.Sprint(ledSession, ":d", room.votes)
	write := &commandv1.WriteCharter{Workspace: DSM, Decision: id, Charter: charter}
	cast := &commandv1.CastBallots{Workspace: DSM, Decision: id}

	amongOptions := decision.AmongOptions(charter.Rule.GetMethod())
	if amongOptions {
		write.Options = []*commandv1.Option{{Id: "a", Title: ClearText("A")}, {Id: "b", Title: ClearText("B")}}
	}
	add := func(voters []string, choice eventv1.Choice, option string) {
		for _, voter := range voters {
			ballot := &eventv1.BallotCast{Participant: voter, Choice: choice}
			if amongOptions {
				ballot.Choice, ballot.Selection = 0, &eventv1.Selection{Marks: []*eventv1.Mark{{Option: option, Number: 1}}}
			}
			cast.Ballots = append(cast.Ballots, ballot)
		}
	}
	add(room.professionals, eventv1.Choice_CHOICE_FOR, "a")
	add(room.users, eventv1.Choice_CHOICE_AGAINST, "b")

	room.send(leader, &commandv1.PoseDecision{Workspace: DSM, Decision: id, Item: ledItem, Question: ClearText("Q")},
		write, &commandv1.OpenVoting{Workspace: DSM, Decision: id})
	room.send(room.operator, cast)
	room.send(leader, &commandv1.CloseVoting{Workspace: DSM, Decision: id})

	view := MustCallAs[apiv1.DecisionView](room.operator, &apiv1.GetDecisionRequest{
		Workspace: DSM, Decision: id, AtLeastSequence: room.sequence,
	})
	return &apiv1.DecisionView{
		Charter: view.Charter, Electors: view.Electors, Outcome: view.Outcome, Count: view.Count, Options: view.Options,
	}
}

func (room *ledRoom) compareLeaders(t *testing.T, what string, method eventv1.Method, charter *eventv1.Charter) {
	t.Helper()
	want, got := room.hold(room.facilitator, charter), room.hold(room.standIn, charter)
	if diff := cmp.Diff(want, got, protocmp.Transform()); diff != "" {
		t.Errorf("%s with %s (-facilitator +stand-in):\n%s", what, method, diff)
	}
	if recorded := got.Charter.Rule.GetMethod(); recorded != method || len(got.Electors) < 5 {
		t.Errorf("%s: recorded %s with %d electors, want %s with at least 5", what, recorded, len(got.Electors), method)
	}
}

// The ways to decide come from the contract, so that a new one cannot be left out.
func TestStandInRecordsTheSameVoteAsAFacilitator(t *testing.T) {
	t.Parallel()

	room := openLedRoom(t)
	here := &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE}
	group := &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_GROUP}

	for number := range eventv1.Method_name {
		method := eventv1.Method(number)
		if method == eventv1.Method_METHOD_UNSPECIFIED || decision.WithoutVote(&eventv1.Rule{Method: method}) {
			continue
		}

		rule := room.ruleFor(method)
		room.compareLeaders(t, "own rule", method, &eventv1.Charter{Rule: rule, Electorate: here})
		if decision.AmongOptions(method) || rule.Holder != "" { // a group's rule has no options and names no person
			continue
		}

		room.send(room.facilitator, &commandv1.SetStandingRule{Workspace: DSM, Initiative: Orari, Rule: rule, Source: ClearText("Statuto")})
		room.compareLeaders(t, "the group's rule", method, &eventv1.Charter{Electorate: group})
	}
}
