package questionnaire

import (
	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A questionnaire without names takes either codes or signed-in answers. The person who prints codes can use them, and
// subtract those answers from a total, which would expose a few people who signed in.

// WayOf returns the way of answering that an opening fixes. It is unspecified with names or a link.
func WayOf(c *commandv1.OpenQuestionnaire) eventv1.AnswerWay {
	isListed := c.Respondents == eventv1.Respondents_RESPONDENTS_LISTED
	switch {
	case c.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED, c.Respondents == eventv1.Respondents_RESPONDENTS_LINK:
		return eventv1.AnswerWay_ANSWER_WAY_UNSPECIFIED
	case c.WithCodes, isListed && hasOutsiders(c.Recipients):
		return eventv1.AnswerWay_ANSWER_WAY_CODES
	}
	return eventv1.AnswerWay_ANSWER_WAY_SIGNED_IN
}

func hasOutsiders(recipients *commandv1.NewRecipients) bool {
	return recipients.GetPeople() > 0 || len(recipients.GetOrganisations()) > 0
}

// checkCodesArePossible refuses an opening that asks for codes which could not be given to all its respondents.
func checkCodesArePossible(c *commandv1.OpenQuestionnaire) error {
	asksMembers := c.Respondents != eventv1.Respondents_RESPONDENTS_LISTED || len(c.Recipients.GetParticipants()) > 0
	switch {
	case !c.WithCodes:
		return nil
	case c.Respondents == eventv1.Respondents_RESPONDENTS_LINK:
		return decider.Refuse("questionnaire/link-with-codes")
	case c.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED && asksMembers:
		return decider.Refuse("questionnaire/code-with-name")
	}
	return nil
}

func (s *State) takesOnlyCodes() bool { return s.Terms.Way == eventv1.AnswerWay_ANSWER_WAY_CODES }

func (s *State) takesNoCodes() bool { return s.Terms.Way == eventv1.AnswerWay_ANSWER_WAY_SIGNED_IN }
