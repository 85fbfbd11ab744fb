package minutes

import (
	"cmp"
	"slices"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// roll returns no block if none of the facts has a value.
func roll(facts ...doc.Fact) []doc.Block {
	block := doc.Facts(facts...)
	if len(block.Facts) == 0 {
		return nil
	}

	block.AreRoll = true
	return []doc.Block{block}
}

func (b builder) presence() (blocks []doc.Block) {
	view := b.input.Session

	var excused []string
	for _, seat := range view.GetSeats() {
		if seat.Excused && !hasAttended(view.Seats, seat) {
			excused = append(excused, b.Name(seat.Participant))
		}
	}
	apologies := ""
	if len(excused) == 1 {
		apologies = b.Say("page/was-excused", "who", excused[0])
	} else if len(excused) > 1 {
		apologies = b.Say("page/were-excused", "who", b.listPeople(excused, 0))
	}

	unnamed := 0
	for _, count := range view.GetUnnamed() {
		unnamed += int(count)
	}

	blocks = roll(
		b.Fact("page/were-there", b.listPeople(b.attendees(view.GetSeats()), unnamed)),
		b.Fact("page/were-absent", apologies),
		b.Fact("page/were-guests", b.listPeople(b.attendees(view.GetGuests()), 0)),
		b.Fact("page/written-by", b.Names(slices.DeleteFunc(slices.Clone(b.input.Notes.GetWrittenBy()), b.HidesName))),
	)
	return slices.Concat(blocks, b.presenceCorrection(), b.sharedLineOfChanges())
}

func (b builder) attendees(seats []*apiv1.ParticipantView) (names []string) {
	for i, seat := range seats {
		if attended(seat) && !hasAttended(seats[:i], seat) {
			names = append(names, b.nameWithStay(seat))
		}
	}
	return names
}

func attended(seat *apiv1.ParticipantView) bool { return !seat.Absent && !seat.Excused }

// hasAttended reports whether a person attended on any of the seats, because two of them may have been merged since.
func hasAttended(seats []*apiv1.ParticipantView, person *apiv1.ParticipantView) bool {
	return slices.ContainsFunc(seats, func(seat *apiv1.ParticipantView) bool {
		return attended(seat) && cmp.Or(seat.MergedInto, seat.Participant) == cmp.Or(person.MergedInto, person.Participant)
	})
}

// nameWithStay gives no times for a person who is not named, because they would tell who it is.
func (b builder) nameWithStay(seat *apiv1.ParticipantView) string {
	name := b.Name(seat.Participant)
	switch came, left := seat.CameAt, seat.LeftAt; {
	case b.HidesName(seat.Participant):
		return name
	case came != nil && left != nil:
		return b.Say("page/stayed-between", "who", name, "from", doc.FormatClock(came), "to", doc.FormatClock(left))
	case came != nil:
		return b.Say("page/stayed-from", "who", name, "from", doc.FormatClock(came))
	case left != nil:
		return b.Say("page/stayed-until", "who", name, "to", doc.FormatClock(left))
	}
	return name
}
