package minutes

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/web/pages/decisions"
)

func demoInput(t *testing.T) Input {
	session := doctest.Session(t)
	session.MinutesFrame = &apiv1.MinutesFrame{Department: "Salute mentale"}
	return Input{Workspace: "dsm-esempio", Session: session, Initiative: doctest.Initiative(t), Roles: doctest.MembersRoles(t)}
}

// These are minutes that an earlier version approved, so the words of the sheet and its annex must not change.
func TestMinutesMatchTheGoldenFile(t *testing.T) {
	t.Parallel()
	for _, lang := range doctest.Locales() {
		doctest.Golden(t, "minutes."+string(lang)+".html.golden", doctest.HTML(t, lang, minutesPage(lang, demoInput(t), true)))
		doctest.Golden(t, "minutes."+string(lang)+".md.golden", doctest.Markdown(t, buildMinutes(lang, demoInput(t))))
	}
}

func TestMinutesNeverNumberUnnamedPeople(t *testing.T) {
	t.Parallel()

	text := doctest.Markdown(t, buildMinutes("it", demoInput(t)))
	doctest.WantNoTexts(t, "page", text, "Bruno", "pseudonym-of", "u2", "Partecipante ")
	doctest.WantTexts(t, "page", text, "**Una persona** (Affermazione", "Ada")

	input := demoInput(t)
	input.Initiative.MinutesWithoutNames = true
	doctest.WantNoTexts(t, "minutes without names", doctest.Markdown(t, buildMinutes("it", input)), "Ada")
}

func TestMinutesListApologiesGuestsAndShortStays(t *testing.T) {
	t.Parallel()

	at := timestamppb.New(time.Date(2027, time.March, 4, 15, 20, 0, 0, doc.Rome))
	seats := []*apiv1.ParticipantView{
		{Participant: "a", Name: "Ada", CameAt: at}, {Participant: "e", Name: "Enzo", LeftAt: at},
		{Participant: "f", Name: "Franca", Absent: true, Excused: true}, {Participant: "l", Name: "Luigi", Absent: true},
		{Participant: "unnamed", LeftAt: at},
	}
	guests := []*apiv1.ParticipantView{{Participant: "g", Name: "Elena Sarti", Guest: true}}
	input := Input{
		Session:    &apiv1.SessionView{Session: &apiv1.SessionSummary{OpenedAt: at}, Seats: seats, Guests: guests},
		Initiative: &apiv1.InitiativeView{Participants: seats, Guests: guests},
	}

	doctest.WantTexts(t, "minutes", doctest.Markdown(t, buildMinutesAlone("it", input)),
		"**Presenti**: Ada (dalle 15:20), Enzo (fino alle 15:20) e un'altra persona\n",
		"**Assenti**: Franca, che ha avvisato\n", "**Ospiti**: Elena Sarti\n")
}

func TestMinutesOmitWordsWithoutConsent(t *testing.T) {
	t.Parallel()
	for _, lang := range doctest.Locales() {
		text := doctest.HTML(t, lang, buildMinutes(lang, demoInput(t)))
		doctest.WantTexts(t, string(lang), text, lang.Say("page/words-not-reported"))
		doctest.WantNoTexts(t, string(lang), text, "non devono comparire")
	}
}

func TestInputIsEscapedInHTML(t *testing.T) {
	t.Parallel()
	input := demoInput(t)
	page, file := doctest.HTML(t, "it", buildMinutes("it", input)), doctest.Markdown(t, buildMinutes("it", input))
	doctest.WantTexts(t, "page", page, "&lt;b&gt;mesi")
	doctest.WantNoTexts(t, "page", page, "<b>mesi")
	doctest.WantTexts(
		t, "file", file, `\# Due \| tre \<b\>mesi\</b\>\`+"\n   "+`\- \*di\* prova \[qui\](<http://example.org>)`,
	)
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
		for format, page := range map[string]string{
			"HTML": doctest.HTML(t, lang, document), "Markdown": doctest.Markdown(t, document),
		} {
			found := 0
			for _, word := range []string{"סרה", "שלום"} {
				for rest := page; strings.Contains(rest, word); found++ {
					before, after, _ := strings.Cut(rest, word)
					apart := strings.HasSuffix(before, "\u2068") ||
						regexp.MustCompile(`<span class="text">(<strong>)?$|(^|\n)[#> *-]*$`).MatchString(before)
					if !apart {
						t.Errorf("%s, %s: got …%q, want its last word isolated", lang, format, before[max(0, len(before)-60):]+word)
					}
					rest = after
				}
			}

			doctest.WantNoTexts(t, format, page, "\u202e")
			if found < 20 {
				t.Errorf("%s, %s: found the words %d times, want at least 20", lang, format, found)
			}
		}
	}
}

func TestMinutesOfAnOpenSessionSaySo(t *testing.T) {
	t.Parallel()
	input := demoInput(t)
	input.Session.Session.Phase = apiv1.SessionPhase_SESSION_PHASE_OPEN
	doctest.WantTexts(t, "minutes", doctest.HTML(t, "en", buildMinutes("en", input)), "is still going on")
}

func TestMinutesStateOnlyKnownTimes(t *testing.T) {
	t.Parallel()
	noon := time.Date(2025, time.January, 15, 12, 0, 0, 0, doc.Rome)

	for _, c := range []struct {
		wholeDay bool
		lasted   time.Duration
		want     []string
	}{
		{wholeDay: true},
		{wholeDay: true, lasted: 24 * time.Hour},
		{want: []string{"12:00"}},
		{lasted: time.Hour, want: []string{"12:00", "13:00"}},
	} {
		input := demoInput(t)
		session := input.Session.Session
		session.OpenedAt, session.ClosedAt = timestamppb.New(noon), timestamppb.New(noon.Add(c.lasted))
		session.WholeDay = c.wholeDay

		html := doctest.HTML(t, "en", buildMinutes("en", input))
		when := regexp.MustCompile(`15 January 2025[^<]*`).FindAllString(html, -1)
		got := regexp.MustCompile(`\d\d:\d\d`).FindAllString(strings.Join(when, " "), -1)
		if len(when) == 0 || !slices.Equal(got, c.want) {
			t.Errorf("whole day %t, lasting %v: got %q, want the day with the times %q", c.wholeDay, c.lasted, when, c.want)
		}
	}
}

func TestHeadingLevelsIncreaseByOne(t *testing.T) {
	t.Parallel()

	page := doctest.HTML(t, "it", minutesPage("it", demoInput(t), true))
	last := 1
	for _, part := range strings.Split(page, "<h")[1:] {
		if part[0] < '1' || part[0] > '6' {
			continue
		}
		level := int(part[0] - '0')
		if level > last+1 {
			t.Fatalf("got h%d after h%d, want at most h%d", level, last, last+1)
		}
		last = level
	}

	doctest.WantUniqueIDs(t, page)
}

// In a large session the page replaces tables of people by their size and a
// link. The full page and files contain all of them.
func TestMinutesShortenLargeTables(t *testing.T) {
	t.Parallel()

	input := demoInput(t)
	decision := input.Session.Items[0].Decisions[0]
	for i := range 300 {
		who := fmt.Sprint("p-", i)
		input.Initiative.Participants = append(input.Initiative.Participants, &apiv1.ParticipantView{
			Participant: who, Name: fmt.Sprint("Persona ", i),
		})
		decision.Electors = append(decision.Electors, &eventv1.Elector{
			Participant: who, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true,
		})
	}

	for _, short := range []bool{false, true} {
		input.ShortenTables = short
		page := doctest.HTML(t, "it", buildAnnex("it", input))
		hasLink := strings.Contains(page, `href="?all&amp;lang=it#decision-`) && strings.Contains(page, ">tutte le 3")
		doctest.Want(t, "the page lists all people", strings.Contains(page, "Persona 299"), !short)
		doctest.Want(t, "the page links to them", hasLink, short)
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

	doctest.WantTexts(
		t, "minutes", doctest.Markdown(t, buildMinutes("en", Input{Workspace: "w", Session: view})), "1 of 2",
	)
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

func TestWhomToTell_NamesOnlyAWriterWhoConsents(t *testing.T) {
	t.Parallel()

	for writer, want := range map[string]string{
		"pseudonym-of-u1": "Tell Ada, who wrote these minutes",
		"pseudonym-of-u2": "Tell the facilitator",
	} {
		input := demoInput(t)
		input.Notes = &apiv1.NotesView{WrittenBy: []string{writer}}
		for _, seat := range input.Session.Seats {
			seat.Offices = nil
		}

		doctest.WantTexts(t, writer, newBuilder("en", input).whomToTell(), want)
	}
}

func TestAnnexDoesNotTellUnnamedPeopleByTheirPlace(t *testing.T) {
	t.Parallel()

	input := demoInput(t)
	input.Initiative.MinutesWithoutNames = true
	want := doctest.Markdown(t, buildAnnex("it", input))

	slices.Reverse(input.Session.Seats)
	slices.Reverse(input.Session.Talk)
	for _, item := range input.Session.Items {
		for _, decision := range item.Decisions {
			slices.Reverse(decision.Electors)
		}
	}
	doctest.Want(t, "the annex of people in another order", doctest.Markdown(t, buildAnnex("it", input)), want)
}
