package tabs

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/text/alphabet"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Form is a form that changes some filters and keeps the others. The template "scope" draws it as a row of lists.
type Form struct {
	Action string
	Fields []field
	Hidden url.Values
}

// field is a list of options or, without any, a day.
type field struct {
	Name, Label, Hint, Value string
	Options                  []option
}

type option struct{ Value, Text string }

// String says what is chosen.
func (f Form) String() string {
	var texts []string
	for _, field := range f.Fields {
		texts = append(texts, field.chosen())
	}
	return strings.Join(texts, " · ")
}

func (f field) chosen() string {
	if i := slices.IndexFunc(f.Options, func(o option) bool { return o.Value == f.Value }); i >= 0 {
		return f.Options[i].Text
	}
	return f.Value
}

func (s *Selection) form(kept Links, fields ...field) Form {
	kept = kept.Without("period")
	for _, field := range fields {
		kept.Query.Del(field.Name)
	}
	return Form{Action: s.URL.EscapedPath(), Fields: fields, Hidden: kept.Query}
}

// PeriodForm returns the choice of the period alone, for a page below a tab.
func (s *Selection) PeriodForm() Form { return s.form(s.Links, s.periodField()) }

func (s *Selection) mainFields(tab string) []field {
	matter := s.list("matter", "page/filter-matter", "page/filter-all-matters")
	for _, m := range decision.Matters() {
		matter.Options = append(matter.Options, option{MatterCode(m), ShortMatter(s.Locale(), m)})
	}
	if s.Territory != nil {
		if tab == Overview { // its table has one matter
			matter.Value, matter.Options = MatterCode(s.Matters()[0]), matter.Options[1:]
		}
		return []field{s.periodField(), matter}
	}
	return []field{s.periodField(), s.groupField(), matter}
}

func (s *Selection) list(name, labelKey, unsetKey string) field {
	return field{Name: name, Label: s.Say(labelKey), Value: s.Links.Query.Get(name), Options: []option{{"", s.Say(unsetKey)}}}
}

func (s *Selection) periodField() field {
	period := field{Name: "period", Label: s.Say("page/report-period")}
	from, to := s.Links.Query.Get("from"), s.Links.Query.Get("to")
	for _, year := range s.Years {
		name := doc.Itoa(year)
		period.Options = append(period.Options, option{name, name})
		if from == name+"-01-01" && to == name+"-12-31" {
			period.Value = name
		}
	}
	period.Options = append(period.Options, option{WholeRecord, s.Say("page/report-ever")})

	switch {
	case from == "" && to == "":
		period.Value = WholeRecord
	case period.Value == "":
		period.Options = append(period.Options, option{"", s.Locale().DayRange(from, to)})
	}
	return period
}

func (s *Selection) groupField() field {
	group := s.list("initiative", "page/first-group", "page/filter-all-groups")
	if !s.ReadsDepartment() {
		group.Options = nil
	}

	var options []option
	for _, g := range s.Department.Initiatives {
		options = append(options, option{g.Id, cmp.Or(g.Title, g.Id)})
	}
	if group.Value != "" && !slices.ContainsFunc(options, func(o option) bool { return o.Value == group.Value }) {
		options = append(options, option{group.Value, group.Value})
	}
	slices.SortFunc(options, func(a, b option) int { return alphabet.Compare(a.Text, b.Text) })
	group.Options = append(group.Options, options...)
	return group
}

// ReadsDepartment reports whether the caller may read all groups of the department, and not only her own.
func (s *Selection) ReadsDepartment() bool {
	return s.Caller().GrantIn(s.InitiativeOf("")) >= apiv1.Grant_GRANT_READ
}

// recordFields choose the days and the view of service users.
func (s *Selection) recordFields() []field {
	days := []field{
		{Name: "from", Label: s.Say("page/filter-from")},
		{Name: "to", Label: s.Say("page/filter-to")},
		{Name: "asOf", Label: s.Say("page/filter-as-of"), Hint: s.Say("page/filter-as-of-hint")},
		{Name: "knownAt", Label: s.Say("page/filter-known-at"), Hint: s.Say("page/filter-known-at-hint")},
	}
	for i := range days {
		days[i].Value = s.Links.Query.Get(days[i].Name)
	}
	// A field for a day would lose the time of an instant.
	days = slices.DeleteFunc(days, func(day field) bool { return len(day.Value) > len(time.DateOnly) })

	who := s.list("who", "page/report-whose", "page/users-strict")
	who.Options = append(who.Options, option{evidence.Broad, s.Say("page/users-broad")})
	return append(days, who)
}

// labelFields choose among decisions by the labels of their groups and meetings.
func (s *Selection) labelFields() []field {
	origin := s.list("origin", "page/filter-origin", "page/filter-any")
	origin.Options = append(origin.Options,
		option{apiv1.Origin_ORIGIN_HELD_HERE.String(), s.Say("page/origin-held-here")},
		option{apiv1.Origin_ORIGIN_WRITTEN_LATER.String(), s.Say("page/origin-written-later")})

	return []field{
		s.enumField("scope", "page/filter-scope", eventv1.Scope(0)), s.enumField("area", "page/filter-area", eventv1.Area(0)),
		s.enumField("stage", "page/filter-stage", eventv1.Stage(0)),
		s.enumField("kind", "page/session-kind", eventv1.SessionKind(0)), origin,
	}
}

func (s *Selection) enumField(name, labelKey string, enum protoreflect.Enum) field {
	list, values := s.list(name, labelKey, "page/filter-any"), enum.Descriptor().Values()
	for i := 1; i < values.Len(); i++ {
		value := values.Get(i)
		list.Options = append(list.Options, option{string(value.Name()), s.Locale().EnumLabel(enum.Descriptor(), value.Number())})
	}
	return list
}
