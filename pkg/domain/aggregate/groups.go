package aggregate

import (
	"cmp"
	"slices"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// peopleToAssign returns the participants who are present, sorted by side and then by organisation, so that dealing them
// out mixes the working groups. It knows only the sides that people agreed to show, because everyone reads the result.
func peopleToAssign(meeting *session.State, group *initiative.State) (people []string) {
	organisationByDelegate := map[string]string{}
	for organisation, delegation := range group.Delegations {
		for _, delegate := range delegation.Delegates {
			organisationByDelegate[delegate] = organisation
		}
	}

	attendanceList := meeting.WithoutSides(decision.KnownSides{Group: group}).Seats
	slices.SortStableFunc(attendanceList, func(a, b session.Seat) int {
		return cmp.Or(
			cmp.Compare(a.Constituency, b.Constituency),
			cmp.Compare(organisationByDelegate[a.Participant], organisationByDelegate[b.Participant]),
		)
	})

	for _, attendee := range attendanceList {
		if attendee.Attended() && !attendee.Left {
			people = append(people, attendee.Participant)
		}
	}

	return people
}

func (r referenceChecker) requireWorkingGroup(plenaryID, id string) (*session.State, error) {
	breakoutSession, err := loadWithin(r.target.Key, Key{Session, id}, r.load)
	if err != nil {
		return nil, err
	}
	if breakoutSession.Session.PartOf != plenaryID {
		return nil, decider.Refuse("session/not-working-group")
	}
	return breakoutSession.Session, nil
}

func (r referenceChecker) checkWorkingGroups(ids ...string) error {
	for _, id := range ids {
		if _, err := r.requireWorkingGroup(r.target.ID, id); err != nil {
			return err
		}
	}
	return nil
}

func (r referenceChecker) checkContributions(c *commandv1.RecordContributions) error {
	if err := cmp.Or(r.requireExists(Session, c.Session), r.checkAdvanceContributions(c)); err != nil {
		return err
	}

	for _, contribution := range c.Contributions {
		if contribution.ReportsOn == "" {
			continue
		}

		workingGroup, err := r.requireWorkingGroup(c.Session, contribution.ReportsOn)
		if err != nil {
			return err
		}
		isReport := contribution.Kind == eventv1.ContributionKind_CONTRIBUTION_KIND_REPORT
		if !isReport || contribution.By != workingGroup.Speaker() {
			return decider.Refuse("session/not-speaker")
		}
	}

	return nil
}
