package influence

import (
	"io"
	"net/url"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/domain/influence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// Influence is a page on perceived influence. Each part appears only if it is set.
type Influence struct {
	Kind, Title, Problem, Command string
	Notes                         []string
	// Question is the question, and Options its buttons, with the name of their field. Carried are the earlier answers.
	Question, Field string
	Options         []forms.Option
	Carried         []forms.Option
	// Links lead to the explanation of the role.
	Links   []doc.Link
	Periods []Period
	// Months lists the period lengths in the start form.
	Months []int
}

var influenceTemplate = doc.NewTemplate(templates, "influence.html")

// Render writes the page.
func (i Influence) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, influenceTemplate, doc.Titled(i.Kind, i.Title), i)
}

// Period is a period with its results.
type Period struct {
	Title, Summary string
	Constituencies []Line
}

// Line is what the people of a constituency answered.
type Line struct {
	Title string
	Notes []string
}

// periodMonths are the lengths of a period, in months.
var periodMonths = []int{3, 6, 12}

// highestExtent is the highest degree of the second question.
const highestExtent = 5

// parseAnswers reads the answers so far. Each question can be answered once in a form.
func parseAnswers(form url.Values) *commandv1.SubmitInfluence {
	number := func(name string, most int) int {
		for i := range most {
			if form.Get(name) == doc.Itoa(i+1) {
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

// questionPage builds the page with the next question. done is true after the last one.
func questionPage(l doc.Locale, title string, form url.Values) (page Influence, done bool) {
	answers := parseAnswers(form)
	page = Influence{Kind: l.Say("page/influence"), Title: title, Notes: []string{l.Say("page/influence-who-reads")}}

	options := func(e protoreflect.Enum) (all []forms.Option) {
		values := e.Descriptor().Values()
		for i := 1; i < values.Len(); i++ {
			all = append(all, forms.Option{Value: doc.Itoa(i), Text: l.EnumLabel(e.Descriptor(), protoreflect.EnumNumber(i))})
		}
		return all
	}

	for _, name := range []string{"role", "extent", "same"} {
		if value := form.Get(name); value != "" {
			page.Carried = append(page.Carried, forms.Option{Name: name, Value: value})
		}
	}

	switch {
	case answers.Role == 0:
		page.Question, page.Field, page.Options = l.Say("page/influence-role"), "role", options(answers.Role)
	case answers.Extent == 0:
		page.Question, page.Field = l.Say("page/influence-extent"), "extent"
		for i := range highestExtent {
			page.Options = append(page.Options, forms.Option{Value: doc.Itoa(i + 1), Text: l.Say(extentDegrees[i])})
		}
	case answers.Same == 0:
		page.Question, page.Field, page.Options = l.Say("page/influence-same"), "same", options(answers.Same)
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

// thanksPage builds the page after the third answer: the role that the record proves.
func thanksPage(l doc.Locale, workspace, title string, of *apiv1.MeetingInfluence) Influence {
	page := Influence{Kind: l.Say("page/influence"), Title: title, Notes: []string{
		l.Say("page/influence-thanks"), l.Say("page/influence-record") + " " + l.Say("role/"+of.Role) + ".",
	}}

	for _, id := range of.Decisions {
		page.Links = append(page.Links, doc.Link{
			l.Say("page/influence-why"), "/w/" + url.PathEscape(workspace) + "/d/" + url.PathEscape(id) + "/page",
		})
	}

	return page
}

// resultsPage builds the page of a department.
func resultsPage(l doc.Locale, name string, periods []*apiv1.InfluencePeriodView, begins bool) Influence {
	page := Influence{Kind: l.Say("page/influence"), Title: name, Notes: []string{l.Say("page/influence-what")}}
	open := false
	for _, p := range periods {
		line := Period{Title: l.Say(
			"page/influence-period", "from", l.Day(p.OpenedAt.AsTime()), "to", l.Day(p.ClosesAt.AsTime()),
		)}
		switch r := p.Result; {
		case r == nil:
			line.Summary = l.Say("page/influence-open")
			open = true
		case len(r.Results) == 0:
			line.Summary = l.Say("page/influence-too-few", "n", doc.Itoa(r.People))
		default:
			line.Summary = l.Say("page/influence-people", "n", doc.Itoa(r.People))
			for _, c := range r.Results {
				line.Constituencies = append(line.Constituencies, influenceLine(l, c))
			}
		}

		page.Periods = append(page.Periods, line)
	}

	if begins && !open {
		page.Months = periodMonths
	}

	return page
}

func influenceLine(l doc.Locale, c *eventv1.InfluenceResult) Line {
	line := Line{Title: l.Constituency(c.Constituency) + " (" + doc.Itoa(c.People) + ")"}
	if gap, ok := influence.Gap(c.Roles); ok {
		key := "page/influence-equal"
		switch {
		case gap > 0:
			key = "page/influence-more"
		case gap < 0:
			key = "page/influence-less"
		}

		counts := l.Say(
			"page/influence-counts", "higher", doc.Itoa(c.Roles.Higher), "equal", doc.Itoa(c.Roles.Equal),
			"lower", doc.Itoa(c.Roles.Lower),
		)
		line.Notes = append(line.Notes, l.Say(key), counts+" "+l.Say("page/influence-gap", "gap", signedGap(l, gap)))
	}

	if c.Extent > 0 {
		line.Notes = append(line.Notes, l.Say("page/influence-extent")+" "+l.Say(extentDegrees[int(c.Extent)-1]))
	}

	if s := c.Same; s != nil {
		counts := l.Say(
			"page/influence-same-counts", "yes", doc.Itoa(s.Yes), "no", doc.Itoa(s.No), "unknown", doc.Itoa(s.DoNotKnow),
		)
		line.Notes = append(line.Notes, l.Say("page/influence-same")+" "+counts)
	}

	if len(line.Notes) == 0 {
		line.Notes = []string{l.Say("page/influence-alike")}
	}

	return line
}

// signedGap writes a gap with two decimals and its sign.
func signedGap(l doc.Locale, gap float64) string {
	sign, point := "", l.InLanguage(",", ".")
	if gap > 0 {
		sign = "+"
	} else if gap < 0 {
		sign, gap = "−", -gap
	}

	hundredths := int(gap*100 + 0.5)
	return sign + doc.Itoa(hundredths/100) + point + doc.Itoa(hundredths/10%10) + doc.Itoa(hundredths%10)
}
