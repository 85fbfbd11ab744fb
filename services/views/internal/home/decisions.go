package home

import (
	"context"
	"slices"
	"strings"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/readmodel/outcomesummary"
	"tavolo/pkg/readmodel/requeststage"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/tables"
)

func (p *groupPage) addDecisions(ctx context.Context) error {
	lastMeeting := p.lastMeeting()
	for _, agg := range p.recentByKind[aggregate.Decision] {
		switch vote := agg.Decision; vote.Phase {
		case decision.Open:
			if err := p.addOpenVote(ctx, agg.ID); err != nil {
				return err
			}
		case decision.Cancelled:
			if p.participant != "" && p.isWithin(tables.CancellationDisplayPeriod, vote.CancelledAt) {
				p.addNews(apiv1.HomeEntryKind_HOME_ENTRY_KIND_VOTE_CANCELLED, agg.ID, vote.Wording(), vote.CancelledAt)
			}
		case decision.Closed, decision.Asked:
			isFromLastMeeting := lastMeeting != nil && strings.HasPrefix(agg.ID, lastMeeting.ID+":")
			p.addClosedDecision(agg, isFromLastMeeting)
			p.addAgreement(agg)
		}

		p.addDisputes(agg)
	}

	return p.addWaitingRequests(ctx)
}

// addOpenVote adds a to-do entry if the person has yet to vote. If the meeting ended while the vote was open, a
// facilitator gets an entry to count the ballots instead.
func (p *groupPage) addOpenVote(ctx context.Context, id string) error {
	agg, _, err := p.ws.GetDecision(ctx, id) // also adds late arrivals to the list of voters
	if err != nil {
		return err
	}

	switch vote := agg.Decision; {
	case vote.Stopped && p.facilitates: // the end of the meeting stopped the vote
		p.addTodo(apiv1.HomeEntryKind_HOME_ENTRY_KIND_COUNT, id, vote.Wording(), noDeadline)
	case p.hasYetToVote(ctx, agg):
		p.addTodo(apiv1.HomeEntryKind_HOME_ENTRY_KIND_VOTE, id, vote.Wording(), vote.ClosesAt)
	}

	return nil
}

// hasYetToVote does not count a proxy's ballot as the person's own. For a secret vote it returns false if the ballots
// service does not respond, so that no one is asked to vote twice.
func (p *groupPage) hasYetToVote(ctx context.Context, agg *aggregate.Aggregate) bool {
	vote := agg.Decision
	if p.participant == "" || !vote.MayVote(p.participant, p.now) {
		return false
	}
	if vote.HasPaper(p.participant) { // a "paper" is an anonymous voting token; taking it counts as having voted
		return false
	}

	if isSecret := vote.Box != nil; isSecret {
		turnout := p.ws.Turnout(ctx, agg.ID, p.participant)         // nil if the ballots service does not respond
		hasReceipt := strings.Join(turnout.GetReceipts(), "") != "" // the receipt is "" until the person votes
		return turnout != nil && !hasReceipt
	}

	ballot, hasBallot := vote.Ballots[p.participant]
	return !hasBallot || ballot.Origin == eventv1.BallotOrigin_BALLOT_ORIGIN_PROXY
}

func (p *groupPage) addClosedDecision(agg *aggregate.Aggregate, isFromLastMeeting bool) {
	vote := agg.Decision
	if corrections := vote.CorrectedBallots; len(corrections) > 0 {
		correctedAt := corrections[len(corrections)-1].At
		if p.isWithin(tables.CorrectionDisplayPeriod, correctedAt) { // gets its own news entry
			p.addNews(apiv1.HomeEntryKind_HOME_ENTRY_KIND_BALLOT_CORRECTED, agg.ID, vote.Wording(), correctedAt)
		}
	}

	stage, hasPendingStep := outcomesummary.Of(vote), p.now.Before(tables.PendingStepShownUntil(vote))
	if p.addRequest(agg, stage, hasPendingStep) {
		return
	}

	implementer, _ := vote.Implementation()
	isUnanswered := requeststage.IsOpen(stage) && !stage.Request.Dormant
	awaitsImplementation := hasPendingStep && stage.WaitsFor == decision.NextStepImplementation && !isUnanswered
	changedAt := tables.LastChange(vote)
	hasRecentFollowUp := changedAt.After(vote.ClosedAt) && p.isWithin(tables.FollowUpDisplayPeriod, changedAt)
	switch {
	case vote.Kind() == decision.KindDecision && slices.ContainsFunc(p.group.Initiative.TasksOf(agg.ID), p.isMyOpenTask):
		// The task's entry stands for the decision.
	case awaitsImplementation && p.isMe(implementer):
		p.addTodoUntil(apiv1.HomeEntryKind_HOME_ENTRY_KIND_IMPLEMENTATION, agg.ID, vote.Wording(), stage.Until)
	case (hasPendingStep || hasRecentFollowUp || isFromLastMeeting) && !stage.Request.GetDormant():
		p.addOutcomeNews(apiv1.HomeEntryKind_HOME_ENTRY_KIND_DECIDED, agg)
	}
}

// addAgreement keeps its entry after the person has answered, so that they can change the answer.
func (p *groupPage) addAgreement(agg *aggregate.Aggregate) {
	if !present.AwaitsAnswerOf(agg.Decision, p.group.Initiative, p.participant) {
		return
	}

	entry := p.addTodo(apiv1.HomeEntryKind_HOME_ENTRY_KIND_AGREEMENT, agg.ID, agg.Decision.Wording(), agg.Decision.AnswersUntil)
	p.textFillers = append(p.textFillers, func(decrypt present.Decrypt) {
		entry.Agreement = present.OwnAgreement(agg, p.group.Initiative, p.participant, p.now, decrypt)
	})
}

func (p *groupPage) addOutcomeNews(kind apiv1.HomeEntryKind, agg *aggregate.Aggregate) {
	p.news = append(p.news, p.newOutcomeEntry(kind, agg))
}

func (p *groupPage) newOutcomeEntry(kind apiv1.HomeEntryKind, agg *aggregate.Aggregate) *apiv1.HomeEntry {
	vote := agg.Decision
	result := &apiv1.DecisionSummary{
		Outcome: vote.Final(), Options: uint32(len(vote.Options)), Winners: present.Winners(vote), Tied: vote.Tied,
	}
	p.textFillers = append(p.textFillers, func(decrypt present.Decrypt) {
		result.Summary = present.Summary(vote, p.now, decrypt)
		encryptedTitles := present.SealedTitles(vote) // of the winning options, followed by the tied options
		result.WinnerTitles, result.TiedTitles = encryptedTitles.Decrypt(len(result.Winners), decrypt)
	})

	entry := p.newEntry(kind, agg.ID, vote.Wording(), tables.LastChange(vote))
	entry.Decision = result
	return entry
}

func (p *groupPage) addDisputes(agg *aggregate.Aggregate) {
	vote := agg.Decision
	if p.facilitates && vote.InquiryOpen() {
		p.addTodo(apiv1.HomeEntryKind_HOME_ENTRY_KIND_INQUIRY, agg.ID, vote.Wording(), noDeadline)
	}
	if !vote.Disputed {
		return
	}

	// LapsesAt is the author's deadline for answering a proposed settlement. It is zero if none was proposed.
	awaitsMyAnswer := func(d decision.Dispute) bool { return p.isMe(d.By) && !d.LapsesAt().IsZero() }
	myDisputeIndex := slices.IndexFunc(vote.Disputes, awaitsMyAnswer)
	askedToConfirm := present.DecisionSummary(agg.ID, vote).ClaimAsks
	switch {
	case slices.ContainsFunc(askedToConfirm, p.isMe):
		p.addTodo(apiv1.HomeEntryKind_HOME_ENTRY_KIND_BALLOT_CLAIM, agg.ID, vote.Wording(), noDeadline)
	case myDisputeIndex >= 0:
		deadline := vote.Disputes[myDisputeIndex].LapsesAt()
		p.addTodo(apiv1.HomeEntryKind_HOME_ENTRY_KIND_SETTLEMENT, agg.ID, vote.Wording(), deadline)
	case p.facilitates:
		p.addTodo(apiv1.HomeEntryKind_HOME_ENTRY_KIND_DISPUTE, agg.ID, vote.Wording(), noDeadline)
	}
}
