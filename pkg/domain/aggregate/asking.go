package aggregate

import (
	"time"

	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// questionnaireFor returns a questionnaire's rules with what they need to know about its group and its meeting.
func questionnaireFor(
	a *Aggregate, cmd *commandv1.Command, home *initiative.State, load Load, now time.Time,
) (questionnaire.Group, error) {
	id, opened := a.Questionnaire.Session, a.Questionnaire.OpenedAt
	if c := cmd.GetOpenQuestionnaire(); c.GetRespondents() == eventv1.Respondents_RESPONDENTS_PRESENT {
		id, opened = c.Session, now
	}
	if id == "" {
		return GroupOf(home, nil, opened), nil
	}

	in, err := load(Key{Session, id})
	if err != nil {
		return questionnaire.Group{}, err
	}

	return GroupOf(home, in.Session, opened), nil
}

// GroupOf returns what a questionnaire needs to know about its initiative, and about its meeting or nil. People who had
// left the meeting before the questionnaire opened are not asked.
func GroupOf(home *initiative.State, in *session.State, opened time.Time) questionnaire.Group {
	group := questionnaire.Group{Members: home.Present(), Person: home.Person, Roll: home.Roll}
	group.Takes = func(participant string) bool {
		_, enrolled := home.Roll(participant)
		return enrolled && !home.Forgot(participant)
	}

	if in != nil {
		for _, seat := range in.Seats {
			gone := seat.Left && !seat.MovedAt.After(opened)
			if !seat.Absent && !gone && seat.MergedInto == "" && group.Takes(seat.Participant) {
				group.Present = append(group.Present, seat.Participant)
			}
		}
	}

	return group
}

// checkDepartments refuses an organisation whose department has a malformed id.
func checkDepartments(recipients *commandv1.NewRecipients) error {
	for _, o := range recipients.GetOrganisations() {
		if o.Department != "" {
			if err := (Key{Workspace, o.Department}).check(); err != nil {
				return err
			}
		}
	}

	return nil
}
