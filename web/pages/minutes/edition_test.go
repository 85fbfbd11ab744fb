package minutes

import (
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/edition"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// meetingInEdition is held on the first of a month. It approves earlier minutes, ends a task, and asks another body.
func meetingInEdition(t *testing.T, number uint32) Input {
	input := demoInput(t)
	view, at := input.Session, time.Date(2027, time.March, 1, 15, 0, 0, 0, doc.Rome)
	view.MinutesFrame.Edition, view.MinutesFrame.RolesAsOnPages = number, true
	view.Session.OpenedAt, view.Session.ClosedAt = timestamppb.New(at), timestamppb.New(at.Add(time.Hour))
	view.Session.Untitled, view.Session.Title = true, "Incontro del 1° marzo"
	view.PreviousMinutes = &apiv1.SessionSummary{
		OpenedAt: timestamppb.New(at.AddDate(0, -1, 7)),
		Approval: &apiv1.MinutesView{ApprovedIn: view.Session.Id, ApprovedAt: view.Session.OpenedAt},
	}

	excused := &apiv1.ParticipantView{Participant: "f", Name: "Franca", Absent: true, Excused: true}
	writer := &apiv1.ParticipantView{Participant: "m", Name: "Marta"}
	view.Seats = append(view.Seats, excused, writer)
	input.Initiative.Participants = append(input.Initiative.Participants, excused, writer)
	input.Notes = &apiv1.NotesView{WrittenBy: []string{"m"}}
	view.OpenPoints = []*apiv1.OpenPoint{{
		Task:  &apiv1.TaskView{Number: 90, Text: "Prenotare", Participant: "f"},
		Steps: []*apiv1.ReportedStep{{Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_DONE, RecordedBy: "m"}},
	}}

	view.Items[0].Decisions[0].Charter.ToOtherBody = true
	return input
}

func TestMinutes_HaveTheWordsOfTheirEdition(t *testing.T) {
	t.Parallel()

	former := doctest.Markdown(t, buildMinutes("it", meetingInEdition(t, edition.Original)))
	formal := doctest.Markdown(t, buildMinutes("it", meetingInEdition(t, edition.Formal)))
	for before, after := range map[string]string{
		"Verbale del 1 marzo":                           "Verbale del 1° marzo",
		"**Votato: sì**":                                "**Approvata**:",
		", contro ":                                     ", contrari ",
		"**Ha scritto**: Marta":                         "**Verbalizza**: Marta",
		"**Assenti**: Franca, che ha avvisato":          "**Assenti giustificati**: Franca\n",
		"Approvazione del verbale dell'8 febbraio 2027": "Il verbale dell'8 febbraio 2027 è approvato.",
		"Prenotare. Franca. Lo ha scritto Marta.":       "Prenotare. Franca.\n",
		"dove non si sa che cosa riguarda":              "in 1 decisione su richieste ad altri enti",
	} {
		doctest.WantTexts(t, "former minutes", former, before)
		doctest.WantNoTexts(t, "former minutes", former, after)
		doctest.WantTexts(t, "formal minutes", formal, after)
		doctest.WantNoTexts(t, "formal minutes", formal, before)
	}

	annex := buildAnnex("it", meetingInEdition(t, edition.Original))
	doctest.Want(t, "title of the former annex", doc.PlainText(annex.Title), "Allegato: Incontro del 1 marzo")
}

func TestMinutes_CallAVotedRequestARequest(t *testing.T) {
	t.Parallel()

	input := meetingInEdition(t, edition.Formal)
	input.Session.Items[0].Decisions[0].Summary = &feedv1.Summary{Kind: "request", Label: "unsent", Request: &feedv1.RequestSummary{}}
	doctest.WantTexts(t, "minutes", doctest.Markdown(t, buildMinutesAlone("it", input)),
		"**Richiesta**:\n  - **Aprire il sabato", "Approvata dal gruppo. Favorevoli 6, contrari 1, astenuti 1. Destinatario: la direzione.")
}

// Once this edition is released, other words need a new one.
func TestFormalMinutesMatchTheGoldenFile(t *testing.T) {
	t.Parallel()

	for _, lang := range doctest.Locales() {
		minutes := buildMinutes(lang, meetingInEdition(t, edition.Formal))
		doctest.Golden(t, "formal."+string(lang)+".md.golden", doctest.Markdown(t, minutes))
	}
}

func TestInvitation_NumbersItemsAsTheMinutesDo(t *testing.T) {
	t.Parallel()

	input := meetingInEdition(t, edition.Current)
	text := doctest.Markdown(t, invitation("it", input).document())
	before, _, found := strings.Cut(text, doc.PlainText(itemTitle(0, input.Session.Items[0])))
	doctest.Want(t, "the first item has the number 1", found, true)
	doctest.WantTexts(t, "invitation above the items", before, "il verbale dell'8 febbraio 2027")
}

func TestMinutes_ListOnlyItemsAsUnfinished(t *testing.T) {
	t.Parallel()

	outlook := func(number uint32) string {
		input := meetingInEdition(t, number)
		input.Session.Items[0].Decisions[0].Summary = &feedv1.Summary{Kind: "request", Label: "waiting", Request: &feedv1.RequestSummary{}}
		input.Session.Items = append(input.Session.Items, &apiv1.ItemView{Id: "gita", Title: "La gita", Unfinished: true})
		text := doctest.Markdown(t, buildMinutesAlone("it", input))
		return text[strings.LastIndex(text, "## "):]
	}

	doctest.WantTexts(t, "formal minutes", outlook(edition.Formal), "**Resta aperto**", "Richiesta: Aprire il Centro")
	doctest.WantTexts(t, "new minutes", outlook(edition.Current), "**Punti non conclusi**: La gita")
	doctest.WantNoTexts(t, "new minutes", outlook(edition.Current), "Resta aperto", "Aprire il Centro")
}

func TestMinutes_CallADayTheTasksUnlessApprovedEarlier(t *testing.T) {
	t.Parallel()

	for number, want := range map[uint32]string{
		edition.Formal:  "Da attuare entro il 15 dicembre 2027.",
		edition.Current: "C'è un impegno da svolgere entro il 15 dicembre 2027.",
	} {
		input := meetingInEdition(t, number)
		input.Session.Items[0].Decisions[0].Summary = &feedv1.Summary{Kind: "decision", Label: "decided", Due: "2027-12-15", DueOfTask: true}
		doctest.WantTexts(t, "minutes", doctest.Markdown(t, buildMinutesAlone("it", input)), want)
	}
}

func TestAnnex_HeadsADecisionAsItsEditionDoes(t *testing.T) {
	t.Parallel()

	for number, want := range map[uint32]string{edition.WithOwnDeadlines: "Approviamo?", edition.Current: "Apriamo alle nove"} {
		input := meetingInEdition(t, number)
		view := input.Session.Items[0].Decisions[0]
		view.Question, view.Proposal, view.AmendedInRound = "Approviamo?", "Apriamo alle nove", false
		view.Summary.Wording, view.Summary.Amended, view.Summary.Kind = view.Proposal, true, "decision"

		doctest.WantTexts(t, "annex", doctest.Markdown(t, buildAnnex("it", input)),
			"Decisione: "+want, view.Question, view.Proposal)
	}
}

func TestMinutes_SayThatAVoteOnPhonesWasSecret(t *testing.T) {
	t.Parallel()

	minutes := func(number uint32) string {
		input := demoInput(t)
		input.Session.MinutesFrame.Edition = number
		vote := input.Session.Items[0].Decisions[0]
		vote.Charter.Boxed, vote.Ballots, vote.Tally = true, nil, nil
		vote.Box = &apiv1.BoxView{Telling: eventv1.Telling_TELLING_OUTCOME}
		return doctest.Markdown(t, buildMinutes("it", input))
	}

	const note = "Votazione a scrutinio segreto. Si dice solo il risultato, senza numeri."
	doctest.WantTexts(t, "minutes", minutes(edition.AsSaid), note)
	doctest.WantNoTexts(t, "minutes that 1.8.0 approved", minutes(edition.WithOwnDeadlines), "Votazione a scrutinio segreto.")
}
