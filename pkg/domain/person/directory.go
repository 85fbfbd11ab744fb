// Package person resolves the seats of a group to people (docs/rules/ownership.md, section 8).
//
// A seat is one enrolment, with its own pseudonym. A person who joined twice has two seats, and a merge links them.
// Each answer stays under the seat that gave it, and Directory.PersonOf combines them when they are read. So a merge
// copies nothing, and a split only removes the link.
package person

import (
	"cmp"
	"maps"
	"slices"
)

// Directory has the seats of one group, their links and their answers. The zero value has no seat.
type Directory struct {
	seats map[string]seat
	// mergedInto maps a seat to the earlier one into which it was merged. Clones share it, like firstSeats and seatsByFirst.
	mergedInto map[string]string
	// firstSeats maps each merged seat to the end of its chain of merges.
	firstSeats map[string]string
	// seatsByFirst has all seats of each person who has several, in the order of their enrolment.
	seatsByFirst map[string][]string
	// answerCount numbers the answers in the order in which they were recorded.
	answerCount uint64
	// hiddenSides has the seats whose side a copy from WithoutSides does not give.
	hiddenSides map[string]bool
}

// seat is a value, and clones of a Directory share its slices.
type seat struct {
	position int
	side     Side
	consents []Consent
	isErased bool
	// statedSides has each side that the seat ever had, without its source.
	statedSides []Side
	wasMerged   bool
}

// Clone returns a copy that can be changed without changing d.
func (d *Directory) Clone() Directory {
	clone := *d
	clone.seats = maps.Clone(d.seats)
	return clone
}

// AddSeat adds a seat that comes after all others.
func (d *Directory) AddSeat(id string) {
	if d.seats == nil {
		d.seats = map[string]seat{}
	}
	d.seats[id] = seat{position: len(d.seats)}
}

// IsEnrolled reports whether the group has a seat.
func (d *Directory) IsEnrolled(id string) bool {
	_, exists := d.seats[id]
	return exists
}

// EraseSeat ends a seat's consents. It keeps the link, so that figures go on counting the person once.
func (d *Directory) EraseSeat(id string) {
	if erased, exists := d.seats[id]; exists {
		erased.isErased = true
		d.seats[id] = erased
	}
}

// Link merges a seat, with those that were merged into it, into an earlier one.
func (d *Directory) Link(id, into string) {
	links := map[string]string{id: into}
	maps.Copy(links, d.mergedInto)
	d.setLinks(links)

	for _, id := range d.IDsOf(id) {
		linked := d.seats[id]
		linked.wasMerged = true
		d.seats[id] = linked
	}
}

// Unlink undoes the merge of a seat into an earlier one.
func (d *Directory) Unlink(id string) {
	links := maps.Clone(d.mergedInto)
	delete(links, id)
	d.setLinks(links)
}

func (d *Directory) setLinks(mergedInto map[string]string) {
	d.mergedInto = mergedInto
	d.firstSeats = make(map[string]string, len(mergedInto))
	d.seatsByFirst = map[string][]string{}

	for _, id := range slices.SortedFunc(maps.Keys(mergedInto), d.compareEnrolments) {
		first := id
		for mergedInto[first] != "" {
			first = mergedInto[first]
		}

		d.firstSeats[id] = first
		if d.seatsByFirst[first] == nil {
			d.seatsByFirst[first] = []string{first}
		}
		d.seatsByFirst[first] = append(d.seatsByFirst[first], id)
	}
}

func (d *Directory) compareEnrolments(a, b string) int {
	return cmp.Compare(d.seats[a].position, d.seats[b].position)
}

// CanonicalID returns the id under which the person of a seat takes part, which is that of her first seat.
func (d *Directory) CanonicalID(id string) string { return cmp.Or(d.firstSeats[id], id) }

// Merged maps each seat that is merged into an earlier one to its CanonicalID. The caller must not modify the map.
func (d *Directory) Merged() map[string]string { return d.firstSeats }

// IDsOf returns a new list of all seats of a seat's person, in the order of their enrolment.
func (d *Directory) IDsOf(id string) []string {
	if ids := d.seatsByFirst[d.CanonicalID(id)]; ids != nil {
		return slices.Clone(ids)
	}
	return []string{id}
}

// WithoutSides returns a read-only copy in which these seats have no side.
func (d *Directory) WithoutSides(hidden map[string]bool) Directory {
	without := *d
	without.hiddenSides = hidden
	return without
}

// TakeRefusalsFrom withholds each consent that the person of a seat withholds in a later state of the same group.
func (d *Directory) TakeRefusalsFrom(later *Directory) {
	for id, earlier := range d.seats {
		today := later.PersonOf(id)
		for _, consent := range today.Consents {
			if !consent.Given {
				consent.Source.Seat, consent.Source.seatsThen = id, nil
				earlier.consents = withConsent(earlier.consents, consent)
			}
		}

		earlier.isErased = today.IsErased
		d.seats[id] = earlier
	}
}
