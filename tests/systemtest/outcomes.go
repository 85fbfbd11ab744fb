package systemtest

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Way is how a meeting reaches an outcome.
type Way string

// The values of Way.
const (
	ByVote       Way = "vote"
	VotedRequest Way = "request by vote"
	ByHands      Way = "show of hands"
	ByAgreement  Way = "agreement"
	ByOthers     Way = "decision of others"
	ByOneMember  Way = "one member's request"
)

// HasBallots reports whether people are for or against in such an outcome.
func (w Way) HasBallots() bool { return w == ByVote || w == VotedRequest || w == ByHands }

// Outcome is the only outcome of a closed meeting of the group "casa".
type Outcome struct {
	Workspace, Group, Session, Item, ID string
	// People came to the meeting. Absent was expected, and did not.
	People []string
	Absent string
	// Against are among People, and count only where the way has ballots.
	Against []string

	srv *MeetingServer
}

// NewOutcome names the nth meeting and its outcome, and records nothing yet. The last of people is absent.
func (srv *MeetingServer) NewOutcome(n int, people, against []string) Outcome {
	session := fmt.Sprint("casa:incontro-", n)
	return Outcome{
		Workspace: srv.Room.Workspace, Group: "casa", Session: session, Item: fmt.Sprint("casa:tema-", n), ID: session + ":esito",
		People: people[:len(people)-1], Absent: people[len(people)-1], Against: against, srv: srv,
	}
}

// Reach holds and closes the meeting.
func (o Outcome) Reach(way Way) {
	o.srv.T.Helper()

	seats := []*eventv1.ParticipantSeated{{Participant: o.Absent, Absent: true}}
	for _, person := range o.People {
		seats = append(seats, &eventv1.ParticipantSeated{Participant: person})
	}
	opening := []proto.Message{
		&commandv1.PrepareSession{Workspace: o.Workspace, Session: o.Session, Title: ClearText("Incontro")},
		&commandv1.OpenSession{Workspace: o.Workspace, Session: o.Session},
		&commandv1.SeatParticipants{Workspace: o.Workspace, Session: o.Session, Seats: seats},
		&commandv1.ProposeItem{Workspace: o.Workspace, Item: o.Item, Title: ClearText("Il sabato")},
		&commandv1.AdmitItem{Workspace: o.Workspace, Item: o.Item, Reason: ClearText("Riguarda tutti.")},
		&commandv1.SetAgenda{Workspace: o.Workspace, Session: o.Session, Items: []string{o.Item}},
	}
	for _, command := range slices.Concat(opening, o.deciding(way), []proto.Message{o.close()}) {
		if err := o.srv.tryAs(facilitator, command); err != nil {
			o.srv.T.Fatalf("%s, %T: %v", way, command, err)
		}
	}
}

func (o Outcome) deciding(way Way) []proto.Message {
	const wording = "Apriamo il sabato."
	switch way {
	case ByHands:
		return []proto.Message{o.hands(wording, o.Against...)}
	case ByAgreement:
		return []proto.Message{o.agreement(wording)}
	case ByOthers:
		return []proto.Message{o.outside(wording, commandv1.Hearing_HEARING_HEARD_FIRST)}
	case ByOneMember:
		return []proto.Message{o.memberRequest(wording)}
	case VotedRequest:
		return o.vote(wording, eventv1.Ratification_RATIFICATION_MERIT)
	}
	return o.vote(wording, eventv1.Ratification_RATIFICATION_NONE)
}

func (o Outcome) vote(wording string, ratification eventv1.Ratification) []proto.Message {
	ballots := &commandv1.CastBallots{Workspace: o.Workspace, Decision: o.ID}
	var electors []*eventv1.Elector
	for _, person := range o.People {
		choice := eventv1.Choice_CHOICE_FOR
		if slices.Contains(o.Against, person) {
			choice = eventv1.Choice_CHOICE_AGAINST
		}
		ballots.Ballots = append(ballots.Ballots, &eventv1.BallotCast{Participant: person, Choice: choice})
		electors = append(electors, BindingElector(person))
	}

	charter := &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}, Ratification: ratification}
	if ratification == eventv1.Ratification_RATIFICATION_MERIT {
		charter.Confirmer, charter.ConfirmWithinDays = o.Absent, 30
	}
	return []proto.Message{
		&commandv1.PoseDecision{Workspace: o.Workspace, Decision: o.ID, Item: o.Item, Question: ClearText(wording)},
		&commandv1.WriteCharter{Workspace: o.Workspace, Decision: o.ID, Charter: charter},
		&commandv1.OpenVoting{Workspace: o.Workspace, Decision: o.ID, Electors: electors},
		ballots,
		&commandv1.CloseVoting{Workspace: o.Workspace, Decision: o.ID},
	}
}

func (o Outcome) agreement(wording string) *commandv1.RecordAgreement {
	return &commandv1.RecordAgreement{
		Workspace: o.Workspace, Decision: o.ID, Item: o.Item, Wording: ClearText(wording),
		LastWord: eventv1.LastWord_LAST_WORD_GROUP,
	}
}

func (o Outcome) hands(wording string, against ...string) *commandv1.RecordAgreement {
	command := o.agreement(wording)
	command.Hands = &commandv1.ShowOfHands{Against: against, ByMajority: true}
	return command
}

func (o Outcome) outside(wording string, hearing commandv1.Hearing) *commandv1.RecordOutsideDecision {
	return &commandv1.RecordOutsideDecision{
		Workspace: o.Workspace, Decision: o.ID, Item: o.Item, Wording: ClearText(wording), Hearing: hearing,
	}
}

func (o Outcome) memberRequest(wording string) *commandv1.RecordMemberRequest {
	return &commandv1.RecordMemberRequest{Workspace: o.Workspace, Decision: o.ID, Item: o.Item, Wording: ClearText(wording)}
}

func (o Outcome) close() proto.Message {
	return &commandv1.CloseSession{Workspace: o.Workspace, Session: o.Session}
}

func (o Outcome) view() *apiv1.DecisionView {
	return MustCallAs[apiv1.DecisionView](o.srv.Operator(), &apiv1.GetDecisionRequest{Workspace: o.Workspace, Decision: o.ID})
}
