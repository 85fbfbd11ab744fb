package aggregate

import (
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/influence"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/workspace"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

func checkInfluenceSurvey(
	meeting *Aggregate, c *commandv1.SubmitInfluence, workspaceState *workspace.State, load Load, now time.Time,
) error {
	closedDecisions, err := ClosedDecisions(meeting, load)
	if err != nil {
		return err
	}

	if workspaceState.AsksInfluenceUntil(now).IsZero() {
		return decider.Refuse("influence/not-asked-now")
	}

	hadDecisions := len(closedDecisions) > 0
	return influence.Check(c, meeting.Session, hadDecisions, now)
}

// AsksInfluenceUntil returns until when a meeting's attendees can answer the questions on perceived influence, or the
// zero time if they cannot.
func AsksInfluenceUntil(department *workspace.State, meeting *Aggregate, hasDecision bool, now time.Time) time.Time {
	periodEnd, deadline := department.AsksInfluenceUntil(now), influence.AsksUntil(meeting.Session, hasDecision, now)
	if periodEnd.Before(deadline) {
		return periodEnd
	}
	return deadline
}

// ClosedDecisions returns the decisions of a meeting whose voting has closed.
func ClosedDecisions(meeting *Aggregate, load Load) (closed []*Aggregate, err error) {
	for _, key := range voteKeys(meeting) {
		vote, err := load(key)
		if err != nil {
			return nil, err
		}
		if vote.Decision.Phase == decision.Closed {
			closed = append(closed, vote)
		}
	}

	return closed, nil
}

// EvidencedRole returns how much say service users had in a meeting: no role, a consultative role or a decisive role.
// The only evidence is the event log. The function rates each closed decision and combines the ratings.
func EvidencedRole(meeting *Aggregate, load Load, now time.Time) (role.Role, error) {
	decisions, err := ClosedDecisions(meeting, load)
	if err != nil {
		return "", err
	}

	var roles []role.Role
	for _, vote := range decisions {
		var itemState *item.State
		if vote.Decision.Item != "" {
			agendaItem, err := load(Key{Item, vote.Decision.Item})
			if err != nil {
				return "", err
			}
			itemState = agendaItem.Item
		}

		factsToJudge := role.NewCase(vote.Decision, itemState, meeting.Session, now)
		factsToJudge.OnlyRoles = true
		// Rate the role of service users in the strict sense: users whom the department does not employ.
		if judgement, ok := role.JudgeOf(factsToJudge, role.StrictUsers); ok {
			roles = append(roles, judgement.Role)
		}
	}

	return influence.MeetingRole(roles), nil
}
