package evaluation

import (
	"context"
	"slices"
	"strings"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/readmodel/peopletable"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/roles"
	"tavolo/services/views/internal/store"
)

func (q *Queries) getPeopleTable(
	ctx context.Context, reader *store.Reader, req *apiv1.GetPeopleTableRequest,
) (*apiv1.PeopleTable, error) {
	if req.Workspace == "" {
		return nil, decider.Refuse("evidence/workspace-missing")
	}

	s, err := q.newSelection(ctx, reader, toLedgerRequest(req))
	if err != nil {
		return nil, err
	}

	var view peopletable.View = decision.UserView(s.stakeholders)
	if side, isOneSide := strings.CutPrefix(s.stakeholders, "constituency:"); isOneSide && side != "undeclared" {
		view, s.stakeholders = peopletable.Side(side), evidence.Strict // the rows and the denials are those of service users
	} else if !evidence.IsUserGroup(s.stakeholders) {
		return nil, decider.Refuse("evidence/users-only")
	}
	resp := &apiv1.PeopleTable{
		Rules: role.Version, AsOf: timestamppb.New(s.asOf), KnownAt: reader.KnownAt(), Workspace: req.Workspace,
	}
	if len(s.departments) == 0 || !reader.Store.Has(req.Workspace) {
		return resp, nil
	}

	d, selected := s.departments[0], s.rolesRequest()
	selected.Matter = req.Matter
	records, err := q.roles.Records(ctx, d.Workspace, selected, s.asOf)
	if err != nil {
		return nil, err
	}

	s.skipOtherYears()
	facts, err := s.departmentFacts(ctx, d)
	if err != nil {
		return nil, err
	}

	data := facts.PeriodData(s.stakeholders, s.from, s.to, s.asOf)
	resp.Rows = s.matterRows(data)
	for _, record := range records {
		if err := s.addPeople(ctx, resp, d, record, view, data); err != nil {
			return nil, err
		}
	}
	return resp, nil
}

func (s *selection) addPeople(
	ctx context.Context, resp *apiv1.PeopleTable, d department, record peopletable.Record, view peopletable.View,
	data evidence.PeriodData,
) error {
	today, err := d.Current().Get(ctx, aggregate.Initiative, record.ID)
	if err != nil {
		return err
	}

	data.Votes = slices.DeleteFunc(slices.Clone(data.Votes), func(v evidence.Vote) bool { return v.Initiative != record.ID })
	record.Decisions = withDenials(record.Decisions, data.Votes)
	table, isIncomplete := peopletable.Of(record, view, audience.ResearchNumbers(today.Initiative))
	if !s.from.IsZero() && slices.ContainsFunc(table.People, func(row *apiv1.MarkRow) bool { return row.LastAttended == nil }) {
		before := &apiv1.ListRolesRequest{Initiative: record.ID, Kind: s.Kind, To: s.Period.From}
		earlier, err := roles.MeetingsByGroup(ctx, d.Workspace, before, s.asOf)
		if err != nil {
			return err
		}
		peopletable.AddEarlierAttendance(table, record.Group, earlier[record.ID])
	}

	resp.Decisions += uint32(len(record.Decisions))
	resp.Incomplete = resp.Incomplete || isIncomplete
	if len(table.People) > 0 {
		resp.Groups = append(resp.Groups, &apiv1.PeopleOfGroup{Table: table, Rows: s.matterRows(data)})
	}
	return nil
}

// withDenials treats denied agreements as the first page does. It drops a decision that was taken back between the
// reading of the two lists.
func withDenials(decisions []peopletable.Decision, votes []evidence.Vote) (standing []peopletable.Decision) {
	byID := map[string]*evidence.Vote{}
	for i := range votes {
		byID[votes[i].Decision] = &votes[i]
	}

	for _, d := range decisions {
		if vote := byID[d.ID]; vote != nil && !vote.IsReplaced() {
			d.IsQuestioned, d.IsWithheld = vote.Questioned, !vote.MayBeNamed()
			standing = append(standing, d)
		}
	}
	return standing
}

func (s *selection) matterRows(data evidence.PeriodData) (rows []*apiv1.MatterRow) {
	for _, row := range data.FirstPage(s.asOf).Rows {
		rows = append(rows, rowMessage(row))
	}
	return rows
}

func (s *selection) rolesRequest() *apiv1.ListRolesRequest {
	return &apiv1.ListRolesRequest{
		Initiative: s.Initiative, Scope: s.Scope, Area: s.Area, Stage: s.Stage, Kind: s.Kind, From: s.Period.GetFrom(),
		To: s.Period.GetTo(), Origin: s.Period.GetOrigin(),
	}
}
