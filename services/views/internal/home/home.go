// Package home answers the queries of a person's home page: their to-do items in all their groups, their next meetings,
// and recent news. It loads only the aggregates that the table home lists as current, so its cost does not grow with
// the age of a group.
package home

import (
	"cmp"
	"context"
	"slices"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/eventlog/projection"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/store"
)

const (
	// maxSupervisedGroups limits the groups that an administrator sees on the home page without being a member. If
	// there are more such groups, the page shows none of them.
	maxSupervisedGroups = 12
	// maxNews is a soft limit on the news entries of a home page. Beyond it, only the results of votes are dropped.
	maxNews = 10
)

// Endpoints returns the queries of this package.
func Endpoints(s *store.Store) []bus.Endpoint {
	return []bus.Endpoint{
		bus.Handle(query.GetHome, store.WithReader(s, getHome)),
		bus.Handle(query.GetHomeChange, store.AtSequence(s, getLastHomeChange)),
	}
}

func getLastHomeChange(
	ctx context.Context, ws *store.Workspace, req *apiv1.GetHomeChangeRequest,
) (*apiv1.HomeChange, error) {
	seq := ws.Sequence()
	lastChangeSeq, err := lastChange(ctx, ws, req.Initiative)
	return &apiv1.HomeChange{Changed: lastChangeSeq, Sequence: seq}, err
}

func lastChange(ctx context.Context, ws *store.Workspace, initiativeID string) (seq uint64, err error) {
	const query = `SELECT coalesce((SELECT seq FROM home_change WHERE initiative = ?), 0)`
	err = sqlq.On(ctx, ws.DB).Query(query, initiativeID).Scan(&seq)
	return seq, err
}

func getHome(ctx context.Context, reader *store.Reader, req *apiv1.GetHomeRequest) (*apiv1.HomeView, error) {
	groups, err := groupsOnHome(ctx, reader, req)
	if err != nil {
		return nil, err
	}

	view := &apiv1.HomeView{}
	for _, group := range groups {
		if err := addGroup(ctx, view, group, req.AsShown); err != nil {
			return nil, err
		}
	}

	slices.SortStableFunc(view.Waiting, func(a, b *apiv1.HomeEntry) int { return dueTime(a).Compare(dueTime(b)) })
	slices.SortStableFunc(view.News, compareLatestFirst)
	view.News = limitNews(view.News)
	if !req.AsShown {
		view.Meetings = nextMeetings(view.Meetings)
	}

	return view, nil
}

func compareLatestFirst(a, b *apiv1.HomeEntry) int { return b.At.AsTime().Compare(a.At.AsTime()) }

// A vote without a deadline comes first, because it can close at any moment. Other entries without a deadline come
// last.
func dueTime(entry *apiv1.HomeEntry) time.Time {
	switch {
	case entry.At == nil && entry.Kind == apiv1.HomeEntryKind_HOME_ENTRY_KIND_VOTE:
		return time.Time{}
	case entry.At == nil:
		return time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC)
	case entry.WholeDay:
		return italy.EndOfDay(entry.At.AsTime())
	}
	return entry.At.AsTime()
}

// limitNews shortens the news list of a home page. It keeps the first maxNews entries. After those, it drops the
// results of votes but keeps all other entries, because they concern the person directly.
func limitNews(latestFirst []*apiv1.HomeEntry) (news []*apiv1.HomeEntry) {
	for _, entry := range latestFirst {
		if len(news) < maxNews || entry.Kind != apiv1.HomeEntryKind_HOME_ENTRY_KIND_DECIDED {
			news = append(news, entry)
		}
	}
	return news
}

func nextMeetings(meetings []*apiv1.HomeMeeting) []*apiv1.HomeMeeting {
	isNotRunning := func(m *apiv1.HomeMeeting) bool { return m.Session.Phase != apiv1.SessionPhase_SESSION_PHASE_OPEN }
	if running := slices.DeleteFunc(slices.Clone(meetings), isNotRunning); len(running) > 0 {
		return running
	}

	slices.SortStableFunc(meetings, func(a, b *apiv1.HomeMeeting) int {
		return compareStarts(a.Session.StartsAt.AsTime(), b.Session.StartsAt.AsTime())
	})
	return meetings
}

// A meeting without a date sorts last.
func compareStarts(a, b time.Time) int {
	if a.Unix() <= 0 || b.Unix() <= 0 { // a missing date is the zero time or the Unix epoch
		return cmp.Compare(b.Unix(), a.Unix()) // reversed, so that the missing date sorts last
	}
	return a.Compare(b)
}

// membership describes a person's place in one group.
type membership struct {
	ws          *store.Workspace
	initiative  string
	participant string // the person's participant id; "" if they do not take part in the group
	facilitates bool
}

func groupsOnHome(ctx context.Context, reader *store.Reader, req *apiv1.GetHomeRequest) ([]membership, error) {
	const wholeDepartment = ""
	freshness := store.Freshness{AtLeast: req.Only.GetAtLeastSequence()}
	workspaces, err := reader.Workspaces(store.DespiteStopped(ctx), req.Only.GetWorkspace(), freshness)
	if err != nil {
		return nil, err
	}

	var joined, supervised []membership
	for _, ws := range workspaces {
		memberships := map[string]*apiv1.Membership{}
		for _, granted := range req.Memberships {
			if granted.Workspace == ws.ID {
				memberships[granted.Initiative] = granted
			}
		}

		// Server administrators and department-wide facilitators supervise all groups. Evaluators do not.
		supervises := req.Administers || memberships[wholeDepartment].GetGrant() >= apiv1.Grant_GRANT_FACILITATE
		if !supervises && len(memberships) == 0 {
			continue
		}

		groupIDs, err := listGroupIDs(ctx, ws)
		if err != nil {
			return nil, err
		}

		for _, groupID := range groupIDs {
			if req.Only != nil && req.Only.Initiative != groupID {
				continue
			}

			granted := memberships[groupID]
			facilitates := supervises || granted.GetGrant() >= apiv1.Grant_GRANT_FACILITATE
			entry := membership{ws: ws, initiative: groupID, facilitates: facilitates}
			if facilitates || granted.GetGrant() >= apiv1.Grant_GRANT_TAKE_PART {
				entry.participant = granted.GetParticipant()
			}

			if granted != nil {
				joined = append(joined, entry)
			} else if supervises {
				supervised = append(supervised, entry)
			}
		}
	}

	if len(joined)+len(supervised) == 0 {
		return nil, requireOwnFollowed(reader.Store, req)
	}

	// Too many supervised groups would bury the person's own entries.
	if len(supervised) > maxSupervisedGroups {
		return joined, nil
	}
	return append(joined, supervised...), nil
}

// requireOwnFollowed keeps a department whose tables are being rebuilt from passing for one without groups.
func requireOwnFollowed(s *store.Store, req *apiv1.GetHomeRequest) error {
	for _, ws := range s.Workspaces() {
		isOwn := req.Administers ||
			slices.ContainsFunc(req.Memberships, func(m *apiv1.Membership) bool { return m.Workspace == ws.ID })
		if err := ws.RequireFollowing(); isOwn && req.Only == nil && decider.CodeOf(err) == projection.CodeNotFollowed {
			return err
		}
	}
	return nil
}

func listGroupIDs(ctx context.Context, ws *store.Workspace) ([]string, error) {
	return sqlq.On(ctx, ws.DB).Query(`SELECT key FROM aggregate WHERE kind = ?`, string(aggregate.Initiative)).Strings()
}
