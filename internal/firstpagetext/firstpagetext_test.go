package firstpagetext

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	now     = time.Date(2026, 12, 27, 12, 0, 0, 0, time.UTC)
	english = Writer{Language: "en", Now: now, Groups: map[string]string{"council": "Council"}}
)

func pageWith(plans, service, group string) *apiv1.FirstPage {
	return &apiv1.FirstPage{Rows: []*apiv1.MatterRow{
		{Matter: eventv1.Matter_MATTER_PLANS, Word: plans}, {Matter: eventv1.Matter_MATTER_SERVICE, Word: service},
		{Matter: eventv1.Matter_MATTER_GROUP, Word: group},
	}}
}

func marked(text Text) (s string) {
	for _, span := range text {
		if span.Strong {
			span.Text = "*" + span.Text + "*"
		}
		s += span.Text
	}
	return s
}

func TestHeadlineSaysPlansFirst(t *testing.T) {
	for rows, want := range map[[3]string]string{
		{"consultative", "consultative", "decisive"}: "Le persone che usano i servizi *hanno dato pareri sui piani del " +
			"dipartimento* e sui servizi, e hanno deciso con gli altri sulle attività del gruppo.",
		{"decisive", "decisive", "decisive"}: "Le persone che usano i servizi *hanno deciso con gli altri sui piani del " +
			"dipartimento*, sui servizi e sulle attività del gruppo.",
		{"not_confirmed", "nothing", "not_confirmed"}: "Lo dice solo chi scrive il verbale. Dice che le persone che usano i " +
			"servizi hanno deciso sui piani del dipartimento e sulle attività del gruppo. Loro non l'hanno confermato.",
		{"nothing", "too_few", "decisive"}: "*Sui piani del dipartimento non è registrata nessuna decisione.* Le persone che " +
			"usano i servizi hanno deciso con gli altri sulle attività del gruppo.",
		{"none", "questioned", "not_confirmed"}: "Le persone che usano i servizi *per lo più non hanno avuto voce sui piani " +
			"del dipartimento*. Quello che il verbale dice sui servizi è messo in dubbio. Solo chi scrive il verbale dice che " +
			"loro hanno deciso sulle attività del gruppo.",
		{"nothing", "nothing", "nothing"}: "Non è registrata nessuna decisione.",
	} {
		headline := Writer{Language: "it"}.Headline(pageWith(rows[0], rows[1], rows[2]))
		if got := join(" ", headline.Warning, marked(headline.Text)); got != want {
			t.Errorf("Headline(%v) = %q, want %q", rows, got, want)
		}
	}
}

func TestEveryCombinationOfWordsHasAHeadline(t *testing.T) {
	codes := slices.Sorted(maps.Keys(words))
	for _, lang := range catalogue.Languages() {
		w := Writer{Language: lang}
		for i := 1; i <= len(codes)*len(codes)*len(codes); i++ {
			page := pageWith(codes[i%len(codes)], codes[i/len(codes)%len(codes)], codes[i/len(codes)/len(codes)%len(codes)])
			got := w.Headline(page).String()
			if !strings.HasSuffix(got, ".") || strings.ContainsAny(got, "*…/") {
				t.Fatalf("Headline(%v) in %s = %q, want whole sentences", page.Rows, lang, got)
			}
			for _, row := range page.Rows {
				on := w.say(onMatterKeys[row.Matter])
				if unknownKeys[row.Word] == "" && strings.Count(strings.ToLower(got), on) != 1 {
					t.Fatalf("Headline(%v) in %s = %q, want %q once", page.Rows, lang, got, on)
				}
			}
		}
	}
}

func TestRowTellsWhoVouchesOnlyIfTheReaderMayKnow(t *testing.T) {
	row := &apiv1.MatterRow{Matter: eventv1.Matter_MATTER_PLANS, Word: "consultative", Decisions: 12, Parts: []*apiv1.RowPart{
		{Kind: "consultative", Decisions: 9, Confirmed: proto.Uint32(7)}, {Kind: "none", Decisions: 3},
	}}
	if got := english.Row(row).Confirmed; got != "7 confirmed by them" {
		t.Errorf("Row for an evaluator says %q, want the 7 confirmed ones", got)
	}

	row.Parts[0].Confirmed = nil
	if got := english.Row(row).Confirmed + english.Confirmed(&apiv1.FirstPage{Rows: []*apiv1.MatterRow{row}}); got != "" {
		t.Errorf("a member reads %q, want nothing about confirmations", got)
	}

	row.Word = "withheld"
	if got := english.Row(row); len(got.Counts) > 0 {
		t.Errorf("withheld Row = %+v, want no counts", got)
	}
}

func TestQuotesAreShortenedAndDated(t *testing.T) {
	w := english
	w.MaxQuote = 10
	got := w.Quote(&apiv1.Quote{Wording: "Open *the*\nkitchen", At: timestamppb.New(now.AddDate(-1, 0, 0))})
	if want := (Quote{Text: "“Open *the…”", Day: "27 Dec 2025", Outcome: "outcome not known"}); got != want {
		t.Errorf("Quote = %+v, want %+v", got, want)
	}
}

func TestAnswersSayNothingAboutZero(t *testing.T) {
	page := &apiv1.FirstPage{Requests: &apiv1.RequestCounts{}, Proposals: &apiv1.UsersProposals{}}
	if a := english.Answers(page); !a.IsEmpty() || english.Proposals(page)+english.Notes(page) != "" {
		t.Errorf("an empty page has the answers %+v, or proposals or notes; want nothing", a)
	}

	page.Requests = &apiv1.RequestCounts{Sent: 4, Yes: 2, No: 1, Waiting: 1, Done: 1}
	page.LongestWaits = []*apiv1.Quote{{Wording: "A night line", At: timestamppb.New(now.AddDate(0, -9, 0))}}
	want := Answers{
		Stages:  []Stage{{4, "opinions and requests", ""}, {3, "answers", "2 yes, 1 no"}, {1, "thing done", "1 still to do"}},
		Waiting: "1 is still waiting for an answer",
		Waits:   []Wait{{Quote{Text: "“A night line”", Day: "27 Mar", Outcome: "outcome not known"}, "For 9 months"}},
	}
	if d := cmp.Diff(want, english.Answers(page)); d != "" {
		t.Errorf("Answers (-want +got):\n%s", d)
	}
}

func TestAWaitFromBeforeThePeriodIsNotAmongItsCount(t *testing.T) {
	writer := english
	writer.From = now.AddDate(-1, 0, 0)
	page := &apiv1.FirstPage{
		Requests:     &apiv1.RequestCounts{Sent: 4, Waiting: 4},
		LongestWaits: []*apiv1.Quote{{Wording: "A night line", At: timestamppb.New(now.AddDate(0, -22, 0))}},
	}

	answers := writer.Answers(page)
	got := []string{answers.Rest, answers.Waiting, writer.Department(Department{Page: page}).Waits}
	want := []string{
		"4 are still waiting for an answer.", "The longest waits, also from before this period",
		"4 waiting, and an earlier one for 22 months",
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
}

func TestVisitNamesTheEvaluatorAndStressesContradictions(t *testing.T) {
	got := marked(english.Visit(&apiv1.VisitView{
		Initiative: "council", Day: "2026-11-05", Asked: proto.Uint32(4), Evaluator: "Paola", Organisation: "Region",
		RightGivenBy: "Rita", Confirmed: []eventv1.Matter{eventv1.Matter_MATTER_GROUP},
		Denied: []eventv1.Matter{eventv1.Matter_MATTER_PLANS},
	}))
	want := "*Visit of 5 November 2026.* Paola (Region) asked 4 service users of “Council”. They confirm the record on " +
		"the group's activities. *They say that the record is wrong on the department's plans.* Rita gave the right to evaluate."
	if got != want {
		t.Errorf("Visit = %q, want %q", got, want)
	}
}

func TestEveryStepNamesItsDecisionOrGroup(t *testing.T) {
	for code := range stepKeys {
		for _, quote := range []*apiv1.Quote{nil, {Wording: "A night line", At: timestamppb.New(now)}} {
			page := &apiv1.FirstPage{NextSteps: []*apiv1.NextStep{{Code: code, Initiative: "council", Decision: quote}}}
			step := english.Steps(page)[0]
			got := step.Action + ". " + step.Reason
			if strings.Contains(got, "…") || !strings.Contains(got, "Council") && !strings.Contains(got, "A night line") {
				t.Errorf("step %s = %q, want it to name the decision or the group", code, got)
			}
		}
	}
}

func TestWaitingAnswersAreNoRefusalToConfirm(t *testing.T) {
	page := pageWith("not_confirmed", "not_confirmed", "decisive")
	for _, row := range page.Rows {
		row.AnswersDue = &apiv1.AnswersDue{Day: "2027-01-01"}
	}

	headline := english.Headline(page)
	want := "Any answers from members' own phones on the department's plans and on the services will count from 1 January 2027."
	if headline.AnswersDue != want || strings.Contains(headline.String(), "have not confirmed") {
		t.Errorf("headline = %s %s; want it to end in %q, and deny no confirmation", headline, headline.AnswersDue, want)
	}
	if notes := english.Notes(page); !strings.Contains(notes, "on the group's activities will count") {
		t.Errorf("notes = %q, want the day for the confirmed row", notes)
	}
}
