package evidence

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestPeriodHasTheVisitsThatConcernIt(t *testing.T) {
	t.Parallel()

	no := []eventv1.Matter{plans}
	group := table().agree(1, in2026(time.January, 8)).visit(in2026(time.January, 9), Visit{Number: 1, Denied: no}).
		agree(1, in2026(time.March, 5)).agree(1, in2026(time.March, 5), claiming(decision.MatterClaim(own))).
		visit(in2026(time.June, 4), Visit{Number: 2, Denied: no}).
		visit(in2026(time.March, 2), Visit{Number: 3}).
		visit(nextSpring, Visit{Number: 4, Denied: no})

	var got []string
	for _, visit := range group.reading().PeriodData(Strict, in2026(time.March, 1), in2026(time.April, 1), nextSpring).Visits {
		got = append(got, fmt.Sprint(visit.Number, visit.DeniedDecisions))
	}
	if d := cmp.Diff([]string{"2 [g:2026-03-05:d003]", "3 []"}, got); d != "" {
		t.Errorf("visits and their denied decisions (-want +got):\n%s", d)
	}
}

func TestVisitCoversOnlyWhatItsSheetListed(t *testing.T) {
	t.Parallel()

	day := italy.StartOfDay(in2026(time.June, 4))
	sheet, nextDay := day.Add(-48*time.Hour), day.AddDate(0, 0, 1)
	before := func(moment time.Time) time.Time { return moment.Add(-time.Second) }
	for name, test := range map[string]struct {
		sheet, recorded, corrected time.Time
		confirmed, denied          bool
	}{
		"recorded in the sheet's minute":  {sheet, sheet.Add(59 * time.Second), sheet.Add(59 * time.Second), true, true},
		"recorded after the sheet":        {sheet, sheet.Add(time.Minute), sheet.Add(time.Minute), false, false},
		"corrected after the sheet":       {sheet, before(sheet), day, false, true},
		"no sheet, recorded on the day":   {time.Time{}, before(nextDay), before(nextDay), true, true},
		"no sheet, recorded the next day": {time.Time{}, nextDay, nextDay, false, false},
	} {
		recorded := func(d *decisionFacts) {
			d.firstClosedRecordedAt, d.lastClosedRecordedAt = test.recorded, test.corrected
		}
		facts := table().agree(1, in2026(time.March, 5), recorded).
			visit(day, Visit{SheetMadeAt: test.sheet, Confirmed: []eventv1.Matter{plans}}).
			visit(day, Visit{SheetMadeAt: test.sheet, Denied: []eventv1.Matter{plans}}).reading()

		if d := facts.decisions[0]; d.isConfirmedAtVisit != test.confirmed || d.isDeniedAtVisit != test.denied {
			t.Errorf("%s: confirmed %t and denied %t, want %t and %t",
				name, d.isConfirmedAtVisit, d.isDeniedAtVisit, test.confirmed, test.denied)
		}
	}
}

func TestVisitsNoOutlastsLaterDecisions(t *testing.T) {
	t.Parallel()

	march, june, no := in2026(time.March, 5), in2026(time.June, 4), Visit{Denied: []eventv1.Matter{plans}}
	for name, group := range map[string]*planningTable{
		"later decisions":   table().agree(1, march).visit(march, no).agree(3, june, byTwoBallots),
		"earlier decisions": table().agree(3, march.AddDate(-2, 0, 0), byTwoBallots).agree(1, march).visit(march, no),
	} {
		if got := group.page().Rows[0].Word; got != WordQuestioned {
			t.Errorf("with confirmed %s, the row is %s, want questioned", name, got)
		}
	}
}

func TestVisitFindsWhatWasDecidedWithoutUsers(t *testing.T) {
	t.Parallel()

	march, june := in2026(time.March, 5), in2026(time.June, 4)
	for _, trait := range []Traits{WasDecidedElsewhere, WasDecidedAlone} {
		withoutThem := func(d *decisionFacts) { d.userInfluence[0].role, d.userInfluence[0].traits = role.Consultative, trait }
		group := table().agree(1, march, withoutThem).agree(1, june).visit(june, Visit{DecidedWithoutThem: true})
		if group.period(june, nextSpring).Visits[0].Contradicts() {
			t.Errorf("%v: the visit contradicts a record that says the same", trait.Codes())
		}
	}
}

func TestVisitCoversOnlyItsOwnGroup(t *testing.T) {
	t.Parallel()

	group := table().agree(3, in2026(time.March, 5)).visit(in2026(time.June, 4), Visit{Confirmed: []eventv1.Matter{plans}})
	facts := group.reading()
	facts.visits[0].Initiative = "another"
	if got := facts.PeriodData(Strict, time.Time{}, in2026(time.April, 1), nextSpring).Visits; len(got) > 0 {
		t.Errorf("the period has the visits %+v, want none of another group", got)
	}
}

func TestWithdrawnVisitSaysNothing(t *testing.T) {
	t.Parallel()

	group := aggregate.New(aggregate.Key{Kind: aggregate.Initiative, ID: "g"})
	for _, event := range decider.Events(nil,
		&eventv1.VisitRecorded{Number: 1, Day: "2026-03-05"}, &eventv1.VisitRecorded{Number: 2, Day: "2026-06-04"}, &eventv1.VisitWithdrawn{Number: 1},
	) {
		group.Evolve(decider.Fact{Event: event})
	}
	if got := visitsOf(group); len(got) != 1 || got[0].Number != 2 {
		t.Errorf("visits = %+v, want only the second", got)
	}
}
