package minutesfile

import (
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file converts the charters, rules and enumerations of a minutes file to protobuf messages.

func (p *importPlan) charterMessage(charter *Charter) *eventv1.Charter {
	message := &eventv1.Charter{
		Rule: p.ruleMessage(charter.Rule), Ratification: toProto[eventv1.Ratification](charter.Ratification),
		Secret: charter.Secret, PrecommittedBy: p.pseudonyms[charter.PrecommittedBy],
		Confirmer: p.pseudonyms[charter.Confirmer], ConfirmWithinDays: uint32(charter.ConfirmWithinDays),
		ConfirmFromSending: charter.ConfirmFromSending, OnlyAdvises: charter.OnlyAdvises,
		ToOtherBody: charter.ToOtherBody, OpenQuestion: charter.OpenQuestion,
		Followed: toProto[eventv1.Followed](charter.Followed), Matter: toProto[eventv1.Matter](charter.Matter),
	}
	if charter.Electorate != "" {
		message.Electorate = &eventv1.Electorate{Rule: toProto[eventv1.ElectorateRule](charter.Electorate)}
	}
	return message
}

func (p *importPlan) ruleMessage(r *Rule) *eventv1.Rule {
	if r == nil {
		return nil
	}

	message := &eventv1.Rule{
		Method: toProto[eventv1.Method](r.Method), Threshold: thresholdMessage(r.Threshold),
		Base: toProto[eventv1.Base](r.Base), Tie: toProto[eventv1.Tie](r.Tie),
		MinMembersFor: uint32(r.MinMembersFor), Chair: p.pseudonyms[r.Chair], Holder: p.pseudonyms[r.Holder],
		MinSupport: fractionMessage(r.MinSupport), Dots: uint32(r.Dots), Most: uint32(r.Most),
		Counting: toProto[eventv1.Counting](r.Count), Places: uint32(r.Places), ByManagement: r.ByManagement,
		Requires: toStrings(r.Requires),
		Veto:     translateIDs(p.pseudonyms, r.Veto), RequiresFor: translateIDs(p.pseudonyms, r.RequiresFor),
	}

	for _, condition := range r.Constituencies {
		message.Constituencies = append(message.Constituencies, &eventv1.ConstituencyRule{
			Of: toStrings(condition.Of), Threshold: thresholdMessage(condition.Threshold),
			Base: toProto[eventv1.Base](condition.Base), MinPresent: uint32(condition.MinPresent),
		})
	}

	message.Quorum = quorumMessage(r.Quorum)
	if repeat := r.SecondCall; repeat != nil {
		message.SecondCall = &eventv1.SecondCall{
			Quorum: quorumMessage(repeat.Quorum), AfterMinutes: uint32(repeat.AfterMinutes),
		}
	}
	if r.Call == CallSecond {
		message.Call = decision.SecondCall
	}

	return message
}

func quorumMessage(q *Quorum) *eventv1.Quorum {
	if q == nil {
		return nil
	}

	return &eventv1.Quorum{
		Count: uint32(q.Count), Fraction: fractionMessage(q.Fraction), ByWeight: q.ByWeight,
		Constituencies: convertCounts[string, uint32](q.Constituencies),
	}
}

// isLowerQuorum reports whether second, the quorum for repeating a vote, is easier to meet than first.
func isLowerQuorum(second, first *Quorum) bool {
	return decision.LowerQuorum(quorumMessage(second), quorumMessage(first))
}

func thresholdMessage(t Threshold) *eventv1.Threshold {
	switch t.Kind {
	case ThresholdMajority:
		return &eventv1.Threshold{Of: &eventv1.Threshold_Majority{Majority: true}}
	case ThresholdVotes:
		return &eventv1.Threshold{Of: &eventv1.Threshold_Votes{Votes: uint64(t.Votes)}}
	case ThresholdFraction:
		return &eventv1.Threshold{Of: &eventv1.Threshold_Fraction{Fraction: fractionMessage(t.Fraction)}}
	}

	return nil
}

func fractionMessage(f Fraction) *eventv1.Fraction {
	if f == (Fraction{}) {
		return nil
	}
	return &eventv1.Fraction{Numerator: uint32(f.Num), Denominator: uint32(f.Den)}
}

func convertByConstituency[ToCode, FromCode ~string, From, To any](
	values map[FromCode]From, conversion func(From) To,
) map[ToCode]To {
	if len(values) == 0 {
		return nil
	}

	converted := map[ToCode]To{}
	for code, value := range values {
		converted[ToCode(code)] = conversion(value)
	}
	return converted
}

func convertCounts[ToCode ~string, To, From int64 | uint32, FromCode ~string](counts map[FromCode]From) map[ToCode]To {
	return convertByConstituency[ToCode](counts, func(n From) To { return To(n) })
}

func tallyMessage(t *Tally) *eventv1.Tally {
	if t == nil {
		return nil
	}
	return &eventv1.Tally{
		For: uint64(t.For), Against: uint64(t.Against), Abstain: uint64(t.Abstain),
		AbstainUnknown: t.AbstainUnknown && t.Abstain == 0, // a stated number overrides the flag
	}
}

func plaintext(s string) *commandv1.Text {
	if s == "" {
		return nil
	}
	return &commandv1.Text{Form: &commandv1.Text_Clear{Clear: s}}
}

// protoEnum is the type constraint for generated protobuf enums.
type protoEnum interface {
	~int32
	protoreflect.Enum
}

// toProto returns the protobuf enum value for its spelling in a minutes file, for example STANDING_BINDING_VOTE for
// "binding_vote". It returns the unspecified value for an empty or unknown word.
func toProto[E protoEnum, W ~string](word W) E {
	var unspecified E
	if word == "" {
		return unspecified
	}

	values := unspecified.Descriptor().Values()
	if value := values.ByName(protoreflect.Name(enumPrefix(values) + strings.ToUpper(string(word)))); value != nil {
		return E(value.Number())
	}

	return unspecified
}

func enumPrefix(values protoreflect.EnumValueDescriptors) string {
	return strings.TrimSuffix(string(values.ByNumber(0).Name()), "UNSPECIFIED")
}

func fromProto[W ~string](e protoreflect.Enum) W { return W(Word(e)) }

// Word converts a protobuf enum value to the lowercase keyword that minutes files use, for example
// STANDING_BINDING_VOTE to "binding_vote". It returns "" for the unspecified value.
func Word(e protoreflect.Enum) string {
	values := e.Descriptor().Values()
	value := values.ByNumber(e.Number())
	if value == nil || value.Number() == 0 {
		return ""
	}
	return strings.ToLower(strings.TrimPrefix(string(value.Name()), enumPrefix(values)))
}

func mapSlice[From, To any](list []From, conversion func(From) To) (converted []To) {
	for _, element := range list {
		converted = append(converted, conversion(element))
	}
	return converted
}

func translateIDs(translations map[string]string, ids []string) []string {
	return mapSlice(ids, func(id string) string { return translations[id] })
}

func toStrings[W ~string](words []W) []string {
	return mapSlice(words, func(word W) string { return string(word) })
}
