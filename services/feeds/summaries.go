package feeds

import (
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/privacy/publiclist"
	"tavolo/internal/transport/call/query"
	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decision"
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

	news, err := s.gatherNews(ctx, follower, newest)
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

	return s.store.exec(ctx, "record summary", `UPDATE follower SET cursor = ?, checked = ?, due = ? WHERE id = ?`,
		int64(newest), news.Now.Unix(), summary.NextDue(follower.Frequency, news.Now).Unix(), follower.id)
}

// The first summary covers the past week or month.
func (s *Service) gatherNews(ctx context.Context, follower followerRow, newest uint64) (summary.News, error) {
	filter, now := follower.Filter, s.clock()
	news := summary.News{Base: s.baseURL(), Filter: filter, Since: time.Unix(follower.checked, 0), Now: now}
	if follower.checked == 0 {
		news.Since = summary.PeriodBefore(follower.Frequency, now)
	}

	all, err := bus.Call(ctx, s.options.Conn, query.ListWorkspaces, &apiv1.ListWorkspacesRequest{})
	if err == nil {
		err = publiclist.RequireReadable(all.Workspaces, filter.GetWorkspace())
	}
	if news.Departments = publiclist.Departments(filter, all.Workspaces); err != nil || len(news.Departments) == 0 {
		return news, err
	}

	page, err := s.index.filteredPage(ctx, filter, newest+1, maxEntries)
	if err != nil {
		return news, err
	}
	for _, numbered := range page.entries {
		if numbered.N > follower.cursor && (follower.checked > 0 || numbered.Entry.RecordedAt.AsTime().After(news.Since)) {
			news.Entries = append(news.Entries, numbered.Entry)
		}
	}

	if overdue := string(decision.LabelOverdue); filter.Label == "" || filter.Label == overdue {
		onlyOverdue := proto.CloneOf(filter)
		onlyOverdue.Label = overdue
		if news.Overdue, err = s.listDecisions(ctx, onlyOverdue); err != nil {
			return news, err
		}
	}

	if waiting := string(publiclist.Waiting); filter.Part == "" || filter.Part == waiting {
		onlyWaiting := proto.CloneOf(filter)
		onlyWaiting.Part = waiting
		if news.Waiting, err = s.listDecisions(ctx, onlyWaiting); err != nil {
			return news, err
		}
	}

	news.Meetings, err = s.nextMeetings(ctx, filter, news.Departments)
	return news, err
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
