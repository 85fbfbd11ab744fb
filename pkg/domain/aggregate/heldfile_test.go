package aggregate_test

import (
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/multichoice"
	"tavolo/pkg/readmodel/evidence"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// byFile dates a command as an import does.
func (e evening) byFile(body proto.Message) *commandv1.Command {
	cmd := sentBy(eventv1.Capacity_CAPACITY_IMPORT, "", body)
	cmd.OccurredAt = timestamppb.New(e.session().OpenedAt)
	return cmd
}

func TestFileThatRaisesRoleBesideTheOutcomeIsFound(t *testing.T) {
	t.Parallel()

	proposes := func(by string) proto.Message {
		return &commandv1.CorrectContributions{Workspace: "dsm", Item: "csm:i1", Session: first, Contributions: []*commandv1.Contribution{
			{By: by, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL, Text: reason},
		}}
	}
	proposedEarlier := func(by string) proto.Message {
		c := proposes(by).(*commandv1.CorrectContributions)
		c.Session, c.Decisions = "csm:s0", []string{d1}
		return c
	}
	seats := func(side string) proto.Message {
		return &commandv1.CorrectSession{
			Workspace: "dsm", Session: first, Items: []string{"csm:i1"},
			OpenedAt: timestamppb.New(ago(2)), ClosedAt: timestamppb.New(ago(1)),
			Seats: []*eventv1.ParticipantSeated{{Participant: "u1"}, {Participant: "p1"}, {Participant: side}},
		}
	}
	consulted := voter("u1")
	consulted.Standing = eventv1.Standing_STANDING_CONSULTED

	for name, c := range map[string]struct {
		harmless, raising proto.Message
	}{
		"a contribution":                    {proposes("p1"), proposes("u1")},
		"an earlier meeting's contribution": {proposedEarlier("p1"), proposedEarlier("u1")},
		"a seat":                            {seats("p2"), seats("f1")},
	} {
		e := newEvening(t, members("u1", "f1", "p1", "p2"), "u1", "p1")
		for _, body := range []proto.Message{
			&commandv1.PrepareSession{Workspace: "dsm", Session: "csm:s0"},
			proposes("f1"),
			&commandv1.PoseDecision{Workspace: "dsm", Decision: d1, Item: "csm:i1", Question: reason},
			&commandv1.WriteCharter{Workspace: "dsm", Decision: d1, Charter: &eventv1.Charter{
				Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY},
			}},
			&commandv1.OpenVoting{Workspace: "dsm", Decision: d1, Electors: []*eventv1.Elector{consulted, voter("p1")}},
			&commandv1.CastBallots{Workspace: "dsm", Decision: d1, Ballots: []*eventv1.BallotCast{
				{Participant: "p1", Choice: eventv1.Choice_CHOICE_FOR},
			}},
			&commandv1.CloseVoting{Workspace: "dsm", Decision: d1},
			closeEvening,
		} {
			e.must(hoursAgo(1, body))
		}

		start, minutesSeq := e.seq, e.decision(d1).MinutesSeq
		if e.must(e.byFile(c.harmless)); e.hasFinding(d1, evidence.OutcomeChanged) {
			t.Errorf("%s that raises no role is a finding", name)
		}
		between := e.seq
		if e.must(e.byFile(c.raising)); !e.hasFinding(d1, evidence.OutcomeChanged) {
			t.Errorf("%s raises a role without a finding", name)
		}

		if harmless, raising := between-start, e.seq-between; harmless != raising {
			t.Errorf("%s takes %d commits, and %d if it raises a role, want as many", name, harmless, raising)
		}
		if vote := e.decision(d1); vote.MinutesSeq != minutesSeq || !vote.Comparisons[len(vote.Comparisons)-1].OnlyOfRoles {
			t.Errorf("%s that raises a role marks the outcome in the minutes", name)
		}
	}
}

func TestDenialOutlastsFileThatMakesItOneMembersRequest(t *testing.T) {
	t.Parallel()

	file := correctionFromFile(true)
	correction := file.GetCorrectDecision()
	correction.Steps[1].GetWriteCharter().Charter.Rule = nil
	correction.Steps = append(correction.Steps[:2], decidertest.Command(&commandv1.RecordMemberRequest{Decision: d1, Item: "csm:i1"}))
	for _, step := range correction.Steps {
		step.Actor = nil
	}

	for _, request := range []*commandv1.Command{file, correctionFromFile(true)} {
		closedEvening(t, agreement(groupDecides), blockOf(d1, "")).try(t, request).Refused("decision/block-stays")
	}

	for _, confirms := range []bool{true, false} {
		e := closedEvening(t, agreement(groupDecides))
		e.answersAbout("u1")
		e.must(file)
		e.countOf(decision.AnswerText("u1", confirms))
		if counts := decision.Counts(decision.InFigures(e.decision(d1))); counts == confirms {
			t.Errorf("with the answer %v, it counts: %v", confirms, counts)
		}
	}
}

func TestFileOmitsNoOutcomeThatOthersRespondedTo(t *testing.T) {
	t.Parallel()

	answered := func(confirms bool) evening {
		e := closedEvening(t, agreement(groupDecides))
		e.answersAbout("u1")
		e.countOf(decision.AnswerText("u1", confirms))
		return e
	}
	omit := func(e evening) outcome {
		return e.try(t, e.byFile(&commandv1.StrikeDecision{Workspace: "dsm", Decision: d1, Reason: reason}))
	}
	voted := hands([]string{"u1"})

	omit(closedEvening(t, voted)).Accepted()
	omit(closedEvening(t, voted, blockOf(d1, ""))).Refused("decision/missing-from-file")
	omit(closedEvening(t, voted, disputeOf(d1))).Refused("decision/contested")

	omit(answered(true)).Accepted()
	omit(answered(false)).Refused("decision/missing-from-file")

	uncounted := closedEvening(t, agreement(groupDecides))
	uncounted.answersAbout("u1")
	omit(uncounted).Accepted()
}

func TestFileKeepsWhatItCannotState(t *testing.T) {
	t.Parallel()

	e := newEvening(t, members("u1", "p1"), "u1", "p1")
	e.must(pose, &commandv1.WriteCharter{Workspace: "dsm", Decision: d1, Charter: &eventv1.Charter{
		Rule: byMajority, RolePromised: eventv1.Role_ROLE_DECISIVE, RoleAsked: eventv1.Role_ROLE_CONSULTATIVE,
	}}, &commandv1.OpenVoting{Workspace: "dsm", Decision: d1, Electors: []*eventv1.Elector{voter("u1")}}, closeVoting)
	e.must(correctionFromFile(false))
	if got := e.decision(d1).Charter; got.RolePromised != eventv1.Role_ROLE_DECISIVE || got.RoleAsked != eventv1.Role_ROLE_CONSULTATIVE {
		t.Errorf("the terms are %v, want the promised and the asked role", got)
	}

	e = paperEvening(t, onlyTotals(2, 1), closeEvening)
	day := timestamppb.New(e.session().OpenedAt)
	e.must(e.byFile(&commandv1.CorrectSession{
		Workspace: "dsm", Session: first, Title: reason, Items: []string{"csm:i1"}, OpenedAt: day, ClosedAt: day,
		Seats: []*eventv1.ParticipantSeated{{Participant: "p1"}, {Participant: "u1"}, {Participant: "u2"}},
	}))
	e.try(t, correcting(onlyTotals(3, 0))).Accepted()
	e.try(t, reopenEvening).Accepted()
}

func TestFileThatRepeatsLotRaisesNoRole(t *testing.T) {
	t.Parallel()

	const seed = "f3Zk0"
	steps := []proto.Message{
		pose,
		&commandv1.WriteCharter{
			Workspace: "dsm", Decision: d1, Lot: reason, LotHash: multichoice.SeedHash(seed),
			Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Tie: eventv1.Tie_TIE_LOT}},
		},
		&commandv1.OpenVoting{Workspace: "dsm", Decision: d1, Electors: []*eventv1.Elector{voter("u1"), voter("p1")}},
		&commandv1.CastBallots{Workspace: "dsm", Decision: d1, Ballots: []*eventv1.BallotCast{
			{Participant: "u1", Choice: eventv1.Choice_CHOICE_FOR}, {Participant: "p1", Choice: eventv1.Choice_CHOICE_AGAINST},
		}},
		closeVoting,
		&commandv1.DrawLot{Workspace: "dsm", Decision: d1, Seed: seed},
	}

	e, file := newEvening(t, members("u1", "p1"), "u1", "p1"), &commandv1.CorrectDecision{Workspace: "dsm", Decision: d1}
	for _, step := range steps {
		e.must(step)
		file.Steps = append(file.Steps, commandv1.NewCommand(step))
	}
	if e.must(closeEvening, e.byFile(file)); e.hasFinding(d1, evidence.OutcomeChanged) {
		t.Error("a file that repeats the vote and its lot gives a finding")
	}
}
