package feeds

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/call/peoplecall"
	"tavolo/internal/call/query"
	"tavolo/internal/publiclist"
	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/feeds/internal/summary"
)

const (
	defaultSummaryInterval = 5 * time.Minute
	// sendTimeout is longer than the people service waits for the mail server.
	sendTimeout = 90 * time.Second
	// retryMailAfter keeps a message that fails from delaying the others.
	retryMailAfter = 30 * time.Minute
	// followersPerRound limits the followers that are in memory at once.
	followersPerRound = 100
	// maxListedDecisions is the largest page of decisions that the views return.
	maxListedDecisions = 200
)

func (s *Service) sendSummariesPeriodically() {
	tick := time.NewTicker(cmp.Or(s.options.SummaryInterval, defaultSummaryInterval))
	defer tick.Stop()

	for {
		select {
		case <-s.ctx.Done():
			return
		case <-tick.C:
		case <-s.followers.wake:
		}

		if err := s.sendDueMail(s.ctx); err != nil && s.ctx.Err() == nil {
			s.log.Warn("feeds: failed to send e-mail to followers, retrying later", "error", err)
		}
	}
}

// sendDueMail records a message after sending it, so a crash in between sends it twice and loses none.
func (s *Service) sendDueMail(ctx context.Context) error {
	now := s.clock()
	expired, err := s.followers.read(ctx, `confirmed = 0 AND created < ?`, now.Add(-confirmWithin).Unix())
	for _, follower := range expired {
		err = errors.Join(err, s.followers.delete(ctx, follower.id))
	}
	if err != nil || s.options.Hold.Err() != nil {
		return err
	}

	due, err := s.followers.read(ctx, `due BETWEEN 1 AND ? ORDER BY due LIMIT ?`, now.Unix(), followersPerRound)
	if err != nil {
		return err
	}

	var firstFailure error
	for _, follower := range due {
		send := s.sendSummary
		if !follower.confirmed {
			send = s.askToConfirm
		}

		if err := send(ctx, follower); err != nil {
			firstFailure = cmp.Or(firstFailure, err)
			err := s.store.exec(ctx, "postpone e-mail", `UPDATE follower SET due = ? WHERE id = ?`,
				s.clock().Add(retryMailAfter).Unix(), follower.id)
			if err != nil {
				return err
			}
		}
	}
	if len(due) == followersPerRound {
		signal(s.followers.wake)
	}

	return firstFailure
}

func (s *Service) askToConfirm(ctx context.Context, follower followerRow) error {
	subject, text := summary.Confirmation(follower.Language, s.followerLink(follower))
	if err := s.sendMail(ctx, follower, &peoplev1.SendMailRequest{Subject: subject, Text: text}); err != nil {
		return err
	}
	return s.store.exec(ctx, "record request to confirm",
		`UPDATE follower SET due = 0 WHERE id = ? AND confirmed = 0`, follower.id)
}

func (s *Service) sendSummary(ctx context.Context, follower followerRow) error {
	var newest uint64
	if err := s.store.query(ctx, `SELECT coalesce(max(n), 0) FROM entry`).Scan(&newest); err != nil {
		return wrap("read the last entry number", err)
	}

	news, err := s.gatherNews(ctx, follower, newest)
	if err != nil {
		return err
	}

	link := s.followerLink(follower)
	if subject, text := news.Write(follower.Language, link); text != "" {
		err := s.sendMail(ctx, follower, &peoplev1.SendMailRequest{Subject: subject, Text: text, UnsubscribeUrl: link})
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

// sendMail deletes a follower whose address does not exist.
func (s *Service) sendMail(ctx context.Context, follower followerRow, message *peoplev1.SendMailRequest) error {
	sendCtx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()

	message.To = follower.Address
	response, err := bus.Call(sendCtx, s.options.Conn, peoplecall.SendMail, message)
	if err != nil || !response.RecipientUnknown {
		return err
	}

	return s.followers.delete(ctx, follower.id)
}

func (s *Service) followerLink(follower followerRow) string {
	return s.baseURL() + "/summaries/" + s.followers.token(follower.id) + "?lang=" + follower.Language
}

func (s *Service) baseURL() string {
	return strings.TrimRight(cmp.Or(s.options.PublicURL, s.options.LocalURL), "/")
}
