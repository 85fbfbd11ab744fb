package initiative

import (
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/person"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The codes of the consents that control how Tavolo shows names and texts. A department can define further consents.
const (
	// NameInMinutes lets the minutes show this person's name.
	NameInMinutes = "name_in_minutes"
	// WordsInMinutes lets the minutes quote what this person said.
	WordsInMinutes = "words_in_minutes"
	// CapacityBesideName is the consent to show a person's stakeholder group ("capacity") beside their name. Without
	// this consent, other members do not learn it, and no rule counts the person for it.
	CapacityBesideName = person.SideConsent
	// Research is the consent that lets evaluators and researchers see what this person did. What the group did as a
	// whole is always visible to them.
	Research = "research"
)

// ConsentsVersion is the version of the consents' current wording. The client has a copy in entering/answer.ts.
const ConsentsVersion = 3

// ShownSide returns the side of a participant who shows it. A merged duplicate shows only one that it stated itself.
func (s *State) ShownSide(participant string) (side decision.Capacity, isShown bool) {
	if !s.ShowsSide(participant) || s.isDuplicate(participant) && s.PersonOf(participant).SideSeat != participant {
		return decision.Capacity{}, false
	}
	return s.LookUpMember(participant)
}

// MayReadOwnSide reports whether a person may read a side that is recorded under her seat: if it is that of one of the
// seats that she has today.
func (s *State) MayReadOwnSide(participant string, side decision.Capacity) bool {
	stated := person.Side{Constituency: side.Constituency, EmployedByDepartment: side.EmployedByDepartment}
	return s.IsOwnSide(participant, stated) || slices.ContainsFunc(s.IDsOf(participant), func(seat string) bool {
		return !s.IsErased(seat) && s.IsOwnSide(seat, stated)
	})
}

// ShowsAllSides reports whether all members, also the former ones, show their sides.
func (s *State) ShowsAllSides() bool {
	return !slices.ContainsFunc(s.Members, func(m Member) bool { return !m.Guest && !s.ShowsSide(m.Participant) })
}

// WithoutSides returns a read-only copy in which only the known members have a side.
func (s *State) WithoutSides(known decision.KnownSides) *State {
	hidden, isHidden := *s, make(map[string]bool, len(s.Members))
	hidden.Members = slices.Clone(s.Members)
	for i := range hidden.Members {
		if m := &hidden.Members[i]; !known.Has(m.Participant, s.CapacityOf(m)) {
			isHidden[m.Participant], m.SpeaksFor = true, ""
		}
	}

	hidden.Directory = s.Directory.WithoutSides(isHidden)
	return &hidden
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

	return s.consentEvents(s.answeringSeat(actor, c.Participant), c.Consents, actor, at)
}

// consentEvents records an answer of a merged person even if it repeats one, which may be that of another of her seats.
func (s *State) consentEvents(
	seat string, answers []*eventv1.ConsentStated, actor *eventv1.Actor, at *timestamppb.Timestamp,
) (events []*eventv1.Event, err error) {
	respondent, by, isMerged := s.PersonOf(seat), sourceKind(actor, seat), len(s.IDsOf(seat)) > 1
	for _, answer := range answers {
		if !codePattern.MatchString(answer.Consent) || (answer.Given && answer.Unasked) {
			return nil, decider.Refuse("initiative/consent-malformed")
		}

		if !addsNothing(respondent, answer, by) {
			if err := checkMayAnswer(respondent, seat, answer, by); err != nil {
				return nil, err
			}
			// The first entry for a code counts, so this one decides about the command's further answers.
			respondent.Consents = slices.Concat([]person.Consent{newConsent(answer, person.Source{Kind: by})}, respondent.Consents)
		} else if answer.Unasked || !isMerged {
			continue
		}

		events = append(events, eventv1.NewEvent(at, &eventv1.ConsentStated{
			Participant: seat, Consent: answer.Consent, Version: answer.Version, Given: answer.Given, Unasked: answer.Unasked,
		}))
	}

	return events, nil
}

// addsNothing reports whether an answer repeats the person's. "Not yet asked" never replaces an entry.
func addsNothing(respondent person.Person, answer *eventv1.ConsentStated, by person.SourceKind) bool {
	current, hasEntry := respondent.Consent(answer.Consent)
	if !hasEntry {
		return false
	}

	isSame := !current.Unasked && current.Given == answer.Given
	switch {
	case answer.Unasked:
		return true
	case !by.MayReplace(current.Source.Kind):
		return isSame
	case current.Source.Kind != person.OwnAnswer && by == person.OwnAnswer, current.Source.InRoom != 0:
		return false
	}

	return isSame && current.Version == answer.Version
}

// checkMayAnswer limits what a facilitator enters. Only the member shows a side that she stated herself, or reverses a
// refusal that no facilitator entered.
func checkMayAnswer(respondent person.Person, seat string, answer *eventv1.ConsentStated, by person.SourceKind) error {
	current, _ := respondent.Consent(answer.Consent)
	isNewlyGiven := answer.Given && !respondent.Gives(answer.Consent)
	showsSide := answer.Consent == CapacityBesideName && isNewlyGiven

	reversesRefusal := isNewlyGiven && respondent.SaysNo(answer.Consent) && !current.Source.Kind.NeedsNoProof()
	showsOwnSide := showsSide && respondent.Side.Source.Kind == person.OwnAnswer
	switch {
	case by.NeedsNoProof() && (reversesRefusal || showsOwnSide):
		return decider.Refuse("initiative/consent-of-another")
	case showsSide && respondent.SideSeat != "" && respondent.SideSeat != seat:
		return decider.Refuse("initiative/side-of-other-seat")
	}

	return checkMayReplace(current.Source, by)
}

func newConsent(answer *eventv1.ConsentStated, source person.Source) person.Consent {
	consent := person.Consent{Code: answer.Consent, Version: answer.Version, Given: answer.Given, Unasked: answer.Unasked}
	if !answer.Unasked {
		consent.Source = source
	}
	return consent
}

// evolveConsent skips the copies of other seats' answers, which a merge and a split recorded up to version 2.0.0.
func (s *State) evolveConsent(answer *eventv1.ConsentStated, f decider.Fact) {
	if isCopy := f.Seq != 0 && f.Seq == s.lastMergeSeq; !isCopy {
		s.RecordConsent(answer.Participant, newConsent(answer, consentSource(f, answer)))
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
