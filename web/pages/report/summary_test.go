package report

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func advised(n uint32, result string) *apiv1.RowPart {
	return &apiv1.RowPart{Kind: "consultative", Decisions: n, Results: []*apiv1.ResultCount{{Code: result, Decisions: n}}}
}

// departmentIn returns a department with some decisions on plans.
func departmentIn(name string, plans ...*apiv1.RowPart) *apiv1.Headline {
	page := &apiv1.FirstPage{}
	for _, matter := range decision.Matters() {
		page.Rows = append(page.Rows, &apiv1.MatterRow{Matter: matter})
	}
	page.Rows[0].Parts, page.Rows[0].Decisions = plans, decisionsIn(plans)
	return &apiv1.Headline{Workspace: name, Name: name, FirstPage: page}
}

// yearOf returns a territory's input for 2025, read in March 2026.
func yearOf(departments ...*apiv1.Headline) Input {
	input, year := sampleTerritory(), &apiv1.YearCounts{Year: 2025}
	for _, d := range departments {
		for _, row := range d.FirstPage.GetRows() {
			year.Rows = append(year.Rows, &apiv1.YearRow{Workspace: d.Workspace, Matter: row.Matter, Parts: row.Parts})
		}
	}

	input.From, input.To, input.Departments = "2025-01-01", "2025-12-31", nil
	input.Filter = &apiv1.ListRoleLedgerRequest{Period: &apiv1.EvidencePeriod{}}
	input.facts = factsWith(&apiv1.ListHeadlinesResponse{Headlines: departments, Years: []*apiv1.YearCounts{year}})
	return input
}

func partOfReport(t *testing.T, input Input, start, end string) string {
	t.Helper()

	_, rest, _ := strings.Cut(doctest.Markdown(t, TerritoryDocument("en", input)), start)
	part, _, _ := strings.Cut(rest, end)
	return strings.Join(strings.Fields(strings.NewReplacer("*", "", `\`, "").Replace(part)), " ")
}

func TestSummaryIsTrueOnEveryPath(t *testing.T) {
	t.Parallel()

	const (
		plans   = " on plans (the budget, and which services exist), in 1 department of 2. "
		one     = ", the count has 1 decision" + plans + "The role of service users was consultative in 1 decision of 1."
		refused = " - Outcomes. Of 1 decision on the departments' plans with a decisive or consultative role: 1 refused."
	)
	page := func(in *Input) *apiv1.FirstPage { return in.facts.Counts.Headlines[0].FirstPage }
	withYearBefore := func(in *Input) {
		in.facts.Counts.Years = append([]*apiv1.YearCounts{{Year: 2024, Rows: []*apiv1.YearRow{
			{Workspace: "Alba", Matter: eventv1.Matter_MATTER_PLANS, Parts: []*apiv1.RowPart{{Kind: "none", Decisions: 2}}},
		}}}, in.facts.Counts.Years...)
	}

	for name, test := range map[string]struct {
		change func(*Input)
		want   string
	}{
		"one decision": {func(*Input) {}, "In 2025" + one + refused},
		"no decision": {
			func(in *Input) { *in = yearOf(departmentIn("Alba")) },
			"In 2025, no decision is counted. The report covers 1 department.",
		},
		"one department with every sign": {
			func(in *Input) {
				*in = yearOf(departmentIn("Alba"))
				for _, result := range followup.Results {
					page(in).Rows[0].Parts = append(page(in).Rows[0].Parts, advised(1, string(result)))
				}
			},
			"In 2025, the count has 21 decisions on plans (the budget, and which services exist), in 1 department. " +
				"The role of service users was consultative in 21 of 21 decisions. - Outcomes. Of 21 decisions on the department's " +
				"plans with a decisive or consultative role: 3 done, followed or answered; 2 done or followed in part; " +
				"5 waiting or not recorded as done; 3 overdue or without a recorded answer; 4 refused, stopped or not followed; " +
				"4 rejected, called off or replaced by the group, or decided by others.",
		},
		"work that is not due": {
			func(in *Input) { page(in).Rows[0].Parts[0] = advised(1, "to_do") },
			"In 2025" + one + strings.Replace(refused, "refused", "not recorded as done", 1),
		},
		"a caution on some of the decisive roles": {
			func(in *Input) {
				decisive := func(n uint32) *apiv1.RowPart { return &apiv1.RowPart{Kind: "decisive", Decisions: n} }
				*in = yearOf(departmentIn("Alba", decisive(2), &apiv1.RowPart{Kind: "none", Decisions: 1}), departmentIn("Zocca", decisive(4)))
				in.facts.Departments[0].Cautions = []*apiv1.Caution{{Code: "outvoted"}}
			},
			"In 2025, the count has 7 decisions on plans (the budget, and which services exist), in 2 departments. " +
				"The role of service users was decisive in 6 of 7 decisions and “no say” in 1. Of the decisive ones, 2 are from " +
				"departments with a caution: see “To look into” for which. - Outcomes. What came of 6 decisions is not in the file.",
		},
		"no plans": {
			func(in *Input) { rows := page(in).Rows; rows[0].Parts, rows[1].Parts = nil, rows[0].Parts },
			"In 2025, no decision on plans is counted. " +
				"In the same period, the count has 1 decision on the services (hours, rooms, care), in 1 department of 2. " +
				"The role of service users was consultative in 1 decision of 1." + strings.Replace(refused, "departments' plans", "services", 1),
		},
		"a questioned one": {
			func(in *Input) {
				page(in).Rows[0].Parts = []*apiv1.RowPart{{Kind: "questioned", Decisions: 1}}
			},
			"In 2025" + strings.Replace(one, "consultative", "questioned", 1),
		},
		"a visit's no": {
			func(in *Input) { page(in).Visits = []*apiv1.VisitView{{DecidedWithoutThem: true}} },
			"In 2025" + one + refused + " - Visits. In 1 department, service users said at a visit that the minutes are wrong or incomplete: Alba.",
		},
		"an unfinished year": {
			func(in *Input) { in.facts.Counts.AsOf = timestamppb.New(march.AsTime().AddDate(-1, 0, 0)) }, "In 2025 (so far)" + one + refused,
		},
		"the year before": {
			withYearBefore,
			"In 2025" + one + " In 2024, in 1 department, the role was “no say” in 2 of 2 decisions. 1 department is missing from 2024." + refused,
		},
		"the whole record": {
			func(in *Input) { withYearBefore(in); in.From, in.To = "", "" }, "Since the record began" + one + refused,
		},
		"some months": {
			func(in *Input) { withYearBefore(in); in.To = "2025-06-30" }, "From 1 January 2025 to 30 June 2025" + one + refused,
		},
		"a filter": {
			func(in *Input) { in.Filter.Kind = eventv1.SessionKind_SESSION_KIND_ASSEMBLY },
			"In 2025" + one + " The count is limited to: Assembly." + refused,
		},
		"the broad view": {
			func(in *Input) { in.Who = "users:broad" },
			"In 2025" + strings.Replace(one, "users", "users, family members and peer support workers", 1) + refused,
		},
		"a file without results": {
			func(in *Input) { page(in).Rows[0].Parts[0].Results = nil },
			"In 2025" + one + " - Outcomes. What came of 1 decision is not in the file.",
		},
		"a file without matters": {
			func(in *Input) { in.facts.Counts.Headlines[1].FirstPage = nil },
			"In 2025" + one + " These figures are not available for 1 department." + refused,
		},
		"only such files": {
			func(in *Input) { *in = yearOf(&apiv1.Headline{Workspace: "Alba"}) }, "These figures are not available for 1 department.",
		},
	} {
		input := yearOf(departmentIn("Alba", advised(1, "refused")), departmentIn("Zocca"))
		test.change(&input)

		got, _, _ := strings.Cut(partOfReport(t, input, "## Summary", "\n## "), " Decisions on")
		got, _, _ = strings.Cut(got, " Decisions by matter")
		doctest.Want(t, name, got, test.want)
	}
}

func TestReportHidesOnlyASmallCountOfUsers(t *testing.T) {
	t.Parallel()

	for _, test := range []struct {
		users, people, threshold uint32
		isMinimum                bool
		sentence                 string
	}{
		{1, 11, 0, false, "were fewer than 5 of the 11 people"},
		{0, 11, 0, false, "were fewer than 5 of the 11 people"},
		{5, 6, 0, false, "were 5 of the 6 people"},
		{7, 11, 8, false, "were fewer than 8 of the 11 people"},
		{2, 3, 0, false, "Fewer than 5 people in all"},
		{2, 11, 0, true, "As far as is known, service users were fewer than 5"},
	} {
		d := departmentIn("Alba", advised(1, "done"))
		d.Basis = &apiv1.Basis{Decisions: 1, Users: &test.users, People: &test.people, UsersIncomplete: test.isMinimum}
		input := yearOf(d)
		input.Departments = []*apiv1.WorkspaceView{{Id: "Alba", SmallCells: test.threshold}}

		doctest.WantNoTexts(t, "territory", partOfReport(t, input, "## Summary", "Made with"), "ewer than", "of 11", "5 of 6")
		input.isOneDepartment = true
		doctest.WantTexts(t, "department", partOfReport(t, input, "## Summary", "## Method"), test.sentence)
	}
}

func TestSurveyNeedsThreeDepartmentsAndKeepsSecrets(t *testing.T) {
	t.Parallel()

	var input Input
	section := func(answering uint32) string {
		input = yearOf(departmentIn("Alba"))
		input.table3 = &apiv1.GetTable3Response{TooFew: 1, ReceivedLeftOut: 1}
		for _, role := range surveyedRoles {
			input.table3.Rows = append(input.table3.Rows, &apiv1.Table3Row{
				Item: "role", Option: role, Evidenced: shareOf(1, answering, ""), Published: shareOf(4, 61, ""), Missing: 2,
				NotConfirmed: 7, Questioned: 1,
			})
		}
		return partOfReport(t, input, "## Beside the national survey", "\n## ")
	}

	doctest.Want(t, "two departments", section(2), "")
	doctest.WantNoTexts(t, "method without the survey", partOfReport(t, input, "## Method", "\n## "), surveySource)
	doctest.WantTexts(t, "four departments", section(4), "| Umbria 2025, from the minutes | 1 of 4 |", "declared | 4 of 61 |",
		"3 departments are missing", "In 4 of those counted, the minutes are questioned.", "different sources")
	doctest.WantNoTexts(t, "four departments", section(4), "7", "confirm")
	doctest.WantTexts(t, "method", partOfReport(t, input, "## Method", "\n## "), surveySource)
}

func TestOnlyAWholeStrictYearIsLikeTheSurvey(t *testing.T) {
	t.Parallel()

	whole := yearOf()
	doctest.Want(t, "a whole year", whole.isLikeSurvey(), true)
	for name, change := range map[string]func(*Input){
		"two years":      func(in *Input) { in.To = "2026-12-31" },
		"the broad view": func(in *Input) { in.Who = "users:broad" },
		"an area":        func(in *Input) { in.Filter.Area = eventv1.Area_AREA_NEW_SERVICES },
		"an origin":      func(in *Input) { in.Filter.Period.Origin = apiv1.Origin_ORIGIN_HELD_HERE },
		"a selection":    func(in *Input) { in.links = in.links.With("ws", "a,b,c") },
		"one department": func(in *Input) { in.isOneDepartment = true },
	} {
		input := yearOf()
		change(&input)
		doctest.Want(t, name, input.isLikeSurvey(), false)
	}
}

func TestNoCautionGivesAwayTheHiddenCount(t *testing.T) {
	t.Parallel()

	d := departmentIn("Alba", advised(1, "done"))
	d.Cautions = []*apiv1.Caution{{Code: "few_users", Share: shareOf(12, 12, "")}}
	input := yearOf(d)
	input.isOneDepartment = true
	onScreen := report{"en", input}.listCautions(cautionLinks{})
	doctest.WantTexts(t, "screen", doc.PlainText(onScreen.entries[0]), "only one service user")

	for _, document := range []doc.Document{departmentReport("en", input), TerritoryDocument("en", input)} {
		_, cautions, _ := strings.Cut(doctest.Markdown(t, document), "## Cautions")
		doctest.WantTexts(t, "report", cautions, "Few of those who decided were service users.")
		doctest.WantNoTexts(t, "report", cautions, "only one service user")
	}
}

func TestClosingLineDatesSignedFilesByTheirDays(t *testing.T) {
	t.Parallel()

	input := yearOf(departmentIn("Alba"), departmentIn("Zocca"))
	sign := func(id string, monthsAgo int) string {
		signedAt := timestamppb.New(march.AsTime().AddDate(0, -monthsAgo, 0))
		input.Departments = append(input.Departments, &apiv1.WorkspaceView{Id: id, SignedAt: signedAt})
		return partOfReport(t, input, "Made with Tavolo 9.8.7", "\n")
	}

	doctest.Want(t, "one of two", sign("Alba", 1),
		". Figures and outcomes as of 5 March 2026. The figures of signed files have the date of their files instead: 5 February 2026.")
	doctest.Want(t, "both", sign("Zocca", 2), ", from signed files. Date of the files: 5 January 2026 – 5 February 2026.")
}

func TestDepartmentNamesTheCautionsOfItsLatestYears(t *testing.T) {
	t.Parallel()

	input := yearOf(departmentIn("Alba", advised(1, "done")))
	input.isOneDepartment = true
	input.ownFacts().Cautions = []*apiv1.Caution{
		{Code: "outvoted", Answer: "We changed the rule.", AnsweredAt: march, Years: &apiv1.YearSpan{First: 2023, Last: 2025}},
	}

	const caution = "Caution for 2023–2025: Regularly outvoted."
	doctest.WantTexts(t, "summary", partOfReport(t, input, "## Summary", "\n## "), "Read this together with the cautions")
	doctest.Want(t, "first page", concernsOf(t, input),
		"- "+lostVotes+" (a caution for 2023–2025). The department answered this caution on 5 March 2026.")
	doctest.WantTexts(t, "list", partOfReport(t, input, "## Cautions", "\n## "), caution, "We changed the rule.")
}

func TestSingleYearIsDrawnOnlyIfItDiffers(t *testing.T) {
	t.Parallel()

	input := yearOf(departmentIn("Alba", advised(30, "done")))
	doctest.WantNoTexts(t, "the same decisions", partOfReport(t, input, "## Summary", "\n## "), "by year")
	doctest.WantTexts(t, "cell", partOfReport(t, input, "## Summary", "## Method"), "| Consultative in 30 · 30 done |")

	input.To, input.facts.Counts.Headlines[0] = "2025-06-30", departmentIn("Alba", advised(4, "done"))
	doctest.WantTexts(t, "half of the year", partOfReport(t, input, "## Summary", "\n## "), "by year")
}
