package feeds

import (
	"context"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/publiclist"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/feeds/internal/summary"
)

// maxListedDecisions is the largest page of decisions that the views return.
const maxListedDecisions = 200

func (s *Service) sendSummary(ctx context.Context, follower followerRow) error {
	var newest uint64
	if err := s.store.query(ctx, `SELECT coalesce(max(n), 0) FROM entry`).Scan(&newest); err != nil {
		return wrap("read the last entry number", err)
	}

	news, postponed, err := s.gatherNews(ctx, follower, newest)
	if err != nil {
		return err
	}

	link := s.followerLink(follower.id, follower)
	message, err := news.Write(follower.Language, link)
	if err != nil {
		return wrap("write summary", err)
	}
	if message.Text != "" {
		err := s.sendMail(ctx, follower.id, follower, message, link)
		if err != nil {
			return err
		}
	}

	return wrap("record summary", sqlq.Write(ctx, s.store.db, func(tx sqlq.Conn) error {
		if err := storePostponedNews(tx, follower.id, postponed); err != nil {
			return err
		}
		return tx.Exec(`UPDATE follower SET cursor = ?, checked = ?, due = ? WHERE id = ?`,
			int64(newest), news.Now.Unix(), summary.NextDue(follower.Frequency, news.Now).Unix(), follower.id)
	}))
}

// gatherNews also returns the groups whose news must wait. The first summary covers the past week or month.
func (s *Service) gatherNews(
	ctx context.Context, follower followerRow, newest uint64,
) (news summary.News, postponed newsStarts, err error) {
	filter, now := follower.Filter, s.clock()
	news = summary.News{Base: s.baseURL(), Filter: filter, Since: time.Unix(follower.checked, 0), Now: now}
	own := newsStart{cursor: follower.cursor}
	if follower.checked == 0 {
		news.Since = summary.PeriodBefore(follower.Frequency, now)
		own.since = news.Since.Unix()
	}

	starts, err := s.readNewsStarts(ctx, follower.id, own)
	if err != nil {
		return news, nil, err
	}
	all, err := s.listDepartments(ctx, filter)
	if err != nil {
		return news, nil, err
	}
	postponed = starts.ofPrivateGroups(all)
	if news.Departments = publiclist.Departments(filter, all); len(news.Departments) == 0 {
		return news, postponed, nil
	}

	page, err := s.index.filteredPage(ctx, filter, newest+1, maxEntries)
	if err != nil {
		return news, nil, err
	}
	if all, err = s.listDepartments(ctx, filter); err != nil { // a group may have become private meanwhile
		return news, nil, err
	}
	maps.Copy(postponed, starts.ofPrivateGroups(all))

	for _, numbered := range page.entries {
		group := groupRef{numbered.Entry.Workspace, numbered.Entry.Initiative}
		start, hasNews := starts[group]
		if _, isPostponed := postponed[group]; hasNews && !isPostponed && start.includes(numbered) {
			news.Entries = append(news.Entries, numbered.Entry)
		}
	}

	err = s.addReminders(ctx, &news)
	return news, postponed, err
}

func (s *Service) listDepartments(ctx context.Context, filter *feedv1.PublicFilter) ([]*apiv1.WorkspaceView, error) {
	all, err := bus.Call(ctx, s.options.Conn, query.ListWorkspaces, &apiv1.ListWorkspacesRequest{})
	if err != nil {
		return nil, err
	}
	return all.Workspaces, publiclist.RequireReadable(all.Workspaces, filter.GetWorkspace())
}

// addReminders adds the overdue and the waiting decisions, and the next meetings.
func (s *Service) addReminders(ctx context.Context, news *summary.News) (err error) {
	filter := news.Filter
	if overdue := string(decision.LabelOverdue); filter.Label == "" || filter.Label == overdue {
		onlyOverdue := proto.CloneOf(filter)
		onlyOverdue.Label = overdue
		if news.Overdue, err = s.listDecisions(ctx, onlyOverdue); err != nil {
			return err
		}
	}

	if waiting := string(publiclist.Waiting); filter.Part == "" || filter.Part == waiting {
		onlyWaiting := proto.CloneOf(filter)
		onlyWaiting.Part = waiting
		if news.Waiting, err = s.listDecisions(ctx, onlyWaiting); err != nil {
			return err
		}
	}

	news.Meetings, err = s.nextMeetings(ctx, filter, news.Departments)
	return err
}

func (s *Service) listDecisions(ctx context.Context, filter *feedv1.PublicFilter) ([]*apiv1.GroupDecision, error) {
	request := publiclist.Decisions(filter, &apiv1.ListPage{Size: maxListedDecisions})
	list, err := bus.Call(ctx, s.options.Conn, query.PublicDecisions, request)
	return list.Decisions, err
}

func (s *Service) nextMeetings(
	ctx context.Context, filter *feedv1.PublicFilter, departments []*apiv1.WorkspaceView,
) (meetings []publiclist.Meeting, err error) {
	var listed []*apiv1.GroupDecision
	if publiclist.SelectsDecisions(filter) {
		if listed, err = s.listDecisions(ctx, filter); err != nil {
			return nil, err
		}
	}

	meetings, err = publiclist.Meetings(filter, departments, listed,
		func(department *apiv1.WorkspaceView) ([]*apiv1.PublicMeeting, error) {
			request := &apiv1.PublicMeetingsRequest{Workspace: department.Id, From: timestamppb.New(s.clock())}
			response, err := bus.Call(ctx, s.options.Conn, query.PublicMeetings, request)
			return response.Meetings, err
		})

	return slices.DeleteFunc(meetings, func(m publiclist.Meeting) bool { return m.Over || m.CalledOff }), err
}
