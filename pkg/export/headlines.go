package export

import (
	"context"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/headlinetext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file builds the tables that qualify a department's headline, which is the median role of its service users. A
// caution is a warning that the headline may mislead. A check is the same median computed in another way. Further
// tables have the data from which others can recompute both (docs/rules/figures.md).

// HeadlineAsker is an Asker that can also list headlines (each department's median role, with its warnings). If the
// Asker does not implement it, the tables that need headlines stay empty.
type HeadlineAsker interface {
	Asker
	ListHeadlines(context.Context, *apiv1.ListHeadlinesRequest) (*apiv1.ListHeadlinesResponse, error)
}

// headlineTables names the tables about each department's median role. Their data comes from ListHeadlines.
var headlineTables = []string{"departments", "cautions", "checks", "votes", "proposals", "ballots"}

// gatherHeadlines queries each department for its headline: the median role of its service users, with warnings and
// cross-checks. It does nothing if no table needs them, if the API does not offer them, or if the export is about a
// group other than service users.
func (g *gatherer) gatherHeadlines(ctx context.Context) error {
	api, ok := g.api.(HeadlineAsker)
	isNeeded := slices.ContainsFunc(headlineTables, g.needs)
	if !ok || !isNeeded || !g.isAboutServiceUsers() {
		return nil
	}

	responses, err := perDepartment(g, g.table, func(workspace string) (*apiv1.ListHeadlinesResponse, error) {
		return api.ListHeadlines(ctx, &apiv1.ListHeadlinesRequest{
			Workspace: workspace, Period: proto.CloneOf(g.departmentPeriod), Initiative: g.filter.Initiative,
			Scope: g.filter.Scope, Area: g.filter.Area, Stage: g.filter.Stage, Kind: g.filter.Kind,
			WithRows: g.needs("votes") || g.needs("proposals"), // also list the individual decisions and agenda items
		})
	})
	for _, response := range responses {
		g.Headlines = append(g.Headlines, response.GetHeadlines()...)
	}

	return err
}

// sampleSizeColumns returns the columns that say how much data a department's statistics are based on, such as its
// numbers of meetings and of service users.
func sampleSizeColumns() []Column {
	return slices.Concat(
		columns(Integer, "meetings", "service_users"), codeColumns(yesNoValues(), "service_users_incomplete"),
		columns(Integer, "held_here", "written_later", "cautions"), columns(Text, "caution_codes"),
		columns(Integer, "groups"), shareColumns("new_users"),
	)
}

// sampleSizeCells returns a department's cells for sampleSizeColumns, such as its numbers of meetings and of service
// users. The cells are empty if there is no data about the department.
func (e *Evaluation) sampleSizeCells(workspace string) []any {
	i := slices.IndexFunc(e.Headlines, func(h *apiv1.Headline) bool { return h.Workspace == workspace })
	if i < 0 {
		return make([]any, len(sampleSizeColumns()))
	}

	headline := e.Headlines[i] // the department's median role, with its sample size and warnings
	sample := headline.Basis
	var users any = int(sample.GetUsers())
	isTooSmallToPublish := int(sample.GetUsers()) < e.smallCellThreshold() // a withheld number reads as 0
	if e.WithoutPeople || isTooSmallToPublish {
		users = Suppressed{}
	}

	var warningCodes []string
	for _, caution := range headline.Cautions {
		warningCodes = append(warningCodes, caution.Code)
	}

	liveDecisions, importedDecisions := int(sample.HeldHere), int(sample.WrittenLater)
	cells := []any{
		int(sample.Meetings), users, yesOrNo(sample.UsersIncomplete), liveDecisions, importedDecisions,
		len(warningCodes), strings.Join(slices.Compact(warningCodes), " "), int(sample.Groups),
	}
	return append(cells, countCells(headline.NewUsers)...)
}

// optionalCounts returns two cells with the numerator and the denominator of a share. If share is nil, both cells have
// the value fallback.
func optionalCounts(share *apiv1.TableShare, fallback any) []any {
	if share == nil {
		return []any{fallback, fallback}
	}
	return []any{int(share.N), int(share.Of)}
}

// cautionsTable builds the table "cautions", with one row for each warning that a department's median role may mislead.
func (e *Evaluation) cautionsTable() Table {
	italian, english := headlinetext.Writer{Language: Italian}, headlinetext.Writer{Language: English}
	var cautionValues []Value
	for _, code := range evidence.CautionCodes {
		labels := Labels{italian.CautionName(string(code)), english.CautionName(string(code))}
		cautionValues = append(cautionValues, Value{string(code), labels})
	}

	table := *NewTable("cautions", slices.Concat(
		columns(Text, "workspace"), codeColumns(cautionValues, "caution"), columns(Text, "subject"),
		columns(Integer, "n", "base", "others_n", "others_base"), columns(Text, "sentence_it", "sentence_en"),
		columns(Day, "answered_on"), columns(Text, "decisions", "items"),
	))

	for _, department := range e.Headlines {
		for _, caution := range department.Cautions {
			row := []any{department.Workspace, caution.Code, caution.Subject}
			row = append(row, optionalCounts(caution.Share, Suppressed{})...) // the API omits a share that it withholds
			row = append(row, optionalCounts(caution.Others, nil)...)         // the same share for other participants, if any
			row = append(row, italian.DescribeWarning(caution), english.DescribeWarning(caution),
				timeCell(caution.AnsweredAt))
			row = append(row, strings.Join(caution.Decisions, " "), strings.Join(caution.Items, " "))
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

// checksTable builds the table "checks". Each row has a department's median role computed in an alternative way, for
// example once per meeting.
func (e *Evaluation) checksTable() Table {
	italian, english := headlinetext.Writer{Language: Italian}, headlinetext.Writer{Language: English}
	var checkValues []Value
	for _, code := range evidence.CheckCodes {
		const anyGroup = "…" // one check's name mentions a group
		labels := Labels{italian.CheckName(string(code), anyGroup), english.CheckName(string(code), anyGroup)}
		checkValues = append(checkValues, Value{string(code), labels})
	}

	table := *NewTable("checks", slices.Concat(
		columns(Text, "workspace"), codeColumns(checkValues, "check"), columns(Text, "initiative"),
		codeColumns(roleValues(), "role"), columns(Integer, "cases", "n_none", "n_consultative", "n_decisive", "n_other"),
	))

	for _, department := range e.Headlines {
		for _, check := range department.Checks {
			row := []any{department.Workspace, check.Code, check.Initiative, nilIfEmpty(check.Roles.GetRole())}
			counts := []uint32{check.Roles.GetCases()}
			for _, r := range []role.Role{role.None, role.Consultative, role.Decisive, role.Other} {
				counts = append(counts, check.Roles.GetDistribution()[string(r)])
			}

			for _, n := range counts {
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

// originValues returns the two ways in which a decision can enter Tavolo: held live, or imported later from minutes.
func originValues() []Value { return labelledValues("origin/", "held_here", "written_later") }

// votesTable builds the table "votes", with one row for each decision on which a department's median role is based.
func (e *Evaluation) votesTable() Table {
	implementationStates := labelledValues("effect/",
		evidence.EffectNotAdopted, evidence.EffectUndated, evidence.EffectDueLater, evidence.EffectDone,
		evidence.EffectNotDone)
	table := *NewTable("votes", slices.Concat(
		columns(Text, "workspace", "full_id", "item"), columns(Moment, "closed_at"), codeColumns(roleValues(), "role"),
		codeColumns(reasonValues(), "reason"), codeColumns(yesNoValues(), "counted"), columns(Decimal, "power"),
		codeColumns(originValues(), "origin"), codeColumns(implementationStates, "effect"),
		columns(Text, "traits", "findings"),
	))
	table.column("traits").Words = labelledValues("trait/", evidence.TraitCodes...) // labels for this column's codes

	for _, department := range e.Headlines {
		for _, vote := range department.Votes {
			var power any
			if vote.Power != nil {
				power = *vote.Power
			}
			countsInStatistics := !role.Reason(vote.Reason).Excludes()
			table.Rows = append(table.Rows, []any{
				department.Workspace, vote.Decision, vote.Item, vote.ClosedAt.AsTime(), vote.Role, vote.Reason,
				yesOrNo(countsInStatistics), power, enumCell(vote.Origin), vote.Effect,
				strings.Join(vote.Traits, " "), strings.Join(vote.Findings, " "),
			})
		}
	}

	return table
}

// proposalsTable builds the table "proposals", which counts agenda items by department, by result, and by whether a
// service user proposed them.
func (e *Evaluation) proposalsTable() Table {
	results := labelledValues("result/", evidence.ProposalPassed, evidence.ProposalFailed, evidence.ProposalStillOpen)
	table := *NewTable("proposals", slices.Concat(
		columns(Text, "workspace"), codeColumns(yesNoValues(), "by_user"), codeColumns(results, "result"),
		columns(Integer, "items"),
	))

	// Export only counts. With a row for each item, anyone who knows who proposed an item could learn whether that
	// person is a service user.
	for _, department := range e.Headlines {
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

// ballotsTable builds the table "ballots". For each time span, it says how often service users won a vote, and how
// often they all abstained. Each rate is given as a band (low, middle or high), and its exact numbers may be
// suppressed.
func (e *Evaluation) ballotsTable() Table {
	measures := labelledValues("measure/", evidence.VotesWon, evidence.AllAbstained)
	bands := labelledValues("band/", evidence.BandLow, evidence.BandMiddle, evidence.BandHigh)
	table := *NewTable("ballots", slices.Concat(
		columns(Text, "workspace"), codeColumns(measures, "measure"), columns(Moment, "span_from", "span_to"),
		codeColumns(bands, "band"), columns(Integer, "n", "base"),
	))

	for _, department := range e.Headlines {
		for _, span := range department.Ballots {
			row := []any{department.Workspace, span.Measure, timeCell(span.From), timeCell(span.To), span.Band}
			table.Rows = append(table.Rows, append(row, optionalCounts(span.Share, Suppressed{})...))
		}
	}

	return table
}
