package evidence

import (
	"encoding/binary"
	"math"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Compact binary encoding of parts, because a query about a year reads tens of thousands of them. For each type, one
// method defines the order of the fields for both encoding and decoding, so they cannot differ. The format is not
// stable: after a change, stored parts must be rebuilt.

// coder encodes to out or decodes from in.
type coder struct {
	reading bool
	out     []byte
	in      string
	invalid bool
}

// Append appends the encoded part to a buffer.
func (p Part) Append(to []byte) []byte {
	c := &coder{out: to}
	c.part(&p)
	return c.out
}

// ReadPart decodes the output of Append. It returns the zero part for empty data, and refuses invalid data with
// evidence/part-unreadable.
func ReadPart(data []byte) (Part, error) {
	var p Part
	if len(data) == 0 {
		return p, nil
	}

	c := &coder{reading: true, in: string(data)}
	c.part(&p)

	if c.invalid || c.in != "" {
		return Part{}, decider.Refuse("evidence/part-unreadable")
	}

	return p, nil
}

func (c *coder) part(p *Part) {
	optional(c, &p.decision, (*coder).decided)
	optional(c, &p.session, (*coder).sitting)
	optional(c, &p.item, (*coder).proposed)
	optional(c, &p.talk, (*coder).talk)
	optional(c, &p.initiative, (*coder).rolled)
}

func (c *coder) decided(d *decisionFacts) {
	c.text(&d.id)
	c.text(&d.item)
	c.moment(&d.at)
	c.moment(&d.opened)
	number(c, &d.openedSeq)
	number(c, &d.closedSeq)
	number(c, &d.outcome)
	c.flags(
		&d.adopted, &d.undecided, &d.amended, &d.implementation.done, &d.implementation.refused, &d.implementation.explained,
	)
	c.moment(&d.implementation.due)
	c.moment(&d.implementation.at)

	for n := range d.users {
		c.effect(&d.users[n])
	}

	list(c, &d.found, (*coder).finding)
	list(c, &d.actsSeqs, number[uint64])
}

func (c *coder) effect(e *userInfluence) {
	c.text(&e.success)
	c.text((*string)(&e.pivotal))
	c.flags(&e.divergent, &e.traced, &e.takenUp, &e.contested)
	bits := math.Float64bits(e.power)
	number(c, &bits)
	e.power = math.Float64frombits(bits)
	number(c, &e.margin)
}

func (c *coder) finding(f *Finding) {
	c.text((*string)(&f.Code))
	list(c, &f.Decisions, (*coder).text)
	c.text(&f.Item)
	c.text(&f.Initiative)
	list(c, &f.Groups, (*coder).text)
	number(c, &f.People)
	c.moment(&f.At)
	list(c, &f.Evidence, number[uint64])
	optional(c, &f.Rewrite, (*coder).replacement)
}

func (c *coder) replacement(r *Replacement) {
	c.moment(&r.RecordedAt)
	c.text(&r.By)
	number(c, &r.Capacity)
	c.flags(&r.Rule, &r.Votes)
	c.text(&r.Because.Commit)
	c.text(&r.Because.Field)
	sealed := ""

	if r.Because.Sealed != nil {
		written, err := proto.MarshalOptions{Deterministic: true}.Marshal(r.Because.Sealed)
		c.invalid, sealed = c.invalid || err != nil, string(written)
	}

	if c.text(&sealed); c.reading && sealed != "" {
		r.Because.Sealed = &eventv1.Sealed{}
		c.invalid = c.invalid || proto.Unmarshal([]byte(sealed), r.Because.Sealed) != nil
	}

	list(c, &r.Roles, func(c *coder, x *RoleChange) {
		c.text(&x.Who)
		c.text((*string)(&x.Before))
		c.text((*string)(&x.After))
	})
}

func (c *coder) sitting(s *sessionPart) {
	c.text(&s.id)
	c.moment(&s.at)
	number(c, &s.kind)
	list(c, &s.seats, (*coder).placed)
}

func (c *coder) placed(p *memberViews) {
	c.text(&p.participant)
	c.flags(&p.users[0], &p.users[1])
}

func (c *coder) proposed(p *itemFacts) {
	c.text(&p.id)
	c.text(&p.by)
	c.moment(&p.at)
	c.moment(&p.admitted)
	c.flags(&p.refused)
}

func (c *coder) talk(t *discussion) {
	c.text(&t.item)
	c.text(&t.session)
	list(c, &t.voices, (*coder).voice)
	list(c, &t.advice, (*coder).advised)
}

func (c *coder) voice(v *speakerTotals) {
	c.text(&v.by)
	number(c, &v.turns)
	number(c, &v.seconds)
}

func (c *coder) advised(a *adviceFacts) {
	number(c, &a.Number)
	c.text(&a.By)
	c.moment(&a.At)
	number(c, &a.Seq)
	c.flags(&a.answered)
	number(c, &a.reply)
	number(c, &a.after)
}

func (c *coder) rolled(r *initiativePart) {
	c.text(&r.id)
	list(c, &r.roll, (*coder).placed)
	list(c, &r.reports, (*coder).finding)
}

// number codes an integer. Small non-negative values are shortest.
func number[T ~int | ~int32 | ~int64 | ~uint32 | ~uint64](c *coder, x *T) {
	if !c.reading {
		c.out = binary.AppendUvarint(c.out, uint64(*x))
		return
	}

	var all uint64
	for shift := 0; shift < 64 && len(c.in) > 0; shift += 7 {
		b := c.in[0]
		c.in = c.in[1:]
		all |= uint64(b&0x7f) << shift
		if b < 0x80 {
			*x = T(all)
			return
		}
	}

	c.invalid, c.in = true, ""
}

func (c *coder) text(s *string) {
	n := len(*s)
	number(c, &n)

	if !c.reading {
		c.out = append(c.out, *s...)
		return
	}

	if n < 0 || n > len(c.in) {
		c.invalid, c.in = true, ""
		return
	}

	*s, c.in = c.in[:n], c.in[n:]
}

// moment codes a time with nanoseconds, because periods can end between two events of the same second.
func (c *coder) moment(t *time.Time) {
	seconds, nanos := int64(0), 0
	if !t.IsZero() {
		seconds, nanos = t.Unix(), t.Nanosecond()+1
	}

	number(c, &nanos)
	if nanos == 0 {
		return
	}

	number(c, &seconds)
	if c.reading {
		*t = time.Unix(seconds, int64(nanos-1)).UTC()
	}
}

// flags codes up to seven booleans.
func (c *coder) flags(all ...*bool) {
	bits := 0
	for n, f := range all {
		if *f {
			bits |= 1 << n
		}
	}

	number(c, &bits)
	for n, f := range all {
		*f = bits&(1<<n) != 0
	}
}

func list[T any](c *coder, all *[]T, one func(*coder, *T)) {
	n := len(*all)
	number(c, &n)

	if c.reading && n != 0 {
		if n < 0 || n > len(c.in) {
			c.invalid, c.in = true, ""
			return
		}
		*all = make([]T, n)
	}

	for i := range *all {
		one(c, &(*all)[i])
	}
}

func optional[T any](c *coder, p **T, one func(*coder, *T)) {
	there := *p != nil
	c.flags(&there)

	if !there {
		return
	}
	if c.reading {
		*p = new(T)
	}

	one(c, *p)
}
