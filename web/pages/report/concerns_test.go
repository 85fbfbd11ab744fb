package report

import (
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

const lostVotes = "Service users lost more than two thirds of the votes in which professionals wanted the opposite"

func concernsOf(t *testing.T, input Input) string {
	t.Helper()
	return partOfReport(t, input, "## To look into", "\n## ")
}

func waitOf(days int, label string) *apiv1.Quote {
	return &apiv1.Quote{At: timestamppb.New(march.AsTime().AddDate(0, 0, -days)), Label: label}
}

func TestConcernsAreTheSameInEveryReport(t *testing.T) {
	t.Parallel()

	withCaution := func(caution *apiv1.Caution) func(*apiv1.Headline) {
		return func(d *apiv1.Headline) { d.Cautions = []*apiv1.Caution{caution} }
	}
	withWaits := func(waits ...*apiv1.Quote) func(*apiv1.Headline) {
		return func(d *apiv1.Headline) {
			d.FirstPage.LongestWaits, d.FirstPage.Requests = waits, &apiv1.RequestCounts{Waiting: 6, PassedOn: 1}
		}
	}
	withPlans := func(parts ...*apiv1.RowPart) func(*apiv1.Headline) {
		return func(d *apiv1.Headline) { d.FirstPage.Rows[0].Parts = parts }
	}
	noSay, nineOfTen := &apiv1.RowPart{Kind: "none", Decisions: 4}, shareOf(9, 10, "")

	for name, test := range map[string]struct {
		change func(*apiv1.Headline)
		want   string
	}{
		"no say":           {withPlans(noSay), "Service users had no say in any of the 4 decisions on plans."},
		"one unknown role": {withPlans(noSay, &apiv1.RowPart{Kind: "other", Decisions: 1}), ""},
		"no plans":         {withPlans(), ""},
		"lost votes":       {withCaution(&apiv1.Caution{Code: "outvoted", Share: nineOfTen}), lostVotes + "."},
		"abstentions": {
			withCaution(&apiv1.Caution{Code: "abstained", Share: nineOfTen}), "Service users abstained in at least half of the votes.",
		},
		"few users": {withCaution(&apiv1.Caution{Code: "few_users", Share: nineOfTen}), "Few of those who decided were service users."},
		"an answer": {
			withCaution(&apiv1.Caution{Code: "one_meeting", Share: nineOfTen, AnsweredAt: march}),
			"9 of 10 decisions were taken in a single meeting. The department answered this caution on 5 March 2026.",
		},
		"waits": {
			withWaits(waitOf(40, "passed_on"), waitOf(20, "waiting"), waitOf(9, "waiting")),
			"6 requests have had no answer, the oldest for 20 days. " +
				"A request that was passed on to another body has been waiting for 40 days.",
		},
		"a decision to hear again is no wait": {
			func(d *apiv1.Headline) {
				d.FirstPage.NextSteps = []*apiv1.NextStep{{Code: "hear", Decision: waitOf(40, "done")}}
			}, "",
		},
		"a signed file's wait": {
			withWaits(waitOf(40, "")), "6 requests are still waiting for an answer. " +
				"The oldest open request has waited for 40 days for an answer from the management or another body.",
		},
	} {
		d := departmentIn("Alba", advised(1, "done"))
		test.change(d)
		input := yearOf(d)

		doctest.Want(t, name+" in a territory", strings.TrimPrefix(concernsOf(t, input), "- Alba. "), test.want)
		input.isOneDepartment = true
		doctest.Want(t, name+" in a department", strings.TrimPrefix(concernsOf(t, input), "- "), test.want)
	}
}

func TestOnlyAChangedOutcomeIsAConcerningFinding(t *testing.T) {
	t.Parallel()

	input := yearOf(departmentIn("Alba", advised(1, "done")))
	input.isOneDepartment, input.facts.Findings = true, &apiv1.ListFindingsResponse{Counts: []*apiv1.FindingCount{
		{Workspace: "Alba", Code: "answer_late", N: 3}, {Workspace: "Alba", Code: "outcome_changed", N: 2},
	}}
	doctest.Want(t, "first page", concernsOf(t, input), "- 2 outcomes changed after their meeting.")
}

func TestProposalsStandOnlyOnTheFirstPage(t *testing.T) {
	t.Parallel()

	d := departmentIn("Alba", advised(1, "done"))
	d.FirstPage.Proposals = &apiv1.UsersProposals{AllItems: 40, Raised: 27, Failed: 27}
	first, rest, _ := strings.Cut(doctest.Markdown(t, departmentReport("en", yearOf(d))), "conclusions")
	doctest.WantTexts(t, "first page", first, "proposed 27 of 40 items", "27 were turned down")
	doctest.WantNoTexts(t, "other pages", rest, "27")
}

func TestEachKindOfConcernNamesAtMostFive(t *testing.T) {
	t.Parallel()

	concerns := func(n int) string {
		departments := []*apiv1.Headline{departmentIn("Zocca", &apiv1.RowPart{Kind: "none", Decisions: 1})}
		departments[0].Cautions = []*apiv1.Caution{{Code: "outvoted"}}
		for i := n; i > 0; i-- {
			d := departmentIn(fmt.Sprint("D", i), advised(1, "waiting"))
			d.Cautions, d.FirstPage.LongestWaits = []*apiv1.Caution{{Code: "few_users"}}, []*apiv1.Quote{waitOf(i, "waiting")}
			d.FirstPage.Requests = &apiv1.RequestCounts{Waiting: 1}
			departments = append(departments, d)
		}
		return concernsOf(t, yearOf(departments...))
	}

	const zocca = "- Zocca. Service users had no say in the only decision on plans. " + lostVotes + "."
	doctest.WantTexts(t, "five", concerns(5),
		"- D5. Few of those who decided were service users. One request has had no answer for 5 days. "+zocca)
	doctest.Want(t, "six", concerns(6), zocca+
		" - In 6 departments at least one request awaits an answer, from the management or another body."+
		" - Cautions, whose departments the table names: “Few of those who decided were service users” in 6 departments.")
}

// crowded returns departments of which perKind have each of some cautions.
func crowded(departments, perKind int) Input {
	codes := []string{"outvoted", "light_votes", "abstained", "one_meeting", "same_meeting", "totals_only", "left_out", "denied"}
	var headlines []*apiv1.Headline
	for i := range departments {
		d := departmentIn(fmt.Sprint("DSM Valle Serena ", i), advised(3, "done"))
		if kind := i / perKind; kind < len(codes) {
			d.Cautions = []*apiv1.Caution{{Code: codes[kind], Share: shareOf(9, 10, "")}}
		}
		headlines = append(headlines, d)
	}

	input := yearOf(headlines...)
	input.table3 = &apiv1.GetTable3Response{}
	for _, role := range surveyedRoles {
		input.table3.Rows = append(input.table3.Rows, &apiv1.Table3Row{Item: "role", Option: role, Evidenced: shareOf(1, 4, "")})
	}
	return input
}

func TestLongListKeepsEveryNameAboveTheSignature(t *testing.T) {
	t.Parallel()

	signed := partOfReport(t, crowded(61, 5), "## Summary", "## The signer's")
	doctest.Want(t, "named departments", strings.Count(signed, "DSM Valle Serena"), 40)
	doctest.WantTexts(t, "survey", signed, "national survey")
}

func TestCaveatNamesTheListByItsHeading(t *testing.T) {
	t.Parallel()

	for _, lang := range []doc.Locale{"it", "it-x-facile", "en"} {
		for n := 1; n <= 2; n++ {
			doctest.WantTexts(t, string(lang), lang.Say("page/report-decisive-cautioned", "n", n), lang.Say("page/report-concerns"))
		}
	}
}
