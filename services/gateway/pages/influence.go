package pages

import (
	"io"
	"net/url"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/domain/influence"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Perceived influence (docs/rules/asking.md): three questions after a meeting, each answered with one tap, then the
// role that the record proves. The results are on a page for the whole department.

// Influence is a page on perceived influence. Each part appears only if it is set.
type Influence struct {
	Kind, Title, Problem, Command string
	Says                          []string
	// Asks is the question, and Options its buttons, with the name of their field. Carried are the earlier answers.
	Asks, Field string
	Options     []FormOption
	Carried     []FormOption
	// Links lead to the explanation of the role.
	Links   []PageLink
	Periods []InfluencePeriod
	// Months lists the period lengths in the start form.
	Months []int
}

// InfluencePeriod is a period with its results.
type InfluencePeriod struct {
	Title, Says    string
	Constituencies []InfluenceLine
}

// InfluenceLine is what the people of a constituency answered.
type InfluenceLine struct {
	Title string
	Says  []string
}

// InfluencePeriods are the lengths of a period, in months.
var InfluencePeriods = []int{3, 6, 12}

// highestExtent is the highest degree of the second question.
const highestExtent = 5

// InfluenceAnswers reads the answers so far. Each question can be answered once in a form.
func InfluenceAnswers(form url.Values) *commandv1.SubmitInfluence {
	number := func(name string, most int) int {
		for i := range most {
			if form.Get(name) == n(i+1) {
				return i + 1
			}
		}
		return 0
	}

	return &commandv1.SubmitInfluence{
		Role:   eventv1.PerceivedRole(number("role", len(eventv1.PerceivedRole_name)-1)),
		Extent: uint32(number("extent", highestExtent)),
		Same:   eventv1.SameWithout(number("same", len(eventv1.SameWithout_name)-1)),
	}
}

// InfluenceQuestion builds the page with the next question. done is true after the last one.
func InfluenceQuestion(lang, title string, form url.Values) (page Influence, done bool) {
	l, answers := locale(lang), InfluenceAnswers(form)
	page = Influence{Kind: l.say("page/influence"), Title: title, Says: []string{l.say("page/influence-who-reads")}}

	options := func(e protoreflect.Enum) (all []FormOption) {
		values := e.Descriptor().Values()
		for i := 1; i < values.Len(); i++ {
			all = append(all, FormOption{Value: n(i), Text: l.enumLabel(e.Descriptor(), protoreflect.EnumNumber(i))})
		}
		return all
	}

	for _, name := range []string{"role", "extent", "same"} {
		if value := form.Get(name); value != "" {
			page.Carried = append(page.Carried, FormOption{Name: name, Value: value})
		}
	}

	switch {
	case answers.Role == 0:
		page.Asks, page.Field, page.Options = l.say("page/influence-role"), "role", options(answers.Role)
	case answers.Extent == 0:
		page.Asks, page.Field = l.say("page/influence-extent"), "extent"
		for i := range highestExtent {
			page.Options = append(page.Options, FormOption{Value: n(i + 1), Text: l.say(extentDegrees[i])})
		}
	case answers.Same == 0:
		page.Asks, page.Field, page.Options = l.say("page/influence-same"), "same", options(answers.Same)
	default:
		return page, true
	}

	return page, false
}

// extentDegrees are the texts of the answers to the second question.
var extentDegrees = [highestExtent]string{
	"page/influence-extent-1", "page/influence-extent-2", "page/influence-extent-3", "page/influence-extent-4",
	"page/influence-extent-5",
}

// InfluenceThanks builds the page after the third answer: the role that the record proves.
func InfluenceThanks(lang, workspace, title string, of *apiv1.MeetingInfluence) Influence {
	l := locale(lang)
	page := Influence{Kind: l.say("page/influence"), Title: title, Says: []string{
		l.say("page/influence-thanks"), l.say("page/influence-record") + " " + l.say("role/"+of.Role) + ".",
	}}

	for _, id := range of.Decisions {
		page.Links = append(page.Links, PageLink{
			l.say("page/influence-why"), "/w/" + url.PathEscape(workspace) + "/d/" + url.PathEscape(id) + "/page",
		})
	}

	return page
}

// InfluenceResults builds the page of a department.
func InfluenceResults(lang, name string, periods []*apiv1.InfluencePeriodView, begins bool) Influence {
	l := locale(lang)
	page := Influence{Kind: l.say("page/influence"), Title: name, Says: []string{l.say("page/influence-what")}}
	open := false
	for _, p := range periods {
		line := InfluencePeriod{Title: l.say(
			"page/influence-period", "from", l.day(p.OpenedAt.AsTime()), "to", l.day(p.ClosesAt.AsTime()),
		)}
		switch r := p.Result; {
		case r == nil:
			line.Says = l.say("page/influence-open")
			open = true
		case len(r.Results) == 0:
			line.Says = l.say("page/influence-too-few", "n", n(r.People))
		default:
			line.Says = l.say("page/influence-people", "n", n(r.People))
			for _, c := range r.Results {
				line.Constituencies = append(line.Constituencies, l.influenceLine(c))
			}
		}

		page.Periods = append(page.Periods, line)
	}

	if begins && !open {
		page.Months = InfluencePeriods
	}

	return page
}

func (l locale) influenceLine(c *eventv1.InfluenceResult) InfluenceLine {
	line := InfluenceLine{Title: l.constituency(c.Constituency) + " (" + n(c.People) + ")"}
	if gap, ok := influence.Gap(c.Roles); ok {
		key := "page/influence-equal"
		switch {
		case gap > 0:
			key = "page/influence-more"
		case gap < 0:
			key = "page/influence-less"
		}

		counts := l.say(
			"page/influence-counts", "higher", n(c.Roles.Higher), "equal", n(c.Roles.Equal), "lower", n(c.Roles.Lower),
		)
		line.Says = append(line.Says, l.say(key), counts+" "+l.say("page/influence-gap", "gap", l.signedGap(gap)))
	}

	if c.Extent > 0 {
		line.Says = append(line.Says, l.say("page/influence-extent")+" "+l.say(extentDegrees[int(c.Extent)-1]))
	}

	if s := c.Same; s != nil {
		counts := l.say("page/influence-same-counts", "yes", n(s.Yes), "no", n(s.No), "unknown", n(s.DoNotKnow))
		line.Says = append(line.Says, l.say("page/influence-same")+" "+counts)
	}

	if len(line.Says) == 0 {
		line.Says = []string{l.say("page/influence-alike")}
	}

	return line
}

// signedGap writes a gap with two decimals and its sign.
func (l locale) signedGap(gap float64) string {
	sign, point := "", l.inLanguage(",", ".")
	if gap > 0 {
		sign = "+"
	} else if gap < 0 {
		sign, gap = "−", -gap
	}

	hundredths := int(gap*100 + 0.5)
	return sign + n(hundredths/100) + point + n(hundredths/10%10) + n(hundredths%10)
}

// Influence writes a page on perceived influence.
func (f Frame) Influence(w io.Writer, i Influence) error {
	return f.write(w, "influence.html", page{Frame: f, Title: i.Kind + ": " + typed.Own(i.Title), Influence: i})
}
