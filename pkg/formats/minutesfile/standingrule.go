package minutesfile

import (
	"time"

	"tavolo/pkg/domain/italy"
)

// StandingRule is a group's default voting rule, like a standing order of an assembly. It takes effect on the date in
// Since, and applies to every decision that has no rule of its own.
type StandingRule struct {
	// Source says where the rule comes from, for example the group's statute.
	Source string `json:"source"`
	Since  Day    `json:"since,omitempty"` // "" = always in force
	// Rule must not name specific people, but it may let the chair of each meeting break ties.
	Rule *Rule `json:"rule"`
	// LastWord applies to the decisions that use this rule and name no ratification.
	LastWord LastWord `json:"last_word,omitempty"`
}

// Day is a calendar date in the Italian time zone, formatted like 2024-01-31.
type Day string

// Begins returns the beginning of the day, or the zero time for an empty Day.
func (d Day) Begins() time.Time {
	midnight, err := time.ParseInLocation(time.DateOnly, string(d), italy.Zone)
	if err != nil {
		return time.Time{}
	}
	return midnight.UTC()
}

func toDay(t time.Time) Day {
	if t.IsZero() {
		return ""
	}
	return Day(formatDay(t))
}

var standingRuleCodec = objectCodec[StandingRule]{
	name: "standing_rule",
	fields: []fieldCodec[StandingRule]{
		textField("source", func(s *StandingRule) *string { return &s.Source }).asRequired(),
		dayField("since", func(s *StandingRule) *Day { return &s.Since }),
		objectField("rule", &ruleCodec, func(s *StandingRule) **Rule { return &s.Rule }).asRequired(),
		enumField("last_word", lastWords, "", func(s *StandingRule) *LastWord { return &s.LastWord }),
	},
}

func dayField[T any](key string, fieldAddr func(*T) *Day) fieldCodec[T] {
	return valueField(key, "", fieldAddr, readDay, newTextNode)
}

func readDay(r *reader, n *node) Day {
	year := Day(n.value).Begins().Year() // 1 for a malformed date
	if n.kind != textNode || year < minYear {
		r.reportBadType(n, "minutes/day")
		return ""
	}
	return Day(n.value)
}
