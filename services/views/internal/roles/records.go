package roles

import (
	"context"
	"maps"
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/readmodel/peopletable"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// Records returns the input of the table of people for each group with a selected decision, by id. A group that the
// request names has a record even without one.
func (q *Queries) Records(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListRolesRequest, asOf time.Time,
) (records []peopletable.Record, err error) {
	var withoutWaitingForPower time.Time
	decisions, err := q.readDecisions(ctx, ws, req, asOf, withoutWaitingForPower)
	if err != nil {
		return nil, err
	}
	meetings, err := MeetingsByGroup(ctx, ws, req, asOf)
	if err != nil {
		return nil, err
	}

	byGroup := map[string][]*decisionWithRoles{}
	if req.Initiative != "" {
		byGroup[req.Initiative] = nil
	}
	for _, d := range decisions {
		byGroup[d.Initiative] = append(byGroup[d.Initiative], d)
	}

	for _, id := range slices.Sorted(maps.Keys(byGroup)) {
		group, err := ws.Find(ctx, aggregate.Initiative, id)
		if err != nil || group == nil {
			return nil, err
		}

		record := peopletable.Record{ID: id, Group: group.Initiative, Meetings: meetings[id]}
		if err := addDecisions(ctx, ws, &record, byGroup[id]); err != nil {
			return nil, err
		}
		records = append(records, record)
	}
	return records, nil
}

// MeetingsByGroup returns the meetings that began in the period of a request, without working groups.
func MeetingsByGroup(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListRolesRequest, asOf time.Time,
) (map[string][]*session.State, error) {
	last := asOf.UnixMilli()
	if req.To != nil {
		last = min(last, req.To.AsTime().UnixMilli()-1)
	}

	var where tables.Where
	where.Add("opened_at >= ?", max(1, req.From.AsTime().UnixMilli())) // 0 stands for a meeting that did not begin
	where.Add("opened_at <= ?", last)
	where.AddIf(req.Initiative != "", "initiative = ?", req.Initiative)
	where.AddIf(req.Kind != 0, "kind = ?", int32(req.Kind))
	ids, err := sqlq.On(ctx, ws.DB).Query(`SELECT key FROM facet`+where.String(), where.Args...).Strings()
	if err != nil {
		return nil, err
	}

	meetings, err := ws.FindAll(ctx, aggregate.Session, ids...)
	byGroup := map[string][]*session.State{}
	for _, meeting := range meetings {
		if group := tables.InitiativeID(meeting.ID); meeting.Session.PartOf == "" {
			byGroup[group] = append(byGroup[group], meeting.Session)
		}
	}
	return byGroup, err
}

func addDecisions(ctx context.Context, ws *store.Workspace, record *peopletable.Record, decisions []*decisionWithRoles) error {
	for _, d := range decisions {
		loaded, err := loadDecision(ctx, ws, d)
		if err != nil {
			return err
		}
		record.Decisions = append(record.Decisions, loaded)
	}

	return ws.Decrypter().In(record.Group).Truncating().Build(ctx, func(decrypt present.Decrypt) {
		record.Title = decrypt(record.Group.Title)
		for i, d := range decisions {
			present.CompleteSummary(d.Summary, d.question, d.amendment, d.rolesAsOf, decrypt)
			if request := d.Summary.Request; request.GetToOtherBody() {
				request.Body = present.Summary(record.Decisions[i].Vote, d.rolesAsOf, decrypt).Request.GetBody()
			}
		}
	})
}

func loadDecision(ctx context.Context, ws *store.Workspace, d *decisionWithRoles) (peopletable.Decision, error) {
	loaded := peopletable.Decision{ID: d.fullID, Matter: d.Matter, Summary: d.Summary, Judgements: d.Roles}
	vote, err := ws.Get(ctx, aggregate.Decision, d.fullID)
	if err != nil {
		return loaded, err
	}
	meeting, err := ws.Get(ctx, aggregate.Session, d.Initiative+":"+d.Session)
	if err != nil {
		return loaded, err
	}

	loaded.Vote, loaded.Meeting = vote.Decision, meeting.Session
	loaded.Summary.Tally = present.ReadableTally(ctx, ws.ID, vote)
	if meeting.Session.PartOf != "" {
		plenary, err := ws.Get(ctx, aggregate.Session, meeting.Session.PartOf)
		if err != nil {
			return loaded, err
		}
		loaded.Plenary = plenary.Session
	}
	return loaded, nil
}
