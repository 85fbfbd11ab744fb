package aggregate_test

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// paperEvening has the first meeting, which took place 40 days ago, written up now with these entries.
func paperEvening(t *testing.T, entries ...proto.Message) evening {
	e := plannedEvenings(t)
	e.writeUp(&commandv1.OpenSession{Workspace: "dsm", Session: first, OnPlannedDay: true}, arrival("p1", "u1", "u2"))
	e.writeUp(entries...)
	return e
}

func (e evening) writeUp(entries ...proto.Message) {
	e.t.Helper()
	for _, entry := range entries {
		e.must(writtenIn(first, 0, entry))
	}
}

func onlyTotals(inFavour, against uint64) *commandv1.RecordAgreement {
	c := agreement(groupDecides)
	c.VoteWithoutTotals, c.Totals = true, &eventv1.Tally{For: inFavour, Against: against, AbstainUnknown: true}
	return c
}

func TestTrueDayIsPastAndPrecedesTheOpening(t *testing.T) {
	t.Parallel()

	tookPlace := func(at time.Time) proto.Message {
		return &commandv1.DescribeSession{Workspace: "dsm", Session: first, StartsAt: timestamppb.New(at), TookPlace: true}
	}
	plannedEvenings(t).try(t, tookPlace(daysLater(-35))).Accepted()
	plannedEvenings(t).try(t, tookPlace(daysLater(1))).Refused("session/planned-day-ahead")
	paperEvening(t).try(t, tookPlace(daysLater(-35))).Refused("session/day-fixed")
}

func TestTotalsGiveWhatPastMinutesGive(t *testing.T) {
	t.Parallel()

	result := func(e evening) map[string]any {
		all := map[string]any{"outcome": e.decision(d1).Outcome, "totals": e.decision(d1).Tally.String()}
		for _, judgement := range role.Judge(e.roleCase(d1)) {
			all[judgement.Who] = role.Given{Role: judgement.Role, Reason: judgement.Reason}
		}
		return all
	}

	for _, c := range []*commandv1.RecordAgreement{onlyTotals(2, 1), onlyTotals(1, 2), onlyTotals(1, 1), onlyTotals(1, 0)} {
		past := paperEvening(t)
		for _, step := range []proto.Message{
			pose, &commandv1.WriteCharter{Workspace: "dsm", Decision: d1, Charter: &eventv1.Charter{Rule: byMajority}},
			&commandv1.OpenVoting{Workspace: "dsm", Decision: d1, Electors: []*eventv1.Elector{voter("p1"), voter("u1"), voter("u2")}},
			&commandv1.ReportTally{Workspace: "dsm", Decision: d1, Tally: &eventv1.TallyReported{Total: c.Totals}}, closeVoting,
		} {
			past.must(decidertest.Asked(importer, step))
		}

		written := paperEvening(t, c)
		if d := cmp.Diff(result(past), result(written)); d != "" {
			t.Errorf("%v (-past minutes +notebook):\n%s", c.Totals, d)
		}
		if vote := written.decision(d1); vote.VotedInPerson("u1") || vote.MayAnswer("u1", written.group().Initiative.CanonicalID) {
			t.Errorf("%v: a member can confirm the vote", c.Totals)
		}
	}
}

func TestTotalsNeedAPaperMeetingAndAPlainRule(t *testing.T) {
	t.Parallel()

	begunEvening(t).try(t, onlyTotals(2, 1)).Refused("decision/totals-only-written-up")

	e := paperEvening(t)
	e.try(t, onlyTotals(2, 2)).Refused("decision/more-ballots-than-voters")
	e.try(t, onlyTotals(0, 0)).Refused("command/malformed")
	e.must(usualRule(bySides))
	e.try(t, onlyTotals(2, 1)).Refused("decision/totals-need-no-names")
}

func TestTotalsNeverReplaceBallots(t *testing.T) {
	t.Parallel()

	e, successor := paperEvening(t, hands([]string{"u1"})), onlyTotals(3, 0)
	e.try(t, correcting(onlyTotals(3, 0))).Refused("decision/totals-replace-ballots")
	e.try(t, replacing(onlyTotals(3, 0))).Refused("decision/totals-replace-ballots")

	e.writeUp(closeEvening)
	successor.Decision, successor.InPlaceOf = first+":d2", d1
	e.try(t, successor).Refused("decision/totals-replace-ballots")
	e.must(correcting(agreement(groupDecides)))
	e.try(t, correcting(onlyTotals(3, 0))).Refused("decision/totals-replace-ballots")
}

func TestTotalsAreCorrectedLikeBallots(t *testing.T) {
	t.Parallel()

	e := paperEvening(t, onlyTotals(1, 2), closeEvening)
	reworded, uncounted := correcting(agreement(groupDecides)), correcting(onlyTotals(0, 0))
	reworded.KeepsHands, uncounted.Totals = true, nil
	e.must(reworded)
	if vote := e.decision(d1); vote.IsAdopted() || vote.Tally.GetAgainst() != 2 || !vote.CorrectedTotals.StayPublic(vote.Corrections) {
		t.Errorf("after a new wording: %v with %v (%v), want the same count", vote.Outcome, vote.Tally, vote.CorrectedTotals)
	}
	e.try(t, uncounted).Refused("decision/hands-stay")
	e.try(t, neverCame("u2")).Refused("decision/more-ballots-than-voters")

	e.must(correcting(onlyTotals(2, 1)))
	if vote := e.decision(d1); !vote.IsAdopted() || vote.CorrectedTotals.StayPublic(vote.Corrections) {
		t.Errorf("after a new count: %v (%v), want it adopted, with totals withheld", vote.Outcome, vote.CorrectedTotals)
	}
}

func TestRequestsTimesBeginWhenItIsWrittenUp(t *testing.T) {
	t.Parallel()

	toMember := agreement(managementDecides)
	toMember.Confirmer = "p1"
	handedOver := &commandv1.RecordFollowUp{
		Workspace: "dsm", Decision: d1, InSession: first, Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_SENT,
	}

	for name, c := range map[string]struct {
		entries []proto.Message
		sentAt  time.Time
		finding evidence.Code
	}{
		"unsent":      {[]proto.Message{agreement(managementDecides)}, time.Time{}, evidence.RequestUnsent},
		"to a member": {[]proto.Message{toMember}, decidertest.Now, evidence.AnswerLate},
		"handed over": {[]proto.Message{agreement(managementDecides), handedOver}, ago(firstHours), evidence.AnswerLate},
	} {
		e := paperEvening(t, append(c.entries, closeEvening)...)
		e.must(correcting(agreement(managementDecides)))

		if got := e.decision(d1).Request().SentAt; !got.Equal(c.sentAt) {
			t.Errorf("%s: sent at %v, want %v", name, got, c.sentAt)
		}
		if inTime, later := e.findings(daysLater(30)), e.findings(daysLater(32)); len(inTime) > 0 || !slices.Contains(later, c.finding) {
			t.Errorf("%s: findings %v on day 30 and %v on day 32, want none and then %s", name, inTime, later, c.finding)
		}
	}

	offline := begunEvening(t)
	offline.must(writtenIn(first, firstHours, toMember))
	if got := offline.findings(decidertest.Now); !slices.Contains(got, evidence.AnswerLate) {
		t.Errorf("an offline entry has the findings %v, want it to keep its deadline", got)
	}
}

func TestSuccessorKeepsTheTimeOfWritingUp(t *testing.T) {
	t.Parallel()

	e, successor := paperEvening(t, onlyTotals(2, 1), closeEvening), onlyTotals(2, 1)
	successor.Decision, successor.InPlaceOf = first+":d2", d1
	target, _ := e.load(aggregate.Key{Kind: aggregate.Decision, ID: successor.Decision})

	events, err := aggregate.Decide(target, decidertest.Asked(noteTaker, successor), e.load, daysLater(9))
	if err != nil {
		t.Fatal(err)
	}
	if got := events[0].GetDecisionPosed().GetWrittenUpAt().AsTime(); !got.Equal(decidertest.Now) {
		t.Errorf("written up at %v, want %v", got, decidertest.Now)
	}
}

func TestPaperMeetingReopensForADay(t *testing.T) {
	t.Parallel()

	e := paperEvening(t, closeEvening)
	if e.session().MayReopen(daysLater(2)) {
		t.Error("the meeting can be reopened two days after it was written up")
	}
	e.try(t, &commandv1.ReopenSession{Workspace: "dsm", Session: first}).Accepted()
}

func TestChangeInAReopenedPaperMeetingHasItsOwnDay(t *testing.T) {
	t.Parallel()

	e := paperEvening(t, agreement(groupDecides), closeEvening)
	e.must(reopenEvening, takeBackFirst)
	if changes := e.decision(d1).LateChanges; len(changes) != 1 || !changes[0].At.Equal(decidertest.Now) {
		t.Errorf("late changes = %v, want one at %v", changes, decidertest.Now)
	}
}

func TestWrittenUpEntriesGetTheDayWithoutHeaders(t *testing.T) {
	t.Parallel()

	e := plannedEvenings(t)
	for _, entry := range []proto.Message{
		&commandv1.OpenSession{Workspace: "dsm", Session: first, OnPlannedDay: true}, arrival("p1", "u1", "u2"),
		agreement(groupDecides), &commandv1.TakeTask{Workspace: "dsm", Initiative: "csm", Session: first, Text: reason},
	} {
		e.must(byFacilitator(entry))
	}

	group := e.aggregates[aggregate.Key{Kind: aggregate.Initiative, ID: "csm"}].Initiative
	for what, got := range map[string]time.Time{"decision": e.decision(d1).ClosedAt, "task": group.Tasks[0].TakenAt} {
		if want := ago(firstHours); !got.Equal(want) {
			t.Errorf("the %s is dated %v, want the meeting's %v", what, got, want)
		}
	}
}
