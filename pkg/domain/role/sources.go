package role

import (
	"slices"

	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// answerStatus says whether a party answered a questionnaire or focus group that was held to prepare the agenda item.
// The values are ordered, so that max picks the strongest evidence of an answer.
type answerStatus int

const (
	answeredNo answerStatus = iota
	// mayHaveAnswered means that a group was asked, and the anonymous totals do not show whether a member answered.
	mayHaveAnswered
	answeredYes
)

func (f *roleFacts) answeredAnySurvey() answerStatus {
	bestStatus := answeredNo // the statuses are ordered: no < maybe < yes
	for _, survey := range f.decision.Sources {
		bestStatus = max(bestStatus, f.answeredSurvey(survey))
	}
	return bestStatus
}

// answeredSurvey infers, for anonymous respondents, a group's status from the numbers of people who were asked and who
// answered.
func (f *roleFacts) answeredSurvey(survey *eventv1.ConsultedSource) answerStatus {
	isRespondent := func(id string) bool { return slices.Contains(survey.Respondents, id) }
	if slices.ContainsFunc(f.personOrGroup.Members, isRespondent) {
		return answeredYes
	}
	if f.personOrGroup.ByStanding {
		return f.answeredByStanding(survey)
	}
	if !f.personOrGroup.Group || f.personOrGroup.Undeclared { // totals exist only for named stakeholder groups
		return answeredNo
	}

	membersAsked := f.countGroupMembers(survey.Asked)
	var askedTotal uint32
	for _, c := range survey.Asked {
		askedTotal += c.People
	}

	switch {
	case f.certainlyAnswered(survey):
		return answeredYes
	// No member was asked, nobody answered, or every respondent is known to be outside the group.
	case membersAsked == 0, survey.Answered == 0, decision.IsComplete(survey):
		return answeredNo
	case survey.Answered > askedTotal-membersAsked: // more answers than people outside the group
		return answeredYes
	}

	return mayHaveAnswered
}

// countGroupMembers returns how many of the people in counts belong to f.personOrGroup. counts has one head count per
// constituency, such as families. StrictUsers means service users who are not employees, so employees are subtracted.
func (f *roleFacts) countGroupMembers(counts []*eventv1.ConstituencyCount) (people uint32) {
	for _, c := range counts {
		if f.personOrGroup.represents(c.Constituency) {
			people += c.People
			if f.personOrGroup.Who == StrictUsers {
				people -= min(c.Employed, people)
			}
		}
	}

	return people
}

func (f *roleFacts) certainlyAnswered(survey *eventv1.ConsultedSource) bool {
	return slices.ContainsFunc(survey.AnsweredBy, func(respondents *eventv1.ConstituencyCount) bool {
		if !f.personOrGroup.represents(respondents.Constituency) {
			return false
		}
		if f.personOrGroup.Who != StrictUsers {
			return respondents.People > 0
		}

		// This group has only service users who are not employees, so at least one respondent must be a non-employee.
		employeeCount := respondents.Employed
		if !decision.IsComplete(survey) { // some respondents' status is unknown, so count every invited employee
			for _, asked := range survey.Asked {
				if asked.Constituency == respondents.Constituency {
					employeeCount = asked.Employed
				}
			}
		}
		return respondents.People > employeeCount
	})
}
