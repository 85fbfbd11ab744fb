package initiative

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file says what a merge and a split do to the consents of their seats (docs/rules/ownership.md, section 8). While
// seats are merged, all answers are recorded under the first, and the record cannot tell from which seat they came.

// carriedRefusals repeats a duplicate's refusals for the first seat, under which the person is shown from now on. Only a
// later yes of her own there stays.
func carriedRefusals(duplicate, first *Member) (refusals []proto.Message) {
	for _, code := range []string{NameInMinutes, WordsInMinutes, CapacityBesideName} {
		refusal, answer := duplicate.ConsentSource(code), first.ConsentSource(code)
		hasChangedHerMind := answer.Kind == OwnAnswer && answer.At.After(refusal.At)
		isRefusedAsFirmly := first.SaysNo(code) && (answer.Kind == OwnAnswer || refusal.Kind != OwnAnswer)
		if duplicate.SaysNo(code) && !isRefusedAsFirmly && !hasChangedHerMind {
			version := duplicate.Consents[duplicate.consentIndex(code)].Version
			refusals = append(refusals, &eventv1.ConsentStated{Participant: first.Participant, Consent: code, Version: version})
		}
	}
	return refusals
}

// separatedConsents returns the answers that follow a split. Either person may have answered during the merge, so a no
// of that time holds for both, and a yes for neither.
func separatedConsents(duplicate, first *Member) (answers []proto.Message) {
	before := Member{Consents: first.consentsBeforeMerge}
	for _, consent := range first.Consents {
		code := consent.Code
		switch {
		case first.Forgotten || slices.Contains(before.Consents, consent):
			continue
		case consent.Given && !before.Gives(code):
			answers = append(answers, &eventv1.ConsentStated{
				Participant: first.Participant, Consent: code, Version: consent.Version, Unasked: !before.SaysNo(code),
			})
		case first.SaysNo(code) && !duplicate.SaysNo(code):
			answers = append(answers,
				&eventv1.ConsentStated{Participant: duplicate.Participant, Consent: code, Version: consent.Version})
		}
	}
	return answers
}

// seatChange lets the answers that follow a merge or a split in its commit find their source.
type seatChange struct {
	seq       uint64
	duplicate string
	isSplit   bool
}

// evolveConsent keeps a member's own answer her own through a merge or a split, so that a facilitator cannot reverse it.
func (s *State) evolveConsent(answer *eventv1.ConsentStated, f decider.Fact) {
	i, isMember := s.indexByID[answer.Participant]
	if !isMember {
		return
	}

	member, change := &s.Members[i], s.lastSeatChange
	source := consentSource(f, answer)
	switch {
	case change.seq != f.Seq:
	case change.isSplit:
		source = member.sourceAfterSplit(answer.Consent, member.Participant == change.duplicate, source)
	case s.canonicalIDs[change.duplicate] == answer.Participant:
		source = s.mustMember(change.duplicate).ConsentSource(answer.Consent)
		source.CarriedFrom = change.duplicate
	}
	member.setConsent(answer, source)
}

// sourceAfterSplit lets a facilitator ask again, unless the member had answered herself before the merge.
func (m *Member) sourceAfterSplit(code string, isDuplicate bool, ofSplit Source) Source {
	before := Member{Consents: m.consentsBeforeMerge}
	if isDuplicate {
		before.Consents = m.Consents
	}

	if source := before.ConsentSource(code); source.Kind == OwnAnswer {
		return source
	}
	return Source{Kind: EnteredAnswer, At: ofSplit.At}
}

// reassignCarriedRefusals follows a split. A refusal of the seat that has left stays, but it was another person's, so a
// facilitator can ask again. That does not hold if a seat that is still merged has refused too.
func (s *State) reassignCarriedRefusals(first *Member) {
	duplicates := s.IDsOf(first.Participant)[1:]
	for i, consent := range first.Consents {
		if from := consent.Source.CarriedFrom; from == "" || slices.Contains(duplicates, from) {
			continue
		}

		source := Source{Kind: EnteredAnswer, At: consent.Source.At}
		for _, id := range duplicates {
			if duplicate := s.mustMember(id); duplicate.SaysNo(consent.Code) && source.Kind != OwnAnswer {
				source = duplicate.ConsentSource(consent.Code)
				source.CarriedFrom = id
			}
		}
		first.Consents[i].Source = source
	}
}

// mustMember is for an id that is known to be enrolled.
func (s *State) mustMember(participant string) *Member { return &s.Members[s.indexByID[participant]] }
