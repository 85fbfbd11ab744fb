package initiative

import (
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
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
	// Source says who recorded the answer.
	Source Source
}

// The codes of the consents that control how Tavolo shows names and texts. A department can define further consents.
const (
	// NameInMinutes lets the minutes show this person's name.
	NameInMinutes = "name_in_minutes"
	// WordsInMinutes lets the minutes quote what this person said.
	WordsInMinutes = "words_in_minutes"
	// CapacityBesideName is the consent to show a person's stakeholder group ("capacity") beside their name. Without
	// this consent, other members do not learn it, and no rule counts the person for it.
	CapacityBesideName = "capacity_beside_name"
	// Research is the consent that lets evaluators and researchers see what this person did. What the group did as a
	// whole is always visible to them.
	Research = "research"
)

// ConsentsVersion is the version of the consents' current wording. The client has a copy in entering/answer.ts.
const ConsentsVersion = 3

// Refuses reports whether the privacy consent with this code counts as withheld. It is true if the member declined, has
// an explicit "not yet asked" entry, or was erased. It is false if the member has no entry for the consent at all, as
// is the case for people from imported minutes.
func (m *Member) Refuses(code string) bool {
	i := m.consentIndex(code)
	return m.Forgotten || (i >= 0 && !m.Consents[i].Given)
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
// details, and SaysNo for a merged duplicate. It returns false for an unknown participant.
func (s *State) Refuses(participant, code string) bool {
	i, ok := s.indexByID[participant]
	return ok && s.Members[i].Refuses(code) || s.SaysNo(participant, code)
}

// SaysNo reports whether the participant explicitly declined the privacy consent with this code, or was erased. A
// person who joined twice answers only under her first seat, so a no there also covers the merged duplicate.
func (s *State) SaysNo(participant, code string) bool {
	i, ok := s.indexByID[participant]
	if !ok {
		return false
	}

	firstSeat := &s.Members[s.indexByID[s.CanonicalID(participant)]]
	if code == WordsInMinutes {
		firstSeat = &Member{Consents: firstSeat.Consents} // her erasure is no refusal of the duplicate's words
	}
	return s.Members[i].SaysNo(code) || firstSeat.SaysNo(code)
}

// ShowsSide reports whether a participant agreed that the group reads their side beside their name.
func (s *State) ShowsSide(participant string) bool {
	i, ok := s.indexByID[participant]
	return ok && !s.Members[i].Forgotten && slices.ContainsFunc(s.Members[i].Consents, func(c Consent) bool {
		return c.Code == CapacityBesideName && c.Given && !c.Unasked
	})
}

// ShownSide returns the side of a participant who shows it.
func (s *State) ShownSide(participant string) (side decision.Capacity, isShown bool) {
	if !s.ShowsSide(participant) {
		return decision.Capacity{}, false
	}
	return s.LookUpMember(participant)
}

// ShowsAllSides reports whether all members, also the former ones, show their sides.
func (s *State) ShowsAllSides() bool {
	return !slices.ContainsFunc(s.Members, func(m Member) bool { return !m.Guest && !s.ShowsSide(m.Participant) })
}

// WithoutSides returns a read-only copy in which only the known members have a side.
func (s *State) WithoutSides(known decision.KnownSides) *State {
	hidden := *s
	hidden.Members = slices.Clone(s.Members)
	for i := range hidden.Members {
		if m := &hidden.Members[i]; !known.Has(m.Participant, m.Capacity()) {
			m.Constituency, m.EmployedByDepartment, m.SpeaksFor = "", false, ""
		}
	}

	return &hidden
}

func (m *Member) consentIndex(code string) int {
	return slices.IndexFunc(m.Consents, func(c Consent) bool { return c.Code == code })
}

func (s *State) recordConsents(
	c *commandv1.StateConsents, actor *eventv1.Actor, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	if err := s.checkPerson(c.Participant); err != nil {
		return nil, err
	}
	if len(c.Consents) == 0 {
		return nil, decider.Refuse("initiative/no-consent-named")
	}

	return s.consentEvents(s.Members[s.indexByID[c.Participant]], c.Consents, actor, at)
}

func (s *State) consentEvents(
	member Member, answers []*eventv1.ConsentStated, actor *eventv1.Actor, at *timestamppb.Timestamp,
) (events []*eventv1.Event, err error) {
	member.Consents = slices.Clone(member.Consents)
	by := sourceKind(actor, member.Participant)
	for _, answer := range answers {
		if !codePattern.MatchString(answer.Consent) || (answer.Given && answer.Unasked) {
			return nil, decider.Refuse("initiative/consent-malformed")
		}

		if !member.alreadyHas(answer, by) {
			if err := member.checkMayAnswer(answer, by); err != nil {
				return nil, err
			}
			member.setConsent(answer, Source{Kind: by})
		} else if !s.isNewRefusalOfMergedSeat(member.Participant, answer, by) {
			continue
		}
		events = append(events, eventv1.NewEvent(at, &eventv1.ConsentStated{
			Participant: member.Participant, Consent: answer.Consent, Version: answer.Version,
			Given: answer.Given, Unasked: answer.Unasked,
		}))
	}

	return events, nil
}

// alreadyHas reports whether an answer adds nothing to the record. "Not yet asked" never replaces an entry.
func (m *Member) alreadyHas(answer *eventv1.ConsentStated, by SourceKind) bool {
	i := m.consentIndex(answer.Consent)
	if i < 0 {
		return false
	}

	current := m.Consents[i]
	isSame := !current.Unasked && current.Given == answer.Given
	switch {
	case answer.Unasked:
		return true
	case current.Source.Kind == OwnAnswer && by.needsNoProof():
		return isSame
	case current.Source.Kind != OwnAnswer && by == OwnAnswer, current.Source.InRoom != 0:
		return false
	}

	return isSame && current.Version == answer.Version
}

// checkMayAnswer limits what a facilitator enters. Only the member shows a side that she stated herself, or reverses a
// refusal that no facilitator entered.
func (m *Member) checkMayAnswer(answer *eventv1.ConsentStated, by SourceKind) error {
	source := m.ConsentSource(answer.Consent)
	reversesRefusal := m.SaysNo(answer.Consent) && !source.Kind.needsNoProof()
	showsOwnSide := answer.Consent == CapacityBesideName && m.SideSource.Kind == OwnAnswer
	isNewlyGiven := answer.Given && !m.Gives(answer.Consent)
	if by.needsNoProof() && isNewlyGiven && (reversesRefusal || showsOwnSide) {
		return decider.Refuse("initiative/consent-of-another")
	}

	return source.checkMayReplace(by)
}

func (m *Member) setConsent(answer *eventv1.ConsentStated, source Source) {
	consent := Consent{Code: answer.Consent, Version: answer.Version, Given: answer.Given, Unasked: answer.Unasked}
	if !answer.Unasked {
		consent.Source = source
	}

	if i := m.consentIndex(consent.Code); i >= 0 {
		m.Consents[i] = consent
	} else {
		m.Consents = append(m.Consents, consent)
	}
}

// withUnasked adds "not yet asked" for each of Tavolo's consents. An answer that comes first is not replaced by it.
func withUnasked(answers []*eventv1.ConsentStated) []*eventv1.ConsentStated {
	answers = slices.Clone(answers)
	for _, code := range []string{NameInMinutes, WordsInMinutes, Research, CapacityBesideName} {
		answers = append(answers, &eventv1.ConsentStated{Consent: code, Version: ConsentsVersion, Unasked: true})
	}
	return answers
}
