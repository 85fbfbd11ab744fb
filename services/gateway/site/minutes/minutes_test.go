package minutes

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/internal/doctest"
	"tavolo/services/gateway/site/decisions"
	"tavolo/services/gateway/site/doc"
)

func demoInput(t *testing.T) Input {
	return Input{
		Workspace: "dsm-esempio", Department: "Salute mentale", Session: doctest.Session(t),
		Initiative: doctest.Initiative(t),
		Roles:      doctest.Roles(t),
	}
}

func TestMinutesMatchTheGoldenFile(t *testing.T) {
	t.Parallel()
	for _, lang := range doctest.Locales() {
		document := buildMinutes(lang, demoInput(t))
		doctest.Golden(t, "minutes."+string(lang)+".html.golden", doctest.HTML(t, lang, document))
		doctest.Golden(t, "minutes."+string(lang)+".md.golden", doctest.Markdown(t, document))
	}
}

func TestMinutesUseShortIDsForUnnamedPeople(t *testing.T) {
	t.Parallel()

	text := doctest.Markdown(t, buildMinutes("it", demoInput(t)))
	doctest.WantNoTexts(t, "page", text, "Bruno", "pseudonym-of")

	if !strings.Contains(text, "**u2** (Affermazione") || !strings.Contains(text, "Ada") {
		t.Error("the short id of u2 or the name of u1 is missing")
	}

	input := demoInput(t)
	input.Initiative.MinutesWithoutNames = true
	if strings.Contains(doctest.Markdown(t, buildMinutes("it", input)), "Ada") {
		t.Error("Ada is named although the group chose minutes without names")
	}
}

func TestMinutesOmitWordsWithoutConsent(t *testing.T) {
	t.Parallel()
	for _, lang := range doctest.Locales() {
		text := doctest.HTML(t, lang, buildMinutes(lang, demoInput(t)))
		if strings.Contains(text, "non devono comparire") || !strings.Contains(text, lang.Say("page/words-withheld")) {
			t.Errorf("%s: the words of somebody who refused are there, or nothing says that they are not", lang)
		}
	}
}

func TestInputIsEscapedInHTML(t *testing.T) {
	t.Parallel()
	input := demoInput(t)
	page, file := doctest.HTML(t, "it", buildMinutes("it", input)), doctest.Markdown(t, buildMinutes("it", input))
	if strings.Contains(page, "<b>mesi") || !strings.Contains(page, "&lt;b&gt;mesi") {
		t.Error("markup of a contribution is markup of the page")
	}
	if !strings.Contains(file, `\# Due \| tre \<b\>mesi\</b\>\`+"\n   "+`\- \*di\* prova \[qui\](<http://example.org>)`) {
		t.Error("signs of Markdown in a contribution are not escaped")
	}
}

// A right-to-left name with a directional override must not affect the page's own
// words. Input has its own element or line, or is isolated.
func TestRightToLeftNamesAreIsolated(t *testing.T) {
	t.Parallel()

	input := demoInput(t)
	const name, words = "סרה\u202e", "שלום."
	for _, p := range append(slices.Clone(input.Session.Seats), input.Initiative.Participants...) {
		p.Name, p.Consents = name, nil
	}

	input.Session.Session.Title, input.Initiative.Initiative.Title = words, words
	for _, i := range input.Session.Items {
		i.Title = words
		for _, c := range i.Contributions {
			c.Text = words
		}
		for _, d := range i.Decisions {
			d.Question, d.Proposal = words, words
		}
	}

	for _, lang := range doctest.Locales() {
		document := buildMinutes(lang, input)
		for form, page := range map[string]string{
			"HTML": doctest.HTML(t, lang, document), "Markdown": doctest.Markdown(t, document),
		} {
			found := 0
			for _, what := range []string{"סרה", "שלום"} {
				for rest := page; strings.Contains(rest, what); found++ {
					before, after, _ := strings.Cut(rest, what)
					apart := strings.HasSuffix(before, "\u2068") || strings.HasSuffix(before, `<span class="text">`) ||
						regexp.MustCompile(`(^|\n)[#> -]*$`).MatchString(before)
					if !apart {
						t.Errorf("%s, %s: …%q turns what is before it", lang, form, before[max(0, len(before)-60):]+what)
					}
					rest = after
				}
			}

			if found < 20 || strings.Contains(page, "\u202e") {
				t.Errorf("%s, %s: found %d times; a mark that turns: %v", lang, form, found, strings.Contains(page, "\u202e"))
			}
		}
	}
}

func TestMinutesOfAnOpenSessionSaySo(t *testing.T) {
	t.Parallel()
	input := demoInput(t)
	input.Session.Session.Phase = apiv1.SessionPhase_SESSION_PHASE_OPEN
	if !strings.Contains(doctest.HTML(t, "en", buildMinutes("en", input)), "these minutes grow") {
		t.Error("nothing says so")
	}
}

func TestHeadingLevelsIncreaseByOne(t *testing.T) {
	t.Parallel()

	page := doctest.HTML(t, "it", buildMinutes("it", demoInput(t)))
	last := 1
	for _, part := range strings.Split(page, "<h")[1:] {
		if part[0] < '1' || part[0] > '6' {
			continue
		}
		if level := int(part[0] - '0'); level > last+1 {
			t.Fatalf("h%d follows h%d", level, last)
		} else {
			last = level
		}
	}

	doctest.WantUniqueIDs(t, page)
}

// In a large session the page replaces tables of people by their size and a
// link. The full page and files contain all of them.
func TestMinutesShortenLargeTables(t *testing.T) {
	t.Parallel()

	input := demoInput(t)
	d := input.Session.Items[0].Decisions[0]
	for i := range 300 {
		who := fmt.Sprint("p-", i)
		input.Initiative.Participants = append(input.Initiative.Participants, &apiv1.ParticipantView{
			Participant: who, Name: fmt.Sprint("Persona ", i),
		})
		d.Electors = append(d.Electors, &eventv1.Elector{
			Participant: who, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true,
		})
	}

	for _, short := range []bool{false, true} {
		input.Short = short
		page := doctest.HTML(t, "it", buildMinutes("it", input))
		if listed := strings.Contains(page, "Persona 299"); listed == short {
			t.Errorf("short %v: somebody is there: %v", short, listed)
		}
		if way := strings.Contains(page, `href="?all&amp;lang=it#decision-`) &&
			strings.Contains(page, ">tutte le 3"); way != short {
			t.Errorf("short %v: the way to them: %v", short, way)
		}
	}
}

func TestMinutesApprovalCountsOnlyAttendees(t *testing.T) {
	t.Parallel()
	view := &apiv1.SessionView{
		Session: &apiv1.SessionSummary{Id: "i:s", Phase: apiv1.SessionPhase_SESSION_PHASE_CLOSED}, ApprovedBy: []string{"p1"},
		Seats: []*apiv1.ParticipantView{
			{Participant: "p1", Present: true}, {Participant: "p2"}, {Participant: "p3", Absent: true},
		},
	}

	var b strings.Builder
	if err := doc.Markdown(&b, buildMinutes("en", Input{Workspace: "w", Session: view})); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(b.String(), "1 of 2") {
		t.Error(b.String())
	}
}

func TestPagesContainNoTextKeys(t *testing.T) {
	t.Parallel()
	input := demoInput(t)
	decision := decisions.Input{
		Decision: input.Session.Items[0].Decisions[0], Initiative: input.Initiative, Roles: input.Roles[0].Roles,
		Me: "pseudonym-of-u1",
	}

	for _, lang := range doctest.Locales() {
		page := doctest.HTML(t, lang, buildMinutes(lang, input)) + doctest.HTML(t, lang, decisions.Decision(lang, decision))
		doctest.WantNoTexts(t, string(lang), page, "page/", "reason/", "flag/", "…", "{{", "UNSPECIFIED")
	}
}

func TestMinutesExplainARepeatedQuestion(t *testing.T) {
	t.Parallel()
	input := demoInput(t)
	input.Session.Items[0].Decisions[0].AskedAgain = &apiv1.AskedAgainView{
		Before: "Alle sei?", Removed: "sei?", Added: "due?",
	}
	doctest.WantTexts(t, "minutes", doctest.Markdown(t, buildMinutes("it", input)), "Il testo è cambiato", "sei?", "due?")
}
