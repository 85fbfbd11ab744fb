package initiative

import (
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Consent is a member's latest answer to one privacy consent, such as showing their name in the minutes.
type Consent struct {
	// Code identifies the consent, for example NameInMinutes.
	Code    string
	Version uint32 // version of the wording that the member saw
	// Given is true if the member agreed.
	Given bool
	// Unasked is true if the member has not been asked yet. This has the same effect as a refusal.
	Unasked bool
}

// The codes of the consents that control how Tavolo shows names and texts. A department can define further consents.
const (
	// NameInMinutes lets the minutes show this person's name.
	NameInMinutes = "name_in_minutes"
	// WordsInMinutes lets the minutes quote what this person said.
	WordsInMinutes = "words_in_minutes"
	// CapacityBesideName is the consent to show a person's stakeholder group ("capacity") beside their name. Without
	// this consent, others see only the number of people in each stakeholder group.
	CapacityBesideName = "capacity_beside_name"
	// Research is the consent that lets evaluators and researchers see what this person did. What the group did as a
	// whole is always visible to them.
	Research = "research"
)

// Refuses reports whether the privacy consent with this code counts as withheld. It is true if the member declined, has
// an explicit "not yet asked" entry, or was erased. It is false if the member has no entry for the consent at all, as
// is the case for people from imported minutes.
func (m *Member) Refuses(code string) bool {
	i := m.consentIndex(code)
	isWithheld := i >= 0 && !m.Consents[i].Given
	return m.Forgotten || isWithheld
}

// SaysNo reports whether the member was asked for the privacy consent with this code and refused it. It is also true if
// the member's data were erased.
func (m *Member) SaysNo(code string) bool {
	i := m.consentIndex(code)
	answeredNo := i >= 0 && !m.Consents[i].Given && !m.Consents[i].Unasked
	return m.Forgotten || answeredNo
}

// Gives reports whether the member explicitly gave the privacy consent with this code. It returns false once the
// member's data have been erased.
func (m *Member) Gives(code string) bool {
	i := m.consentIndex(code)
	return !m.Forgotten && i >= 0 && m.Consents[i].Given
}

// Refuses reports whether the participant has withheld the privacy consent with this code. See Member.Refuses for the
// details. It returns false for an unknown participant.
func (s *State) Refuses(participant, code string) bool {
	i, ok := s.indexByID[participant]
	return ok && s.Members[i].Refuses(code)
}

// SaysNo reports whether the participant explicitly declined the privacy consent with this code, or was erased.
func (s *State) SaysNo(participant, code string) bool {
	i, ok := s.indexByID[participant]
	return ok && s.Members[i].SaysNo(code)
}

func (m *Member) consentIndex(code string) int {
	return slices.IndexFunc(m.Consents, func(c Consent) bool { return c.Code == code })
}

// recordConsents handles the StateConsents command, which records a member's answers to privacy consents: given,
// refused or not yet asked. It emits an event only for the answers that change.
func (s *State) recordConsents(
	c *commandv1.StateConsents, actor *eventv1.Actor, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	if err := s.checkMember(c.Participant); err != nil {
		return nil, err
	}
	if len(c.Consents) == 0 {
		return nil, decider.Refuse("initiative/no-consent-named")
	}

	member := s.Members[s.indexByID[c.Participant]]
	updated := Member{Consents: slices.Clone(member.Consents)} // a scratch copy that collects the answers
	var events []*eventv1.Event
	for _, answer := range c.Consents {
		isContradictory := answer.Given && answer.Unasked
		if !codePattern.MatchString(answer.Consent) || isContradictory {
			return nil, decider.Refuse("initiative/consent-malformed")
		}
		if answer.Unasked && updated.consentIndex(answer.Consent) >= 0 {
			continue // "not yet asked" never replaces an existing answer
		}

		// A facilitator may enter answers for a member without a device. But only the member may reverse an earlier
		// "no" (SaysNo), or agree that their stakeholder group is shown beside their name (CapacityBesideName).
		enteredByFacilitator := actor.GetCapacity() == eventv1.Capacity_CAPACITY_FACILITATOR &&
			actor.Participant != c.Participant
		onlyMemberMayGive := updated.SaysNo(answer.Consent) || answer.Consent == CapacityBesideName
		isNewlyGiven := answer.Given && !updated.Gives(answer.Consent)
		if enteredByFacilitator && isNewlyGiven && onlyMemberMayGive {
			return nil, decider.Refuse("initiative/consent-of-another")
		}

		consent := Consent{Code: answer.Consent, Version: answer.Version, Given: answer.Given, Unasked: answer.Unasked}
		if changed := updated.setConsent(consent); changed {
			events = append(events, eventv1.NewEvent(at, &eventv1.ConsentStated{
				Participant: c.Participant, Consent: answer.Consent, Version: answer.Version,
				Given: answer.Given, Unasked: answer.Unasked,
			}))
		}
	}

	return events, nil
}

// setConsent stores the member's answer to one privacy consent, and reports whether the answer changed.
func (m *Member) setConsent(c Consent) bool {
	i := m.consentIndex(c.Code)
	if i < 0 {
		m.Consents = append(m.Consents, c)
		return true
	}

	changed := m.Consents[i] != c
	m.Consents[i] = c
	return changed
}
