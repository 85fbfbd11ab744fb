package evidence_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func cautionsWith(code evidence.CautionCode, data evidence.PeriodData) (found []evidence.Caution) {
	for _, c := range evidence.Cautions(data, data.Checks()) {
		if c.Code == code {
			found = append(found, c)
		}
	}
	return found
}

// checkLimit wants a caution from least of whole cases, and none from one fewer.
func checkLimit(t *testing.T, code evidence.CautionCode, least, whole int, period func(part, whole int) evidence.PeriodData) {
	t.Helper()
	if got := cautionsWith(code, period(least, whole)); len(got) != 1 || got[0].Share.Whole != whole {
		t.Errorf("%s, %d of %d: got %+v, want one caution about all these cases", code, least, whole, got)
	}
	if got := cautionsWith(code, period(least-1, whole)); len(got) > 0 {
		t.Errorf("%s, %d of %d: got %+v, want no caution", code, least-1, whole, got)
	}
}

// Among so many cases, each limit of the manual is clearly above the ordinary rate.
const manyCases, aFifth, aThird, half, twoThirds = 120, 24, 40, 60, 80

func TestCautionsOnVotesBeginAtTheirLimit(t *testing.T) {
	t.Parallel()

	with := func(trait evidence.Traits) func(*evidence.Vote) { return func(v *evidence.Vote) { v.Traits = trait } }
	for _, test := range []struct {
		code      evidence.CautionCode
		least     int
		needsFive bool
		change    func(*evidence.Vote)
	}{
		{evidence.Vetoed, aThird, true, with(evidence.WasVetoed)},
		{evidence.Reversed, aThird, true, func(v *evidence.Vote) { v.Traits, v.Effect = evidence.WasReversed, evidence.EffectNotAdopted }},
		{evidence.Deferred, aThird, true, func(v *evidence.Vote) { v.Reason = role.NoDecision }},
		{evidence.LeftOut, aThird, true, func(v *evidence.Vote) { v.Reason = role.NoRule }},
		{evidence.FrequentFinding, aThird, true, func(v *evidence.Vote) { v.Findings = []evidence.Code{evidence.ClosedEarly} }},
		{evidence.FewUsers, half, true, with(evidence.HasFewUsers)},
		{evidence.LowWeightVotes, half, true, with(evidence.HasLowWeightVotes)},
		{evidence.UsersAbsent, half, true, with(evidence.UsersWereAbsent)},
		{evidence.TotalsOnly, half, true, with(evidence.WasLateTotalsImport)},
		{evidence.MostlyNotDone, half + 1, true, func(v *evidence.Vote) { v.Effect = evidence.EffectNotDone }},
		{evidence.NoDueDate, twoThirds + 1, false, func(v *evidence.Vote) { v.Effect = evidence.EffectUndated }},
		{evidence.DecidedAlone, aFifth, false, with(evidence.WasDecidedAlone)},
		{evidence.ScopeChanged, 1, false, with(evidence.ScopeChangedLater)},
		{evidence.SideSwitched, 1, false, with(evidence.HadSideChange)},
	} {
		period := func(part, whole int) evidence.PeriodData {
			data := flawlessRows(whole, part, test.change)
			for i := range data.Votes {
				data.Votes[i].Traits |= evidence.UsersCouldVote
			}
			return data
		}
		checkLimit(t, test.code, test.least, manyCases, period)

		if five, four := cautionsWith(test.code, period(5, 5)), cautionsWith(test.code, period(4, 4)); test.needsFive && (len(five) != 1 || len(four) != 0) {
			t.Errorf("%s: got %+v of five cases and %+v of four, want a caution only of five", test.code, five, four)
		}
	}
}

func TestCautionsOnItemsBeginAtTheirLimit(t *testing.T) {
	t.Parallel()

	changed := func(change func(data *evidence.PeriodData, part, whole int)) func(int, int) evidence.PeriodData {
		return func(part, whole int) evidence.PeriodData {
			data := flawlessRows(3, 0, nil)
			change(&data, part, whole)
			return data
		}
	}
	const nineteenIn20 = manyCases * 19 / 20

	checkLimit(t, evidence.NewUsers, half+1, manyCases, changed(func(data *evidence.PeriodData, part, whole int) {
		data.AllNewUsersShare = evidence.Share{Part: part, Whole: whole}
	}))
	checkLimit(t, evidence.FewTurns, nineteenIn20, manyCases, changed(func(data *evidence.PeriodData, part, whole int) {
		data.SpeakingTurnShare = evidence.Share{Part: whole - part, Whole: whole}
	}))
	checkLimit(t, evidence.Unanswered, twoThirds+1, manyCases, changed(func(data *evidence.PeriodData, part, whole int) {
		data.Advice.Answered = evidence.Share{Part: whole - part, Whole: whole}
	}))
	checkLimit(t, evidence.FewProposals, nineteenIn20, manyCases, changed(func(data *evidence.PeriodData, part, whole int) {
		for n := range whole {
			data.Proposals = append(data.Proposals, evidence.Proposal{ByUser: n >= part, Result: evidence.ProposalPassed})
		}
	}))
	checkLimit(t, evidence.ProposalsFailed, twoThirds, manyCases, changed(func(data *evidence.PeriodData, part, whole int) {
		data.Proposals = []evidence.Proposal{{ByUser: true, Result: evidence.ProposalStillOpen}}
		for n := range whole {
			result := map[bool]evidence.ProposalResult{true: evidence.ProposalFailed, false: evidence.ProposalPassed}[n < part]
			data.Proposals = append(data.Proposals, evidence.Proposal{ByUser: true, Result: result})
		}
	}))
	for step, code := range []evidence.CautionCode{evidence.NotDiscussed, evidence.NotDecided, evidence.NotAdopted} {
		checkLimit(t, code, twoThirds+1, manyCases, changed(func(data *evidence.PeriodData, part, whole int) {
			data.Path.Users[step+1] = evidence.StepCount{Lost: part, Reached: whole - part, Waiting: 9}
		}))
	}
}

func TestFailedProposalsPointToTheirWorstStep(t *testing.T) {
	t.Parallel()

	for lostAtFirst, want := range map[int]evidence.Step{4: evidence.StepDiscussed, 2: evidence.StepAdopted} {
		var data evidence.PeriodData
		for range 6 {
			data.Proposals = append(data.Proposals, evidence.Proposal{ByUser: true, Result: evidence.ProposalFailed})
		}
		data.Path.Users = evidence.Funnel{1: {Lost: lostAtFirst}, 3: {Lost: 6 - lostAtFirst}}
		if got := cautionsWith(evidence.ProposalsFailed, data); len(got) != 1 || got[0].Step != want {
			t.Errorf("%d of 6 were never discussed: got %+v, want a caution at the step %s", lostAtFirst, got, want)
		}
	}
}

func TestMissingInvitationsExplainALowRole(t *testing.T) {
	t.Parallel()

	fourOfSeven := evidence.Caution{Share: evidence.Share{Part: 4, Whole: 7}, Decisions: []string{"d0", "d1", "d2", "d3"}}
	notInvited, noRole := fourOfSeven, fourOfSeven
	notInvited.Code, notInvited.Role, noRole.Code = evidence.NotInvited, role.Decisive, evidence.NoRole

	for reason, want := range map[role.Reason]evidence.Caution{role.NotInvited: notInvited, role.InformedOnly: noRole} {
		data := flawlessRows(7, 4, func(v *evidence.Vote) { v.Role, v.Reason = role.None, reason })
		if d := cmp.Diff([]evidence.Caution{want}, evidence.Cautions(data, data.Checks())); d != "" {
			t.Errorf("%s (-want +got):\n%s", reason, d)
		}
	}
}

func TestFragileRoleListsTheDecisionsOfItsCheck(t *testing.T) {
	t.Parallel()

	// Ten weak decisions in the later quarter are the only ones on plans, held live or of the second group.
	// Two other weak ones belong to none of these.
	data := flawlessRows(60, 12, func(v *evidence.Vote) { v.Role = role.Consultative })
	var want []string
	for i := range data.Votes {
		v := &data.Votes[i]
		v.Initiative, v.ClosedAt, v.HeldLive = "large", day("2026-01-05").Add(time.Duration(i)*time.Minute), false
		if i < 10 {
			v.Initiative, v.ClosedAt, v.HeldLive, v.Matter = "small", day("2026-05-05"), true, eventv1.Matter_MATTER_PLANS
			want = append(want, v.Decision)
		}
	}

	got := map[string][]string{}
	for _, c := range cautionsWith(evidence.Fragile, data) {
		got[c.Subject] = c.Decisions
	}
	if d := cmp.Diff(map[string][]string{"held_here": want, "planning": want, "later_half": want, "without_group": want}, got); d != "" {
		t.Errorf("decisions by check (-want +got):\n%s", d)
	}
}

func TestCopiedMeetingsNeedTheSameVotes(t *testing.T) {
	t.Parallel()

	unchanged := func(*evidence.Vote) {}
	for name, test := range map[string]struct {
		secondGroup string
		votes       int
		change      func(*evidence.Vote)
		isCopy      bool
	}{
		"one vote in one group":     {"a", 1, unchanged, true},
		"two votes in two groups":   {"b", 2, unchanged, false},
		"three votes in two groups": {"b", 3, unchanged, true},
		"held live":                 {"a", 3, func(v *evidence.Vote) { v.HeldLive = true }, false},
		"a working group":           {"a", 3, func(v *evidence.Vote) { v.Traits = evidence.InWorkingGroup }, false},
		"another time":              {"a", 3, func(v *evidence.Vote) { v.ClosedAt = v.ClosedAt.Add(time.Second) }, false},
		"another outcome":           {"a", 3, func(v *evidence.Vote) { v.Effect = evidence.EffectNotAdopted }, false},
		"another power":             {"a", 3, func(v *evidence.Vote) { v.Power = 0.5 }, false},
	} {
		var data evidence.PeriodData
		for _, session := range []string{"a:s1", test.secondGroup + ":s2"} {
			for n := range test.votes {
				data.Votes = append(data.Votes, evidence.Vote{
					Decision: fmt.Sprint(session, ":d", n), Session: session, Role: role.Decisive, Reason: role.BindingVote,
					ClosedAt: day("2026-03-05").Add(time.Duration(n) * time.Minute),
				})
			}
		}
		test.change(&data.Votes[len(data.Votes)-1])
		copies := len(data.Votes)
		data.Votes = append(data.Votes, evidence.Vote{Decision: "a:s3:d", Session: "a:s3", Role: role.Decisive, HeldLive: true})

		got := cautionsWith(evidence.SameMeeting, data)
		if found := len(got) == 1 && len(got[0].Decisions) == copies; found != test.isCopy || len(got) > 0 && !found {
			t.Errorf("%s: got %+v, want a caution with all their decisions: %t", name, got, test.isCopy)
		}
	}
}

func TestDirectionNeedsThreeDecisionsInEachHalf(t *testing.T) {
	t.Parallel()

	for _, test := range []struct {
		earlier, later int
		want           string
	}{{3, 3, "unclear"}, {2, 9, "too_few"}, {9, 2, "too_few"}, {9, 0, "too_few"}} {
		roles := evidence.QuarterRoles{}
		roles.Add(day("2026-01-05"), role.Decisive, test.earlier)
		roles.Add(day("2026-05-05"), role.Decisive, test.later)
		if got := evidence.DirectionOver(roles).Code; got != test.want {
			t.Errorf("%d and %d decisions: %s, want %s", test.earlier, test.later, got, test.want)
		}
	}
}

func TestDoneOnOneDayNeedsOverTwoThirds(t *testing.T) {
	t.Parallel()

	checkLimit(t, evidence.NotSeen, twoThirds+1, manyCases, func(part, whole int) evidence.PeriodData {
		data := flawlessRows(whole, 0, nil)
		for i := range data.Votes {
			data.Votes[i].DoneOn = day("2026-03-05").AddDate(0, 0, max(0, i+1-part))
		}
		return data
	})
}

func TestDecidedAloneSaysWhetherItFollowedTheGroup(t *testing.T) {
	t.Parallel()

	for effect, want := range map[evidence.Effect]bool{evidence.EffectDone: true, evidence.EffectNotAdopted: false} {
		data := flawlessRows(manyCases, aThird, func(v *evidence.Vote) {
			v.Role, v.Reason, v.Traits, v.Effect = role.Consultative, role.AdviceGiven, evidence.WasDecidedElsewhere, effect
		})
		if got := cautionsWith(evidence.DecidedAlone, data); len(got) != 1 || got[0].FollowedGroup != want {
			t.Errorf("outside decisions are %s: got %+v, want a caution that says they followed the group: %t", effect, got, want)
		}
	}
}

func TestDirectionComparesTheLaterHalfWithTheEarlier(t *testing.T) {
	t.Parallel()

	for want, halves := range map[string][2]role.Role{"better": {role.None, role.Decisive}, "worse": {role.Decisive, role.None}} {
		roles := evidence.QuarterRoles{}
		roles.Add(day("2026-01-05"), halves[0], 20)
		roles.Add(day("2026-05-05"), halves[1], 20)
		if got := evidence.DirectionOver(roles).Code; got != want {
			t.Errorf("from %s to %s: %s, want %s", halves[0], halves[1], got, want)
		}
	}
}

func TestDoneOnOneDayNeedsThreeMeetings(t *testing.T) {
	t.Parallel()

	for meetings, want := range map[int]int{2: 0, 3: 1} {
		data := flawlessRows(12, 0, nil)
		for i := range data.Votes {
			data.Votes[i].DoneOn, data.Votes[i].Session = day("2026-03-05"), fmt.Sprint("s", i%meetings)
		}
		if got := cautionsWith(evidence.NotSeen, data); len(got) != want {
			t.Errorf("from %d meetings: got %+v, want %d cautions", meetings, got, want)
		}
	}
}
