package evidence_test

import (
	"fmt"
	"testing"
	"time"

	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
)

func cautionsWith(code evidence.CautionCode, data evidence.PeriodData) (found []evidence.Caution) {
	for _, c := range evidence.Cautions(data) {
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
const manyCases, aFifth, aThird, half = 120, 24, 40, 60

func TestCautionsOnVotesBeginAtTheirLimit(t *testing.T) {
	t.Parallel()

	with := func(trait evidence.Traits) func(*evidence.Vote) { return func(v *evidence.Vote) { v.Traits = trait } }
	for _, test := range []struct {
		code      evidence.CautionCode
		least     int
		needsFive bool
		change    func(*evidence.Vote)
	}{
		{evidence.LeftOut, aThird, true, func(v *evidence.Vote) { v.Reason = role.NoRule }},
		{evidence.FewUsers, half, true, with(evidence.HasFewUsers)},
		{evidence.LowWeightVotes, half, true, with(evidence.HasLowWeightVotes)},
		{evidence.UsersAbsent, half, true, with(evidence.UsersWereAbsent)},
		{evidence.TotalsOnly, half, true, with(evidence.WasLateTotalsImport)},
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

// Evaluators read advice_given in the place of advice_adopted.
func TestDecidedAloneIsTheSameForEvaluators(t *testing.T) {
	t.Parallel()

	for decidedAlone, want := range map[int]int{3: 0, 5: 1} {
		for _, reason := range []role.Reason{role.AdviceAdopted, role.AdviceGiven} {
			data := flawlessRows(12, decidedAlone, func(v *evidence.Vote) {
				v.Role, v.Reason, v.Traits = role.Consultative, reason, evidence.WasDecidedAlone
			})
			if got := cautionsWith(evidence.DecidedAlone, data); len(got) != want || want > 0 && got[0].FollowedGroup {
				t.Errorf("%s in %d of 12 decisions: got %+v, want %d that pages show", reason, decidedAlone, got, want)
			}
		}
	}
}

func TestDecidedAloneNeedsADecisiveMedian(t *testing.T) {
	t.Parallel()

	for _, lowerRole := range []role.Role{role.Consultative, role.None} {
		for decidedAlone, want := range map[int]int{half: 1, half + 1: 0} {
			data := flawlessRows(manyCases, decidedAlone, func(v *evidence.Vote) {
				v.Role, v.Traits = lowerRole, evidence.WasDecidedAlone
			})
			if got := cautionsWith(evidence.DecidedAlone, data); len(got) != want {
				t.Errorf("%s in %d of %d decisions: %d cautions, want %d", lowerRole, decidedAlone, manyCases, len(got), want)
			}
		}
	}
}

func TestUndecidedVotesAreNotLeftOut(t *testing.T) {
	t.Parallel()

	data := flawlessRows(manyCases, half, func(v *evidence.Vote) { v.Reason = role.NoDecision })
	if got := cautionsWith(evidence.LeftOut, data); len(got) > 0 {
		t.Errorf("got %+v, want no caution, because these votes lack no data", got)
	}
}
