package evidence

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	plans   = eventv1.Matter_MATTER_PLANS
	service = eventv1.Matter_MATTER_SERVICE
	own     = eventv1.Matter_MATTER_GROUP
)

func in2026(month time.Month, day int) time.Time {
	return time.Date(2026, month, day, 15, 0, 0, 0, time.UTC)
}

var nextSpring = in2026(time.April, 1).AddDate(1, 0, 0)

// planningTable is the record of one planning group.
type planningTable struct {
	advises   bool
	decisions []*decisionFacts
	visits    []Visit
}

type change func(*decisionFacts)

func answered(answer usersAnswer) change {
	return func(d *decisionFacts) {
		d.userInfluence[0].answer, d.denial.takesAnswers = answer, answer == notCounted
		if answer != notCounted {
			d.answersCountedAt = d.closedAt.AddDate(0, 0, 7)
		}
	}
}

func withRole(r role.Role) change            { return func(d *decisionFacts) { d.userInfluence[0].role = r } }
func claiming(c decision.MatterClaim) change { return func(d *decisionFacts) { d.matterClaim = c } }
func onItem(id string) change                { return func(d *decisionFacts) { d.item = id } }
func byTwoBallots(d *decisionFacts)          { d.userInfluence[0].hasTwoOwnBallots = true }
func amongFew(d *decisionFacts)              { d.denial.fewCouldAnswer = true }

func denied(d *decisionFacts) {
	d.denial.isDenied = true
	d.userInfluence[0].traits |= WasDenied
}

// agree records count agreements on plans, in which service users decided too.
func (g *planningTable) agree(count int, at time.Time, changes ...change) *planningTable {
	for range count {
		seq := uint64(len(g.decisions) + len(g.visits) + 1)
		d := &decisionFacts{
			id: fmt.Sprintf("g:%s:d%03d", at.Format(time.DateOnly), seq), item: fmt.Sprintf("g:i%d", seq),
			closedAt: at, fateSince: at, firstSeq: seq, closedSeq: seq, fate: fateInForce,
			matterClaim: decision.MatterClaim(plans),
		}
		d.userInfluence[0] = userInfluence{role: role.Decisive, roleReason: role.Agreed, traits: WasAgreement}
		for _, apply := range changes {
			apply(d)
		}
		g.decisions = append(g.decisions, d)
	}
	return g
}

func (g *planningTable) visit(day time.Time, visit Visit) *planningTable {
	visit.Initiative, visit.Day, visit.Seq = "g", day, uint64(len(g.decisions)+len(g.visits)+1)
	g.visits = append(g.visits, visit)
	return g
}

func (g *planningTable) period(from, asOf time.Time) PeriodData {
	return g.reading().PeriodData(Strict, from, time.Time{}, asOf)
}

func (g *planningTable) reading() *Reading {
	parts := []Part{{initiative: &initiativeFacts{id: "g", visits: g.visits}}}
	for _, d := range g.decisions {
		stored, err := ReadPart(Part{decision: d}.Append(nil))
		if err != nil {
			panic(err)
		}
		parts = append(parts, stored)
	}

	facts := Assemble(parts)
	facts.ApplyLabels("g", initiative.ClassificationHistory{{Scope: eventv1.Scope_SCOPE_STRATEGIC_PLANNING, Advises: g.advises}})
	return facts
}

func (g *planningTable) page() FirstPage {
	return g.period(time.Time{}, nextSpring).FirstPage(nextSpring)
}

func table() *planningTable { return &planningTable{} }

func TestWordOfARow(t *testing.T) {
	t.Parallel()

	march, june := in2026(time.March, 5), in2026(time.June, 4)
	yes, no := Visit{Confirmed: []eventv1.Matter{plans}}, Visit{Denied: []eventv1.Matter{plans}}
	corrected := func(d *decisionFacts) { d.lastClosedSeq = 99 }
	for name, test := range map[string]struct {
		group *planningTable
		want  RowWord
	}{
		"no decision":                     {table(), WordNothing},
		"two decisions":                   {table().agree(2, march, byTwoBallots), WordTooFew},
		"the note-taker's word":           {table().agree(10, march), WordNotConfirmed},
		"half confirmed":                  {table().agree(2, march, byTwoBallots).agree(2, march), WordNotConfirmed},
		"most confirmed by ballots":       {table().agree(3, march, byTwoBallots).agree(2, march), WordDecisive},
		"most confirmed by answers":       {table().agree(2, march, answered(confirmed)).agree(1, march, answered(unconfirmed)), WordDecisive},
		"only the opinions confirmed":     {table().agree(4, march).agree(4, march, withRole(role.Consultative), byTwoBallots), WordNotConfirmed},
		"advice needs no confirming":      {table().agree(3, march, withRole(role.Consultative)), WordConsultative},
		"told afterwards":                 {table().agree(1, march).agree(2, march, withRole(role.None)), WordNone},
		"half denied":                     {table().agree(2, march, byTwoBallots).agree(2, march, denied), WordQuestioned},
		"a visit's yes":                   {table().agree(3, march).visit(june, yes), WordDecisive},
		"a yes on another matter":         {table().agree(3, march).visit(june, Visit{Confirmed: []eventv1.Matter{own}}), WordNotConfirmed},
		"decided after the visit":         {table().agree(3, june).visit(march, yes), WordNotConfirmed},
		"written down after the visit":    {table().visit(june, yes).agree(3, march), WordNotConfirmed},
		"corrected after the visit":       {table().agree(3, march, corrected).visit(june, yes), WordNotConfirmed},
		"over a year before the visit":    {table().agree(3, march).visit(nextSpring, yes), WordNotConfirmed},
		"a later visit keeps a yes":       {table().agree(3, march).visit(march, yes).visit(june, Visit{}), WordDecisive},
		"a yes clears no denial":          {table().agree(3, march, denied).visit(june, yes), WordQuestioned},
		"a visit's no":                    {table().agree(1, march, byTwoBallots).visit(june, no), WordQuestioned},
		"a no outlasts a correction":      {table().agree(3, march, corrected).visit(june, no), WordQuestioned},
		"a later yes does not clear a no": {table().agree(3, march).visit(june, no).visit(june, yes), WordQuestioned},
	} {
		if got := test.group.page().Rows[0].Word; got != test.want {
			t.Errorf("%s: the row of plans is %s, want %s", name, got, test.want)
		}
	}
}

func TestSmallMattersDoNotRaiseTheRowOfPlans(t *testing.T) {
	t.Parallel()

	group, march := &planningTable{advises: true}, in2026(time.March, 5)
	group.agree(10, march, claiming(decision.Unstated), withRole(role.Consultative))
	group.agree(20, march, claiming(decision.UnstatedByGroup), byTwoBallots)
	group.agree(1, march, claiming(decision.MatterClaim(service)), withRole(role.None))
	group.agree(2, march, claiming(decision.ForOtherBody), withRole(role.Consultative))

	page := group.page()
	var words []RowWord
	for _, row := range page.Rows {
		words = append(words, row.Word)
	}
	if want := []RowWord{WordConsultative, WordTooFew, WordDecisive}; !slices.Equal(words, want) {
		t.Errorf("words = %v, want %v", words, want)
	}
	if page.MatterAssumed != 30 || page.ToOtherBodies != 2 || page.MatterUnknown != 0 {
		t.Errorf("assumed %d, to other bodies %d, unknown %d; want 30, 2, 0",
			page.MatterAssumed, page.ToOtherBodies, page.MatterUnknown)
	}
}

func TestAnswersCountOnlyInSetsOfThree(t *testing.T) {
	t.Parallel()

	yes, no := answered(confirmed), answered(unconfirmed)
	january, february, may := in2026(time.January, 8), in2026(time.February, 5), in2026(time.May, 7)
	countedInJune := func(d *decisionFacts) { d.answersCountedAt = in2026(time.June, 4) }
	quarter := func() *planningTable { return table().agree(2, january, yes).agree(1, february, no) }
	for name, test := range map[string]struct {
		group      *planningTable
		from, asOf time.Time
		confirmed  int
		withheld   bool
	}{
		"a quarter that has ended":     {quarter(), time.Time{}, may, 2, false},
		"a quarter that runs":          {quarter(), time.Time{}, in2026(time.March, 30), 0, true},
		"a period that cuts the set":   {quarter(), february, may, 0, true},
		"an agreement left to count":   {quarter().agree(1, in2026(time.March, 5), answered(notCounted)), time.Time{}, may, 0, true},
		"one was counted only later":   {quarter().agree(1, february, yes, countedInJune), time.Time{}, may, 0, true},
		"two more in the next":         {quarter().agree(2, may, yes), time.Time{}, in2026(time.December, 1), 2, true},
		"those two after the year":     {quarter().agree(2, may, yes), time.Time{}, nextSpring, 4, false},
		"those two alone":              {quarter().agree(2, may, yes), may, nextSpring, 0, true},
		"three over two quarters":      {table().agree(2, january, yes).agree(1, may, yes), time.Time{}, nextSpring, 3, false},
		"three over two years":         {table().agree(2, may, yes).agree(1, january.AddDate(1, 0, 0), yes), time.Time{}, nextSpring.AddDate(0, 1, 0), 0, true},
		"three over two matters":       {table().agree(2, may, yes).agree(1, may, yes, claiming(decision.MatterClaim(own))), time.Time{}, nextSpring, 0, true},
		"three over two roles":         {table().agree(2, may, yes).agree(1, may, yes, withRole(role.Consultative)), time.Time{}, nextSpring, 0, true},
		"a denial fills no set":        {table().agree(2, may, yes).agree(1, may, denied), time.Time{}, nextSpring, 0, true},
		"a visit needs no set":         {table().agree(1, may, no).visit(may, Visit{Confirmed: []eventv1.Matter{plans}}), time.Time{}, nextSpring, 1, false},
		"past minutes have no answers": {table().agree(1, may), time.Time{}, nextSpring, 0, false},
		"none is counted yet":          {table().agree(3, may, answered(notCounted)), time.Time{}, nextSpring, 0, false},
	} {
		data := test.group.period(test.from, test.asOf)
		page := data.FirstPage(test.asOf)
		if got := page.Rows[0].Parts[0].Confirmed; got != test.confirmed || page.AnswersWithheld != test.withheld {
			t.Errorf("%s: %d confirmed, withheld %t; want %d, %t", name, got, page.AnswersWithheld, test.confirmed, test.withheld)
		}
		if got := data.Basis().Vouching.ConfirmedByUsers; got != test.confirmed {
			t.Errorf("%s: the basis has %d confirmed, want the row's %d", name, got, test.confirmed)
		}
	}
}

func TestAgreeingAgainClearsADenialOnlyIfNoOneDeniesIt(t *testing.T) {
	t.Parallel()

	march, april := in2026(time.March, 5), in2026(time.April, 2)
	askedAgain := func(d *decisionFacts) { d.denial.askedAgainIn = "g:2026-04-02" }
	for name, test := range map[string]struct {
		answers change
		want    RowWord
	}{
		"before the count": {answered(notCounted), WordQuestioned},
		"denied again":     {denied, WordQuestioned},
		"no one denies":    {answered(unconfirmed), WordDecisive},
	} {
		group := table().agree(1, march, onItem("g:trip"), denied, askedAgain).agree(1, april, onItem("g:trip"), test.answers)
		data := group.period(time.Time{}, nextSpring)

		parts := data.FirstPage(nextSpring).Rows[0].Parts
		if len(parts) != 1 || parts[0].Kind != test.want || parts[0].Decisions != 1 || !parts[0].Latest[0].At.Equal(april) {
			t.Errorf("%s: parts = %+v, want only April's agreement, as %s", name, parts, test.want)
		}
		hasCaution := slices.ContainsFunc(Cautions(data), func(c Caution) bool { return c.Code == Denied })
		if hasCaution != (test.want == WordQuestioned) {
			t.Errorf("%s: has the caution: %t", name, hasCaution)
		}
	}
}

func TestADenialAmongFewIsNotQuoted(t *testing.T) {
	t.Parallel()

	page := table().agree(1, in2026(time.March, 5), denied, amongFew).page()
	if quotes := page.Rows[0].Parts[0].Latest; len(quotes) > 0 {
		t.Errorf("the row quotes %v", quotes)
	}
	if want := []NextStep{{Code: NextTalkAgain, Initiative: "g"}}; !slices.Equal(page.NextSteps, want) {
		t.Errorf("next steps = %v, want %v", page.NextSteps, want)
	}
}

func TestThreeNextStepsBeginWithTheLongestWait(t *testing.T) {
	t.Parallel()

	waiting := func(d *decisionFacts) { d.request = requestWaiting }
	lastYear, march := in2026(time.March, 5).AddDate(-1, 0, 0), in2026(time.March, 5)
	group := table().agree(1, lastYear, waiting).agree(9, march).agree(1, march, waiting).
		agree(1, march, denied).agree(1, march, withRole(role.None))

	page := group.period(in2026(time.January, 1), nextSpring).FirstPage(nextSpring)
	var codes []NextStepCode
	for _, step := range page.NextSteps {
		codes = append(codes, step.Code)
	}
	if want := []NextStepCode{NextAnswer, NextHear, NextTalkAgain}; !slices.Equal(codes, want) {
		t.Fatalf("next steps = %v, want %v", codes, want)
	}
	if got := page.NextSteps[0].Quote.At; !got.Equal(lastYear) || page.Requests.Sent() != 1 {
		t.Errorf("the longest wait began on %v, of %d requests; want last year's, which this year does not count",
			got, page.Requests.Sent())
	}
}

func TestManagementOwesNoAnswerAfterPassingOn(t *testing.T) {
	t.Parallel()

	group := table().agree(1, in2026(time.March, 5), func(d *decisionFacts) { d.request = requestWaitingElsewhere })
	page := group.period(in2026(time.January, 1), nextSpring).FirstPage(nextSpring)
	if len(page.LongestWaits) != 1 || slices.ContainsFunc(page.NextSteps, func(s NextStep) bool { return s.Code == NextAnswer }) {
		t.Errorf("waits = %v, next steps = %v; want the wait without a call to answer", page.LongestWaits, page.NextSteps)
	}
}

func TestRowCountsWhatIsDone(t *testing.T) {
	t.Parallel()

	dueOn := func(day string) change {
		return func(d *decisionFacts) { d.implementation.due, _ = decision.DueEnd(day) }
	}
	march := in2026(time.March, 5)
	group := table().agree(1, march).agree(1, march, dueOn("2026-06-01")).agree(1, march, dueOn("2027-06-01")).
		agree(3, march, dueOn("2045-12-31")).
		agree(2, march, dueOn("2050-01-01"), func(d *decisionFacts) { d.implementation.done = true }).
		agree(1, march, dueOn("2060-01-01"), func(d *decisionFacts) { d.implementation.calledOff = true }).
		agree(1, march, func(d *decisionFacts) { d.fate = fateFailed }).
		agree(1, march, func(d *decisionFacts) { d.userInfluence[0].traits = WasDecidedElsewhere })

	want := RowProgress{InForce: 9, Done: 2, Distant: 3, LastDueYear: 2045}
	if got := group.page().Plans().Progress; got != want {
		t.Errorf("progress = %+v, want %+v", got, want)
	}
}

func TestVisitContradictsOnlyWhatTheRecordLacks(t *testing.T) {
	t.Parallel()

	march, june := in2026(time.March, 5), in2026(time.June, 4)
	withoutThem, loneAct := Visit{DecidedWithoutThem: true}, withRole(role.None)
	for name, test := range map[string]struct {
		group *planningTable
		want  bool
	}{
		"a recorded lone act":          {table().agree(1, march, loneAct).visit(june, withoutThem), false},
		"an unrecorded one":            {table().agree(1, march).visit(june, withoutThem), true},
		"one recorded after the visit": {table().visit(june, withoutThem).agree(1, march, loneAct), true},
		"nothing is missing":           {table().visit(june, Visit{AskedWhatIsMissing: true}), false},
		"another one is missing":       {table().agree(1, march, loneAct).visit(june, Visit{Missing: []eventv1.Matter{own}}), true},
	} {
		if got := test.group.period(june, nextSpring).Visits[0].Contradicts(); got != test.want {
			t.Errorf("%s: the visit contradicts the record: %t, want %t", name, got, test.want)
		}
	}
}

func TestWhenAnswersCountTellsNoAnswerAndNoSide(t *testing.T) {
	t.Parallel()

	march, may := in2026(time.March, 5), in2026(time.May, 7)
	april, july, newYear := quarterStart(may), quarterStart(in2026(time.July, 2)), quarterStart(march.AddDate(1, 0, 0))
	for _, answer := range []usersAnswer{confirmed, unconfirmed, noAnswer} {
		three := func() *planningTable { return table().agree(3, march, answered(answer)) }
		for name, test := range map[string]struct {
			group *planningTable
			asOf  time.Time
			want  AnswersDue
		}{
			"the quarter runs":      {three(), in2026(time.March, 20), AnswersDue{From: april}},
			"it has ended":          {three(), may, AnswersDue{}},
			"one takes answers":     {three().agree(1, march, answered(notCounted)), may, AnswersDue{AwaitsCount: true}},
			"one is left over":      {three().agree(1, may, answered(answer)), july, AnswersDue{From: newYear}},
			"two so far":            {table().agree(2, march, answered(answer)), may, AnswersDue{From: july, AwaitsAgreements: true}},
			"two in the whole year": {table().agree(2, march, answered(answer)), nextSpring, AnswersDue{}},
			"a denied third fills no set": {
				table().agree(2, march, answered(answer)).agree(1, march, answered(noAnswer), denied), may, AnswersDue{From: july, AwaitsAgreements: true},
			},
			"from a minutes file":  {table().agree(3, march), march, AnswersDue{}},
			"confirmed at a visit": {three().visit(march, Visit{Confirmed: []eventv1.Matter{plans}}), march, AnswersDue{}},
		} {
			if got := test.group.period(time.Time{}, test.asOf).FirstPage(test.asOf).Plans().AnswersDue; got != test.want {
				t.Errorf("%s, with answer %d: due = %+v, want %+v", name, answer, got, test.want)
			}
		}
	}
}

func TestConfirmedDecisionIsNotFoundUnconfirmed(t *testing.T) {
	t.Parallel()

	march, yes := in2026(time.March, 5), Visit{Confirmed: []eventv1.Matter{plans}}
	byStaff := func(d *decisionFacts) { d.findings = []Finding{{Code: EnteredByStaff}} }
	visited := table().agree(1, march, byStaff).visit(march, yes).reading()
	for name, test := range map[string]struct {
		facts *Reading
		want  int
	}{
		"not confirmed":   {table().agree(1, march, byStaff).reading(), 1},
		"two own ballots": {table().agree(1, march, byStaff, byTwoBallots).reading(), 0},
		"a visit":         {visited, 0},
	} {
		listed := test.facts.Findings(march, nextSpring, nextSpring)
		inCautions := test.facts.PeriodData(Strict, march, nextSpring, nextSpring).Votes[0].Findings
		if len(listed) != test.want || len(inCautions) != test.want {
			t.Errorf("%s: %d findings, and %d for cautions; want %d", name, len(listed), len(inCautions), test.want)
		}
	}
}

func TestYearsAreItalianAndOmitQuestionedResults(t *testing.T) {
	t.Parallel()

	newYear := time.Date(2026, time.December, 31, 23, 30, 0, 0, time.UTC)
	years := table().agree(2, newYear, denied).reading().PartsByYear(Strict, plans, nextSpring)
	if parts := years[2027]; len(parts) != 1 || parts[0].Kind != WordQuestioned || parts[0].Results != nil {
		t.Errorf("years = %+v, want questioned agreements in 2027 without results", years)
	}
}

func TestEachProblemHasItsNextStep(t *testing.T) {
	t.Parallel()

	march := in2026(time.March, 5)
	for want, group := range map[NextStep]*planningTable{
		{Code: NextHear, Initiative: "g", Quote: Quote{Decision: "g:2026-03-05:d001", At: march}}: table().agree(1, march, withRole(role.None)),
		{Code: NextTalkAfterVisit, Initiative: "g"}:                                               table().agree(1, march).visit(march, Visit{Denied: []eventv1.Matter{plans}}),
		{Code: NextVisit, Initiative: "g"}:                                                        table().agree(3, march),
	} {
		if d := cmp.Diff([]NextStep{want}, group.page().NextSteps); d != "" {
			t.Errorf("next steps (-want +got):\n%s", d)
		}
	}
}

func TestRowAnnouncesTheAnswersThatCountFirst(t *testing.T) {
	t.Parallel()

	january, march, may := in2026(time.January, 8), in2026(time.March, 5), in2026(time.May, 7)
	yes, advice := answered(confirmed), withRole(role.Consultative)
	for name, test := range map[string]struct {
		group *planningTable
		asOf  time.Time
		want  AnswersDue
	}{
		"a full set before a short one": {table().agree(3, january, yes).agree(1, march, yes, advice), march, AnswersDue{From: quarterStart(may)}},
		"a full set after a short one":  {table().agree(1, january, yes, advice).agree(3, march, yes), march, AnswersDue{From: quarterStart(may)}},
		"the quarter's end before the year's": {
			table().agree(3, january, yes).agree(1, may, yes).agree(3, may.Add(time.Hour), yes, advice), may.Add(time.Hour),
			AnswersDue{From: quarterStart(in2026(time.July, 2))},
		},
		"the year's end after the quarter's": {
			table().agree(3, january, yes).agree(3, may, yes, advice).agree(1, may.Add(time.Hour), yes), may.Add(time.Hour),
			AnswersDue{From: quarterStart(in2026(time.July, 2))},
		},
	} {
		if got := test.group.period(time.Time{}, test.asOf).FirstPage(test.asOf).Plans().AnswersDue; got != test.want {
			t.Errorf("%s: due = %+v, want %+v", name, got, test.want)
		}
	}
}

func TestVisitGoesWhereThatMatterIsUnconfirmed(t *testing.T) {
	t.Parallel()

	decisive := func(group string, matter eventv1.Matter, isConfirmed bool) []*Vote {
		return slices.Repeat([]*Vote{{Initiative: group, Matter: matter, Role: role.Decisive, isConfirmed: isConfirmed}}, 3)
	}
	votes := slices.Concat(decisive("coffee", own, false), decisive("phones", plans, true), decisive("budget", plans, false)[:2])
	if got := groupToVisit(plans, votes); got != "budget" {
		t.Errorf("the group to visit is %q, want budget", got)
	}
}
