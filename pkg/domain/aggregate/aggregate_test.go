package aggregate_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider/decidertest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func newFilledLedger(t *testing.T) *testLedger {
	t.Helper()

	ledger := newTestLedger()
	for _, body := range []proto.Message{
		&commandv1.FoundWorkspace{Workspace: "dsm"},
		&commandv1.OpenInitiative{Workspace: "dsm", Initiative: "csm"},
		&commandv1.OpenInitiative{Workspace: "dsm", Initiative: "other"},
		&commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "csm", Enrolments: []*commandv1.Enrolment{{Participant: "u1", Constituency: "user"}}},
		&commandv1.PrepareSession{Workspace: "dsm", Session: "csm:s1"},
		&commandv1.PrepareSession{Workspace: "dsm", Session: "other:s1"},
		&commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i1", ProposedBy: "u1"},
		&commandv1.ProposeItem{Workspace: "dsm", Item: "other:i1"},
	} {
		ledger.when(t, body).Accepted()
	}

	return ledger
}

var pose = &commandv1.PoseDecision{Workspace: "dsm", Decision: "csm:s1:d1", Item: "csm:i1"}

// exampleIDs has an id for each kind.
var exampleIDs = map[aggregate.Kind]string{
	aggregate.Workspace: "dsm", aggregate.Initiative: "csm", aggregate.Session: "csm:s1", aggregate.Item: "csm:i1", aggregate.Decision: "csm:s1:d1",
	aggregate.Questionnaire: "csm:q1", aggregate.JointDocument: "csm:t1",
}

func emptyBodies() []proto.Message {
	var bodies []proto.Message
	for i := range commandFields.Len() {
		bodies = append(bodies, (&commandv1.Command{}).ProtoReflect().NewField(commandFields.Get(i)).Message().Interface())
	}
	return bodies
}

func TestEveryCommandHasAnAggregate(t *testing.T) {
	t.Parallel()

	kinds := map[aggregate.Kind]int{}
	for _, body := range emptyBodies() {
		m := body.ProtoReflect()
		fields := m.Descriptor().Fields()
		m.Set(fields.ByNumber(1), protoreflect.ValueOfString("dsm"))
		kind := aggregate.Kind(fields.ByNumber(1).Name())

		if second := aggregate.Kind(fieldName(fields.ByNumber(2))); exampleIDs[second] != "" {
			kind = second
			m.Set(fields.ByNumber(2), protoreflect.ValueOfString(exampleIDs[second]))
		}

		ws, key, err := aggregate.TargetOf(decidertest.Command(body))
		if err != nil || ws != "dsm" || key != (aggregate.Key{Kind: kind, ID: exampleIDs[kind]}) {
			t.Errorf("Of(%s) = %q, %v, %v, want dsm and the %s", m.Descriptor().Name(), ws, key, err, kind)
		}

		kinds[kind]++
	}

	if len(kinds) != len(exampleIDs) {
		t.Errorf("commands by kind = %v, want all %d kinds", kinds, len(exampleIDs))
	}
}

func fieldName(f protoreflect.FieldDescriptor) protoreflect.Name {
	if f == nil {
		return ""
	}
	return f.Name()
}

func TestEmptyCommandIsRefused(t *testing.T) {
	t.Parallel()
	_, _, err := aggregate.TargetOf(&commandv1.Command{})
	outcome{t, err}.Refused("command/empty")
}

func TestIDsAllowOnlySafeCharacters(t *testing.T) {
	t.Parallel()

	for _, id := range []string{"", ":", "csm", "csm:", ":s1", "csm:s1:d1", "csm:s 1", "csm:s.1", "csm:*", "csm:>", "csm:-s", "csm:_s", "csm:è", "csm:" + strings.Repeat("s", 65)} {
		_, _, err := aggregate.TargetOf(decidertest.Command(&commandv1.OpenSession{Workspace: "dsm", Session: id}))
		outcome{t, err}.Refused("id/malformed")
	}

	for _, id := range []string{"csm:s1", "csm:2026-03-05", "A:b_c", "csm:" + strings.Repeat("s", 64)} {
		_, _, err := aggregate.TargetOf(decidertest.Command(&commandv1.OpenSession{Workspace: "dsm", Session: id}))
		outcome{t, err}.Accepted()
	}

	_, _, err := aggregate.TargetOf(decidertest.Command(&commandv1.OpenSession{Workspace: "d.s.m", Session: "csm:s1"}))
	outcome{t, err}.Refused("id/malformed")
	_, _, err = aggregate.TargetOf(decidertest.Command(&commandv1.FoundWorkspace{Workspace: ""}))
	outcome{t, err}.Refused("id/malformed")
	newFilledLedger(t).when(t, &commandv1.SetAgenda{
		Workspace: "dsm", Session: "csm:s1", Items: []string{"csm:i1:d1"},
	}).Refused("id/malformed")
}

func TestCommandsNeedAWorkspaceAndAnInitiative(t *testing.T) {
	t.Parallel()
	ledger := newTestLedger()
	ledger.when(t, &commandv1.OpenInitiative{Workspace: "dsm", Initiative: "csm"}).Refused("workspace/unknown")
	ledger.when(t, &commandv1.FoundWorkspace{Workspace: "dsm"}).Accepted()
	for _, body := range []proto.Message{&commandv1.PrepareSession{Workspace: "dsm", Session: "csm:s1"}, &commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i1"}, pose} {
		ledger.when(t, body).Refused("initiative/unknown")
	}
}

func TestDecisionNeedsAnExistingSessionAndItem(t *testing.T) {
	t.Parallel()
	ledger := newFilledLedger(t)
	ledger.when(t, &commandv1.PoseDecision{Workspace: "dsm", Decision: "csm:s9:d1", Item: "csm:i1"}).Refused("session/unknown")
	ledger.when(t, &commandv1.PoseDecision{Workspace: "dsm", Decision: "csm:s1:d1", Item: "csm:i9"}).Refused("item/unknown")
	ledger.when(t, pose).Accepted()
	correct := &commandv1.CorrectDecision{Workspace: "dsm", Decision: "csm:s1:d1", Steps: []*commandv1.Command{decidertest.Command(&commandv1.PoseDecision{Item: "csm:i9"})}}
	ledger.when(t, correct).Refused("item/unknown")
}

func TestContributionsNeedAnExistingSession(t *testing.T) {
	t.Parallel()
	ledger := newFilledLedger(t)
	contributions := []*commandv1.Contribution{{By: "u1", Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT}}
	ledger.when(t, &commandv1.RecordContributions{Workspace: "dsm", Item: "csm:i1", Session: "csm:s9", Contributions: contributions}).Refused("session/unknown")
	ledger.when(t, &commandv1.CorrectContributions{Workspace: "dsm", Item: "csm:i1", Session: "csm:s9"}).Refused("session/unknown")
	ledger.when(t, &commandv1.RecordContributions{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Contributions: contributions}).Accepted()
}

func TestApprovedMinutes_OnlyTheSpeakerCorrectsAText(t *testing.T) {
	t.Parallel()

	correction := func(number uint32, typist string) *commandv1.WordContribution {
		return &commandv1.WordContribution{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Number: number, By: "u1", Text: reason, EnteredBy: typist}
	}

	ledger := newFilledLedger(t)
	for _, body := range []proto.Message{
		&commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "csm", Enrolments: []*commandv1.Enrolment{{Participant: "p1"}}},
		&commandv1.OpenSession{Workspace: "dsm", Session: "csm:s1"},
		&commandv1.SeatParticipants{Workspace: "dsm", Session: "csm:s1", Seats: []*eventv1.ParticipantSeated{{Participant: "u1"}, {Participant: "p1"}}},
		&commandv1.RecordContributions{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Contributions: []*commandv1.Contribution{
			{By: "u1", Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, Text: reason, EnteredBy: "p1"}, {By: "u1", Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT}}},
		&commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"},
		correction(1, "p1"), // closed but not approved yet
		&commandv1.ApproveMinutes{Workspace: "dsm", Session: "csm:s1", Participant: "u1"},
	} {
		ledger.when(t, body).Accepted()
	}

	ledger.when(t, correction(1, "p1")).Refused("item/minutes-approved")
	ledger.when(t, correction(2, "p1")).Accepted() // there was no text before
	ledger.when(t, correction(1, "")).Accepted()
}

func TestAmendmentRefersToAContributionInTheSession(t *testing.T) {
	t.Parallel()

	record := func(session string) *commandv1.RecordContributions {
		return &commandv1.RecordContributions{Workspace: "dsm", Item: "csm:i1", Session: session, Contributions: []*commandv1.Contribution{{By: "u1", Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT}}}
	}

	takingUp := func(number uint32) *commandv1.AmendProposal {
		return &commandv1.AmendProposal{Workspace: "dsm", Decision: d1, Text: reason, TakesUp: number}
	}

	ledger := newTestLedger()
	for _, body := range tour[:6] { // up to the question
		ledger.when(t, body).Accepted()
	}

	ledger.when(t, takingUp(0)).Accepted()
	ledger.when(t, takingUp(1)).Refused("decision/takes-up-nothing")
	ledger.when(t, &commandv1.PrepareSession{Workspace: "dsm", Session: "csm:s2"}).Accepted()
	ledger.when(t, record("csm:s2")).Accepted()
	ledger.when(t, takingUp(1)).Refused("decision/takes-up-nothing")
	ledger.when(t, record("csm:s1")).Accepted()
	ledger.when(t, takingUp(1)).Accepted()
	ledger.when(t, takingUp(2)).Refused("decision/takes-up-nothing")
}

func TestHandsNeedAnOpenSession(t *testing.T) {
	t.Parallel()

	ledger := newFilledLedger(t)

	commandsIn := func(session string) (raise, give, lower, back, word proto.Message) {
		return &commandv1.RaiseHand{Workspace: "dsm", Item: "csm:i1", Session: session, Participant: "u1"},
			&commandv1.GiveFloor{Workspace: "dsm", Item: "csm:i1", Session: session, Participant: "u1"},
			&commandv1.LowerHand{Workspace: "dsm", Item: "csm:i1", Session: session, Participant: "u1"},
			&commandv1.ReturnFloor{Workspace: "dsm", Item: "csm:i1", Session: session, Participant: "u1"},
			&commandv1.WordContribution{Workspace: "dsm", Item: "csm:i1", Session: session, Number: 1, By: "u1", Text: reason}
	}

	raise, give, lower, back, word := commandsIn("csm:s9")
	for _, body := range []proto.Message{raise, give, lower, back, word} {
		ledger.when(t, body).Refused("session/unknown")
	}

	raise, give, lower, back, word = commandsIn("other:s1")
	for _, body := range []proto.Message{raise, give, lower, back, word} {
		ledger.when(t, body).Refused("id/of-another-initiative")
	}

	raise, give, lower, back, word = commandsIn("csm:s1")
	ledger.when(t, raise).Refused("session/not-open")
	ledger.when(t, give).Refused("session/not-open")
	ledger.when(t, lower).Accepted()
	ledger.when(t, &commandv1.OpenSession{Workspace: "dsm", Session: "csm:s1"}).Accepted()
	ledger.when(t, raise).Accepted()
	ledger.when(t, give).Accepted()
	ledger.when(t, &commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"}).Accepted()
	ledger.when(t, raise).Refused("session/closed")
	ledger.when(t, give).Refused("session/closed")
	ledger.when(t, back).Accepted() // the close has already ended the contribution
	ledger.when(t, word).Accepted()
}

func TestCurrentItemMustBelongToTheInitiative(t *testing.T) {
	t.Parallel()
	ledger := newFilledLedger(t)
	ledger.when(t, &commandv1.OpenSession{Workspace: "dsm", Session: "csm:s1"}).Accepted()
	ledger.when(t, &commandv1.SetAgenda{Workspace: "dsm", Session: "csm:s1", Items: []string{"csm:i1"}}).Accepted()

	setCurrent := func(id string) outcome {
		return ledger.when(t, &commandv1.SetCurrentItem{Workspace: "dsm", Session: "csm:s1", Item: id})
	}

	setCurrent("other:i1").Refused("id/of-another-initiative")
	setCurrent("csm").Refused("id/malformed")
	setCurrent("csm:i1").Accepted()
	setCurrent("").Accepted()
}

func TestCommandsCannotReferToAnotherInitiative(t *testing.T) {
	t.Parallel()
	ledger := newFilledLedger(t)
	ledger.when(t, &commandv1.PoseDecision{Workspace: "dsm", Decision: "csm:s1:d1", Item: "other:i1"}).Refused("id/of-another-initiative")
	ledger.when(t, &commandv1.RecordContributions{Workspace: "dsm", Item: "csm:i1", Session: "other:s1"}).Refused("id/of-another-initiative")
	ledger.when(t, &commandv1.SetAgenda{Workspace: "dsm", Session: "csm:s1", Items: []string{"csm:i1", "other:i1"}}).Refused("id/of-another-initiative")
	ledger.when(t, &commandv1.CorrectSession{Workspace: "dsm", Session: "csm:s1", Items: []string{"other:i1"}}).Refused("id/of-another-initiative")
	ledger.when(t, &commandv1.SetAgenda{Workspace: "dsm", Session: "csm:s1", Items: []string{"csm:i1", "csm:not-proposed-yet"}}).Accepted()
	ledger.when(t, &commandv1.SeatParticipants{Workspace: "dsm", Session: "other:s1", Seats: []*eventv1.ParticipantSeated{{Participant: "u1"}}}).Refused("session/not-enrolled")
}

func TestUnknownEnumValuesAreRefused(t *testing.T) {
	t.Parallel()

	ledger := newFilledLedger(t)
	ledger.when(t, pose).Accepted()
	unknownActor := decidertest.Command(&commandv1.CloseVoting{Workspace: "dsm", Decision: "csm:s1:d1"})
	unknownActor.Actor = &eventv1.Actor{Capacity: 99}
	outcome{t, ledger.execute(unknownActor)}.Refused("command/malformed")

	for _, body := range []proto.Message{
		&commandv1.WriteCharter{Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: 99}}},
		&commandv1.WriteCharter{Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_CONSTITUENCIES, Constituencies: []*eventv1.ConstituencyRule{{Of: []string{"user"}, Base: 99}}}}},
		&commandv1.CastBallots{Ballots: []*eventv1.BallotCast{{Participant: "u1", Choice: 99}}},
		&commandv1.RecordAct{Act: &eventv1.ActRecorded{Kind: 99}},
		&commandv1.CorrectDecision{Steps: []*commandv1.Command{decidertest.Command(pose), decidertest.Command(&commandv1.CastBallots{Ballots: []*eventv1.BallotCast{{Choice: -1}}})}},
		&commandv1.OpenVoting{ClosesAt: &timestamppb.Timestamp{Seconds: 1 << 60}},
	} {
		m := body.ProtoReflect()
		m.Set(m.Descriptor().Fields().ByNumber(1), protoreflect.ValueOfString("dsm"))
		m.Set(m.Descriptor().Fields().ByNumber(2), protoreflect.ValueOfString("csm:s1:d1"))
		ledger.when(t, body).Refused("command/malformed")
	}

	ledger.when(t, &commandv1.SeatParticipants{Workspace: "dsm", Session: "csm:s1", Seats: []*eventv1.ParticipantSeated{{Participant: "u1", Offices: []eventv1.Office{1, 99}}}}).Refused("command/malformed")
}

// A repeated import of minutes, or a device that was offline, may contain texts of a person who was erased meanwhile.
func TestTextsOfErasedParticipantsAreRefused(t *testing.T) {
	t.Parallel()
	ledger := newFilledLedger(t)

	record := func(who string) outcome {
		return ledger.when(t, &commandv1.RecordContributions{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Contributions: []*commandv1.Contribution{
			{By: who, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, Text: reason},
		}})
	}

	ledger.when(t, &commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "csm", Enrolments: []*commandv1.Enrolment{{Participant: "u2", Constituency: "user"}}}).Accepted()
	record("u1").Accepted()
	ledger.when(t, &commandv1.ForgetParticipant{Workspace: "dsm", Initiative: "csm", Participant: "u1"}).Accepted()
	record("u1").Refused("initiative/forgotten")
	record("u2").Accepted()
}

func TestAggregatesRefuseCommandsOfOtherKinds(t *testing.T) {
	t.Parallel()

	ledger := newFilledLedger(t)
	ledger.when(t, pose).Accepted()
	codes := map[string]bool{}
	for kind, id := range exampleIDs {
		a, _ := ledger.load(aggregate.Key{Kind: kind, ID: id})
		for _, body := range emptyBodies() {
			m := body.ProtoReflect()
			m.Set(m.Descriptor().Fields().ByNumber(1), protoreflect.ValueOfString("dsm"))

			own := string(fieldName(m.Descriptor().Fields().ByNumber(2))) == string(kind)
			if own || kind == aggregate.Workspace &&
				exampleIDs[aggregate.Kind(fieldName(m.Descriptor().Fields().ByNumber(2)))] == "" {
				continue
			}

			events, err := aggregate.Decide(a, decidertest.Command(body), ledger.load, decidertest.Now)
			if err == nil || len(events) > 0 {
				t.Errorf("%s accepts %s, want a refusal", kind, m.Descriptor().Name())
				continue
			}

			codes[err.Error()] = true
		}
	}

	if !codes["decision/not-its-command"] || !codes["session/not-its-command"] {
		t.Errorf("refusals = %v, want not-its-command from the decision and the session", codes)
	}
}

func TestApplyRefusesGapsAndUnknownEvents(t *testing.T) {
	t.Parallel()

	a := aggregate.New(aggregate.Key{Kind: aggregate.Session, ID: "csm:s1"})
	prepared := []*eventv1.Event{decidertest.At(decidertest.Now, &eventv1.SessionPrepared{})}
	outcome{t, a.Apply(7, &eventv1.Commit{Id: "c1", Version: 1, Events: prepared})}.Accepted()
	before := a.Clone()
	opened := []*eventv1.Event{decidertest.At(decidertest.Now, &eventv1.SessionOpened{})}

	for _, version := range []uint64{0, 1, 3} {
		outcome{t, a.Apply(8, &eventv1.Commit{Id: "c2", Version: version, Events: opened})}.Refused("eventlog/version-gap")
	}

	newer := &eventv1.Event{}
	if err := proto.Unmarshal(protowire.AppendBytes(protowire.AppendTag(nil, 999, protowire.BytesType), nil), newer); err != nil {
		t.Fatal(err)
	}

	outcome{t, a.Apply(8, &eventv1.Commit{Id: "c2", Version: 2, Events: append(opened, newer)})}.Refused("eventlog/unknown-event")
	if diff := decidertest.Differ(before, a, "cache"); diff != "" {
		t.Errorf("a refused commit changed the aggregate (-before +after):\n%s", diff)
	}
}

func TestHoldsFindsCommitIDs(t *testing.T) {
	t.Parallel()

	ledger := newFilledLedger(t)
	a, _ := ledger.load(aggregate.Key{Kind: aggregate.Session, ID: "csm:s1"})
	if seq, ok := a.FindCommit("c5"); !ok || seq != 5 || a.Seq != 5 || a.Version != 1 {
		t.Errorf("Holds(c5) = %d, %v at version %d and seq %d, want 5, true at 1 and 5", seq, ok, a.Version, a.Seq)
	}
	if _, ok := a.FindCommit("c6"); ok {
		t.Error("Holds(c6) = true for a commit of another session, want false")
	}

	c := a.Clone()
	outcome{t, c.Apply(99, &eventv1.Commit{Id: "new", Version: 2, Events: []*eventv1.Event{decidertest.At(decidertest.Now, &eventv1.SessionOpened{})}})}.Accepted()

	if _, ok := a.FindCommit("new"); ok || a.Version != 1 {
		t.Errorf("after a commit to its clone, the original holds it: %v at version %d, want false at 1", ok, a.Version)
	}
}

func TestDecideUsesTheGivenTime(t *testing.T) {
	t.Parallel()
	ledger := newFilledLedger(t)
	a, _ := ledger.load(aggregate.Key{Kind: aggregate.Session, ID: "csm:s1"})
	at := decidertest.Now.Add(time.Minute)

	events, err := aggregate.Decide(a, decidertest.Command(&commandv1.OpenSession{Workspace: "dsm", Session: "csm:s1"}), ledger.load, at)
	if err != nil || len(events) != 1 || !events[0].OccurredAt.AsTime().Equal(at) {
		t.Errorf("Decide = %v, %v, want one event at %v", events, err, at)
	}
}

func TestDecideReturnsErrorsOfTheLog(t *testing.T) {
	t.Parallel()

	broken := errors.New("the log cannot be read")
	for successfulLoads := range 4 {
		ledger, calls := newFilledLedger(t), 0
		load := func(k aggregate.Key) (*aggregate.Aggregate, error) {
			if calls++; calls > successfulLoads {
				return nil, broken
			}
			return ledger.load(k)
		}

		a, _ := ledger.load(aggregate.Key{Kind: aggregate.Decision, ID: "csm:s1:d1"})
		if _, err := aggregate.Decide(a, decidertest.Command(pose), load, decidertest.Now); !errors.Is(err, broken) {
			t.Errorf("Decide with load %d failing = %v, want %v", successfulLoads+1, err, broken)
		}
	}
}
