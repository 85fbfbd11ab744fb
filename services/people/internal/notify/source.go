package notify

import (
	"context"
	"slices"
	"time"

	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/erasure"
)

// noticeSource works out what each person should be notified about, such as a vote that ends tomorrow. It lasts for one
// round of sending, and caches the views that it reads.
type noticeSource struct {
	db     *accountdb.DB
	eraser *erasure.Eraser
	now    time.Time

	retentions  map[string]*apiv1.RetentionView        // by workspace
	initiatives map[string]*apiv1.InitiativeView       // by workspace and initiative
	votes       map[string]*apiv1.DecisionView         // by workspace and decision
	requests    map[string]*apiv1.ListOutcomesResponse // by workspace and initiative
}

func newNoticeSource(db *accountdb.DB, eraser *erasure.Eraser) *noticeSource {
	return &noticeSource{
		db: db, eraser: eraser, now: db.Now(),
		retentions: map[string]*apiv1.RetentionView{}, initiatives: map[string]*apiv1.InitiativeView{},
		votes: map[string]*apiv1.DecisionView{}, requests: map[string]*apiv1.ListOutcomesResponse{},
	}
}

// currentNotices returns the notices by their key in the database. lastTold has the facts of one of the account's
// channels.
func (s *noticeSource) currentNotices(
	ctx context.Context, to channel, lastTold map[string]fact,
) (map[string]notice, error) {
	account := to.account
	scope, err := s.db.Read(ctx).Scope(account, accountdb.ChannelHolder(to.id))
	if err != nil {
		return nil, err
	}
	memberships, err := s.db.Read(ctx).ActiveMemberships(account)
	if err != nil {
		return nil, err
	}
	formerMemberships, err := s.db.Read(ctx).FormerMemberships(account)
	if err != nil {
		return nil, err
	}
	erasures, err := s.eraser.Warnings(ctx, account)
	if err != nil {
		return nil, err
	}

	noticesByKey := map[string]notice{}
	for _, planned := range erasures {
		warning := upcomingNotice(noticeAccountDeletion, planned.ID, planned.Due)
		switch {
		case planned.ForAdministrator:
			warning.kind, warning.manual = noticeOthersSeatErasure, true
		case planned.OfMergedSeat:
			warning.kind, warning.manual = noticeSeatErasure, true
		case !planned.ForInactivity:
			warning.kind, warning.manual = noticeErasureRequested, true
		}
		if planned.Due.After(s.now) {
			noticesByKey[warning.key()] = warning
		}
	}

	for _, member := range scope.Restrict(slices.Concat(memberships, formerMemberships)) {
		if member.Initiative == "" || member.Participant == "" { // only participants of an initiative get notices
			continue
		}

		notices, err := s.participantNotices(ctx, member, history{member.Workspace, lastTold, s.db.Keys.Hash})
		if err != nil {
			return nil, err
		}
		for _, n := range notices {
			// The database forgets that an obsolete notice was sent, so it would be sent again and again.
			if s.now.Before(n.obsoleteAt) {
				n.factKey = factKey(member.Workspace, n.subjectID)
				noticesByKey[member.Workspace+" "+n.key()] = n.withFullPaths(member.Workspace)
			}
		}
	}

	return noticesByKey, nil
}

func (s *noticeSource) participantNotices(
	ctx context.Context, member *apiv1.Membership, h history,
) (_ []notice, err error) {
	ctx = audience.ForMembers(ctx, audience.Group{Workspace: member.Workspace, Initiative: member.Initiative})
	if s.retentions[member.Workspace] == nil {
		retention, err := callViews(ctx, s.db, query.GetRetention,
			&apiv1.GetRetentionRequest{Workspace: member.Workspace, WithoutCounts: true})
		if err != nil {
			return nil, err
		}
		s.retentions[member.Workspace] = retention
	}

	initiativeKey := member.Workspace + " " + member.Initiative
	initiative := s.initiatives[initiativeKey]
	if initiative == nil {
		initiative, err = callViews(ctx, s.db, query.GetInitiative,
			&apiv1.GetInitiativeRequest{Workspace: member.Workspace, Initiative: member.Initiative, Recent: true})
		if err != nil {
			return nil, err
		}
		s.initiatives[initiativeKey] = initiative
	}
	if member.Grant == apiv1.Grant_GRANT_UNSPECIFIED { // a former member: tell them only that the membership ended
		return membershipNotices(initiative, member.Participant, s.now), nil
	}

	if initiative.GetInitiative().GetEndedAt() != nil { // people must still learn that their data will be deleted
		return deletionNotices(s.retentions[member.Workspace], s.now), nil
	}

	ownBallots := func(session string) (*apiv1.GetOwnBallotsResponse, error) {
		return callViews(ctx, s.db, query.GetOwnBallots,
			&apiv1.GetOwnBallotsRequest{Workspace: member.Workspace, Session: session, Participant: member.Participant})
	}
	voteReminders, err := voteNotices(initiative, member.Participant, s.now, ownBallots)
	if err != nil {
		return nil, err
	}

	proxyChanges, err := s.proxyNotices(ctx, member, initiative, h)
	if err != nil {
		return nil, err
	}

	awaitedAnswers, err := callViews(ctx, s.db, query.AwaitedAnswers, &apiv1.AwaitedAnswersRequest{
		Workspace: member.Workspace, Initiative: member.Initiative, Participant: member.Participant,
	})
	if err != nil {
		return nil, err
	}

	if s.requests[initiativeKey] == nil {
		requests, err := callViews(ctx, s.db, query.ListOutcomes,
			&apiv1.ListOutcomesRequest{Workspace: member.Workspace, Initiative: member.Initiative})
		if err != nil {
			return nil, err
		}
		s.requests[initiativeKey] = requests
	}

	return slices.Concat(
		deletionNotices(s.retentions[member.Workspace], s.now),
		meetingNotices(initiative, h, s.now),
		questionnaireNotices(awaitedAnswers.Questionnaires, s.now),
		voteReminders,
		proxyChanges,
		proposalNotices(initiative, member.Participant, s.now),
		taskNotices(initiative, member.Participant, h, s.now),
		requestNotices(initiative, s.requests[initiativeKey], member.Participant, s.now),
		unsentNotices(initiative, member.Grant, s.now),
		membershipNotices(initiative, member.Participant, s.now),
	), nil
}

func (s *noticeSource) proxyNotices(
	ctx context.Context, member *apiv1.Membership, initiative *apiv1.InitiativeView, h history,
) (notices []notice, err error) {
	for _, summary := range initiative.GetDecisions() {
		if !mayHaveProxies(summary) {
			continue
		}

		key := member.Workspace + " " + summary.Id
		if s.votes[key] == nil {
			vote, err := callViews(ctx, s.db, query.GetDecision,
				&apiv1.GetDecisionRequest{Workspace: member.Workspace, Decision: summary.Id})
			if err != nil {
				return nil, err
			}
			s.votes[key] = vote
		}
		notices = append(notices, proxyNotices(s.votes[key], member.Participant, h, s.now)...)
	}

	return notices, nil
}
