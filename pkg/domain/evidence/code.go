package evidence

import (
	"encoding/binary"
	"math"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/item"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file has a compact binary encoding for Part, because a query over one year reads tens of thousands of parts.
// Each type has a single method that both encodes and decodes its fields, so the two directions cannot disagree. The
// format is not stable: after a change, the stored parts must be rebuilt.

// coder is a binary encoder or decoder. Each method takes a pointer to a value. When encoding, it appends the value to
// output. When decoding, it overwrites the value with data from input.
type coder struct {
	decoding bool
	output   []byte
	input    string
	// invalid is set after any encoding or decoding error.
	invalid bool
}

// Append appends the binary encoding of p to buffer and returns the extended buffer.
func (p Part) Append(buffer []byte) []byte {
	c := &coder{output: buffer}
	c.part(&p)
	return c.output
}

// ReadPart decodes the output of Part.Append. Empty data gives the zero Part, and invalid data an error.
func ReadPart(data []byte) (Part, error) {
	var p Part
	if len(data) == 0 {
		return p, nil
	}

	c := &coder{decoding: true, input: string(data)}
	c.part(&p)

	if hasTrailingData := c.input != ""; c.invalid || hasTrailingData {
		return Part{}, decider.Refuse("evidence/part-unreadable")
	}

	return p, nil
}

// part encodes or decodes a Part.
func (c *coder) part(p *Part) {
	codeOptional(c, &p.decision, (*coder).decision)
	codeOptional(c, &p.session, (*coder).session)
	codeOptional(c, &p.item, (*coder).item)
	codeOptional(c, &p.discussion, (*coder).discussion)
	codeOptional(c, &p.initiative, (*coder).initiative)
}

// decision encodes or decodes the stored fields of decisionFacts. The other fields are derived after decoding.
func (c *coder) decision(d *decisionFacts) {
	c.text(&d.id)
	c.text(&d.item)
	c.instant(&d.closedAt)
	c.instant(&d.openedAt)
	codeNumber(c, &d.openedSeq)
	codeNumber(c, &d.closedSeq)
	codeNumber(c, &d.outcome)
	c.flags(&d.adopted, &d.undecided, &d.amended,
		&d.implementation.done, &d.implementation.refused, &d.implementation.explained)
	c.flags(&d.heldInTavolo, &d.isInForce, &d.awaitsManagement)
	codeNumber(c, &d.firstSeq)
	c.instant(&d.implementation.due)
	c.instant(&d.implementation.doneAt)
	c.instant(&d.confirmation.deadline)
	codeNumber(c, &d.confirmation.lateAnswerSeq)

	for n := range d.users {
		c.userInfluence(&d.users[n])
	}

	codeList(c, &d.findings, (*coder).finding)
	codeList(c, &d.actSeqs, codeNumber[uint64])
}

// userInfluence encodes or decodes the stored fields of a userInfluence.
func (c *coder) userInfluence(influence *userInfluence) {
	c.text(&influence.gotPreferredOutcome)
	c.text((*string)(&influence.pivotal))
	c.flags(&influence.opposedProfessionals, &influence.amendedForUsers, &influence.amendedForContribution,
		&influence.totalsHidePreference)
	c.flags(&influence.castOpenly, &influence.abstained, &influence.preferenceHidden, &influence.mayAllHaveAbstained)
	c.text((*string)(&influence.role))
	c.text((*string)(&influence.reason))
	codeNumber(c, &influence.traits)

	// The float is coded as its bit pattern. When encoding, this round trip leaves it unchanged.
	bits := math.Float64bits(influence.power)
	codeNumber(c, &bits)
	influence.power = math.Float64frombits(bits)
	codeNumber(c, &influence.ballotsToFlip)
}

// finding encodes or decodes a Finding.
func (c *coder) finding(f *Finding) {
	c.text((*string)(&f.Code))
	codeList(c, &f.Decisions, (*coder).text)
	c.text(&f.Item)
	c.text(&f.Initiative)
	codeList(c, &f.Groups, (*coder).text)
	codeNumber(c, &f.People)
	c.instant(&f.At)
	codeList(c, &f.Evidence, codeNumber[uint64])
	codeOptional(c, &f.Rewrite, (*coder).replacement)
}

// replacement encodes or decodes the description of a correction to a closed decision.
func (c *coder) replacement(r *Replacement) {
	c.instant(&r.RecordedAt)
	c.text(&r.By)
	codeNumber(c, &r.Capacity)
	c.flags(&r.Rule, &r.Votes)
	c.text(&r.Because.Commit)
	c.text(&r.Because.Field)

	// Because.Sealed is the encrypted reason for the correction. It is stored in protobuf format, or as "" if nil.
	encodedReason := ""
	if r.Because.Sealed != nil {
		encoded, err := proto.MarshalOptions{Deterministic: true}.Marshal(r.Because.Sealed)
		c.invalid = c.invalid || err != nil
		encodedReason = string(encoded)
	}

	c.text(&encodedReason)
	if c.decoding && encodedReason != "" {
		r.Because.Sealed = &eventv1.Sealed{}
		c.invalid = c.invalid || proto.Unmarshal([]byte(encodedReason), r.Because.Sealed) != nil
	}

	codeList(c, &r.Roles, func(c *coder, change *RoleChange) {
		c.text(&change.Who)
		c.text((*string)(&change.Before))
		c.text((*string)(&change.After))
	})
}

// session encodes or decodes a sessionPart.
func (c *coder) session(s *sessionPart) {
	c.text(&s.id)
	c.instant(&s.openedAt)
	codeNumber(c, &s.kind)
	codeList(c, &s.attendanceList, (*coder).member)
	codeNumber(c, &s.openedSeq)
	codeList(c, &s.agenda, (*coder).text)

	for n := range s.attendance {
		codeList(c, &s.attendance[n].Users, (*coder).text)
		codeNumber(c, &s.attendance[n].Unnamed)
		c.flags(&s.attendance[n].Incomplete)
	}
}

// member encodes or decodes a participant id with its two service user flags, strict and broad.
func (c *coder) member(member *classifiedMember) {
	c.text(&member.participant)
	c.flags(&member.isUser[0], &member.isUser[1])
}

// item encodes or decodes the stored fields of itemFacts.
func (c *coder) item(item *itemFacts) {
	c.text(&item.id)
	c.text(&item.proposer)
	c.instant(&item.proposedAt)
	c.instant(&item.admittedAt)
	c.flags(&item.refused, &item.waiting)
	codeNumber(c, &item.proposedSeq)
	codeList(c, &item.marks, (*coder).mark)
}

// mark encodes or decodes a participant's "important to me" mark on an agenda item.
func (c *coder) mark(m *item.Mark) {
	c.text(&m.By)
	c.instant(&m.From)
	c.instant(&m.Until)
}

// discussion encodes or decodes a discussion.
func (c *coder) discussion(d *discussion) {
	c.text(&d.item)
	c.text(&d.session)
	codeList(c, &d.speakers, (*coder).speaker)
	codeList(c, &d.advice, (*coder).advice)
}

// speaker encodes or decodes a speakerTotals.
func (c *coder) speaker(totals *speakerTotals) {
	c.text(&totals.participant)
	codeNumber(c, &totals.turns)
	codeNumber(c, &totals.seconds)
}

// advice encodes or decodes the stored fields of adviceFacts.
func (c *coder) advice(a *adviceFacts) {
	codeNumber(c, &a.Number)
	c.text(&a.By)
	c.instant(&a.At)
	codeNumber(c, &a.Seq)
	c.flags(&a.answered)
	codeNumber(c, &a.reply)
	codeNumber(c, &a.answerDelay)
}

// initiative encodes or decodes an initiativePart.
func (c *coder) initiative(part *initiativePart) {
	c.text(&part.id)
	codeList(c, &part.members, (*coder).member)
	codeList(c, &part.findings, (*coder).finding)
}

// codeNumber encodes or decodes an integer as an unsigned varint, so small non-negative values take the least space.
func codeNumber[T ~int | ~int32 | ~int64 | ~uint32 | ~uint64](c *coder, value *T) {
	if !c.decoding {
		c.output = binary.AppendUvarint(c.output, uint64(*value))
		return
	}

	var decoded uint64
	for shift := 0; shift < 64 && len(c.input) > 0; shift += 7 {
		b := c.input[0]
		c.input = c.input[1:]
		decoded |= uint64(b&0x7f) << shift
		if isLastByte := b < 0x80; isLastByte {
			*value = T(decoded)
			return
		}
	}

	c.abortDecoding() // the number is truncated or too long
}

// abortDecoding marks the input as invalid and discards the rest of it.
func (c *coder) abortDecoding() { c.invalid, c.input = true, "" }

// text encodes or decodes a string, prefixed by its length.
func (c *coder) text(s *string) {
	length := len(*s)
	codeNumber(c, &length) // overwrites the length when decoding

	if !c.decoding {
		c.output = append(c.output, *s...)
		return
	}

	if length < 0 || length > len(c.input) {
		c.abortDecoding()
		return
	}

	*s, c.input = c.input[:length], c.input[length:]
}

// instant encodes or decodes a time. It keeps nanoseconds, because a period can end in the middle of a second.
func (c *coder) instant(t *time.Time) {
	var seconds int64
	var nanosPlusOne int // 0 stands for the zero time, which has no seconds in the encoding
	if !t.IsZero() {
		seconds, nanosPlusOne = t.Unix(), t.Nanosecond()+1
	}

	codeNumber(c, &nanosPlusOne) // overwrites the variable when decoding
	if nanosPlusOne == 0 {
		return
	}

	codeNumber(c, &seconds)
	if c.decoding {
		*t = time.Unix(seconds, int64(nanosPlusOne-1)).UTC()
	}
}

// flags encodes or decodes booleans as the bits of one number. Up to seven fit in one byte.
func (c *coder) flags(flags ...*bool) {
	bits := 0
	for n, f := range flags {
		if *f {
			bits |= 1 << n
		}
	}

	codeNumber(c, &bits) // overwrites bits when decoding; when encoding, the loop below changes nothing
	for n, f := range flags {
		*f = bits&(1<<n) != 0
	}
}

// codeList encodes or decodes a slice as its length followed by its elements.
func codeList[T any](c *coder, list *[]T, codeElement func(*coder, *T)) {
	length := len(*list)
	codeNumber(c, &length) // overwrites the length when decoding

	if c.decoding && length != 0 {
		if length < 0 || length > len(c.input) { // each element takes at least one byte
			c.abortDecoding()
			return
		}
		*list = make([]T, length)
	}

	for i := range *list {
		codeElement(c, &(*list)[i])
	}
}

// codeOptional encodes or decodes a pointer that may be nil, as a presence flag followed by the value.
func codeOptional[T any](c *coder, p **T, codeElement func(*coder, *T)) {
	present := *p != nil
	c.flags(&present) // overwrites present when decoding

	if !present {
		return
	}
	if c.decoding {
		*p = new(T)
	}

	codeElement(c, *p)
}
