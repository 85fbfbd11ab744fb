package meeting

import (
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

func initiativeSummary(id string, group *initiative.State, decrypt present.Decrypt) *apiv1.InitiativeSummary {
	return &apiv1.InitiativeSummary{
		Id: id, Title: decrypt(group.Title), Scope: group.Scope, Area: group.Area, Stage: group.Stage, Public: group.Public,
		PublicPlaces: group.PublicPlaces, EndedAt: present.Time(group.End.At),
	}
}

// getInitiative keeps only the recent sessions, items, decisions and tasks if req.Recent is set, and only the given
// participants if req.People is. With req.People alone, the response has nothing but those participants.
func getInitiative(
	ctx context.Context, ws *store.Workspace, req *apiv1.GetInitiativeRequest,
) (*apiv1.InitiativeView, error) {
	seq := ws.Sequence()
	agg, err := ws.Get(ctx, aggregate.Initiative, req.Initiative)
	if err != nil {
		return nil, err
	}

	group := agg.Initiative
	participantViews := func(decrypt present.Decrypt) []*apiv1.ParticipantView {
		if len(req.People) > 0 && req.WithoutNamesakes { // faster, because it does not look for equal names
			return memberViews(group, req.People, decrypt)
		}
		return membersWithNamesakes(group, req.People, decrypt)
	}

	if onlyPeople := len(req.People) > 0 && !req.Recent; onlyPeople {
		view := &apiv1.InitiativeView{Sequence: seq, MinutesWithoutNames: group.MinutesWithoutNames}
		return view, ws.Decrypter().In(group).Truncating().Build(ctx, func(decrypt present.Decrypt) {
			view.Participants, view.Guests = participantViews(decrypt), guestViews(group, req.People, decrypt)
		})
	}

	var history groupHistory
	if req.Recent {
		history, err = readRecentHistory(ctx, ws, agg, req.Including)
	} else {
		history, err = readWholeHistory(ctx, ws, agg)
	}
	if err != nil {
		return nil, err
	}

	department, err := ws.Get(ctx, aggregate.Workspace, ws.ID)
	if err != nil {
		return nil, err
	}

	withdrawnEarly, err := ws.WithdrawnEarly(ctx, history.items)
	if err != nil {
		return nil, err
	}

	var view *apiv1.InitiativeView
	now := ws.Now()
	err = ws.Decrypter().In(group).Truncating().Build(ctx, func(decrypt present.Decrypt) {
		view = &apiv1.InitiativeView{
			Initiative: initiativeSummary(agg.ID, group, decrypt), Sequence: seq, Public: group.Public,
			MinutesWithoutNames: group.MinutesWithoutNames, Sides: membersBySide(agg, nil),
			Participants: participantViews(decrypt), Guests: guestViews(group, req.People, decrypt),
			RoomIsTold: !department.Workspace.MinutesNeedConsent(),
			EndedBy:    group.CanonicalID(group.End.By), EndedBecause: decrypt(group.End.Reason),
			Letterhead: letterheadView(group.Letterhead, decrypt),
		}

		contestedSessionIDs := contestedSessions(history.decisions)
		for _, meeting := range history.sessions {
			view.Sessions = append(view.Sessions, summaryWithApproval(meeting, contestedSessionIDs, decrypt, now))
		}

		for _, storedItem := range history.items {
			agendaItemView := itemView(storedItem.ID, storedItem.Item, decrypt)
			agendaItemView.Replies = replyViews(storedItem.Item)
			agendaItemView.WithdrawnEarly = slices.Contains(withdrawnEarly, storedItem.ID)
			view.Items = append(view.Items, agendaItemView)
		}

		for _, listing := range history.decisions {
			// Omit who has yet to vote, so that a ballot does not cause an update for all clients of the group.
			if req.WithoutLists {
				listing.Summary.Awaited = nil
			}
			view.Decisions = append(view.Decisions, listing.Decrypt(now, decrypt))
		}

		for _, rule := range group.StandingRules {
			view.StandingRules = append(view.StandingRules, present.StandingRule(&rule, decrypt))
		}

		view.Tasks = present.Tasks(group, history.tasks, decrypt)
		for _, report := range history.unrecordedDecisions {
			view.Unlogged = append(view.Unlogged, &apiv1.UnloggedView{
				By: report.By, Text: decrypt(report.Text), TakenOn: report.TakenOn, At: present.Time(report.At),
			})
		}
	})

	return view, err
}

func sessionSummary(id string, meeting *session.State, decrypt present.Decrypt, now time.Time) *apiv1.SessionSummary {
	summary := &apiv1.SessionSummary{
		Id: id, Kind: meeting.Kind, Phase: apiv1.SessionPhase(meeting.PhaseAt(now)),
		Title: present.MeetingTitle(meeting, decrypt), Untitled: present.IsUntitled(meeting, decrypt),
		Place: decrypt(meeting.Place), Minutes: meeting.Minutes, WholeDay: meeting.WholeDay,
		StartsAt: present.Time(meeting.StartsAt), OpenedAt: present.Time(meeting.OpenedAt),
		ClosedAt: present.Time(meeting.ClosedAt), DatesOpen: meeting.DatesOpen(),
		CalledOffAt: present.Time(meeting.CalledOffAt), CalledOffBecause: decrypt(meeting.CalledOffBecause),
	}
	summary.Forgotten, summary.EndUnconfirmed = meeting.Forgotten(now), meeting.End.Unconfirmed
	summary.MayReopen, summary.WrittenLater = meeting.MayReopen(now), meeting.WrittenLater
	if poll := meeting.Dates; poll != nil {
		summary.DateFound = !poll.Chosen.IsZero() && poll.Chosen.Equal(meeting.StartsAt)
	}
	if meeting.PartOf != "" {
		summary.PartOf = &meeting.PartOf
	}
	for _, formerStart := range meeting.MovedFrom {
		summary.MovedFrom = append(summary.MovedFrom, timestamppb.New(formerStart))
	}

	return summary
}

func itemView(id string, state *item.State, decrypt present.Decrypt) *apiv1.ItemView {
	view := &apiv1.ItemView{
		Id: id, Title: decrypt(state.Title), ProposedBy: state.ProposedBy, Phase: apiv1.ItemPhase(state.Phase),
		Minutes: state.Minutes, Purpose: state.Purpose, Reason: decrypt(state.Reason),
		Wordings: wordingViews(state, decrypt), AnsweredAt: present.Time(state.AdmittedAt),
	}
	if state.Phase == item.Refused {
		view.AnsweredAt = present.Time(state.RefusedAt)
	}
	for _, a := range state.Attachments {
		view.Attachments = append(view.Attachments, &apiv1.AttachmentView{
			Number: a.Number, Title: decrypt(a.Title), Url: decrypt(a.URL), By: a.By,
		})
	}

	return view
}

// replyViews ignores people's replies to themselves, and replies to withdrawn contributions.
func replyViews(state *item.State) (replies []*apiv1.ReceivedReply) {
	for _, reply := range state.Contributions {
		repliedToNumber := reply.Answers
		if repliedToNumber == 0 {
			continue
		}

		for _, original := range state.Contributions {
			if original.Session != reply.Session || original.Number != repliedToNumber {
				continue
			}
			expectsReply := original.Kind == eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE ||
				original.Kind == eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL
			if expectsReply && original.By != reply.By && !original.Withdrawn {
				replies = append(replies, &apiv1.ReceivedReply{Participant: original.By, At: present.Time(reply.At)})
			}
		}
	}

	return replies
}

// wordingViews skips edits that did not change the title.
func wordingViews(topic *item.State, decrypt present.Decrypt) (views []*apiv1.WordingView) {
	nextTitle := decrypt(topic.Title)
	for _, wording := range slices.Backward(topic.Wordings) {
		if title := decrypt(wording.Title); title != nextTitle {
			views = append(views, &apiv1.WordingView{Title: title, Until: present.Time(wording.Until)})
			nextTitle = title
		}
	}

	slices.Reverse(views)
	return views
}

// meetingTasks returns the tasks that were agreed in a meeting. Until the meeting has ended, it also returns the
// group's other open tasks, because a meeting begins by reviewing them.
func meetingTasks(meeting *aggregate.Aggregate, group *initiative.State, now time.Time) (tasks []initiative.Task) {
	ended := meeting.Session.PhaseAt(now) == session.Closed || meeting.Session.Phase == session.CalledOff
	for i := range group.Tasks {
		if task := &group.Tasks[i]; task.Session == meeting.ID || (!ended && task.Open()) {
			tasks = append(tasks, *task)
		}
	}

	return tasks
}
