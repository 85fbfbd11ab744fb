package evidence_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// tests/publishing tests the patterns that `tavolo generate` writes, down to the first page of the report.

const (
	table      = "u1 u2 u3 p1 p2 p3 p4 p5 p6 dir"
	allAgree   = "u1:for u2:for u3:for p1:for p2:for p3:for p4:for p5:for p6:for"
	usersLose  = "u1:against u2:against u3:against p1:for p2:for p3:for p4:for p5:for p6:for"
	carriedOut = "acts: [{kind: implemented}]"
)

// monthly imports a meeting in each of the first months of 2026, with three items that newItem writes.
func (w *testWorkspace) monthly(months int, newItem func(id string, n int) string) {
	for m := range months {
		var items []string
		for n := 3 * m; n < 3*m+3; n++ {
			items = append(items, newItem(fmt.Sprint("i", n), n))
		}
		w.importMinutes(meeting(fmt.Sprintf("2026-%02d-05", m+1), "meeting", table, items...))
	}
}

func adopted(id, ballots string) string { return vote(id, id, majority, ballots, carriedOut) }

func withKeys(item, keys string) string { return keys + "\n" + item }

func (w *testWorkspace) executeAt(date string, cmd *commandv1.Command) {
	cmd.OccurredAt = timestamppb.New(day(date))
	w.execute(cmd)
}

func (w *testWorkspace) reading() *evidence.Reading {
	record, timeline := w.asOf(endOfYear)
	return record.Reading(timeline)
}

func (w *testWorkspace) reportUnlogged() {
	text := &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: &eventv1.Sealed{KeyId: []byte("k")}}}
	report := &commandv1.ReportUnloggedDecision{Workspace: "dsm", Initiative: "csm", By: "u1", Text: text}
	w.executeAt("2026-04-01", commandv1.NewCommand(report))
}

// firstPage lists what the first page of a report says beside the counts: cautions and findings.
func firstPage(r *evidence.Reading) (lines []string) {
	rows := r.PeriodData(evidence.Strict, anyTime, anyTime, endOfYear)
	for _, c := range evidence.Cautions(rows) {
		lines = append(lines, fmt.Sprintf("%s %d/%d", c.Code, c.Share.Part, c.Share.Whole))
	}

	for _, f := range r.Findings(anyTime, anyTime, endOfYear) {
		if line := "finding " + string(f.Code); !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}

	return lines
}

func TestCautionsAndFindingsOfAYear(t *testing.T) {
	t.Parallel()

	flawless := func(id string, _ int) string { return adopted(id, allAgree) }
	for name, c := range map[string]struct {
		build func(w *testWorkspace)
		want  []string
	}{
		"the whole year is decided in one meeting": {func(w *testWorkspace) {
			var items []string
			for n := range 12 {
				items = append(items, flawless(fmt.Sprint("i", n), n))
			}
			w.importMinutes(meeting("2026-11-05", "meeting", table, items...))
		}, []string{"one_meeting 12/12"}},

		"staff enters the ballots of users": {func(w *testWorkspace) {
			w.actor = &eventv1.Actor{Participant: "p1", Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
			w.prepare = func(cmd *commandv1.Command) {
				for _, ballot := range cmd.GetCastBallots().GetBallots() {
					ballot.EnteredBy = "p1"
				}
			}
			w.monthly(3, flawless)
		}, []string{"finding entered_by_staff"}},

		"no user comes twice": {func(w *testWorkspace) {
			for m := range 6 {
				replace := strings.NewReplacer("u1", fmt.Sprint("u1", m), "u2", fmt.Sprint("u2", m), "u3", fmt.Sprint("u3", m)).Replace
				w.importMinutes(meeting(fmt.Sprintf("2026-%02d-05", m+1), "meeting", replace(table), replace(flawless(fmt.Sprint("i", m), m))))
			}
		}, []string{"finding people_added"}},

		"votes are repeated until the result changes": {func(w *testWorkspace) {
			rejected := strings.ReplaceAll(allAgree, ":for", ":against")
			w.monthly(4, func(_ string, n int) string {
				id := fmt.Sprint("i", n/6, "-", n%3)
				if n%6 < 3 {
					return vote(id, id, majority, rejected, "")
				}
				return adopted(id, allAgree)
			})
		}, []string{"finding rerun"}},

		"advice of users is never answered": {func(w *testWorkspace) {
			w.monthly(6, func(id string, n int) string {
				return withKeys(flawless(id, n), "contributions: [{by: u1, kind: advice}]")
			})
		}, []string{"finding advice_unanswered"}},

		"the real decisions are taken elsewhere": {func(w *testWorkspace) {
			w.monthly(3, flawless)
			w.reportUnlogged()
		}, []string{"finding unlogged_decision"}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newTestWorkspace(t)
			c.build(w)
			if diff := cmp.Diff(c.want, firstPage(w.reading())); diff != "" {
				t.Errorf("first page (-want +got):\n%s", diff)
			}
		})
	}
}

func TestOriginFilterKeepsRefusedProposals(t *testing.T) {
	t.Parallel()

	w := newTestWorkspace(t)
	w.prepare = func(cmd *commandv1.Command) {
		if refusal := cmd.GetRefuseItem(); refusal != nil { // the test's importer seals no texts
			refusal.Reason = &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: &eventv1.Sealed{KeyId: []byte("k")}}}
		}
	}
	for month := 1; month <= 7; month++ {
		date := fmt.Sprintf("2026-%02d-05", month)
		staffItem := func(id string) string { return withKeys(adopted(id+date, allAgree), "proposed_by: p1") }
		refused := "refused_items: [{id: r" + date + ", proposed_by: u1, refused_because: Off topic}]\n"
		w.importMinutes(meeting(date, "meeting", table, staffItem("a"), staffItem("b")) + refused)
	}

	for heldHere, want := range map[bool]string{false: "7 0-7 0 0 0 0", true: "0 0 0 0 0 0"} {
		data := w.reading().FilterByOrigin(heldHere).PeriodData(evidence.Strict, anyTime, anyTime, endOfYear)
		if got := describeFunnel(data.Path.Users); got != want {
			t.Errorf("users' path with heldHere = %v: %q, want %q", heldHere, got, want)
		}
	}
}

func TestLateSecretVotesMustSayWhoVoted(t *testing.T) {
	t.Parallel()

	for ballot, want := range map[string]bool{"cast: true": false, "present: true": true} {
		w := newTestWorkspace(t)
		w.recordedAt = day("2026-11-01")
		w.monthly(3, func(id string, _ int) string {
			item := vote(id, id, majority+", secret: true", allAgree, carriedOut)
			return strings.ReplaceAll(item, "ballot: for", ballot) + "  tally: {for: 9}"
		})

		if page := firstPage(w.reading()); slices.Contains(page, "totals_only 9/9") != want {
			t.Errorf("first page with %q = %q, want totals_only: %v", ballot, page, want)
		}
	}
}

func TestThreeReportedDecisionsAreACaution(t *testing.T) {
	t.Parallel()

	w := newTestWorkspace(t)
	w.monthly(3, func(id string, _ int) string { return adopted(id, allAgree) })
	for range 3 {
		w.reportUnlogged()
	}

	if diff := cmp.Diff([]string{"unrecorded 3/12", "finding unlogged_decision"}, firstPage(w.reading())); diff != "" {
		t.Errorf("first page (-want +got):\n%s", diff)
	}
}

// flawlessRows returns decisive votes that were carried out, three in each meeting. change alters the first of them.
func flawlessRows(votes, changed int, change func(*evidence.Vote)) (rows evidence.PeriodData) {
	for n := range votes {
		vote := evidence.Vote{
			Decision: fmt.Sprint("d", n), Item: fmt.Sprint("i", n), Session: fmt.Sprint("s", n%((votes+2)/3)),
			Role: role.Decisive, Reason: role.BindingVote, HeldLive: true, Effect: evidence.EffectDone,
		}
		if n < changed {
			change(&vote)
		}
		rows.Votes = append(rows.Votes, vote)
	}
	return rows
}

func TestChanceCausesNoCaution(t *testing.T) {
	t.Parallel()

	alone := func(r role.Role, reason role.Reason) func(*evidence.Vote) {
		return func(v *evidence.Vote) { v.Traits, v.Role, v.Reason = evidence.WasDecidedAlone, r, reason }
	}
	unasked, advised := alone(role.None, role.InformedOnly), alone(role.Consultative, role.AdviceAdopted)
	withoutRule := func(v *evidence.Vote) { v.Reason = role.NoRule }

	for name, c := range map[string]struct {
		rows evidence.PeriodData
		want evidence.CautionCode
	}{
		"the director decides 3 of 12":           {flawlessRows(12, 3, unasked), evidence.DecidedAlone},
		"the director decides 3 of 15":           {flawlessRows(15, 3, unasked), ""},
		"the director follows advice in 3 of 12": {flawlessRows(12, 3, advised), ""},
		"the director follows advice in 8 of 24": {flawlessRows(24, 8, advised), evidence.DecidedAlone},
		"5 of 15 have no rule":                   {flawlessRows(15, 5, withoutRule), ""},
		"7 of 15 have no rule":                   {flawlessRows(15, 7, withoutRule), evidence.LeftOut},
	} {
		var got evidence.CautionCode
		for _, caution := range evidence.Cautions(c.rows) {
			got += caution.Code
		}
		if got != c.want {
			t.Errorf("%s: cautions = %q, want %q", name, got, c.want)
		}
	}
}

func TestEvaluatorsReadBandsOfLongSpans(t *testing.T) {
	t.Parallel()

	usersAbstain := strings.ReplaceAll(usersLose, ":against", ":abstain")
	for name, c := range map[string]struct {
		ballots string
		months  int
		from    time.Time
		want    []string
	}{
		"users lost 27 of 27":           {usersLose, 9, anyTime, []string{"outvoted 0/0"}},
		"they lost nine in one quarter": {usersLose, 3, anyTime, nil},
		"a period that cuts the span":   {usersLose, 9, day("2026-02-01"), nil},
		"users always abstain":          {usersAbstain, 2, anyTime, []string{"abstained 0/0"}},
		"they abstain three times":      {usersAbstain, 1, anyTime, nil},
	} {
		w := newTestWorkspace(t)
		w.monthly(c.months, func(id string, _ int) string { return adopted(id, c.ballots) })

		reading := w.reading().ForEvaluators(c.from, anyTime, endOfYear)
		if diff := cmp.Diff(c.want, firstPage(reading)); diff != "" {
			t.Errorf("%s: first page (-want +got):\n%s", name, diff)
		}
		for _, rate := range reading.PeriodData(evidence.Strict, c.from, anyTime, endOfYear).Ballots {
			if rate.Share.Whole > 0 {
				t.Errorf("%s: got %+v, want its numbers withheld", name, rate)
			}
		}
	}
}

// Evaluators see the same totals if users and professionals exchange their ballots in one vote, or in one quarter.
func TestBandsDetermineNoVote(t *testing.T) {
	t.Parallel()

	const usersWin = "u1:for u2:for u3:for p1:against p2:against p3:against p4:for p5:for p6:for"
	bands := func(isExchanged func(n int) bool) []evidence.BallotSpan {
		w := newTestWorkspace(t)
		w.monthly(6, func(id string, n int) string {
			return adopted(id, map[bool]string{true: usersWin, false: usersLose}[isExchanged(n)])
		})
		return w.evaluatorsRates(evidence.VotesWon, anyTime, anyTime, endOfYear)
	}

	want := bands(func(int) bool { return false })
	if len(want) != 1 || want[0].Band != evidence.BandLow {
		t.Fatalf("bands = %+v, want one low band", want)
	}

	for quarter := range 2 {
		got := bands(func(n int) bool { return n/9 == quarter })
		if diff := cmp.Diff(want, got, cmp.AllowUnexported(evidence.BallotSpan{})); diff != "" {
			t.Errorf("bands after an exchange in quarter %d (-want +got):\n%s", quarter+1, diff)
		}
	}
}
