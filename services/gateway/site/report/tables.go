package report

import (
	"slices"

	"tavolo/internal/outcometext"
	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

func (r report) decisionsTable(decisions []*apiv1.DecisionRoles, withMatters bool) *doc.Table {
	table := r.Table(
		"page/report-decisions-caption", "page/decision", "page/report-closed", "page/outcome", "page/role", "page/why",
	)
	for _, decision := range decisions {
		about := r.groupTitle(decision.Initiative)
		if withMatters && decision.Matter != eventv1.Matter_MATTER_UNSPECIFIED {
			about += " · " + r.firstPageWriter().Title(decision.Matter)
		}
		subject := r.decisionLink(decision).Add(" ", doc.Piece{Text: "(" + about + ")", Quiet: true})
		row := []doc.Line{subject, doc.Plain(r.ShortDate(decision.ClosedAt)), r.ListedOutcome(decision)}

		var usersRole *apiv1.Judgement
		for _, candidate := range decision.Roles {
			if candidate.Who == r.input.Who {
				usersRole = candidate
			}
		}

		if usersRole == nil {
			row = append(row, doc.Plain("–"), r.Plain("page/report-no-users"))
		} else {
			row = append(row, r.RoleName(usersRole.Role), r.Plain("reason/"+usersRole.Reason))
		}

		table.Rows = append(table.Rows, row)
	}

	return table
}

// requestsAmong returns the requests and opinions that groups addressed to the management.
func requestsAmong(decisions []*apiv1.DecisionRoles) []*apiv1.DecisionRoles {
	return slices.DeleteFunc(slices.Clone(decisions), func(d *apiv1.DecisionRoles) bool {
		summary := d.GetSummary()
		return decision.Kind(summary.GetKind()) != decision.KindRequest || summary.GetRequest().GetToOtherBody() ||
			!outcometext.LabelOf(summary).IsAdopted()
	})
}

func (r report) requestsTable(requests []*apiv1.DecisionRoles) *doc.Table {
	table := r.Table("page/first-requests-caption", "page/first-request", "page/when", "page/outcome")
	for _, request := range requests {
		state := doc.Strong(r.DecisionState(request) + ".")
		progress := outcometext.Progress(string(r.Locale), request.Summary, r.input.AsOf.AsTime())
		table.AddRow(r.decisionLink(request), doc.Plain(r.ShortDate(request.ClosedAt)), state.Add(" "+progress))
	}
	return table
}
