package decision

import (
	"maps"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Those who were asked for objections can say in secret whether an agreement happened as recorded
// (docs/rules/agreements.md). Each answer is encrypted together with its author, and the count destroys the keys.

// The two answers have the same length, so that the length of an encrypted answer reveals nothing.
const answerConfirms, answerDenies = "confirms", "disputes"

// UsersToConfirm is how many service users must vouch for a decision. One alone may only want to please the staff.
const UsersToConfirm = 2

// AnswerText returns the text that is encrypted for AnswerAgreement.answer.
func AnswerText(participant string, confirmed bool) string {
	if confirmed {
		return participant + " " + answerConfirms
	}
	return participant + " " + answerDenies
}

// LastAnswers returns whether each person confirms the agreement, given the decrypted State.Answers. canonicalID joins
// the pseudonyms of a person who enrolled twice.
func LastAnswers(texts []string, canonicalID func(string) string) (confirms map[string]bool) {
	confirms = map[string]bool{}
	for _, text := range texts {
		if participant, answer, readable := strings.Cut(text, " "); readable {
			confirms[canonicalID(participant)] = answer == answerConfirms
		}
	}
	return confirms
}

// ValidAnswers is LastAnswers without the confirmations that were given about another kind or matter.
func (s *State) ValidAnswers(texts []string, canonicalID func(string) string) (confirms map[string]bool) {
	outdated := min(s.outdatedAnswers, len(texts))
	confirms = LastAnswers(texts[:outdated], canonicalID)
	maps.DeleteFunc(confirms, func(_ string, confirmed bool) bool { return confirmed })
	maps.Copy(confirms, LastAnswers(texts[outdated:], canonicalID))
	return confirms
}

// voidConfirmations keeps denials, so that no correction can remove one.
func (s *State) voidConfirmations() {
	s.outdatedAnswers = len(s.Answers)
	if s.AnswersCounted != nil && !s.AnswersCounted.Answers.GetAnyDenied() {
		s.AnswersCounted = &eventv1.AgreementAnswersCounted{Answers: &eventv1.AgreementAnswers{}}
	}
}

// TakesAnswers reports whether this is an agreement held in Tavolo whose answers are not counted yet.
func (s *State) TakesAnswers() bool {
	return s.hasOutcome() && s.WasAgreed() && s.heldInTavolo && s.AnswersCounted == nil
}

// MayAnswer reports whether a person was asked for objections and did not record the agreement.
func (s *State) MayAnswer(participant string, canonicalID func(string) string) bool {
	return s.answerer(participant, canonicalID) != nil
}

func (s *State) answerer(participant string, canonicalID func(string) string) *eventv1.Elector {
	person := canonicalID(participant)
	if person == "" || person == canonicalID(s.RecordedBy) || !s.IsAgreement() || s.wasChangedLateBy(person, canonicalID) {
		return nil
	}

	for _, elector := range s.Electors {
		if elector.Present && isEligibleVoter(elector) && canonicalID(elector.Participant) == person {
			return elector
		}
	}
	return nil
}

func answerAgreement(s *State, c *commandv1.AnswerAgreement, room Room) (proto.Message, error) {
	switch {
	case !s.TakesAnswers():
		return nil, decider.Refuse("decision/takes-no-answers")
	case !s.MayAnswer(c.Participant, room.canonicalID):
		return nil, decider.Refuse("decision/not-yours-to-answer")
	case c.Version != 0 && c.Version != s.PosedSeq:
		return nil, decider.Refuse("decision/agreement-changed")
	case !hasText(c.Answer):
		return nil, decider.Refuse("command/malformed")
	}

	return &eventv1.AgreementAnswered{Answer: c.Answer.GetSealed()}, nil
}

func countAnswers(s *State, c *commandv1.CountAgreementAnswers, room Room) (proto.Message, error) {
	if !s.TakesAnswers() {
		return nil, nil
	}
	if len(c.Answers) != len(s.Answers) {
		return nil, decider.Refuse("decision/answers-changed")
	}

	var confirmed, denied, strictUsers, broadUsers uint32
	for participant, confirms := range s.ValidAnswers(c.Answers, room.canonicalID) {
		// A denial counts even if a correction has since removed its author from those present.
		if !confirms {
			denied++
		} else if elector := s.answerer(participant, room.canonicalID); elector != nil {
			confirmed++
			strictUsers += uint32(oneIf(StrictUsers.Includes(StatedCapacity(elector))))
			broadUsers += uint32(oneIf(BroadUsers.Includes(StatedCapacity(elector))))
		}
	}

	threshold := uint32(s.SmallCells.Current())
	counted := &eventv1.AgreementAnswersCounted{
		Answers: &eventv1.AgreementAnswers{AnyDenied: denied > 0}, DestroyedKeys: s.answerKeys(),
	}
	if !s.areFewAnswers(int64(confirmed + denied)) {
		counted.Answers.Confirmed, counted.Answers.Denied = &confirmed, &denied
	}
	// With a denial, knowing that a service user confirmed would narrow down who denied.
	if denied == 0 {
		counted.StrictUsers = usersConfirmation(strictUsers, threshold)
		counted.BroadUsers = usersConfirmation(broadUsers, threshold)
		counted.TwoStrictUsers, counted.TwoBroadUsers = strictUsers >= UsersToConfirm, broadUsers >= UsersToConfirm
	}

	return counted, nil
}

func usersConfirmation(users, threshold uint32) eventv1.UsersConfirmation {
	switch {
	case users >= threshold:
		return eventv1.UsersConfirmation_USERS_CONFIRMATION_MANY
	case users > 0:
		return eventv1.UsersConfirmation_USERS_CONFIRMATION_FEW
	}
	return eventv1.UsersConfirmation_USERS_CONFIRMATION_UNSPECIFIED
}

func (s *State) answerKeys() (keys [][]byte) {
	for _, answer := range s.Answers {
		keys = append(keys, decider.Keys(answer.Sealed)...)
	}
	return keys
}
