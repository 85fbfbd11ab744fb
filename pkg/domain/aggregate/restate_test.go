package aggregate_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	inFavour = eventv1.Choice_CHOICE_FOR
	opposed  = eventv1.Choice_CHOICE_AGAINST
)

func correcting(c *commandv1.RecordAgreement) *commandv1.RecordAgreement {
	c.Corrects = true
	return c
}

// recounting corrects only who was against.
func recounting(against ...string) *commandv1.RecordAgreement {
	c := correcting(hands(against))
	c.Wording = nil
	return c
}

func cameFor(participant string, choice eventv1.Choice) *commandv1.CorrectAttendance {
	return &commandv1.CorrectAttendance{
		Workspace: "dsm", Session: first, Present: []string{participant},
		ByOutcome: &commandv1.PresenceByOutcome{
			Participant: participant, Outcomes: []*commandv1.PresenceInOutcome{{Decision: d1, Present: true, Choice: choice}},
		},
	}
}

func neverCame(participant string) *commandv1.CorrectAttendance {
	return &commandv1.CorrectAttendance{
		Workspace: "dsm", Session: first, Absent: []string{participant},
		ByOutcome: &commandv1.PresenceByOutcome{Participant: participant},
	}
}

func TestCorrectionInTheMeetingLeavesNoTrace(t *testing.T) {
	t.Parallel()

	e, typo := eveningOfSix(t, nil), agreement(groupDecides)
	typo.Wording = sealedAs("typo")
	e.must(typo)

	_, events, _ := e.decide(decidertest.Asked(noteTaker, correcting(agreement(groupDecides))))
	if got := e.decision(d1).KeysTakenBack(events[0]); len(got) != 1 || string(got[0]) != "typo" {
		t.Errorf("the correction destroys the keys %q, want that of the typo", got)
	}
	_, events, _ = e.decide(decidertest.Asked(noteTaker, recounting("u1")))
	if got := e.decision(d1).KeysTakenBack(events[0]); got != nil {
		t.Errorf("a correction that keeps the wording destroys the keys %q", got)
	}

	e.must(correcting(agreement(groupDecides)))
	if vote := e.decision(d1); vote.Corrections+len(vote.Corrected)+len(vote.LateChanges) > 0 || vote.WrittenLater {
		t.Errorf("got %d corrections, and written later: %v; want no trace", vote.Corrections, vote.WrittenLater)
	}
	e.try(t, takeBack).Accepted()
}

func TestCorrectionKeepsTheRuleOfItsInstant(t *testing.T) {
	t.Parallel()

	everyone := &eventv1.Rule{Method: eventv1.Method_METHOD_UNANIMITY, Quorum: &eventv1.Quorum{Count: 7}}
	e := eveningOfSix(t, byMajority)
	e.must(hands([]string{"u1"}), usualRule(everyone), endMembership("u2", reason),
		&commandv1.DeclareCapacity{Workspace: "dsm", Initiative: "csm", Participant: "u3", Constituency: "family"},
		recounting("u1", "u2"))

	vote := e.decision(d1)
	if !vote.IsAdopted() || vote.Tally.For != 4 || vote.Tally.Against != 2 || vote.ElectorOf("u3").Constituency != "user" {
		t.Errorf("got %v with %v and u3 as %s, want 4 to 2 adopted and her side as it was",
			vote.Outcome, vote.Tally, vote.ElectorOf("u3").Constituency)
	}
}

func TestNoCorrectionRemovesDisputeOrDenial(t *testing.T) {
	t.Parallel()

	for name, correction := range map[string]proto.Message{
		"wording": correcting(agreement(groupDecides)), "kind": correcting(agreement(groupAdvises)),
		"dissent": recounting("u1"), "attendance": neverCame("u1"),
	} {
		for _, isClosed := range []bool{false, true} {
			e := newEvening(t, members("u1", "u2", "f1", "p1"), "u1", "u2", "f1", "p1")
			if e.must(hoursAgo(2, agreement(groupDecides))); isClosed {
				e.must(hoursAgo(1, closeEvening))
			}
			e.answersAbout("u1")
			e.must(byMember("u1", &commandv1.ContestMinutes{Workspace: "dsm", Decision: d1, By: "u1", Text: reason}), correction)

			counted := e.countOf(decision.AnswerText("u1", false))
			if vote := e.decision(d1); !vote.Disputed || !counted.GetAnswers().GetAnyDenied() || len(vote.Corrected) != 1 {
				t.Errorf("%s, closed %v: disputed %v, answers %v, %d corrections listed; want a dispute, a denial and one",
					name, isClosed, vote.Disputed, counted, len(vote.Corrected))
			}
		}
	}
}

func TestOnlyOtherWordsDropConfirmations(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		correction proto.Message
		want       bool
	}{"attendance": {cameFor("u3", 0), true}, "wording": {correcting(agreement(groupDecides)), false}} {
		e := closedEvening(t, agreement(groupDecides))
		e.answersAbout("u1", "u2")
		e.must(c.correction)
		if got := e.countOf(decision.AnswerText("u1", true), decision.AnswerText("u2", true)).TwoStrictUsers; got != c.want {
			t.Errorf("after a corrected %s, confirmed = %v, want %v", name, got, c.want)
		}
	}
}

func TestUnsentRequestKeepsItsFinding(t *testing.T) {
	t.Parallel()

	e := begunEvening(t)
	e.must(writtenIn(first, firstHours, agreement(managementDecides)), writtenIn(first, firstHours-1, closeEvening))

	e.try(t, recounting("u1", "p1")).Refused("decision/result-fixed")
	e.try(t, correcting(agreement(managementDecides))).Accepted()
	if got := e.findings(decidertest.Now); !slices.Contains(got, evidence.RequestUnsent) {
		t.Errorf("findings = %v, want %s", got, evidence.RequestUnsent)
	}
}

func TestSentRequestKeepsItsDeadline(t *testing.T) {
	t.Parallel()

	e, longer := closedEvening(t, agreement(managementDecides)), correcting(agreement(managementDecides))
	longer.ConfirmWithinDays = 90
	e.must(letterWith("l1", "secret", d1))
	e.try(t, longer).Refused("decision/answer-day-fixed")

	e.must(recounting("u1"))
	e.try(t, byLink(yes, "secret")).Accepted()
}

func TestAnotherKindDoesNotFreeTheResult(t *testing.T) {
	t.Parallel()

	asked := func(c *commandv1.RecordAgreement) *commandv1.RecordAgreement {
		c.LastWord = managementDecides
		return c
	}
	decided := correcting(hands([]string{"u1"}))
	decided.LastWord = groupDecides

	e := closedEvening(t, asked(hands([]string{"u1"})))
	e.must(letterWith("l1", "secret", d1), decided, asked(correcting(hands([]string{"u1"}))))
	e.try(t, recounting("u1", "u2", "f1", "p1")).Refused("decision/result-fixed")
}

func TestShowOfHandsKeepsItsBallotsAfterTheClose(t *testing.T) {
	t.Parallel()

	e, withoutTotals := closedEvening(t, hands([]string{"u1"})), correcting(agreement(groupDecides))
	withoutTotals.VoteWithoutTotals = true
	e.try(t, withoutTotals).Refused("decision/hands-stay")
	e.try(t, correcting(agreement(groupDecides))).Accepted()
}

func TestPersonRemovedByMistakeCanReturn(t *testing.T) {
	t.Parallel()

	e := newEvening(t, members("u1", "f1", "p1"), "u1", "f1", "p1")
	e.must(hoursAgo(2, agreement(groupDecides)), hoursAgo(1, closeEvening), neverCame("f1"), cameFor("f1", 0))
	e.wantRole("f1", role.Decisive, role.Agreed)
}

func TestRequestThatNowPassesWaitsFromThen(t *testing.T) {
	t.Parallel()

	lost := hands([]string{"u1", "u2", "f1"})
	lost.LastWord = managementDecides
	e := closedEvening(t, &commandv1.NameManagement{Workspace: "dsm", Initiative: "csm", Participant: new("u3")}, lost)
	e.must(recounting("u1"))

	if got := e.decision(d1).Request().SentAt; !got.Equal(decidertest.Now) {
		t.Errorf("the request reached the management at %v, want the time of the correction", got)
	}
}

func TestConfirmedBallotStays(t *testing.T) {
	t.Parallel()

	e := closedEvening(t, hands([]string{"f1"}))
	e.must(
		byMember("u1", &commandv1.ContestMinutes{
			Workspace: "dsm", Decision: d1, By: "u1", Text: reason, Ballot: &eventv1.BallotClaim{Choice: eventv1.Choice_CHOICE_ABSTAIN},
		}),
		byMember("u2", &commandv1.AnswerBallotClaim{Workspace: "dsm", Decision: d1, By: "u2", ClaimedBy: "u1", Agreed: true}),
	)

	e.try(t, recounting("f1")).Refused("decision/own-ballot")
	e.try(t, correcting(agreement(groupDecides))).Refused("decision/own-ballot")
	e.try(t, neverCame("u1")).Refused("session/took-part")
	e.try(t, correcting(hands(nil, "u1"))).Accepted()
	if ballot := e.decision(d1).Ballots["u1"]; ballot.Origin != eventv1.BallotOrigin_BALLOT_ORIGIN_CONFIRMED {
		t.Errorf("her ballot is %v, want it still confirmed", ballot.Origin)
	}
}

func TestFormalVoteTakesNoCorrection(t *testing.T) {
	t.Parallel()

	e := eveningOfSix(t, byMajority)
	e.must(
		&commandv1.PoseDecision{Workspace: "dsm", Decision: d1, Item: "csm:i1", Question: reason},
		&commandv1.WriteCharter{Workspace: "dsm", Decision: d1, WithGroupTerms: true},
		&commandv1.OpenVoting{Workspace: "dsm", Decision: d1},
		&commandv1.CastBallots{Workspace: "dsm", Decision: d1, Ballots: []*eventv1.BallotCast{{Participant: "u1", Choice: inFavour}}},
		closeVoting,
	)

	e.try(t, correcting(agreement(groupDecides))).Refused("decision/not-correctable")
	e.try(t, cameFor("u9", inFavour)).Refused("decision/not-correctable")
	e.try(t, neverCame("u1")).Refused("session/took-part")
	if got := e.decision(d1).Correctable(d1, decidertest.Now); got.InNotebook || got.AfterClose.Replacement {
		t.Errorf("the notebook offers %v, want neither a change nor a replacement", got)
	}
}

func TestJoiningShowOfHandsNeedsAChoice(t *testing.T) {
	t.Parallel()

	e := closedEvening(t, hands([]string{"f1"}))
	e.try(t, cameFor("u3", 0)).Refused("decision/ballot-without-choice")

	unlisted := cameFor("u3", opposed)
	unlisted.Present = nil
	e.try(t, unlisted).Refused("decision/not-in-the-room")

	elsewhere := cameFor("u3", opposed)
	elsewhere.ByOutcome.Outcomes[0].Decision += "x"
	e.try(t, elsewhere).Refused("decision/unknown")

	e.try(t, cameFor("u3", opposed)).Accepted()
	e.wantRole("u3", role.Decisive, role.BindingVote)
	if got := e.session().AttendanceCorrections; len(got) != 1 || !e.session().Seats[len(e.session().Seats)-1].Untimed {
		t.Errorf("corrections of the attendance = %v, want one, and no times for her", got)
	}

	before := e.seq
	if e.must(cameFor("u3", opposed)); e.seq != before {
		t.Error("saying the same again was recorded as a correction")
	}
}

func TestOnlyPersonOfHerSideIsAddedAfterTheClose(t *testing.T) {
	t.Parallel()

	e := newEvening(t, members("u1", "f1", "p1"), "f1", "p1")
	e.must(hoursAgo(2, agreement(groupDecides)), hoursAgo(1, closeEvening), cameFor("u1", 0))
	e.wantRole(strictUsers, role.Decisive, role.Agreed)
}

func TestCountByShownSidesIsCorrectedLikeOthers(t *testing.T) {
	t.Parallel()

	e := eveningOfSix(t, bySides)
	e.must(hoursAgo(2, hands([]string{"u1"})))
	e.must(byStandIn(writtenIn(first, 1, recounting("f1"))), hoursAgo(1, closeEvening), recounting("u1"), neverCame("u2"))
}

func TestTypoKeepsBallotsThatAnotherCorrected(t *testing.T) {
	t.Parallel()

	e, typo := closedEvening(t, hands([]string{"u1"})), correcting(agreement(groupDecides))
	typo.KeepsHands = true
	if e.must(recounting("u1", "u2"), typo); e.decision(d1).Tally.GetAgainst() != 2 {
		t.Errorf("got %v, want the 2 votes against of the first correction", e.decision(d1).Tally)
	}
}

func TestWithheldTotalsStayWithheldUnderNewWording(t *testing.T) {
	t.Parallel()

	request, successor := hands([]string{"u1"}), hands([]string{"u2"})
	request.LastWord, successor.LastWord = managementDecides, managementDecides
	e := closedEvening(t, request)
	successor.Decision, successor.InPlaceOf, successor.SamePeopleAs = first+":d9", d1, d1
	yes := &commandv1.RecordFollowUp{Workspace: "dsm", Decision: d1, Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_YES}
	e.must(recounting("u2"), yes, successor)
	if got := e.decision(successor.Decision).CorrectedTotals; got != eventv1.CorrectedTotals_CORRECTED_TOTALS_WITHHELD {
		t.Errorf("the new wording has %v, want its totals withheld", got)
	}
}

func TestTotalsAreWithheldIfTwoCountsCanBeCompared(t *testing.T) {
	t.Parallel()

	const kept, withheld = eventv1.CorrectedTotals_CORRECTED_TOTALS_KEPT, eventv1.CorrectedTotals_CORRECTED_TOTALS_WITHHELD
	reworded := correcting(hands([]string{"u1"}))
	for name, c := range map[string]struct {
		commands []proto.Message
		want     eventv1.CorrectedTotals
	}{
		"a tap in the meeting":     {[]proto.Message{recounting("u2", "u3")}, kept},
		"a voter in the meeting":   {[]proto.Message{neverCame("u2")}, withheld},
		"a typo after the close":   {[]proto.Message{hoursAgo(1, closeEvening), reworded}, kept},
		"a ballot after the close": {[]proto.Message{hoursAgo(1, closeEvening), recounting("u2"), recounting("u1"), reworded}, withheld},
	} {
		e := eveningOfSix(t, nil)
		e.must(hoursAgo(2, hands([]string{"u1"})))
		if e.must(c.commands...); e.decision(d1).CorrectedTotals != c.want {
			t.Errorf("%s: got %v, want %v", name, e.decision(d1).CorrectedTotals, c.want)
		}
	}
}

func TestVoteWithoutTotalsGivesNoRole(t *testing.T) {
	t.Parallel()

	e, election := eveningOfSix(t, nil), agreement(groupDecides)
	election.VoteWithoutTotals = true
	e.must(election)

	e.wantRole("u1", role.Other, role.ParticipationUnknown)
	e.wantRole(role.StrictUsers, role.Other, role.ParticipationUnknown)
	if vote := e.decision(d1); !vote.IsAdopted() || vote.Tally != nil || vote.TakesAnswers() {
		t.Errorf("got %v with totals %v, want it adopted without totals or answers", vote.Outcome, vote.Tally)
	}
}

func (e evening) isStillOpen() bool {
	var decisions []*aggregate.Aggregate
	for _, id := range e.session().Votes {
		decisions = append(decisions, e.aggregates[aggregate.Key{Kind: aggregate.Decision, ID: id}])
	}
	agendaItem := e.aggregates[aggregate.Key{Kind: aggregate.Item, ID: "csm:i1"}]
	return aggregate.RecordOfItem(agendaItem, e.meetingAt(first), decisions, e.group().Initiative).IsUnfinished()
}

func eveningWithOpenVote(t *testing.T, onSlips bool) evening {
	e := eveningOfSix(t, nil)
	e.must(paragraphOn("csm:i1", "n1"),
		&commandv1.PoseDecision{Workspace: "dsm", Decision: d1, Item: "csm:i1", Question: reason},
		&commandv1.WriteCharter{Workspace: "dsm", Decision: d1, Charter: &eventv1.Charter{
			Rule: byMajority, Secret: onSlips, OnSlips: onSlips,
			Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
		}},
		&commandv1.OpenVoting{Workspace: "dsm", Decision: d1})
	return e
}

func TestSwappedSlipsCanBeStruck(t *testing.T) {
	t.Parallel()

	miscount := &commandv1.StrikeDecision{Workspace: "dsm", Decision: d1, Miscounted: true}
	e := eveningWithOpenVote(t, true)
	e.try(t, miscount).Refused("decision/not-on-slips")
	e.must(&commandv1.CloseVoting{Workspace: "dsm", Decision: d1, Slips: &commandv1.SlipCount{
		InFavour: 4, Against: 2, TookPart: []string{"u1", "u2", "u3", "f1", "f2", "p1"},
	}}, taskOfDecision("2099-01-01"), closeEvening)

	done, approved := evening{e.clone(), t}, evening{e.clone(), t}
	done.must(report("", carriedOut))
	done.try(t, miscount).Refused("decision/result-fixed")
	for _, member := range []string{"u1", "u2", "u3", "f1"} {
		approved.must(byMember(member, &commandv1.ApproveMinutes{Workspace: "dsm", Session: first, Participant: member}))
	}
	approved.try(t, miscount).Refused("decision/meeting-over")

	e.must(miscount)
	if got := e.decision(d1).Removed; len(got) != 1 || e.task(1).Open() || !e.isStillOpen() {
		t.Errorf("removals %v, task open: %v, item open: %v; want one removal, no task and an open item",
			got, e.task(1).Open(), e.isStillOpen())
	}
}

func TestOutcomeAfterCancelledVoteFinishesItem(t *testing.T) {
	t.Parallel()

	e, agreed := eveningWithOpenVote(t, false), agreement(groupDecides)
	agreed.Decision = d2
	if e.must(&commandv1.CancelVoting{Workspace: "dsm", Decision: d1, Reason: reason}); !e.isStillOpen() {
		t.Error("an item whose only vote was cancelled is finished")
	}
	if e.must(agreed); e.isStillOpen() {
		t.Error("an item that was decided after a cancelled vote is still open")
	}
}

func TestSideCorrectedBeforeFirstOutcomeCounts(t *testing.T) {
	t.Parallel()

	mend := func(participant string) proto.Message {
		return &commandv1.DeclareCapacity{Workspace: "dsm", Initiative: "csm", Participant: participant, Constituency: "user"}
	}
	e, later := newEvening(t, members("p1", "f1", "f2"), "p1", "f1", "f2"), agreement(groupDecides)
	later.Decision = d2
	e.must(mend("f1"), agreement(groupDecides), mend("f2"), later)

	var sides []string
	for _, seat := range e.session().Seats {
		sides = append(sides, seat.Constituency+" "+e.decision(d1).ElectorOf(seat.Participant).Constituency)
	}
	if d := cmp.Diff([]string{"professional professional", "user user", "family family"}, sides); d != "" {
		t.Errorf("sides in the attendance and in the first outcome (-want +got):\n%s", d)
	}
}

func TestRequestOfOneBecomesThatOfThoseWhoWereThere(t *testing.T) {
	t.Parallel()

	leaves := func(participant string) proto.Message {
		return &commandv1.UnseatParticipant{Workspace: "dsm", Session: first, Participant: participant}
	}
	asks := &commandv1.RecordMemberRequest{Workspace: "dsm", Decision: d1, Item: "csm:i1", Wording: reason}
	wasNotThere := &commandv1.CorrectAttendance{Workspace: "dsm", Session: first, Absent: []string{"u1"}}

	for name, test := range map[string]struct {
		since []proto.Message
		want  []string
	}{
		"one came back, one looked in": {[]proto.Message{leaves("u1"), arrival("u1", "u2"), leaves("u2")}, []string{"p1", "u1"}},
		"she came back as a duplicate": {[]proto.Message{leaves("u1"), arrival("u2"), merging("u2", "u1")}, []string{"p1", "u1"}},
		"her duplicate came later":     {[]proto.Message{arrival("u2"), merging("u2", "u1")}, []string{"p1", "u1"}},
		"she was marked by mistake":    {[]proto.Message{wasNotThere, arrival("u1")}, []string{"p1"}},
	} {
		e, hours := plannedEvenings(t), firstHours
		before := []proto.Message{opening(first), arrival("p1", "u1"), asks}
		for _, body := range slices.Concat(before, test.since, []proto.Message{correcting(agreement(groupDecides))}) {
			e.must(hoursAgo(hours, body))
			hours--
		}

		var people []string
		for _, elector := range e.decision(d1).Electors {
			if elector.Present {
				people = append(people, elector.Participant)
			}
		}
		if d := cmp.Diff(test.want, people); d != "" {
			t.Errorf("%s: people of the agreement (-want +got):\n%s", name, d)
		}
	}
}

func TestMeetingWrittenUpLaterKeepsItsDay(t *testing.T) {
	t.Parallel()

	const planned = 72 // hours ago
	plan := &commandv1.PrepareSession{Workspace: "dsm", Session: second, StartsAt: timestamppb.New(ago(planned))}
	open := &commandv1.OpenSession{Workspace: "dsm", Session: second, OnPlannedDay: true}
	e, agreed := closedEvening(t), agreement(groupDecides)
	agreed.Decision = second + ":d1"
	e.must(plan, &commandv1.SetAgenda{Workspace: "dsm", Session: second, Items: []string{"csm:i1"}})
	for _, body := range []proto.Message{
		open,
		&commandv1.SeatParticipants{Workspace: "dsm", Session: second, Seats: []*eventv1.ParticipantSeated{{Participant: "u1"}, {Participant: "p1"}}},
		agreed, &commandv1.UnseatParticipant{Workspace: "dsm", Session: second, Participant: "u1"},
	} {
		e.must(writtenIn(second, 0, body))
	}

	meeting := e.meetingAt(second)
	if isIdle, _ := aggregate.IsIdle(meeting, e.load, decidertest.Now); isIdle || meeting.Session.Forgotten(decidertest.Now) {
		t.Error("the meeting counts as left open while it is written up")
	}
	if isIdle, _ := aggregate.IsIdle(meeting, e.load, daysLater(3)); !isIdle {
		t.Error("the meeting does not end by itself")
	}
	e.must(&commandv1.PoseDecision{Workspace: "dsm", Decision: second + ":d2", Item: "csm:i1", Question: reason})
	e.try(t, &commandv1.OpenVoting{Workspace: "dsm", Decision: second + ":d2"}).Refused("decision/meeting-over")

	e.must(writtenIn(second, 0, &commandv1.CloseSession{Workspace: "dsm", Session: second}))
	s, vote := e.meetingAt(second).Session, e.decision(agreed.Decision)
	if !s.OpenedAt.Equal(ago(planned)) || !s.ClosedAt.Equal(s.OpenedAt) || !vote.ClosedAt.Equal(s.OpenedAt) || !s.IsReleased() {
		t.Errorf("opened %v, agreed %v, closed %v; want all at the planned start", s.OpenedAt, vote.ClosedAt, s.ClosedAt)
	}
	if vote.TakenInTavolo() || !s.Seats[0].LeftEarlyAt().IsZero() {
		t.Errorf("taken in Tavolo: %v, u1 left at %v; want it written down later, without times", vote.TakenInTavolo(), s.Seats[0].LeftEarlyAt())
	}

	ahead := closedEvening(t)
	plan.StartsAt = tomorrow
	ahead.must(plan)
	ahead.try(t, open).Refused("session/planned-day-ahead")
}
