package decisions

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/peopletable"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/web/pages/people"
)

// showPersonProof proves one mark of the tab People, for the number in the parameter "person".
func showPersonProof(r *site.Request, input Input, period *apiv1.EvidencePeriod) error {
	parts, err := people.LoadParts(r, input.Decision.Id, period)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(parts, func(p people.Part) bool { return doc.Itoa(p.Person.Number) == r.URL.Query().Get("person") })
	if i < 0 {
		return decider.Refuse("gateway/not-found")
	}

	explain := func(who string) (*apiv1.WhyResponse, error) {
		return rpc.Why.Call(r.Context(), r.API, &apiv1.WhyRequest{
			Workspace: input.Workspace, Decision: input.Decision.Id, Who: who,
			AsOf: period.AsOf, KnownAt: period.KnownAt,
		})
	}

	// Only being heard rests on entries of the person. All other marks rest on those of the whole decision.
	who := period.Who
	if parts[i].Mark.Kind == peopletable.Consultative {
		who = parts[i].Person.Participant
	}
	explanation, err := explain(who)
	if decider.CodeOf(err) == "role/not-judged" { // the person took part under a pseudonym that was merged later
		explanation, err = explain(period.Who)
	}
	if err != nil {
		return err
	}

	return showAsOf(r, personProofPage(r.Locale(), input, parts[i], explanation.Proof), period)
}

func personProofPage(loc doc.Locale, input Input, part people.Part, proof []*apiv1.Proof) doc.Document {
	b := newBuilder(loc, input)
	for _, commit := range proof {
		commit.Events = slices.DeleteFunc(commit.Events, func(event string) bool { return event == "ballot_cast" })
		commit.Ballots = nil
	}
	entries := b.evidenceLines(slices.DeleteFunc(proof, func(commit *apiv1.Proof) bool { return len(commit.Events) == 0 }))
	switch part.Mark.Kind {
	case peopletable.Decisive, peopletable.Consultative:
		entries = append(entries, loc.Plain("page/marks-proof-took-part"))
	case peopletable.LeftOut, peopletable.DidNotVote:
		if !peopletable.WasOnlyTold(b.Decision.Summary) {
			entries = append(entries, loc.Plain("page/marks-proof-present"))
		}
	case peopletable.Absent:
		entries = append(entries, loc.Plain("page/marks-proof-absent"))
	}

	page := doc.Document{Title: doc.Plain(loc.Say("page/marks-proof") + ": " + part.Name)}
	page.Add(doc.Paragraph(doc.UserText(feedv1.Wording(b.Decision))))
	page.Add(input.ForEvaluators...)
	page.Add(
		doc.Block{Para: &doc.Para{Line: part.Word, Class: "lead"}}, doc.Paragraph(doc.Plain(part.Reason.String())),
		loc.Section("rule", "page/marks-proof-rule", b.Charter()),
		loc.Section("entries", "page/marks-proof-entries", loc.BulletsOr(entries, "page/why-no-proof")),
	)
	return page
}

func showAsOf(r *site.Request, page doc.Document, period *apiv1.EvidencePeriod) error {
	if then := cmp.Or(period.AsOf, period.KnownAt); then != nil {
		page.Blocks = slices.Insert(page.Blocks, 0, r.Locale().Notice("page/why-as-of", "when", r.Locale().Moment(then)))
	}
	return r.Show(http.StatusOK, page)
}

// evidenceLines describes the event log commits that determined someone's role in a decision. Each line has the time
// and the events of one commit. Consecutive identical lines are listed once.
func (b Builder) evidenceLines(commits []*apiv1.Proof) (lines []doc.Line) {
	var previousText string
	for _, commit := range commits {
		var descriptions []string
		for _, eventName := range commit.Events {
			if catalogue.Pages.Has("event/" + eventName) {
				descriptions = append(descriptions, b.Say("event/"+eventName))
			}
		}
		for _, ballotOrigin := range commit.Ballots {
			descriptions = append(descriptions, b.Label(ballotOrigin))
		}

		if summary := b.evidenceWithoutVote(commit); summary != nil {
			descriptions = summary
		}

		text := b.statedTime(commit.OccurredAt) + ": " + strings.Join(descriptions, "; ")
		if commit.RecordedAt.AsTime().Sub(commit.OccurredAt.AsTime()) > time.Hour { // imported minutes or a correction
			text += " (" + b.Say("page/why-recorded", "when", b.Moment(commit.RecordedAt)) + ")"
		}
		if text != previousText {
			lines = append(lines, doc.Plain(text))
			previousText = text
		}
	}

	return lines
}
