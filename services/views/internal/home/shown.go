package home

import (
	"context"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/readmodel/outcomesummary"
	"tavolo/pkg/readmodel/requeststage"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/tables"
)

// This file has all that distinguishes the start page (GetHomeRequest.as_shown) from the response that programs have
// relied on since 1.0.0 (docs/rules/ownership.md, section 11).

const maxRequests = 5

func (p *groupPage) arrangeAsShown(ctx context.Context, summary *apiv1.HomeGroup) error {
	if last := p.lastMeeting(); last != nil {
		summary.LastMeeting = last.ID
	}

	p.meetings = nextMeetings(p.meetings)
	p.todos = slices.DeleteFunc(p.todos, func(entry *apiv1.HomeEntry) bool {
		isAgreement := entry.Kind == apiv1.HomeEntryKind_HOME_ENTRY_KIND_AGREEMENT
		return entry.Kind == apiv1.HomeEntryKind_HOME_ENTRY_KIND_MINUTES || isAgreement && p.isOfOpenMeeting(entry.Id)
	})
	p.addOurRequests()

	if p.facilitates {
		if err := p.addFacilitatorsWork(ctx); err != nil {
			return err
		}
	} else if err := p.addMissedMeeting(ctx); err != nil {
		return err
	}
	return p.dropKnownNews(ctx)
}

// addMissedMeeting does not use lastMeeting, which forgets a meeting within a summer's break.
func (p *groupPage) addMissedMeeting(ctx context.Context) error {
	isRunning := func(m *apiv1.HomeMeeting) bool { return m.Session.Phase == apiv1.SessionPhase_SESSION_PHASE_OPEN }
	if p.participant == "" || slices.ContainsFunc(p.meetings, isRunning) {
		return nil
	}

	last, err := p.ws.LastLinked(ctx, tables.ClosedSessionToGroup, p.initiative, p.now)
	if err != nil || len(last) == 0 {
		return err
	}

	meeting := last[0].Session
	wasMember := slices.ContainsFunc(p.group.Initiative.Members, func(member initiative.Member) bool {
		return p.isMe(member.Participant) && !member.Since.After(meeting.ClosedAt)
	})
	if wasMember && meeting.HeldLive() && !p.attended(meeting) {
		p.addMeetingTodo(apiv1.HomeEntryKind_HOME_ENTRY_KIND_MISSED_MEETING, last[0], noDeadline)
	}
	return nil
}

// recent returns nil for an aggregate that is too old for the page.
func (p *groupPage) recent(kind aggregate.Kind, id string) *aggregate.Aggregate {
	for _, agg := range p.recentByKind[kind] {
		if agg.ID == id {
			return agg
		}
	}
	return nil
}

func (p *groupPage) isOfOpenMeeting(decisionID string) bool {
	_, sessionID, _ := decision.Split(decisionID)
	meeting := p.recent(aggregate.Session, sessionID)
	return meeting != nil && meeting.Session.PhaseAt(p.now) == session.Open
}

func (p *groupPage) addOurRequests() {
	requests := slices.DeleteFunc(slices.Clone(p.recentByKind[aggregate.Decision]), func(agg *aggregate.Aggregate) bool {
		stage := outcomesummary.Of(agg.Decision)
		if stage.Request == nil || stage.Request.Dormant || !decision.Label(stage.Label).IsAdopted() {
			return true
		}

		isMineToAnswer := requeststage.IsWaiting(stage) && p.isAddressee(agg.Decision.Request(), stage)
		return isMineToAnswer || p.facilitates && requeststage.NeedsSending(stage)
	})
	slices.SortStableFunc(requests, func(a, b *aggregate.Aggregate) int {
		return tables.LastChange(b.Decision).Compare(tables.LastChange(a.Decision))
	})

	for _, agg := range requests[:min(len(requests), maxRequests)] {
		p.requests = append(p.requests, p.newOutcomeEntry(apiv1.HomeEntryKind_HOME_ENTRY_KIND_DECIDED, agg))
	}
}

func (p *groupPage) dropKnownNews(ctx context.Context) error {
	var news []*apiv1.HomeEntry
	for _, entry := range p.news {
		isKnown, err := p.isKnown(ctx, entry)
		if err != nil {
			return err
		}
		if !isKnown {
			news = append(news, entry)
		}
	}

	p.news = news
	return nil
}

// isKnown reports whether the person did a thing herself, or reads it in the minutes or among the requests.
func (p *groupPage) isKnown(ctx context.Context, entry *apiv1.HomeEntry) (bool, error) {
	switch entry.Kind {
	case apiv1.HomeEntryKind_HOME_ENTRY_KIND_ANSWERED, apiv1.HomeEntryKind_HOME_ENTRY_KIND_PROPOSAL_WAITS:
		return true, nil
	case apiv1.HomeEntryKind_HOME_ENTRY_KIND_PROPOSAL_ACCEPTED, apiv1.HomeEntryKind_HOME_ENTRY_KIND_PROPOSAL_REFUSED:
		return p.isMyDoing(ctx, aggregate.Item, entry)
	case apiv1.HomeEntryKind_HOME_ENTRY_KIND_RESULT:
		return p.isMyDoing(ctx, aggregate.Questionnaire, entry)
	case apiv1.HomeEntryKind_HOME_ENTRY_KIND_DECIDED:
		last, at := p.lastMeeting(), entry.At.AsTime()
		isInMinutes := p.isOfOpenMeeting(entry.Id) || last != nil && !at.After(last.Session.ClosedAt)
		isRequest := p.recent(aggregate.Decision, entry.Id).Decision.Request() != nil
		if isInMinutes || isRequest || !p.isWithin(tables.FollowUpDisplayPeriod, at) {
			return true, nil
		}
	}
	return p.isMyDoing(ctx, aggregate.Decision, entry)
}

// isMyDoing looks for the author in the commits, because most states do not keep who changed them.
func (p *groupPage) isMyDoing(ctx context.Context, kind aggregate.Kind, news *apiv1.HomeEntry) (isMine bool, err error) {
	rowID, err := tables.RowID(ctx, p.ws.DB, aggregate.Key{Kind: kind, ID: news.Id})
	if err != nil {
		return false, fmt.Errorf("find the author of news: %w", err)
	}

	isThen := func(event *eventv1.Event) bool { return proto.Equal(event.OccurredAt, news.At) }
	err = tables.EachCommit(ctx, p.ws.DB, rowID, 0, tables.NoSeqLimit, func(seq uint64, body []byte) error {
		commit := &eventv1.Commit{}
		if err := proto.Unmarshal(body, commit); err != nil {
			return fmt.Errorf("decode commit %d: %w", seq, err)
		}
		if proto.Equal(commit.RecordedAt, news.At) || slices.ContainsFunc(commit.Events, isThen) {
			isMine = p.isMe(commit.Actor.GetParticipant())
		}
		return nil
	})
	return isMine, err
}
