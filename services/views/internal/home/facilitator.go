package home

import (
	"context"
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/tables"
)

// addFacilitatorsWork adds what a facilitator does between two meetings.
func (p *groupPage) addFacilitatorsWork(ctx context.Context) error {
	last := p.lastMeeting()
	if last != nil && last.Session.IsReleased() && !last.Session.MinutesSent && !last.Session.MinutesApproved() {
		p.addMeetingTodo(apiv1.HomeEntryKind_HOME_ENTRY_KIND_UNSENT_MINUTES, last, noDeadline)
	}

	proposals, err := p.ws.UndecidedProposals(ctx, p.initiative)
	if err != nil {
		return err
	}
	for _, proposal := range proposals {
		p.addOpenProposal(proposal)
	}

	if aggregate.UsualRuleLacksSides(p.group.Initiative, p.now) {
		p.addTodo(apiv1.HomeEntryKind_HOME_ENTRY_KIND_RULE_LACKS_SIDES, p.initiative, decider.Words{}, noDeadline)
	}
	if n := countUnaskedForResearch(p.group.Initiative); n > 0 {
		p.addTodo(apiv1.HomeEntryKind_HOME_ENTRY_KIND_UNASKED_MEMBERS, p.initiative, decider.Words{}, noDeadline).Number = n
	}
	return nil
}

func (p *groupPage) addOpenProposal(agg *aggregate.Aggregate) {
	proposal, group := agg.Item, p.group.Initiative
	isPlanned := slices.ContainsFunc(p.recentByKind[aggregate.Session], func(meeting *aggregate.Aggregate) bool {
		return !meeting.Session.HasEnded() && slices.Contains(meeting.Session.Items, agg.ID)
	})
	isOfAnother := proposal.ProposedBy != "" && !p.isMe(proposal.ProposedBy)
	if isPlanned || !isOfAnother || !p.isWithin(tables.PendingStepDisplayPeriod, proposal.ProposedAt) {
		return
	}

	entry := p.addTodo(apiv1.HomeEntryKind_HOME_ENTRY_KIND_PROPOSAL, agg.ID, proposal.Title, noDeadline)
	for _, member := range group.Members {
		if member.Participant == group.CanonicalID(proposal.ProposedBy) {
			p.textFillers = append(p.textFillers, func(decrypt present.Decrypt) { entry.Proposer = decrypt(member.Name) })
		}
	}
}

// People from minutes files have no entry about research. They cause no reminder, because many no longer come.
func countUnaskedForResearch(group *initiative.State) (n uint32) {
	for _, participant := range group.Voters() {
		if research, _ := group.PersonOf(participant).Consent(initiative.Research); research.Unasked {
			n++
		}
	}
	return n
}
