package minutes

import (
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Conversion of charters, rules and words of the format to API messages.

func (p *stepPlan) charter(c *Charter) *eventv1.Charter {
	charter := &eventv1.Charter{Rule: p.rule(c.Rule), Ratification: value[eventv1.Ratification](c.Ratification), Secret: c.Secret, PrecommittedBy: p.pseudonym[c.PrecommittedBy]}
	if c.Electorate != "" {
		charter.Electorate = &eventv1.Electorate{Rule: value[eventv1.ElectorateRule](c.Electorate)}
	}
	return charter
}

func (p *stepPlan) rule(r *Rule) *eventv1.Rule {
	if r == nil {
		return nil
	}

	m := &eventv1.Rule{
		Method: value[eventv1.Method](r.Method), Threshold: threshold(r.Threshold), Base: value[eventv1.Base](r.Base), Tie: value[eventv1.Tie](r.Tie),
		MinMembersFor: uint32(r.MinMembersFor), Chair: p.pseudonym[r.Chair], Holder: p.pseudonym[r.Holder],
	}
	m.MinSupport, m.Dots, m.Most, m.Counting, m.Places = fraction(r.MinSupport), uint32(r.Dots), uint32(r.Most), value[eventv1.Counting](r.Count), uint32(r.Places)

	for _, code := range r.Requires {
		m.Requires = append(m.Requires, string(code))
	}

	for _, id := range r.Veto {
		m.Veto = append(m.Veto, p.pseudonym[id])
	}

	for _, id := range r.RequiresFor {
		m.RequiresFor = append(m.RequiresFor, p.pseudonym[id])
	}

	for _, c := range r.Constituencies {
		x := &eventv1.ConstituencyRule{Threshold: threshold(c.Threshold), Base: value[eventv1.Base](c.Base), MinPresent: uint32(c.MinPresent)}
		for _, code := range c.Of {
			x.Of = append(x.Of, string(code))
		}
		m.Constituencies = append(m.Constituencies, x)
	}

	m.Quorum = quorum(r.Quorum)
	if second := r.SecondCall; second != nil {
		m.SecondCall = &eventv1.SecondCall{Quorum: quorum(second.Quorum), AfterMinutes: uint32(second.AfterMinutes)}
	}
	if r.Call == CallSecond {
		m.Call = decision.SecondCall
	}

	return m
}

func quorum(q *Quorum) *eventv1.Quorum {
	if q == nil {
		return nil
	}

	m := &eventv1.Quorum{Count: uint32(q.Count), Fraction: fraction(q.Fraction), ByWeight: q.ByWeight}
	for code, n := range q.Constituencies {
		if m.Constituencies == nil {
			m.Constituencies = map[string]uint32{}
		}
		m.Constituencies[string(code)] = uint32(n)
	}

	return m
}

// lowerQuorum applies the record's rule for a second call.
func lowerQuorum(second, first *Quorum) bool {
	return decision.LowerQuorum(quorum(second), quorum(first))
}

func threshold(t Threshold) *eventv1.Threshold {
	switch t.Kind {
	case ThresholdMajority:
		return &eventv1.Threshold{Of: &eventv1.Threshold_Majority{Majority: true}}
	case ThresholdVotes:
		return &eventv1.Threshold{Of: &eventv1.Threshold_Votes{Votes: uint64(t.Votes)}}
	case ThresholdFraction:
		return &eventv1.Threshold{Of: &eventv1.Threshold_Fraction{Fraction: fraction(t.Fraction)}}
	}

	return nil
}

func fraction(f Fraction) *eventv1.Fraction {
	if f == (Fraction{}) {
		return nil
	}
	return &eventv1.Fraction{Numerator: uint32(f.Num), Denominator: uint32(f.Den)}
}

func tally(t *Tally) *eventv1.Tally {
	if t == nil {
		return nil
	}
	return &eventv1.Tally{For: uint64(t.For), Against: uint64(t.Against), Abstain: uint64(t.Abstain)}
}

func clearText(s string) *commandv1.Text {
	if s == "" {
		return nil
	}
	return &commandv1.Text{Form: &commandv1.Text_Clear{Clear: s}}
}

type enum interface {
	~int32
	protoreflect.Enum
}

// value returns the enum value for a word of the format: binding_vote becomes STANDING_BINDING_VOTE. The empty word
// is the unspecified value. Parse refuses unknown words.
func value[E enum, W ~string](word W) E {
	var e E
	if word == "" {
		return e
	}

	values := e.Descriptor().Values()
	prefix := strings.TrimSuffix(string(values.ByNumber(0).Name()), "UNSPECIFIED")
	if v := values.ByName(protoreflect.Name(prefix + strings.ToUpper(string(word)))); v != nil {
		return E(v.Number())
	}

	return e
}

// Word returns the word of the format for an enum value, or "" for the unspecified one. It is the reverse of value.
func Word(e protoreflect.Enum) string {
	values := e.Descriptor().Values()
	v := values.ByNumber(e.Number())
	if v == nil || v.Number() == 0 {
		return ""
	}
	prefix := strings.TrimSuffix(string(values.ByNumber(0).Name()), "UNSPECIFIED")
	return strings.ToLower(strings.TrimPrefix(string(v.Name()), prefix))
}
