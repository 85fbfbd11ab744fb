package people

import (
	"net/url"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/wording/roletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

// Part is one service user's mark in one decision, in words.
type Part struct {
	Person *apiv1.MarkRow
	Mark   *apiv1.RoleMark
	Name   string
	Reason roletext.Explanation
	Word   doc.Line
}

// LoadParts returns the marks that the tab People has for a decision. period gives the view of service users and the
// two clocks, and may be nil.
func LoadParts(r *site.Request, decisionID string, period *apiv1.EvidencePeriod) (parts []Part, err error) {
	group := r.InitiativeOf(decisionID)
	if !r.Caller().Evaluates(group) && !r.Caller().Facilitates(group) {
		return nil, nil
	}

	closed, err := rpc.ListRoles.Call(r.Context(), r.API, &apiv1.ListRolesRequest{
		Workspace: group.Workspace, Decision: decisionID, UsersOnly: true, AsOf: period.GetAsOf(), KnownAt: period.GetKnownAt(),
	})
	if err != nil || len(closed.Decisions) == 0 {
		return nil, err
	}

	// The year's other meetings tell the side of someone who was absent.
	year := time.Date(closed.Decisions[0].ClosedAt.AsTime().In(italy.Zone).Year(), time.January, 1, 0, 0, 0, 0, italy.Zone)
	table, err := rpc.GetPeopleTable.Call(r.Context(), r.API, &apiv1.GetPeopleTableRequest{
		Workspace: group.Workspace, Initiative: group.Initiative, Matter: closed.Decisions[0].Matter,
		Period: &apiv1.EvidencePeriod{
			Who: period.GetWho(), AsOf: period.GetAsOf(), KnownAt: period.GetKnownAt(),
			From: timestamppb.New(year), To: timestamppb.New(year.AddDate(1, 0, 0)),
		},
	})
	if err != nil || len(table.Groups) == 0 {
		return nil, err
	}
	return newWriter(r.Locale()).parts(table.Groups[0].Table, decisionID), nil
}

func (w writer) parts(table *apiv1.MarkTable, decisionID string) (parts []Part) {
	for i, column := range table.Columns {
		j := slices.IndexFunc(column.Decisions, func(d *apiv1.MarkedDecision) bool { return d.Id == decisionID })
		if j < 0 {
			continue
		}

		for _, person := range table.People {
			if mark := person.Cells[i].Marks[j]; mark.Kind != "" {
				parts = append(parts, Part{
					Person: person, Mark: mark, Name: w.words.Name(person), Reason: w.words.Explain(mark, column.Decisions[j].Summary),
					Word: w.markName(mark.Kind),
				})
			}
		}
	}
	return parts
}

// InDecision returns LoadParts as a table that leads to each proof, or nil if no one is shown. The group's own
// facilitator gets none, because members look at a decision on her screen. An evaluator has the tab People.
func InDecision(r *site.Request, decisionID string, period *apiv1.EvidencePeriod) ([]doc.Block, error) {
	if group := r.InitiativeOf(decisionID); r.Caller().ParticipantIn(group) != "" || r.Caller().Evaluates(group) {
		return nil, nil
	}

	parts, err := LoadParts(r, decisionID, period)
	if len(parts) == 0 {
		return nil, err
	}

	table := r.Locale().Table("page/marks-in-decision", "page/who", "page/role", "page/why")
	for _, part := range parts {
		proof := proofAddress(r.Workspace(), decisionID, proofQuery(r.URL.Query(), part.Person))
		table.AddRow(doc.Line{{Text: part.Name, Href: proof}}, part.Word, doc.Plain(part.Reason.Part))
	}

	blocks := []doc.Block{{Table: table}}
	if settlement := parts[0].Reason.Settlement; settlement != "" {
		blocks = append(blocks, doc.Paragraph(doc.Plain(settlement)))
	}
	return blocks, nil
}

func proofQuery(filters url.Values, person *apiv1.MarkRow) url.Values {
	query := url.Values{"person": {doc.Itoa(person.Number)}}
	for _, name := range []string{"who", "asOf", "knownAt"} {
		if filters.Has(name) {
			query[name] = filters[name]
		}
	}
	return query
}

func proofAddress(workspace, decisionID string, query url.Values) string {
	return (&url.URL{Path: "/w/" + workspace + "/d/" + decisionID + "/why", RawQuery: query.Encode()}).String()
}
