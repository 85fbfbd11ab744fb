package export

import (
	"context"
	"slices"
	"strings"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/locale/italy"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/headlinetext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file builds the tables that qualify a department's headline, which is the median role of its service users. A
// caution is a warning that the headline may mislead. A check is the same median computed in another way. Further
// tables have the data from which others can recompute both (docs/rules/figures.md and earlier-figures.md).

// SummaryClient is an API client that can also fetch a summary ("headline") of each department: the typical role of
// service users in its decisions, with warnings. With any other client, the tables that need summaries stay empty.
type SummaryClient interface {
	Asker
	ListHeadlines(context.Context, *apiv1.ListHeadlinesRequest) (*apiv1.ListHeadlinesResponse, error)
}

// summaryTables names the exported tables whose data comes from the departments' summaries (the query ListHeadlines).
var summaryTables = []string{
	"departments", "cautions", "checks", "votes", "proposals", "ballots", "path", "months", "blind_spots",
	"matters", "requests", "visits", "spread",
}

func (g *exportLoader) gatherSummaries(ctx context.Context) error {
	summaryAPI, ok := g.api.(SummaryClient)
	if !ok || !slices.ContainsFunc(summaryTables, g.includesTable) || !g.isAboutServiceUsers() {
		return nil
	}

	// Fetch one summary per department. Passing g.table, the requested table, means that the query is never skipped.
	responses, err := perDepartment(g, g.table, func(id string) (*apiv1.ListHeadlinesResponse, error) {
		workspace, period := g.about(id)
		needsRows := g.includesTable("votes") || g.includesTable("proposals")
		return summaryAPI.ListHeadlines(ctx, &apiv1.ListHeadlinesRequest{
			Workspace: workspace, Period: period, Initiative: g.filter.Initiative,
			Scope: g.filter.Scope, Area: g.filter.Area, Stage: g.filter.Stage, Kind: g.filter.Kind,
			WithRows: needsRows && workspace != "",
		})
	})
	for _, response := range responses {
		g.DepartmentSummaries = append(g.DepartmentSummaries, response.GetHeadlines()...)
	}

	return err
}

// sampleSizeColumns returns the columns that say how much data a department's statistics are based on. "held_here"
// counts the decisions taken live in Tavolo, and "written_later" those entered afterwards. "cautions" counts warnings
// that the statistics may mislead.
func sampleSizeColumns() []Column {
	return slices.Concat(
		columns(Integer, "meetings", "service_users"), codeColumns(yesNoValues(), "service_users_incomplete"),
		columns(Integer, "held_here", "written_later", "cautions"), columns(Text, "caution_codes"),
		columns(Integer, "groups"), shareColumns("new_users"),
		columns(Integer, "confirmed_by_users", "in_approved_minutes", "on_note_takers_word"),
		codeColumns(yesNoValues(), "answers_withheld"), matterBasisColumns(),
	)
}

func (e *Evaluation) sampleSizeCells(workspace string) []any {
	i := slices.IndexFunc(e.DepartmentSummaries, func(h *apiv1.Headline) bool { return h.Workspace == workspace })
	if i < 0 {
		return make([]any, len(sampleSizeColumns()))
	}

	summary := e.DepartmentSummaries[i]

	sampleSizes := summary.Basis

	var userCountCell any = int(sampleSizes.GetUsers())

	isTooSmallToPublish := int(sampleSizes.GetUsers()) < e.smallCellThreshold() // a withheld number reads as 0
	if e.HideUserCounts || isTooSmallToPublish {
		userCountCell = Suppressed{}
	}

	var warningCodes []string
	for _, caution := range summary.Cautions {
		warningCodes = append(warningCodes, caution.Code)
	}

	liveDecisions, importedDecisions := int(sampleSizes.HeldHere), int(sampleSizes.WrittenLater)
	cells := []any{
		int(sampleSizes.Meetings), userCountCell, yesOrNo(sampleSizes.UsersIncomplete), liveDecisions, importedDecisions,
		len(warningCodes), strings.Join(slices.Compact(warningCodes), " "), int(sampleSizes.Groups),
	}
	return slices.Concat(cells, countCells(summary.NewUsers), vouchingCells(summary), matterBasisCells(summary.FirstPage))
}

func vouchingCells(summary *apiv1.Headline) []any {
	if summary.SidesWithheld {
		return []any{Suppressed{}, Suppressed{}, Suppressed{}, yesOrNo(true)}
	}

	v := summary.Basis.GetVouching()
	return []any{
		int(v.GetConfirmedByUsers()), int(v.GetInApprovedMinutes()), int(v.GetOnNoteTakersWord()),
		yesOrNo(v.GetAnswersWithheld()),
	}
}

// optionalCounts returns two cells with the numerator and the denominator of a share. If share is nil, both cells have
// the value fallback.
func optionalCounts(share *apiv1.TableShare, fallback any) []any {
	if share == nil {
		return []any{fallback, fallback}
	}
	return []any{int(share.N), int(share.Of)}
}

// cautionsTable builds the table "cautions", with one row for each warning about a department's statistics. A warning
// gives a reason why the department's main result, the typical role of its service users, may be misleading.
func (e *Evaluation) cautionsTable() Table {
	italian, english := headlinetext.Writer{Language: releasedItalian}, headlinetext.Writer{Language: releasedEnglish}
	var cautionValues []Value
	for _, code := range evidence.CautionCodes {
		labels := Labels{italian.CautionName(string(code)), english.CautionName(string(code))}
		cautionValues = append(cautionValues, Value{string(code), labels})
	}

	table := *NewTable("cautions", slices.Concat(
		columns(Text, "workspace"), codeColumns(cautionValues, "caution"), columns(Text, "subject"),
		columns(Integer, "n", "base", "others_n", "others_base"), columns(Text, "sentence_it", "sentence_en"),
		columns(Day, "answered_on"), columns(Text, "decisions", "items"), codeColumns(stepValues(), "step"),
	))

	for _, department := range e.DepartmentSummaries {
		for _, caution := range department.Cautions {
			row := []any{department.Workspace, caution.Code, caution.Subject}
			row = append(row, optionalCounts(caution.Share, Suppressed{})...) // the API omits a share that it withholds
			row = append(row, optionalCounts(caution.Others, nil)...)
			row = append(row, italian.DescribeWarning(caution), english.DescribeWarning(caution),
				dayCell(caution.AnsweredAt))
			row = append(row, strings.Join(caution.Decisions, " "), strings.Join(caution.Items, " "), nilIfEmpty(caution.Step))
			table.Rows = append(table.Rows, row)
		}
	}

	return table
}

func timeCell(t *timestamppb.Timestamp) any {
	if t == nil {
		return nil
	}
	return t.AsTime()
}

func dayCell(t *timestamppb.Timestamp) any {
	if t == nil {
		return nil
	}
	return t.AsTime().In(italy.Zone)
}

// checksTable builds the table "checks", which has robustness checks. A department's main result is the median role of
// service users over its decisions. A check recomputes that median in another way, for example over meetings.
func (e *Evaluation) checksTable() Table {
	italian, english := headlinetext.Writer{Language: releasedItalian}, headlinetext.Writer{Language: releasedEnglish}
	var checkKinds []Value
	for _, code := range evidence.CheckCodes {
		const anyGroup = "…" // one check's name mentions a group
		labels := Labels{italian.CheckName(string(code), anyGroup), english.CheckName(string(code), anyGroup)}
		checkKinds = append(checkKinds, Value{string(code), labels})
	}

	table := *NewTable("checks", slices.Concat(
		columns(Text, "workspace"), codeColumns(checkKinds, "check"), columns(Text, "initiative"),
		codeColumns(roleValues(), "role"), columns(Integer, "cases", "n_none", "n_consultative", "n_decisive", "n_other"),
	))

	for _, department := range e.DepartmentSummaries {
		for _, check := range department.Checks {
			row := []any{department.Workspace, check.Code, check.Initiative, nilIfEmpty(check.Roles.GetRole())}
			totalAndRoleCounts := []uint32{check.Roles.GetCases()}
			for _, r := range []role.Role{role.None, role.Consultative, role.Decisive, role.Other} {
				totalAndRoleCounts = append(totalAndRoleCounts, check.Roles.GetDistribution()[string(r)])
			}

			for _, n := range totalAndRoleCounts {
				if check.Roles == nil { // the API withheld the result
					row = append(row, Suppressed{})
				} else {
					row = append(row, int(n))
				}
			}
			table.Rows = append(table.Rows, row)
		}
	}

	return table
}

func originValues() []Value { return labelledValues("origin/", "held_here", "written_later") }

// votesTable builds the table "votes", with one row for each decision behind a department's summary. "role" is the role
// that service users had in the decision. "effect" says whether the decision was implemented. "traits" lists codes for
// notable features, such as "vetoed".
func (e *Evaluation) votesTable() Table {
	implementationStates := labelledValues("effect/",
		evidence.EffectNotAdopted, evidence.EffectUndated, evidence.EffectDueLater, evidence.EffectDone,
		evidence.EffectNotDone)
	table := *NewTable("votes", slices.Concat(
		columns(Text, "workspace", "full_id", "item"), columns(Moment, "closed_at"), codeColumns(roleValues(), "role"),
		codeColumns(reasonValues(), "reason"), codeColumns(yesNoValues(), "counted"), columns(Decimal, "power"),
		codeColumns(originValues(), "origin"), codeColumns(implementationStates, "effect"),
		columns(Text, "traits", "findings"), columns(Day, "done_on"), matterColumns(),
		codeColumns(yesNoValues(), "questioned"),
	))
	table.column("traits").Words = labelledValues("trait/", evidence.TraitCodes...)

	for _, department := range e.DepartmentSummaries {
		for _, vote := range department.Votes {
			var votingPowerCell any
			if vote.Power != nil {
				votingPowerCell = *vote.Power
			}
			countsInStatistics := !role.Reason(vote.Reason).Excludes()
			cells := []any{
				department.Workspace, vote.Decision, vote.Item, vote.ClosedAt.AsTime(), vote.Role, vote.Reason,
				yesOrNo(countsInStatistics), votingPowerCell, enumCell(vote.Origin), vote.Effect,
				strings.Join(vote.Traits, " "), strings.Join(vote.Findings, " "), timeCell(vote.DoneOn),
			}
			cells = append(cells, matterCells(vote.Matter, vote.MatterAssumed)...)
			table.Rows = append(table.Rows, append(cells, yesOrNo(vote.Questioned)))
		}
	}

	return table
}

func (e *Evaluation) proposalsTable() Table {
	results := labelledValues("result/", evidence.ProposalPassed, evidence.ProposalFailed, evidence.ProposalStillOpen)
	table := *NewTable("proposals", slices.Concat(
		columns(Text, "workspace"), codeColumns(yesNoValues(), "by_user"), codeColumns(results, "result"),
		columns(Integer, "items"),
	))

	// Export only counts. With a row for each item, anyone who knows who proposed an item could learn whether that
	// person is a service user.
	for _, department := range e.DepartmentSummaries {
		for _, byUser := range []bool{true, false} {
			for _, result := range results {
				itemCount := 0
				for _, proposal := range department.Proposals {
					if proposal.ByUser == byUser && proposal.Result == result.Code {
						itemCount++
					}
				}
				if itemCount > 0 {
					table.Rows = append(table.Rows, []any{department.Workspace, yesOrNo(byUser), result.Code, itemCount})
				}
			}
		}
	}

	return table
}

// ballotsTable builds the table "ballots", which has rates computed from ballots and no individual ballots. For each
// department and period, it says how often service users won a vote, and how often they all abstained. Each rate is
// given as a band (low, middle or high), and its exact numbers may be suppressed.
func (e *Evaluation) ballotsTable() Table {
	measures := labelledValues("measure/", evidence.VotesWon, evidence.AllAbstained)
	rateLevels := labelledValues("band/", evidence.BandLow, evidence.BandMiddle, evidence.BandHigh)
	table := *NewTable("ballots", slices.Concat(
		columns(Text, "workspace"), codeColumns(measures, "measure"), columns(Moment, "span_from", "span_to"),
		codeColumns(rateLevels, "band"), columns(Integer, "n", "base"),
	))

	for _, department := range e.DepartmentSummaries {
		for _, rate := range department.Ballots {
			row := []any{department.Workspace, rate.Measure, timeCell(rate.From), timeCell(rate.To), rate.Band}
			table.Rows = append(table.Rows, append(row, optionalCounts(rate.Share, Suppressed{})...))
		}
	}

	return table
}
