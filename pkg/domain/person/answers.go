package person

import (
	"slices"
	"time"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Side is the answer to the question for whom a person takes part.
type Side struct {
	// Constituency is empty if she has not said it.
	Constituency         string
	EmployedByDepartment bool
	Source               Source
	// SinceSeq is the log sequence at which she changed to this side. It is 0 for her first one, and a correction keeps it.
	SinceSeq uint64
}

// Consent is the answer to one privacy consent, such as showing her name in the minutes.
type Consent struct {
	Code    string
	Version uint32 // of the wording that she saw
	Given   bool
	// Unasked is true if she has not been asked yet. This has the effect of a refusal.
	Unasked bool
	Source  Source
}

// IsNo reports whether she was asked, and has refused.
func (c Consent) IsNo() bool { return !c.Given && !c.Unasked }

// SideConsent is the code of the consent that lets the group know a person's side.
const SideConsent = "capacity_beside_name"

// Source says who recorded an answer, and when (docs/rules/ownership.md, section 6).
type Source struct {
	Kind SourceKind
	// By is the facilitator who entered the answer. It is empty if she is not a participant.
	By string
	At time.Time
	// InRoom is set if the question to the room gave the answer. Kind is then EnteredAnswer.
	InRoom eventv1.RoomAnswer
	// Seat gave the answer. It is empty if the person had several, and the record does not say which of them answered,
	// as when a facilitator enters it.
	Seat string

	order uint64
	// seatsThen has the seats of a person who had several when she answered.
	seatsThen []string
}

// SourceKind is the way in which an answer reached the record.
type SourceKind int

const (
	NotAsked SourceKind = iota
	// OwnAnswer is an answer that the member gave while signed in as herself.
	OwnAnswer
	// EnteredAnswer is an answer that the member told a facilitator.
	EnteredAnswer
	// CardAnswer is an answer given with a personal card, which the facilitator who printed it could use too.
	CardAnswer
	// ImportedAnswer is an answer from past minutes or from the operator.
	ImportedAnswer
)

// NeedsNoProof reports whether a facilitator could have recorded the answer without the member.
func (k SourceKind) NeedsNoProof() bool { return k == EnteredAnswer || k == CardAnswer }

// MayReplace reports whether an answer of this kind can take the place of an earlier one.
func (k SourceKind) MayReplace(earlier SourceKind) bool {
	return earlier != OwnAnswer || !k.NeedsNoProof()
}

// RecordSide stores a side under a seat.
func (d *Directory) RecordSide(id string, side Side) {
	stated, exists := d.seats[id]
	if !exists {
		return
	}

	side.Source = d.completed(side.Source, id)
	stated.side = side
	if bare := (Side{Constituency: side.Constituency, EmployedByDepartment: side.EmployedByDepartment}); !stated.hasStated(bare) {
		stated.statedSides = append(slices.Clip(stated.statedSides), bare)
	}
	d.seats[id] = stated
}

func (s seat) hasStated(side Side) bool {
	return slices.ContainsFunc(s.statedSides, func(stated Side) bool {
		return stated.Constituency == side.Constituency && stated.EmployedByDepartment == side.EmployedByDepartment
	})
}

// IsOwnSide reports whether a side that a meeting has recorded under a seat is that seat's. A merge copies the side of
// another seat there, and approved minutes keep it after a split.
func (d *Directory) IsOwnSide(id string, side Side) bool {
	return !d.seats[id].wasMerged || d.seats[id].hasStated(side)
}

// RecordConsent stores an answer under a seat. If it is unknown which of a person's seats answered, a no is stored under
// each, and a yes counts only while they are merged. So a split reveals nothing about either person.
func (d *Directory) RecordConsent(id string, consent Consent) {
	if _, exists := d.seats[id]; !exists {
		return
	}

	consent.Source = d.completed(consent.Source, id)
	ids := []string{id}
	if consent.Source.Seat == "" && consent.IsNo() {
		ids = consent.Source.seatsThen
	}

	for _, id := range ids {
		stated := d.seats[id]
		stated.consents = withConsent(stated.consents, consent)
		d.seats[id] = stated
	}
}

func (d *Directory) completed(source Source, id string) Source {
	d.answerCount++
	source.order = d.answerCount

	// A person takes part under her first seat. Another person who names a later one means that seat alone.
	if source.Seat != "" || d.CanonicalID(id) == id {
		source.seatsThen = d.seatsByFirst[d.CanonicalID(id)]
	}
	if source.seatsThen == nil {
		source.Seat = id
	}
	return source
}

// withConsent returns a new list. Beside an answer of no known seat, the earlier one stays for the time after a split.
func withConsent(consents []Consent, consent Consent) []Consent {
	isReplaced := func(earlier Consent) bool {
		isOfUnknownSeat := consent.Source.Seat == ""
		return earlier.Code == consent.Code && (!isOfUnknownSeat || (earlier.Source.Seat == "" && earlier.Given))
	}

	position := slices.IndexFunc(consents, isReplaced)
	if position < 0 {
		position = len(consents)
	}
	return slices.Insert(slices.DeleteFunc(slices.Clone(consents), isReplaced), position, consent)
}

// HasAnsweredHerself reports whether a seat has an answer of its own with a time for which counts returns true.
func (d *Directory) HasAnsweredHerself(id string, counts func(time.Time) bool) bool {
	isOwn := func(source Source) bool { return source.Kind == OwnAnswer && counts(source.At) }
	stated := d.seats[id]
	return isOwn(stated.side.Source) ||
		slices.ContainsFunc(stated.consents, func(consent Consent) bool { return isOwn(consent.Source) })
}
