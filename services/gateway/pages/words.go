package pages

import (
	"slices"
	"strconv"
	"strings"
	"time"
	_ "time/tzdata" // embeds the time zones for machines without them

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/catalogue"
)

// rome is the time zone of the sessions.
var rome = func() *time.Location {
	at, err := time.LoadLocation("Europe/Rome")
	if err != nil {
		panic("pages: " + err.Error()) // the time zones are embedded
	}
	return at
}()

// locale is the language of a page.
type locale string

// say returns a text; its arguments are pairs of name and value.
func (l locale) say(key string, pairs ...string) string {
	return catalogue.Pages.Say(string(l), key, pairs...)
}

// roleName returns the name of a role with its sign.
func (l locale) roleName(code string) Line {
	return Line{{Text: l.say("role/" + code), Strong: true, Role: code}}
}

// label returns the name of an enum value; "" if it is unspecified.
func (l locale) label(e protoreflect.Enum) string {
	list, code := catalogue.Coded(e)
	if code == "" {
		return ""
	}

	switch list {
	case "act_kind":
		list = "act"
	case "contribution_kind":
		list = "kind"
	}

	return l.say(list + "/" + code)
}

// constituency returns the name of a constituency, or its code if the department added it.
func (l locale) constituency(code string) string {
	switch {
	case code == "":
		return l.say("constituency/undeclared")
	case catalogue.Pages.Has("constituency/" + code):
		return l.say("constituency/" + code)
	}
	return code
}

// list joins words with commas and a final "and".
func (l locale) list(parts []string) string {
	if len(parts) < 2 {
		return strings.Join(parts, "")
	}
	last := len(parts) - 1
	return strings.Join(parts[:last], ", ") + " " + l.say("page/and") + " " + parts[last]
}

// day formats a date in full.
func (l locale) day(t time.Time) string {
	return strconv.Itoa(t.Day()) + " " + l.say("page/month-"+strconv.Itoa(int(t.Month()))) + " " + strconv.Itoa(t.Year())
}

// date formats the date of an instant in Italy; "" for nil.
func (l locale) date(at *timestamppb.Timestamp) string {
	if at == nil {
		return ""
	}
	return l.day(at.AsTime().In(rome))
}

// moment formats date and time of an instant in Italy; "" for nil.
func (l locale) moment(at *timestamppb.Timestamp) string {
	if at == nil {
		return ""
	}
	return l.say("page/moment", "day", l.date(at), "time", formatClock(at))
}

func formatClock(at *timestamppb.Timestamp) string { return at.AsTime().In(rome).Format("15:04") }

// formatDay formats a date (yyyy-mm-dd) or an instant (RFC 3339), and returns other texts unchanged.
func (l locale) formatDay(s string) string {
	if t, err := time.Parse(time.DateOnly, s); err == nil {
		return l.day(t)
	}
	if t, err := time.Parse(time.RFC3339, s); err == nil {
		return l.moment(timestamppb.New(t))
	}
	return s
}

// duration formats seconds as minutes and seconds.
func (l locale) duration(seconds uint32) string {
	m, s := l.say("page/minutes-n", "n", n(seconds/60)), l.say("page/seconds-n", "n", n(seconds%60))
	switch {
	case seconds < 60:
		return s
	case seconds%60 == 0:
		return m
	}

	return m + " " + s
}

func n[T uint32 | uint64 | int](v T) string { return strconv.FormatUint(uint64(v), 10) }

// easyLanguage returns easy Italian for Italian: the sheets are for people whom the facilitator may not know.
func easyLanguage(lang string) string {
	if lang == "it" {
		return "it-x-facile"
	}
	return lang
}

// groupByFour inserts a space after every four characters.
func groupByFour(code string) string {
	var all []string
	for part := range slices.Chunk([]byte(code), 4) {
		all = append(all, string(part))
	}
	return strings.Join(all, " ")
}

// dayRange describes the period between two days (yyyy-mm-dd), each of which may be "" for an open end.
func (l locale) dayRange(first, last string) string {
	from, to := l.formatDay(first), l.formatDay(last)
	switch {
	case from == "" && to == "":
		return l.say("page/report-ever")
	case from == "":
		return l.say("page/report-until", "to", to)
	case to == "":
		return l.say("page/report-since", "from", from)
	}

	return l.say("page/report-from-to", "from", from, "to", to)
}
