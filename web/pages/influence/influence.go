package influence

import (
	"io"
	"net/url"
	"slices"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/domain/influence"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/forms"
)

// SurveyPage is the template data for the survey that asks how much influence service users had in a meeting. It serves
// the questions, the thank-you page and the results. The template leaves out the fields that are empty.
type SurveyPage struct {
	Kind, Title, Problem, Command string
	Notes                         []string
	Readers                       *doc.Readers
	// Question is the text of the current question, and Field is the name of its form field.
	Question, Field string
	// Options has a button for each possible answer to the current question.
	Options []forms.Option
	// EarlierAnswers has the answers to the earlier questions, which the form submits again as hidden fields.
	EarlierAnswers []forms.Option
	// Links lead to the pages that explain how Tavolo computed the roles.
	Links   []doc.Link
	Periods []PeriodResult
	// PeriodMonthOptions lists the durations, in months, that an administrator can choose for a new survey period. If
	// it is empty, the form for starting a period is not shown.
	PeriodMonthOptions []int
	// Switch is "off" or "on" if the reader can stop or resume the questions, and otherwise empty.
	Switch string
	// Answered is the id of the meeting about which the reader has just answered. The browser stops asking about it.
	Answered string
}

var influenceTemplate = doc.NewTemplate(templates, "influence.html")

// Render writes the page.
func (i SurveyPage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, influenceTemplate, doc.Titled(i.Kind, i.Title), i)
}

// PeriodResult is the template data for the results of one survey period.
type PeriodResult struct {
	Title, Summary string
	Constituencies []ConstituencyResult
}

// ConstituencyResult holds the survey results of one stakeholder group, as sentences.
type ConstituencyResult struct {
	Title string
	Notes []string
}

// allowedPeriodMonths lists the allowed durations of a survey period, in months.
var allowedPeriodMonths = []int{3, 6, 12}

// maxInfluenceRating is the top of the scale, starting at 1, for the survey question "How much say did they have?".
const maxInfluenceRating = 5

// parseAnswers returns the survey answers that the form contains so far. Each answer is a number from 1 upwards. A
// missing or invalid answer becomes 0.
func parseAnswers(form url.Values) *commandv1.SubmitInfluence {
	answerNumber := func(name string, highest int) int {
		for i := range highest {
			if form.Get(name) == doc.Itoa(i+1) {
				return i + 1
			}
		}
		return 0
	}

	// Find the highest valid answers. Both enums are numbered from 0 (unspecified) without gaps. SameWithout answers
	// the question "Would the outcome be the same without service users?".
	maxRoleAnswer, maxOutcomeAnswer := len(eventv1.PerceivedRole_name)-1, len(eventv1.SameWithout_name)-1
	return &commandv1.SubmitInfluence{
		Role:   eventv1.PerceivedRole(answerNumber("role", maxRoleAnswer)),
		Extent: uint32(answerNumber("extent", maxInfluenceRating)),
		Same:   eventv1.SameWithout(answerNumber("same", maxOutcomeAnswer)),
	}
}

// questionPage asks which role service users had ("role"), how much say they had ("extent"), and whether the outcome
// would be the same without them ("same"). done is true if form answers all three.
func questionPage(loc doc.Locale, title string, form url.Values) (page SurveyPage, done bool) {
	answers := parseAnswers(form)
	page = SurveyPage{Kind: loc.Say("page/influence"), Title: title, Readers: doc.Private(loc.Say("page/influence-who-reads"))}

	enumOptions := func(enum protoreflect.Enum) (options []forms.Option) {
		values := enum.Descriptor().Values()
		for i := 1; i < values.Len(); i++ { // 0 is UNSPECIFIED
			options = append(options, forms.Option{
				Value: doc.Itoa(i), Text: loc.EnumLabel(enum.Descriptor(), protoreflect.EnumNumber(i)),
			})
		}
		return options
	}

	keepAnswer := func(name string, number int) {
		if number > 0 { // a hidden field with an invalid answer would override the next answer to that question
			page.EarlierAnswers = append(page.EarlierAnswers, forms.Option{Name: name, Value: doc.Itoa(number)})
		}
	}
	keepAnswer("role", int(answers.Role))
	keepAnswer("extent", int(answers.Extent))
	keepAnswer("same", int(answers.Same))

	switch {
	case answers.Role == 0:
		page.Question, page.Field, page.Options = loc.Say("page/influence-role"), "role", enumOptions(answers.Role)
	case answers.Extent == 0:
		page.Question, page.Field = loc.Say("page/influence-extent"), "extent"
		for i := range maxInfluenceRating {
			page.Options = append(page.Options, forms.Option{Value: doc.Itoa(i + 1), Text: loc.Say(influenceRatingKeys[i])})
		}
	case answers.Same == 0:
		page.Question, page.Field, page.Options = loc.Say("page/influence-same"), "same", enumOptions(answers.Same)
	default:
		return page, true
	}

	return page, false
}

// influenceRatingKeys has the translation keys of the ratings for "How much say did they have?", from lowest to
// highest.
var influenceRatingKeys = [maxInfluenceRating]string{
	"page/influence-extent-1", "page/influence-extent-2", "page/influence-extent-3", "page/influence-extent-4",
	"page/influence-extent-5",
}

// thanksPage gives the group's role in each decision, because one role for the meeting would add its matters together.
func thanksPage(loc doc.Locale, title string, decisions []*apiv1.DecisionRoles) SurveyPage {
	page := SurveyPage{Kind: loc.Say("page/influence"), Title: title, Notes: []string{loc.Say("page/influence-thanks")}}
	if len(decisions) > 0 {
		page.Notes = append(page.Notes, loc.Say("page/influence-record"))
	}

	for _, d := range decisions {
		i := slices.IndexFunc(d.Roles, func(j *apiv1.Judgement) bool { return role.IsOfGroup(j.Who) })
		if i < 0 {
			continue
		}

		wording, roleWord := loc.Quoted(d.Summary.GetWording()), doc.PlainText(loc.RoleIn(d.Summary, d.Roles[i].Role))
		page.Links = append(page.Links, doc.Link{
			Text: wording + ": " + roleWord + ". " + loc.Say("page/influence-why"),
			Href: "/w/" + url.PathEscape(d.Workspace) + "/d/" + url.PathEscape(doc.FullID(d)) + "/why",
		})
	}
	return page
}

func resultsPage(
	loc doc.Locale, departmentName string, periods []*apiv1.InfluencePeriodView, mayStartPeriod bool,
) SurveyPage {
	page := SurveyPage{
		Kind: departmentName, Title: loc.Say("page/influence"), Notes: []string{loc.Say("page/influence-what")},
	}
	for _, period := range periods {
		firstDay, lastDay := loc.Day(period.OpenedAt.AsTime()), loc.Day(period.ClosesAt.AsTime())
		entry := PeriodResult{Title: loc.Say("page/influence-period", "from", firstDay, "to", lastDay)}
		result := period.Result
		switch {
		case result == nil:
			entry.Summary, page.Switch = loc.Say("page/influence-open"), "off"
			if period.Off {
				entry.Summary, page.Switch = loc.Say("page/influence-is-off"), "on"
			}
		case len(result.Results) == 0:
			entry.Summary = loc.Say("page/influence-too-few", "n", result.People)
		default:
			entry.Summary = loc.Say("page/influence-people", "n", result.People)
			for _, constituency := range result.Results {
				entry.Constituencies = append(entry.Constituencies, describeConstituency(loc, constituency))
			}
		}

		page.Periods = append(page.Periods, entry)
	}

	if !mayStartPeriod {
		page.Switch = ""
	} else if page.Switch == "" {
		page.PeriodMonthOptions = allowedPeriodMonths
	}

	return page
}

func describeConstituency(loc doc.Locale, result *eventv1.InfluenceResult) ConstituencyResult {
	summary := ConstituencyResult{Title: loc.Constituency(result.Constituency) + " (" + doc.Itoa(result.People) + ")"}
	// gap compares the respondents' impression with Tavolo's computed role. It is positive if the respondents saw more
	// influence, and negative if they saw less.
	if gap, ok := influence.Gap(result.Roles); ok {
		verdictKey := "page/influence-equal"
		switch {
		case gap > 0:
			verdictKey = "page/influence-more"
		case gap < 0:
			verdictKey = "page/influence-less"
		}

		roles := result.Roles
		counts := loc.Say("page/influence-counts", "higher", roles.Higher, "equal", roles.Equal, "lower", roles.Lower)
		gapText := loc.Say("page/influence-gap", "gap", formatSigned(loc, gap))
		summary.Notes = append(summary.Notes, loc.Say(verdictKey), counts+" "+gapText)
	}

	if result.Extent > 0 {
		median := int(result.Extent)
		summary.Notes = append(summary.Notes, loc.Say("page/influence-extent")+" "+loc.Say(influenceRatingKeys[median-1]))
	}

	if sameOutcome := result.Same; sameOutcome != nil {
		counts := loc.Say("page/influence-same-counts",
			"yes", sameOutcome.Yes, "no", sameOutcome.No, "unknown", sameOutcome.DoNotKnow)
		summary.Notes = append(summary.Notes, loc.Say("page/influence-same")+" "+counts)
	}

	if len(summary.Notes) == 0 { // all results are hidden, because near-unanimity would reveal people's answers
		summary.Notes = []string{loc.Say("page/influence-alike")}
	}

	return summary
}

func formatSigned(loc doc.Locale, value float64) string {
	sign, decimalSeparator := "", loc.InLanguage(",", ".")
	if value > 0 {
		sign = "+"
	} else if value < 0 {
		sign, value = "−", -value
	}

	hundredths := int(value*100 + 0.5)
	twoDecimals := doc.Itoa(hundredths/10%10) + doc.Itoa(hundredths%10)
	return sign + doc.Itoa(hundredths/100) + decimalSeparator + twoDecimals
}
