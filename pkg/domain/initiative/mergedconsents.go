package initiative

import (
	"maps"
	"slices"
	"time"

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
			refusals = append(refusals, &eventv1.ConsentStated{
				Participant: first.Participant, Consent: code, Version: version,
			})
		}
	}
	return refusals
}

// mergedAnswers is what a split must know about the answers of a seat. States share the slices.
type mergedAnswers struct {
	// before has the answers that the seat had alone.
	before []Consent
	// refusedSince has each no that its person has given since, even if a yes has followed.
	refusedSince []Consent
	// hadSignedIn is false if the seat's person is not known to have had a way to answer herself.
	hadSignedIn bool
}

func (m *Member) beforeMerge() *Member { return &Member{Consents: m.merged.before} }

// refusalSinceMerge returns the source of the firmest no that was given during the merge, which is the last that is noted.
func (m *Member) refusalSinceMerge(code string) Source {
	for _, refusal := range slices.Backward(m.merged.refusedSince) {
		if refusal.Code == code {
			return refusal.Source
		}
	}
	return Source{}
}

// noteAnswersBeforeMerge does nothing for a seat that is merged already.
func (s *State) noteAnswersBeforeMerge(participant string) {
	if seats := s.seatsOf(participant); len(seats) == 1 {
		seat := seats[0]
		seat.merged = mergedAnswers{before: slices.Clone(seat.Consents), hadSignedIn: seat.signedIn(anyTime)}
	}
}

// isNewRefusalOfMergedSeat reports whether a no must be recorded even if it repeats the first seat's answer.
func (s *State) isNewRefusalOfMergedSeat(participant string, answer *eventv1.ConsentStated, by SourceKind) bool {
	ids := s.IDsOf(participant)
	lacksIt := func(id string) bool {
		noted := s.mustMember(id).refusalSinceMerge(answer.Consent).Kind
		return noted == NotAsked || (noted != OwnAnswer && by == OwnAnswer)
	}
	return len(ids) > 1 && !answer.Given && !answer.Unasked && slices.ContainsFunc(ids, lacksIt)
}

// separatedConsents returns the answers that follow when a duplicate, with the seats that were merged into it, is split
// off. Either person may have answered during the merge, so a no of that time holds for both, and a yes for neither.
func (s *State) separatedConsents(duplicate string) []proto.Message {
	var staying, leaving []*Member
	for _, seat := range s.seatsOf(duplicate) {
		id := seat.Participant
		for id != duplicate && s.mergedInto[id] != "" {
			id = s.mergedInto[id]
		}

		if id == duplicate {
			leaving = append(leaving, seat)
		} else {
			staying = append(staying, seat)
		}
	}

	return slices.Concat(answersAfterSplit(staying[0], staying), answersAfterSplit(s.mustMember(duplicate), leaving))
}

// answersAfterSplit returns the answers that change for first, under which the person with these seats is shown.
func answersAfterSplit(first *Member, seats []*Member) (answers []proto.Message) {
	if first.Forgotten {
		return nil
	}

	changed := map[string]*eventv1.ConsentStated{}
	for _, consent := range first.Consents {
		if consent.Given && !first.beforeMerge().Gives(consent.Code) {
			changed[consent.Code] = &eventv1.ConsentStated{Consent: consent.Code, Version: consent.Version, Unasked: true}
		}
	}
	for _, seat := range seats {
		for _, consent := range slices.Concat(seat.merged.before, seat.merged.refusedSince) {
			if !consent.Given && !consent.Unasked && !first.SaysNo(consent.Code) {
				changed[consent.Code] = &eventv1.ConsentStated{Consent: consent.Code, Version: consent.Version}
			}
		}
	}

	for _, code := range slices.Sorted(maps.Keys(changed)) {
		changed[code].Participant = first.Participant
		answers = append(answers, changed[code])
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
	case change.seq == f.Seq && change.isSplit:
		source = s.sourceAfterSplit(member, answer.Consent, source.At)
	case change.seq == f.Seq && s.canonicalIDs[change.duplicate] == answer.Participant:
		source = s.mustMember(change.duplicate).ConsentSource(answer.Consent)
		source.CarriedFrom = change.duplicate
	case s.isNewRefusalOfMergedSeat(answer.Participant, answer, source.Kind):
		for _, seat := range s.seatsOf(answer.Participant) {
			if seat.refusalSinceMerge(answer.Consent).Kind != OwnAnswer {
				refusal := Consent{Code: answer.Consent, Version: answer.Version, Source: source}
				seat.merged.refusedSince = append(slices.Clip(seat.merged.refusedSince), refusal)
			}
		}
		if member.alreadyHas(answer, source.Kind) {
			return
		}
	}
	member.setConsent(answer, source)
}

// sourceAfterSplit returns the source of a refusal that may be another person's. A facilitator can ask again, unless
// the member had answered herself before the merge, or may have refused herself under one of her seats.
func (s *State) sourceAfterSplit(first *Member, code string, at time.Time) Source {
	for _, seat := range s.seatsOf(first.Participant) {
		if refusal := seat.refusalSinceMerge(code); refusal.Kind == OwnAnswer && seat.merged.hadSignedIn {
			return refusal
		}

		switch source := seat.beforeMerge().ConsentSource(code); {
		case source.Kind != OwnAnswer:
			continue
		case seat == first:
			return source
		case seat.beforeMerge().SaysNo(code):
			source.CarriedFrom = seat.Participant
			return source
		}
	}
	return Source{Kind: EnteredAnswer, At: at}
}

// reassignRefusals follows a split. The refusals that may have come from a seat that has left stay, with another source.
func (s *State) reassignRefusals(first *Member) {
	for i, consent := range first.Consents {
		from := consent.Source.CarriedFrom
		isOfOtherSeat := from != "" && s.CanonicalID(from) != first.Participant
		isOwnRefusal := !consent.Given && consent.Source.Kind == OwnAnswer
		isOfEitherSeat := isOwnRefusal && first.refusalSinceMerge(consent.Code).Kind == OwnAnswer
		if isOfOtherSeat || isOfEitherSeat {
			first.Consents[i].Source = s.sourceAfterSplit(first, consent.Code, consent.Source.At)
		}
	}
}

// seatsOf returns the members with the ids of IDsOf.
func (s *State) seatsOf(participant string) (seats []*Member) {
	for _, id := range s.IDsOf(participant) {
		seats = append(seats, s.mustMember(id))
	}
	return seats
}

// mustMember is for an id that is known to be enrolled.
func (s *State) mustMember(participant string) *Member { return &s.Members[s.indexByID[participant]] }
