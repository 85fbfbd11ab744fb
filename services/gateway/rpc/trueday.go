package rpc

import (
	"context"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
)

// checkAfterPreviousMeeting refuses a true day that would put a meeting before the one whose minutes it approves
// (docs/rules/writing-up.md).
func (api *API) checkAfterPreviousMeeting(ctx context.Context, req *access.Request, cmd *commandv1.DescribeSession) error {
	const latestMeetings = 200 // the longest page, which has four years of a weekly group

	if !cmd.TookPlace || cmd.StartsAt == nil {
		return nil
	}

	ctx = audience.ForProgram(ctx)
	view, err := bus.Call(ctx, api.Conn, query.GetSession, &apiv1.GetSessionRequest{Workspace: cmd.Workspace, Session: cmd.Session})
	if err != nil {
		return err
	}
	held, err := bus.Call(ctx, api.Conn, query.ListGroupMeetings, &apiv1.ListGroupMeetingsRequest{
		Workspace: cmd.Workspace, Initiative: req.Target().Initiative,
		Selection: apiv1.MeetingSelection_MEETING_SELECTION_HELD, Page: &apiv1.ListPage{Size: latestMeetings},
	})
	if err != nil {
		return err
	}

	planned, trueDay := earliestPlan(view.Session), italy.Day(cmd.StartsAt.AsTime())
	for _, other := range held.Meetings {
		openedAt := other.Session.GetOpenedAt().AsTime()
		if openedAt.Before(planned) && trueDay < italy.Day(openedAt) {
			return decider.Refuse("session/before-previous")
		}
	}
	return nil
}

// earliestPlan includes the former starts, so that a mistyped day can be corrected. It is zero if there never was one.
func earliestPlan(meeting *apiv1.SessionSummary) (earliest time.Time) {
	for _, start := range append(meeting.MovedFrom, meeting.StartsAt) {
		if start != nil && (earliest.IsZero() || start.AsTime().Before(earliest)) {
			earliest = start.AsTime()
		}
	}
	return earliest
}
