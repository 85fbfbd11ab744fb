package minutes

import "time"

// The group's standing rule: the key `standing_rule` of the initiative.

// StandingRule applies to every decision of the initiative that states no rule, from the day Since on.
type StandingRule struct {
	Source string `json:"source"`
	Since  Day    `json:"since,omitempty"` // "" = always in force
	Rule   *Rule  `json:"rule"`            // names no people; a tie may be left to the chair of the meeting
}

// Day is a date in Italy, such as 2024-01-31.
type Day string

// Begins returns the beginning of the day, or the zero time for an empty Day.
func (d Day) Begins() time.Time {
	midnight, err := time.ParseInLocation(time.DateOnly, string(d), italianTime())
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

var standingRuleObject = object[StandingRule]{
	name: "standing_rule",
	fields: []field[StandingRule]{
		textField("source", func(s *StandingRule) *string { return &s.Source }).asRequired(),
		dayField("since", func(s *StandingRule) *Day { return &s.Since }),
		objectField("rule", &ruleObject, func(s *StandingRule) **Rule { return &s.Rule }).asRequired(),
	},
}

func dayField[T any](key string, locate func(*T) *Day) field[T] {
	return valueField(key, "", locate, readDay, newDateNode)
}

func readDay(r *reader, n *node) Day {
	if n.kind != textNode || Day(n.value).Begins().Year() < firstYear {
		r.refuseType(n, "minutes/day")
		return ""
	}
	return Day(n.value)
}
