package person

import (
	"cmp"
	"slices"
)

// PersonOf returns the person of a seat. That of an unknown seat has no answers.
//
// An answer that she gave during a merge replaces the earlier ones of all her seats. Among the others, a no goes before
// any earlier yes. Otherwise her own answer goes before an entered one, and then that of the first seat.
//
// A later seat keeps its own no for what is recorded under it, because the merge may be wrong.
func (d *Directory) PersonOf(id string) Person {
	own := d.seats[id]
	ids := d.seatsByFirst[d.CanonicalID(id)]

	var p Person
	if ids == nil && !slices.ContainsFunc(own.consents, isOfUnknownSeat) { // the usual case, which allocates nothing
		p = Person{Side: own.side, Consents: own.consents}
	} else {
		p = d.resolve(id)
	}

	p.IsErased = own.isErased || d.seats[d.CanonicalID(id)].isErased
	if d.hiddenSides[id] {
		p.Side = Side{Source: p.Side.Source}
	}
	return p
}

func isOfUnknownSeat(consent Consent) bool { return consent.Source.Seat == "" }

// candidate is an answer with the seat under which it is stored.
type candidate[Answer any] struct {
	answer Answer
	source Source
	seat   string
}

func (d *Directory) resolve(asked string) (p Person) {
	ids := d.IDsOf(asked)

	var sides []candidate[Side]
	var changedSeq uint64
	for _, id := range ids {
		if stated := d.seats[id]; d.seats[asked].isErased || !stated.isErased {
			sides = append(sides, candidate[Side]{stated.side, stated.side.Source, id})
			changedSeq = max(changedSeq, stated.side.SinceSeq)
		}
	}
	side := best(current(sides))
	p.Side = side.answer
	p.Side.SinceSeq = changedSeq
	if side.source.Kind != NotAsked {
		p.SideSeat = side.seat
	}

	var codes []string
	byCode := map[string][]candidate[Consent]{}
	for _, id := range ids {
		for _, consent := range d.seats[id].consents {
			if consent.Given && !d.yesCounts(consent, id, ids, p.SideSeat) {
				consent = Consent{Code: consent.Code, Version: consent.Version, Unasked: true}
			}
			if byCode[consent.Code] == nil {
				codes = append(codes, consent.Code)
			}
			byCode[consent.Code] = append(byCode[consent.Code], candidate[Consent]{consent, consent.Source, id})
		}
	}

	for _, code := range codes {
		answer := best(withoutRefusedYeses(current(byCode[code]))).answer
		if own, _ := (Person{Consents: d.seats[asked].consents}).Consent(code); asked != ids[0] && own.Code != "" && own.IsNo() {
			answer = own
		}
		p.Consents = append(p.Consents, answer)
	}
	return p
}

// yesCounts takes the seat that has the yes, all seats of the person, and the one that has her side.
func (d *Directory) yesCounts(yes Consent, id string, ids []string, sideSeat string) bool {
	hasLeft := func(seatThen string) bool { return !slices.Contains(ids, seatThen) }
	switch {
	case d.seats[id].isErased:
		return false
	case isOfUnknownSeat(yes) && slices.ContainsFunc(yes.Source.seatsThen, hasLeft):
		return false
	}
	return yes.Code != SideConsent || sideSeat == "" || id == sideSeat // or a merge would show a side that its seat hides
}

// current omits the answers that a later one has replaced, because the person gave it while that seat was hers.
func current[Answer any](all []candidate[Answer]) []candidate[Answer] {
	return slices.DeleteFunc(slices.Clone(all), func(earlier candidate[Answer]) bool {
		return slices.ContainsFunc(all, func(later candidate[Answer]) bool {
			isAnswer := later.source.Kind != NotAsked
			return isAnswer && later.source.order > earlier.source.order &&
				slices.Contains(later.source.seatsThen, earlier.seat) && later.source.Kind.MayReplace(earlier.source.Kind)
		})
	})
}

func withoutRefusedYeses(all []candidate[Consent]) []candidate[Consent] {
	return slices.DeleteFunc(slices.Clone(all), func(yes candidate[Consent]) bool {
		return yes.answer.Given && slices.ContainsFunc(all, func(no candidate[Consent]) bool {
			return no.answer.IsNo() && no.source.order > yes.source.order
		})
	})
}

// best takes at least one candidate, in the order of the seats.
func best[Answer any](all []candidate[Answer]) candidate[Answer] {
	rank := func(c candidate[Answer]) int {
		switch c.source.Kind {
		case OwnAnswer:
			return 0
		case NotAsked:
			return 2
		}
		return 1
	}
	return slices.MinFunc(all, func(a, b candidate[Answer]) int { return cmp.Compare(rank(a), rank(b)) })
}
