package home

import (
	"context"
	"maps"
	"slices"
	"strings"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/tables"
)

// This file adds the entries that only participants of a group get, not administrators from outside.

// maxProposals is how many of a person's latest proposals in a group appear as news.
const maxProposals = 3

func (p *groupPage) addTasks() {
	for _, task := range p.group.Initiative.Tasks {
		if p.isMyOpenTask(task) {
			entry := p.addTodoUntil(apiv1.HomeEntryKind_HOME_ENTRY_KIND_TASK, p.initiative, task.Text, task.Due)
			entry.Number = task.Number
		}
	}
}

func (p *groupPage) isMyOpenTask(task initiative.Task) bool {
	return task.Open() && (p.isMe(task.Participant) || slices.ContainsFunc(task.Others(), p.isMe))
}

func (p *groupPage) addEndorsements() {
	group := p.group.Initiative
	// The person may represent any organisation that has delegates, or may take part as an organisation.
	possibleOrganisations := append(slices.Collect(maps.Keys(group.Delegations)), p.participant)
	i := slices.IndexFunc(possibleOrganisations, func(id string) bool { return group.Represents(p.participant, id) })
	if i < 0 {
		return
	}
	organisation := possibleOrganisations[i]

	for _, agg := range p.recentByKind[aggregate.JointDocument] {
		document := agg.JointDocument
		latestVersion := len(document.Versions)
		if latestVersion == 0 {
			continue
		}

		if document.Versions[latestVersion-1].Endorsement(organisation) == eventv1.Endorsement_ENDORSEMENT_UNSPECIFIED {
			entry := p.addTodo(apiv1.HomeEntryKind_HOME_ENTRY_KIND_ENDORSEMENT, agg.ID, document.Title, noDeadline)
			entry.Number = uint32(latestVersion)
		}
	}
}

// addProposals adds news about the agenda items that the person proposed most recently: whether they are waiting,
// accepted or refused. It omits items that a meeting has already covered, because the news reports the decisions on
// those items.
func (p *groupPage) addProposals() {
	var discussedIDs []string
	for _, agg := range p.recentByKind[aggregate.Session] {
		if agg.Session.Phase == session.Closed {
			discussedIDs = append(discussedIDs, agg.Session.Items...)
		}
	}

	ownProposals := slices.DeleteFunc(slices.Clone(p.recentByKind[aggregate.Item]), func(agg *aggregate.Aggregate) bool {
		return !p.isMe(agg.Item.ProposedBy) || slices.Contains(discussedIDs, agg.ID)
	})
	for _, agg := range ownProposals[max(len(ownProposals)-maxProposals, 0):] {
		proposal := agg.Item
		changedAt := tables.LastStatusChange(proposal)
		switch proposal.Phase {
		case item.Proposed:
			p.addNews(apiv1.HomeEntryKind_HOME_ENTRY_KIND_PROPOSAL_WAITS, agg.ID, proposal.Title, changedAt)
		case item.Admitted:
			p.addNews(apiv1.HomeEntryKind_HOME_ENTRY_KIND_PROPOSAL_ACCEPTED, agg.ID, proposal.Title, changedAt)
		case item.Refused:
			entry := p.addNews(apiv1.HomeEntryKind_HOME_ENTRY_KIND_PROPOSAL_REFUSED, agg.ID, proposal.Title, changedAt)
			p.textFillers = append(p.textFillers, func(decrypt present.Decrypt) {
				entry.Reason = decrypt(proposal.Reason)
			})
		}
	}
}

func (p *groupPage) addQuestionnaires(ctx context.Context) error {
	for _, agg := range p.recentByKind[aggregate.Questionnaire] {
		state := agg.OncePerPerson(p.group.Initiative).Questionnaire // counts a person with two ids once
		// meeting stays nil unless the questionnaire asks the attendees of a meeting.
		var meeting *session.State
		if state.Session != "" {
			sessionAggregate, err := p.ws.Get(ctx, aggregate.Session, state.Session)
			if err != nil {
				return err
			}
			meeting = sessionAggregate.Session
		}

		audience := aggregate.Audience(p.group.Initiative, meeting, state.OpenedAt)
		isAnsweredByLink := state.Terms.Respondents == eventv1.Respondents_RESPONDENTS_LINK
		switch {
		case isAnsweredByLink || !state.MayAnswer(p.participant, audience):
			continue
		case state.HasEnded(p.now):
			p.addNews(apiv1.HomeEntryKind_HOME_ENTRY_KIND_RESULT, agg.ID, state.Title, state.ClosesAt)
		case p.hasAnswered(ctx, agg.ID, state):
			p.addNews(apiv1.HomeEntryKind_HOME_ENTRY_KIND_ANSWERED, agg.ID, state.Title, state.ClosesAt)
		default:
			p.addTodo(apiv1.HomeEntryKind_HOME_ENTRY_KIND_QUESTIONNAIRE, agg.ID, state.Title, state.ClosesAt)
		}
	}

	return nil
}

func (p *groupPage) addInfluence(ctx context.Context) error {
	meeting := p.lastMeeting()
	if meeting == nil || !p.attended(meeting.Session) {
		return nil
	}

	department, err := p.ws.Get(ctx, aggregate.Workspace, p.ws.ID)
	if err != nil {
		return err
	}

	hasDecision := slices.ContainsFunc(p.recentByKind[aggregate.Decision], func(agg *aggregate.Aggregate) bool {
		return agg.Decision.Phase == decision.Closed && strings.HasPrefix(agg.ID, meeting.ID+":")
	})
	if until := aggregate.AsksInfluenceUntil(department.Workspace, meeting, hasDecision, p.now); !until.IsZero() {
		p.addMeetingTodo(apiv1.HomeEntryKind_HOME_ENTRY_KIND_INFLUENCE, meeting, until)
	}

	return nil
}

// For an anonymous questionnaire hasAnswered asks the ballots service, and returns false if that does not respond.
func (p *groupPage) hasAnswered(ctx context.Context, id string, state *questionnaire.State) bool {
	if state.RecordsNames() { // the answers carry names, so the event log shows who answered
		return state.HasAnswered(p.participant, p.now)
	}
	receipts := p.ws.Turnout(ctx, id, p.participant).GetReceipts()
	return len(receipts) > 0 && receipts[0] != ""
}
