package firstpagetext

import (
	"fmt"
	"math"
	"slices"
	"time"

	"tavolo/pkg/domain/survey2025"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Department is what the first page of a territory knows about one of its departments.
type Department struct {
	ID, Name string
	// Page is nil if the department's signed file has no matters, or no figures for the request.
	Page        *apiv1.FirstPage
	PublicPlans []*apiv1.Quote
	// SignedAt is the time of its file. It is zero for a department of this server.
	SignedAt time.Time
	// Gap says why Page is nil.
	Gap Gap
}

// Gap is the reason why a signed file gives no first page.
type Gap string

// The values of Gap.
const (
	WithoutMatters Gap = "without_matters"
	SignedEarlier  Gap = "signed_earlier" // before the period began
	NotInFile      Gap = "not_in_file"    // a file has whole years, without filters
)

// plansWord returns the word of the row of plans, or else the gap.
func (d Department) plansWord() string {
	if rows := d.Page.GetRows(); len(rows) > 0 {
		return rows[0].Word
	}
	return string(d.Gap)
}

// statedRoles has the words on plans that name a role, each with its sentence when it is not the first to be said.
var statedRoles = []struct{ word, alsoKey string }{
	{"decisive", ""}, {"consultative", "page/region-also-advised"}, {"none", "page/region-also-nothing"},
}

// unstatedRoles has all other words on plans, and the gaps.
var unstatedRoles = []struct {
	words []string
	key   string
}{
	{[]string{"not_confirmed"}, "page/region-n-not-confirmed"},
	{[]string{"questioned"}, "page/region-n-questioned"},
	{[]string{"other", "withheld"}, "page/region-n-other"},
	{[]string{"too_few"}, "page/region-n-too-few"},
	{[]string{"nothing"}, "page/region-n-nothing"},
	{[]string{string(WithoutMatters)}, "page/region-n-without-matters"},
	{[]string{string(SignedEarlier), string(NotInFile)}, "page/region-n-no-figures"},
}

func countByWord(departments []Department, words ...string) (n uint32) {
	for _, d := range departments {
		if slices.Contains(words, d.plansWord()) {
			n++
		}
	}
	return n
}

func countPeersOnPlans(departments []Department) (n uint32) {
	for _, d := range departments {
		if rows := d.Page.GetRows(); len(rows) > 0 && onlyPeersDecided(rows[0]) {
			n++
		}
	}
	return n
}

// Territory counts each department once, by its word on plans.
type Territory struct {
	Headline Text
	// Rest accounts for the departments that Headline does not count. It may be empty.
	Rest string
	// Unstated tells apart the departments whose role cannot be told. It may be empty.
	Unstated string
	// Counts has an entry for each role, and then one for the departments whose role cannot be told.
	Counts []RoleCount
	// Here and Survey are the headings of the counts. SurveyNote says how the two differ.
	Here, Survey, SurveyNote string
}

// RoleCount is the number of departments with one role on plans, beside the answers of the national survey.
type RoleCount struct {
	Word string
	Here uint32
	// Survey is a count with its share, such as "4 (7%)", or a dash.
	Survey string
}

// Territory words the top of a territory's first page.
func (w Writer) Territory(departments []Department) Territory {
	all := uint32(len(departments))
	territory := Territory{Here: w.say("page/region-here", "n", all), SurveyNote: w.say("page/region-survey-note")}
	subject, on := w.subject(), w.say("page/region-on-plans")

	unstated := all
	var rest []string
	for _, role := range statedRoles {
		count := RoleCount{Here: countByWord(departments, role.word)}
		count.Word, _ = w.Word(role.word)
		published, _ := survey2025.Published("role", role.word)
		count.Survey = fmt.Sprintf("%d (%.0f%%)", published.N, math.Round(100*float64(published.N)/float64(published.Base)))
		territory.Counts, territory.Survey = append(territory.Counts, count), w.say("page/region-survey", "n", published.Base)

		switch {
		case count.Here == 0:
		case territory.Headline == nil:
			predicate := w.say(predicateKeys[role.word], "on", on)
			territory.Headline = emphasized(capitalized(subject + " *" + predicate + " " + w.among(count.Here, all) + "*."))
		default:
			rest = append(rest, w.say(role.alsoKey, "n", count.Here))
		}
		unstated -= count.Here
	}

	territory.Counts = append(territory.Counts, RoleCount{Word: w.say("page/region-cannot-tell"), Here: unstated, Survey: "–"})
	if territory.Headline == nil {
		territory.Headline = emphasized(w.say("page/region-says-cannot-tell", "who", subject, "on", on))
	} else {
		rest = append(rest, w.count("page/region-also-cannot-tell", unstated))
	}

	rest = append(rest, w.count("page/region-also-peers", countPeersOnPlans(departments)))
	territory.Rest, territory.Unstated = join(" ", rest...), w.unstated(departments)
	return territory
}

func (w Writer) among(n, all uint32) string {
	if all == 1 {
		return w.say("page/region-in-the-only")
	}
	return w.say("page/region-in-n", "n", n, "all", all)
}

func (w Writer) unstated(departments []Department) string {
	var parts []string
	for _, kind := range unstatedRoles {
		parts = append(parts, w.count(kind.key, countByWord(departments, kind.words...)))
	}
	if list := join(", ", parts...); list != "" {
		return w.say("page/region-cannot-tell") + ": " + list + "."
	}
	return ""
}

// TerritoryNotes says what the rows of a territory's departments assume and leave out.
func (w Writer) TerritoryNotes(departments []Department) string {
	var assumed, unknown uint32
	var withheld, partialFiles string
	for _, d := range departments {
		assumed, unknown = assumed+d.Page.GetMatterAssumed(), unknown+d.Page.GetMatterUnknown()
		if d.Page.GetAnswersWithheld() {
			withheld = w.say("page/first-answers-withheld")
		}
		if d.Gap == NotInFile {
			partialFiles = w.say("page/region-files-have-years")
		}
	}
	return join(" ", partialFiles, w.count("page/region-assumed", assumed), w.count("page/region-unknown", unknown), withheld)
}
