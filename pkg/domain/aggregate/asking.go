package aggregate

import (
	"time"

	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// questionnaireAudience returns the people who can be asked to answer a questionnaire. If the questionnaire is for the
// people present at a meeting, the function loads that meeting's attendance.
func questionnaireAudience(
	target *Aggregate, cmd *commandv1.Command, members *initiative.State, load Load, now time.Time,
) (questionnaire.Group, error) {
	sessionID, openedAt := target.Questionnaire.Session, target.Questionnaire.OpenedAt
	if opening := cmd.GetOpenQuestionnaire(); opening.GetRespondents() == eventv1.Respondents_RESPONDENTS_PRESENT {
		sessionID, openedAt = opening.Session, now // the questionnaire is new, so its state is still empty
	}
	if sessionID == "" {
		return GroupOf(members, nil, openedAt), nil
	}

	meeting, err := load(Key{Session, sessionID})
	if err != nil {
		return questionnaire.Group{}, err
	}

	return GroupOf(members, meeting.Session, openedAt), nil
}

// GroupOf returns a questionnaire's audience: the group's active members and, if meeting is not nil, those present at
// the meeting. People who left the meeting before openedAt do not count as present.
func GroupOf(group *initiative.State, meeting *session.State, openedAt time.Time) questionnaire.Group {
	isActiveMember := activeMemberCheck(group)
	audience := questionnaire.Group{
		Members: group.ActiveMembers(), Person: group.CanonicalID, // Person maps a duplicate id to the main id
		Roll: group.Roll, Takes: isActiveMember, // Roll looks up a member; Takes says whose answers are accepted
	}
	if meeting == nil {
		return audience
	}

	for _, seat := range meeting.Seats {
		leftBeforeOpening := seat.Left && !seat.MovedAt.After(openedAt) // MovedAt: when they last came or went
		if seat.Attended() && !leftBeforeOpening && isActiveMember(seat.Participant) {
			audience.Present = append(audience.Present, seat.Participant)
		}
	}

	return audience
}

// activeMemberCheck returns a predicate that is true for the group's current members whose data were not erased.
func activeMemberCheck(members *initiative.State) func(participant string) bool {
	return func(participant string) bool {
		_, enrolled := members.Roll(participant)
		return enrolled && !members.IsErased(participant) && !members.IsFormer(participant)
	}
}

// checkDepartments validates the organisations to which a questionnaire is sent. An organisation's Department is
// optional, but must be a well-formed workspace id if it is set.
func checkDepartments(recipients *commandv1.NewRecipients) error {
	for _, organisation := range recipients.GetOrganisations() {
		if organisation.Department == "" {
			continue
		}
		workspaceKey := Key{Workspace, organisation.Department}
		if err := workspaceKey.check(); err != nil {
			return err
		}
	}

	return nil
}

// OncePerPerson returns a read-only copy of a questionnaire in which each person has at most one set of answers, even
// if they answered as two participants that were later merged.
func (a *Aggregate) OncePerPerson(members *initiative.State) *Aggregate {
	deduplicated := *a
	deduplicated.Questionnaire = a.Questionnaire.OncePerPerson(members.CanonicalID)
	return &deduplicated
}
