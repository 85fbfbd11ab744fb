package viewstest

import (
	"fmt"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/initiative"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Sample meetings in the workspace "dsm": the initiative csm, its session csm:s1 and its item csm:i1.

// Shorthands for values that most tests use.
const (
	FirstDecisionID = "csm:s1:d1"
	Yes             = eventv1.Choice_CHOICE_FOR
	No              = eventv1.Choice_CHOICE_AGAINST
	BindingVote     = eventv1.Standing_STANDING_BINDING_VOTE
)

// Meeting returns a test server with a session in progress. Its attendees are two service users (u2 has left), a
// professional, and a person without a constituency.
func Meeting(t testing.TB, features ...EndpointsFunc) *Server {
	s := New(t, features...)
	s.Do(&commandv1.FoundWorkspace{Workspace: "dsm"}, &commandv1.OpenInitiative{Workspace: "dsm", Initiative: "csm"},
		&commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "csm", Enrolments: []*commandv1.Enrolment{
			{Participant: "u1", Constituency: "user"}, {Participant: "u2", Constituency: "user"},
			{Participant: "p1", Constituency: "professional"}, {Participant: "x1"}, {Participant: "f1", Constituency: "family"},
		}},
		&commandv1.PrepareSession{Workspace: "dsm", Session: "csm:s1", Minutes: 90},
		&commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i1", ProposedBy: "u1", Minutes: 20},
		&commandv1.SetAgenda{Workspace: "dsm", Session: "csm:s1", Items: []string{"csm:i1"}},
		&commandv1.SeatParticipants{Workspace: "dsm", Session: "csm:s1", Seats: []*eventv1.ParticipantSeated{
			{Participant: "u1"}, {Participant: "u2"}, {Participant: "p1"}, {Participant: "x1"},
		}},
		&commandv1.UnseatParticipant{Workspace: "dsm", Session: "csm:s1", Participant: "u2"},
		&commandv1.OpenSession{Workspace: "dsm", Session: "csm:s1"})
	s.CatchUp("dsm")

	return s
}

// MeetingWithVoters returns a test server with an open session and one agenda item. It creates ("founds") the workspace
// "dsm" with the group "csm", whose members are the electors.
func MeetingWithVoters(t testing.TB, electors []*eventv1.Elector, features ...EndpointsFunc) *Server {
	s := New(t, features...)
	s.Do(&commandv1.FoundWorkspace{Workspace: "dsm"},
		&commandv1.OpenInitiative{
			Workspace: "dsm", Initiative: "csm", Scope: eventv1.Scope_SCOPE_AREA, Area: eventv1.Area_AREA_STAFF_TRAINING,
		},
		enrolCommand(electors), &commandv1.PrepareSession{Workspace: "dsm", Session: "csm:s1"},
		&commandv1.OpenSession{Workspace: "dsm", Session: "csm:s1"}, &commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i1"})
	s.CatchUp("dsm")

	return s
}

func enrolCommand(electors []*eventv1.Elector) *commandv1.EnrolParticipants {
	command := &commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "csm"}
	for _, e := range electors {
		command.Enrolments = append(command.Enrolments, &commandv1.Enrolment{
			Participant: e.Participant, Constituency: e.Constituency,
		})
	}

	return command
}

// LargeMeeting returns a test server with a meeting of the given number of voters. The vote d1 is closed. The vote d2
// is open, and half of the voters have cast a ballot in it.
func LargeMeeting(t testing.TB, voterCount int, features ...EndpointsFunc) *Server {
	recordAttendance := &commandv1.SeatParticipants{Workspace: "dsm", Session: "csm:s1"}
	var electors []*eventv1.Elector
	var ballots []*eventv1.BallotCast
	for i := range voterCount {
		id := fmt.Sprintf("p-%08x", i*2654435761%(1<<32)) // Knuth's multiplicative hash scatters the ids like real ones
		recordAttendance.Seats = append(recordAttendance.Seats, &eventv1.ParticipantSeated{Participant: id})
		electors = append(electors, Voter(id, []string{"user", "family", "professional"}[i%3]))
		ballots = append(ballots, Ballot(id, Yes))
	}

	s := New(t, features...)
	s.Do(&commandv1.FoundWorkspace{Workspace: "dsm"}, &commandv1.OpenInitiative{Workspace: "dsm", Initiative: "csm"},
		enrolCommand(electors), &commandv1.PrepareSession{Workspace: "dsm", Session: "csm:s1"},
		&commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i1"},
		&commandv1.SetAgenda{Workspace: "dsm", Session: "csm:s1", Items: []string{"csm:i1"}},
		recordAttendance, &commandv1.OpenSession{Workspace: "dsm", Session: "csm:s1"})
	s.Decide("d1", Majority(), electors, nil)
	s.OpenVote("csm:s1:d2", Majority(), electors...)
	s.Do(Cast("csm:s1:d2", ballots[:voterCount/2]...))

	return s
}

// OpenVote creates a decision on the agenda item "csm:i1", sets its voting rule, and opens the vote.
func (s *Server) OpenVote(id string, rule *eventv1.Rule, electors ...*eventv1.Elector) {
	s.t.Helper()
	s.Do(&commandv1.PoseDecision{Workspace: "dsm", Decision: id, Item: "csm:i1"},
		&commandv1.WriteCharter{Workspace: "dsm", Decision: id, Charter: &eventv1.Charter{Rule: rule}},
		&commandv1.OpenVoting{Workspace: "dsm", Decision: id, Electors: electors})
}

// Decide opens a vote, casts the ballots and closes the vote. Electors who are missing from choices vote in favour.
// Electors with CHOICE_UNSPECIFIED cast no ballot.
func (s *Server) Decide(
	localID string, rule *eventv1.Rule, electors []*eventv1.Elector, choices map[string]eventv1.Choice,
) {
	s.t.Helper()
	var ballots []*eventv1.BallotCast
	for _, elector := range electors {
		choice, listed := choices[elector.Participant]
		if !listed {
			choice = Yes
		}
		if choice != eventv1.Choice_CHOICE_UNSPECIFIED {
			ballots = append(ballots, Ballot(elector.Participant, choice))
		}
	}

	id := "csm:s1:" + localID
	s.OpenVote(id, rule, electors...)
	s.Do(Cast(id, ballots...), &commandv1.CloseVoting{Workspace: "dsm", Decision: id})
}

// Voter returns an elector who is present and has one binding vote.
func Voter(participant, constituency string) *eventv1.Elector {
	return &eventv1.Elector{
		Participant: participant, Constituency: constituency, Standing: BindingVote, Weight: 1, Present: true,
	}
}

// Ballot returns a participant's ballot with the given choice.
func Ballot(participant string, choice eventv1.Choice) *eventv1.BallotCast {
	return &eventv1.BallotCast{Participant: participant, Choice: choice}
}

// Cast returns the command that casts ballots in the decision with the given id.
func Cast(id string, ballots ...*eventv1.BallotCast) *commandv1.CastBallots {
	return &commandv1.CastBallots{Workspace: "dsm", Decision: id, Ballots: ballots}
}

// Majority returns the voting rule that requires a majority of the votes cast.
func Majority() *eventv1.Rule {
	return &eventv1.Rule{
		Method: eventv1.Method_METHOD_MAJORITY, Base: eventv1.Base_BASE_CAST, Tie: eventv1.Tie_TIE_STATUS_QUO,
		Threshold: &eventv1.Threshold{Of: &eventv1.Threshold_Majority{Majority: true}},
	}
}

// Publish returns the command that makes the test initiative public or private.
func Publish(public bool) *commandv1.SetPublication {
	return &commandv1.SetPublication{Workspace: "dsm", Initiative: "csm", Public: public, WithPast: true}
}

// Questionnaire returns a command that opens a non-anonymous questionnaire for the group. It has one question and
// closes after a week.
func (s *Server) Questionnaire(id string, kind eventv1.QuestionKind) *commandv1.OpenQuestionnaire {
	return &commandv1.OpenQuestionnaire{
		Workspace: "dsm", Questionnaire: id, Title: Sealed("q"), ClosesAt: timestamppb.New(s.Now.AddDate(0, 0, 7)),
		Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
		Questions: []*commandv1.NewQuestion{{Kind: kind, Text: Sealed("q")}},
	}
}

// Sealed returns a stand-in for an encrypted ("sealed") text. Its ciphertext is an arbitrary placeholder. Its key id is
// key, padded or cut to 16 bytes.
func Sealed(key string) *commandv1.Text {
	keyID := (key + "----------------")[:16]
	sealed := &eventv1.Sealed{KeyId: []byte(keyID), Version: 1, Ciphertext: []byte("zz-words")}
	return &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: sealed}}
}

// As returns a command with the given participant as its actor.
func As(participant string, body proto.Message) *commandv1.Command {
	actor := &eventv1.Actor{Participant: participant, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}
	return decidertest.Asked(actor, body)
}

// ShowSides records that members of the group "csm" show their side, so that rules count them for it.
func (s *Server) ShowSides(participants ...string) {
	for _, participant := range participants {
		s.Do(&commandv1.StateConsents{
			Workspace: "dsm", Initiative: "csm", Participant: participant,
			Consents: []*eventv1.ConsentStated{{Consent: initiative.CapacityBesideName, Given: true}},
		})
	}
}
