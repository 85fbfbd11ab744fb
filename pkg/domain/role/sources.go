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
	// answeredUnknown means that the party was asked, and the totals do not show whether it answered.
	answeredUnknown
	answeredYes
)

// answeredSources returns whether the party answered at least one questionnaire or focus group that was closed before
// voting opened.
func (f *partyFacts) answeredSources() answerStatus {
	strongest := answeredNo
	for _, source := range f.decision.Sources {
		strongest = max(strongest, f.answeredSource(source))
	}
	return strongest
}

// answeredSource returns whether the party answered source, which is a questionnaire or a focus group. For anonymous
// respondents, it infers a group's status from the numbers of people who were asked and who answered.
func (f *partyFacts) answeredSource(source *eventv1.ConsultedSource) answerStatus {
	isRespondent := func(id string) bool { return slices.Contains(source.Respondents, id) }
	if slices.ContainsFunc(f.party.Members, isRespondent) {
		return answeredYes
	}
	if !f.party.Group || f.party.Undeclared { // the anonymous numbers only describe declared groups
		return answeredNo
	}

	askedInParty := f.countInParty(source.Asked)
	var askedTotal uint32
	for _, c := range source.Asked {
		askedTotal += c.People
	}

	switch {
	case f.certainlyAnswered(source):
		return answeredYes
	// No member was asked, nobody answered, or every respondent is known to be outside the party.
	case askedInParty == 0, source.Answered == 0, decision.IsComplete(source):
		return answeredNo
	case source.Answered > askedTotal-askedInParty: // more answers than people outside the party
		return answeredYes
	}

	return answeredUnknown
}

// countInParty returns how many of the counted people belong to the party, given head counts by constituency. The party
// StrictUsers (service users) excludes department employees, so they are subtracted.
func (f *partyFacts) countInParty(counts []*eventv1.ConstituencyCount) (people uint32) {
	for _, c := range counts {
		if f.party.represents(c.Constituency) {
			people += c.People
			if f.party.Who == StrictUsers {
				people -= min(c.Employed, people)
			}
		}
	}

	return people
}

// certainlyAnswered reports whether the numbers of respondents per constituency prove that a member of the party
// answered a questionnaire or focus group.
func (f *partyFacts) certainlyAnswered(source *eventv1.ConsultedSource) bool {
	return slices.ContainsFunc(source.AnsweredBy, func(respondents *eventv1.ConstituencyCount) bool {
		if !f.party.represents(respondents.Constituency) {
			return false
		}
		if f.party.Who != StrictUsers {
			return respondents.People > 0
		}

		// The party StrictUsers excludes department employees, so there must be more respondents than employees.
		employees := respondents.Employed
		if !decision.IsComplete(source) { // employment is not fully known: assume that all employees asked answered
			for _, asked := range source.Asked {
				if asked.Constituency == respondents.Constituency {
					employees = asked.Employed
				}
			}
		}
		return respondents.People > employees
	})
}
