// Package lists answers the paginated queries for a group's decisions, meetings, agenda items, tasks and documents. A
// query selects the ids for its page from the SQLite table "listed", and then loads only the aggregates on that page.
package lists

import (
	"context"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/meeting"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/search"
	"tavolo/services/views/internal/store"
)

// Endpoints returns the query handlers of this package. It also returns the handler of package search, because the list
// of decisions uses the same search index.
func Endpoints(s *store.Store) []bus.Endpoint {
	index := search.NewIndex()

	return []bus.Endpoint{
		bus.Handle(query.GetTitles, store.WithWorkspace(s, nil, getTitles)),
		bus.Handle(query.GetGroup, store.AtSequence(s, getGroup)),
		bus.Handle(query.GetDecisionOrigin, store.WithWorkspace(s, nil, getDecisionOrigin)),
		bus.Handle(query.ListGroupDecisions, store.AtSequence(s, decisionLister{index}.list)),
		bus.Handle(query.PublicDecisions, store.WithReader(s, decisionLister{index}.listPublic)),
		bus.Handle(query.FindEntries, store.WithReader(s, decisionLister{index}.findEntries)),
		bus.Handle(query.ListOutcomes, store.AtSequence(s, listOutcomes)),
		bus.Handle(query.Letters, store.AtSequence(s, listLetters)),
		bus.Handle(query.ListGroupMeetings, store.AtSequence(s, listMeetings)),
		bus.Handle(query.ListGroupItems, store.AtSequence(s, listItems)),
		bus.Handle(query.ListGroupTasks, store.AtSequence(s, listTasks)),
		bus.Handle(query.ListGroupDocuments, store.AtSequence(s, listDocuments)),
		bus.Handle(query.ListUnloggedDecisions, store.AtSequence(s, listOutsideDecisions)),
		bus.Handle(query.ListOwnVisits, store.AtSequence(s, listOwnVisits)),
		bus.Handle(query.SearchGroup, store.AtSequence(s, index.Search)),
	}
}

func getGroup(ctx context.Context, ws *store.Workspace, req *apiv1.GetGroupRequest) (*apiv1.GroupView, error) {
	seq := ws.Sequence() // read first, so that the response includes at least this commit
	group, err := ws.Get(ctx, aggregate.Initiative, req.Initiative)
	if err != nil {
		return nil, err
	}

	view := &apiv1.GroupView{}
	if view.UsersRoles, err = countRecentRoles(ctx, ws, group.ID); err != nil {
		return nil, err
	}

	return view, ws.Decrypter().In(group.Initiative).Truncating().Build(ctx, func(decrypt present.Decrypt) {
		view.Group = meeting.Outline(group, decrypt)
		view.Group.Sequence = seq
	})
}

func countRecentRoles(ctx context.Context, ws *store.Workspace, initiativeID string) (map[string]uint32, error) {
	if _, isMember := bus.Member(ctx); isMember {
		return nil, nil
	}

	counts, now := map[string]uint32{}, ws.Now()
	var role string
	var count uint32

	// The table "ledger" has each stakeholder group's role in each decision. evidence.Strict is the id of the group
	// "service users, without relatives and employees". The IN list of all roles lets SQLite seek to the date range
	// for each role instead of scanning earlier years, because the index has role before closed_at.
	statement := sqlq.On(ctx, ws.DB).Query(`SELECT role, count(*) FROM ledger INDEXED BY ledger_by_role
		WHERE who = ? AND initiative = ? AND role IN ('decisive', 'consultative', 'none', 'other')
			AND closed_at > ? AND closed_at <= ? GROUP BY role`,
		evidence.Strict, initiativeID, now.AddDate(-1, 0, 0).UnixMilli(), now.UnixMilli())

	return counts, statement.EachInto([]any{&role, &count}, func() error {
		counts[role] = count
		return nil
	})
}

// getTitles leaves the title of an unknown id empty, because the page's main query reports that error.
func getTitles(ctx context.Context, ws *store.Workspace, req *apiv1.GetTitlesRequest) (*apiv1.GroupTitles, error) {
	var aggregates []*aggregate.Aggregate
	for _, key := range []aggregate.Key{
		{Kind: aggregate.Workspace, ID: ws.ID}, {Kind: aggregate.Initiative, ID: req.Initiative},
		{Kind: aggregate.Session, ID: req.Session}, {Kind: aggregate.Decision, ID: req.Decision},
		{Kind: aggregate.Questionnaire, ID: req.Questionnaire}, {Kind: aggregate.JointDocument, ID: req.Jointdocument},
	} {
		if key.ID == "" {
			continue
		}

		loaded, err := ws.Find(ctx, key.Kind, key.ID)
		if err != nil {
			return nil, err
		}
		if loaded != nil {
			aggregates = append(aggregates, loaded)
		}
	}

	titles := &apiv1.GroupTitles{}
	return titles, ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		for _, loaded := range aggregates {
			switch loaded.Kind {
			case aggregate.Workspace:
				titles.Department = decrypt(loaded.Workspace.Name)
			case aggregate.Initiative:
				titles.Group, titles.Ended = decrypt(loaded.Initiative.Title), loaded.Initiative.HasEnded()
			case aggregate.Session:
				titles.Subject = present.MeetingTitle(loaded.Session, decrypt)
			case aggregate.Decision:
				titles.Summary = present.Summary(loaded.Decision, ws.Now(), decrypt)
			case aggregate.Questionnaire:
				titles.Subject = decrypt(loaded.Questionnaire.Title)
			case aggregate.JointDocument:
				titles.Jointdocument = decrypt(loaded.JointDocument.Title)
			}
		}
	})
}
