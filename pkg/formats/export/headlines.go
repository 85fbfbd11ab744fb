package export

import (
	"context"
	"slices"
	"strings"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/wording/headlinetext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file builds the tables of what a department's counts rest on, of its cautions, and of the data from which others
// can recompute the cautions (docs/rules/figures.md).

// summaryTables names the exported tables whose data comes from the departments' summaries (the query ListHeadlines).
var summaryTables = []string{"departments", "cautions", "votes", "ballots", "matters", "requests", "visits"}

func (g *exportLoader) gatherSummaries(ctx context.Context) error {
	if !slices.ContainsFunc(summaryTables, g.includesTable) || !g.isAboutServiceUsers() {
		return nil
	}

	// Fetch one summary per department. Passing g.table, the requested table, means that the query is never skipped.
	responses, err := perDepartment(g, g.table, func(id string) (*apiv1.ListHeadlinesResponse, error) {
		workspace, period := g.about(id)
		return g.api.ListHeadlines(ctx, &apiv1.ListHeadlinesRequest{
			Workspace: workspace, Period: period, Initiative: g.filter.Initiative,
			Scope: g.filter.Scope, Area: g.filter.Area, Stage: g.filter.Stage, Kind: g.filter.Kind,
			WithRows: g.includesTable("votes") && workspace != "",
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
		columns(Integer, "groups"),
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
		len(warningCodes), strings.Join(warningCodes, " "), int(sampleSizes.Groups),
	}
	return slices.Concat(cells, vouchingCells(summary), matterBasisCells(summary.FirstPage))
}

func vouchingCells(summary *apiv1.Headline) []any {
	v := summary.Basis.GetVouching()
	return []any{
		int(v.GetConfirmedByUsers()), int(v.GetInApprovedMinutes()), int(v.GetOnNoteTakersWord()),
		yesOrNo(v.GetAnswersWithheld()),
	}
}

// countCells returns a share's part and total. The API omits a share that it withholds.
func countCells(share *apiv1.TableShare) []any {
	if share == nil {
		return []any{Suppressed{}, Suppressed{}}
	}
	return []any{int(share.N), int(share.Of)}
}

func (e *Evaluation) cautionsTable() Table {
	italian, english := headlinetext.Writer{Language: Italian}, headlinetext.Writer{Language: English}
	var cautionValues []Value
	for _, code := range evidence.CautionCodes {
		labels := Labels{italian.CautionName(string(code)), english.CautionName(string(code))}
		cautionValues = append(cautionValues, Value{string(code), labels})
	}

	table := *NewTable("cautions", slices.Concat(
		columns(Text, "workspace"), codeColumns(cautionValues, "caution"),
		columns(Integer, "n", "base"), columns(Text, "sentence_it", "sentence_en"),
		columns(Day, "answered_on"), columns(Text, "decisions"),
	))

	for _, department := range e.DepartmentSummaries {
		for _, caution := range department.Cautions {
			row := append([]any{department.Workspace, caution.Code}, countCells(caution.Share)...)
			row = append(row, italian.DescribeWarning(caution), english.DescribeWarning(caution),
				dayCell(caution.AnsweredAt), strings.Join(caution.Decisions, " "))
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

func originValues() []Value { return labelledValues("origin/", "held_here", "written_later") }

// votesTable builds the table "votes", with one row for each decision behind a department's summary. "role" is the role
// that service users had in the decision. "effect" says whether the decision was implemented. "traits" lists codes for
// notable features, such as "vetoed".
func (e *Evaluation) votesTable() Table {
	implementationStates := labelledValues("effect/",
		evidence.EffectNotAdopted, evidence.EffectUndated, evidence.EffectDueLater, evidence.EffectDone,
		evidence.EffectNotDone, evidence.EffectOverdue)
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
			table.Rows = append(table.Rows, append(row, countCells(rate.Share)...))
		}
	}

	return table
}
