package requestanswers

import (
	"cmp"
	"embed"
	"io"
	"slices"
	"strings"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/requeststage"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/site/forms"
)

// This file builds the page on which the management answers.

type answerPage struct {
	Kind, Title   string
	Blocks, After []doc.Block
	// Problem says what became of a form that failed, and Problems why.
	Problem  string
	Problems []doc.Link
	// Recorded lists what the last form has recorded. StillWaiting and Again follow it if the form was recorded whole.
	Recorded     []doc.Row
	StillWaiting []requestFields
	Again        string

	// Written are the requests that no longer wait for the management, which can correct how they ended.
	Waiting, Written []requestFields
	// Command is the form's id, from which each command's id is derived.
	Command, Effect, Button string
}

// requestFields is a request with its part of the form.
type requestFields struct {
	entry
	Key, Wording, Explanation, About, Deadline, Href, Problem string
	// Reworded quotes the reader's letter, if that has other words.
	Reworded string
	Status   *doc.Status
	Choices  []forms.Option
	TakesDay bool
	// AsksArrival is true if the group wrote down that it handed the request over. ArrivedOnlyNow contradicts that.
	AsksArrival, ArrivedOnlyNow bool
	// Mistake is the label of the tick that takes the answer back, or "". WasMistake is that tick.
	Mistake    string
	WasMistake bool
	// Fold is the title under which the choices are folded away, or "".
	Fold string
}

//go:embed answer.html
var templates embed.FS

var answerTemplate = doc.NewTemplate(templates, "answer.html")

// Render writes the page.
func (p answerPage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, answerTemplate, doc.Titled(p.Kind, p.Title), p)
}

// buildAnswerPage shows the entries of a form that failed: the recorded ones as a list, the others in their fields.
func buildAnswerPage(loc doc.Locale, box inbox, formID string, entries []*entry) answerPage {
	page := answerPage{Command: formID, Effect: loc.Say("page/confirm-effect"), Button: loc.Say("page/confirm-send")}
	if box.link != "" {
		page.Effect = loc.Say("page/confirm-effect-link")
	}

	canAnswer := box.isAddressee || box.facilitates && box.group.GetInitiative().GetEndedAt() == nil
	if canAnswer {
		for _, request := range box.requests {
			page.addFields(loc, box, request, entries)
		}
	}
	for _, answer := range entries {
		page.addOutcomeOfEntry(loc, box.find(answer.Decision), answer)
	}

	if box.decision != nil {
		page.describeOne(loc, box)
		return page
	}

	page.Kind, page.Title = groupLabel(box), loc.Say("page/confirm-none-waits")
	if count := len(page.Waiting); count > 0 {
		page.Title = loc.Say("page/confirm-waits", "n", count)
	}
	if len(page.Waiting) > 1 {
		page.Blocks, page.Button = append(page.Blocks, loc.Paragraph("page/confirm-only-some")), loc.Say("page/confirm-send-all")
	}
	return page
}

// groupLabel is empty for members, whose header names the group.
func groupLabel(box inbox) string {
	if box.link == "" {
		return ""
	}
	return box.group.GetInitiative().GetTitle()
}

func (p *answerPage) addFields(loc doc.Locale, box inbox, request *apiv1.ListedOutcome, entries []*entry) {
	var answer, arrival, mistake entry
	for _, sent := range entries {
		if sent.Decision == request.Id && sent.Choice == choiceArrived {
			arrival = *sent
		} else if sent.Decision == request.Id && sent.Choice == choiceMistake {
			mistake = *sent
		} else if sent.Decision == request.Id {
			answer = *sent
		}
	}
	if answer.recorded {
		return
	}

	summary, words := request.Summary, box.words(loc, request)
	fields := requestFields{
		entry: answer, Key: fieldKey(request.Id), Wording: wording(loc, summary),
		Problem: cmp.Or(answer.problem, arrival.problem, mistake.problem),
		Choices: answerChoices(loc, summary, answer.Choice), TakesDay: !isLegalityCheck(summary),
		AsksArrival: requeststage.HasWrittenSending(summary) && !arrival.recorded, ArrivedOnlyNow: arrival.Choice != "",
	}
	if summary.Kind == string(decision.KindRequest) && !summary.Request.GetOpenQuestion() {
		words.Whose = "" // the usual case needs no word
	}
	if box.decision == nil {
		fields.About, fields.Href = words.SentencesIn(string(loc)), box.address(request.Id)
		fields.Explanation, fields.Deadline = request.Explanation, deadline(loc, summary, box.now)
	} else {
		fields.Wording = loc.Say("page/confirm-question")
	}

	if request.WordingInLetter != "" {
		fields.Reworded = loc.Say("page/confirm-reworded", "request", usertext.Isolate(request.WordingInLetter))
	}
	if answer.isOutdated(request) { // the choice was made about other words
		fields.Choice, fields.Choices = "", answerChoices(loc, summary, "")
	}

	fields.After, fields.Read = request.Request.GetAnswerSequence(), request.Request.GetWordingSequence()
	hasReply := summary.Request.GetAnswer() != "" || summary.Request.GetPassedOnAt() != nil
	switch {
	case requeststage.Of(summary) == followup.CalledOff && !hasReply && box.decision == nil: // her letter still asks for it
		p.Blocks = append(p.Blocks, doc.Notice(loc.Say("page/confirm-called-off", "request", usertext.Isolate(fields.Wording))))
		return
	case !requeststage.TakesAnswer(summary):
		return
	case requeststage.IsWaiting(summary), !hasReply && box.decision != nil:
		p.Waiting = append(p.Waiting, fields)
		return
	case !hasReply:
		fields.Fold = loc.Say("page/confirm-anyway")
	case box.link != "" && request.Request.GetClosedToLinks():
		fields.Choices, fields.About = nil, fields.About+" "+loc.Say("page/confirm-signed-in")
	case summary.Request.WrittenDown:
		fields.Fold, fields.Mistake = loc.Say("page/confirm-correct"), loc.Say("page/confirm-never-said")
	default:
		fields.Fold, fields.Mistake = loc.Say("page/confirm-correct"), loc.Say("page/confirm-take-back")
	}

	// After an answer that she has not read, the tick must not take that one back.
	fields.WasMistake = mistake.Choice != "" && !mistake.recorded && mistake.After == fields.After
	fields.Wording, fields.Status = wording(loc, summary), loc.Outcome(summary)
	p.Written = append(p.Written, fields)
}

// addOutcomeOfEntry takes nil for a request that has left the page.
func (p *answerPage) addOutcomeOfEntry(loc doc.Locale, request *apiv1.ListedOutcome, answer *entry) {
	title := wording(loc, request.GetSummary())
	if answer.recorded {
		step := outcometext.Step(string(loc), stepOfChoice[answer.Choice], answer.day())
		if answer.Choice == choiceMistake {
			step = loc.Say("page/confirm-taken-back")
		}
		p.Recorded = append(p.Recorded, doc.Row{Title: title, Lines: []string{step}})
	}
	if answer.problem == "" {
		return
	}

	if strings.TrimRight(title, ".?!…:;") == title {
		title += ":"
	}
	problem, key := doc.Link{Text: title + " " + answer.problem}, fieldKey(answer.Decision)
	if slices.ContainsFunc(slices.Concat(p.Waiting, p.Written), func(f requestFields) bool { return f.Key == key }) {
		problem.Href = "#r-" + key
	}
	p.Problems = append(p.Problems, problem)
}

func wording(loc doc.Locale, summary *feedv1.Summary) string {
	return cmp.Or(summary.GetWording(), loc.Say("page/confirm-one-request"))
}

// describeOne adds the whole text of the page's one request, but no counts.
func (p *answerPage) describeOne(loc doc.Locale, box inbox) {
	view := box.decision
	p.Kind, p.Title = cmp.Or(groupLabel(box), loc.Say("page/confirm-answer")), wording(loc, view.Summary)
	if view.Proposal != "" && view.Proposal != p.Title {
		p.Blocks = append(p.Blocks, doc.Paragraph(doc.UserText(view.Proposal)))
	}
	if explanation := box.requests[0].Explanation; explanation != "" {
		p.Blocks = append(p.Blocks, doc.Paragraph(doc.UserText(explanation)))
	}

	var chosen []doc.Line
	for _, option := range view.Options {
		if option.Place > 0 {
			chosen = append(chosen, doc.UserText(option.Title))
		}
	}
	if len(chosen) > 0 {
		p.Blocks = append(p.Blocks, doc.Facts(loc.FactLines("page/confirm-chosen", chosen)))
	}

	p.Blocks, p.After = append(p.Blocks, box.status(loc)), onwardLinks(loc, box)
}

func onwardLinks(loc doc.Locale, box inbox) (blocks []doc.Block) {
	if box.allPath != "" {
		blocks = append(blocks, doc.Block{Link: new(loc.Link("page/confirm-all", box.allPath))})
	}
	if box.link == "" && box.decision != nil {
		blocks = append(blocks, doc.Block{Link: new(loc.Link("page/confirm-history", box.address(box.decision.Id)))})
	}
	return blocks
}

// buildReceiptPage reports false unless the page has one of the requests in sentIDs.
func buildReceiptPage(loc doc.Locale, box inbox, sentIDs []string, path string) (page answerPage, ok bool) {
	for _, request := range box.requests {
		summary := request.Summary
		if slices.Contains(sentIDs, request.Id) {
			words := box.words(loc, request)
			words.Whose = ""
			page.Recorded = append(page.Recorded, doc.Row{
				Title: wording(loc, summary), Href: box.address(request.Id), Status: loc.Outcome(summary),
				Lines: []string{words.SentencesIn(string(loc))},
			})
		}
		if requeststage.IsWaiting(summary) {
			page.StillWaiting = append(page.StillWaiting, requestFields{
				Wording: wording(loc, summary), Deadline: deadline(loc, summary, box.now),
			})
		}
	}

	page.Kind, page.Title = groupLabel(box), loc.Say("page/confirm-sent", "n", len(page.Recorded))
	page.Blocks, page.After = []doc.Block{loc.Paragraph("page/confirm-sent-what")}, onwardLinks(loc, box)
	page.Again, page.After = path, append([]doc.Block{{Link: new(loc.Link("page/confirm-to-correct", path))}}, page.After...)
	return page, len(page.Recorded) > 0 && box.isAddressee
}

// buildUnsentPage needs nothing but the form, because the other services are down. It keeps the form's id, so it is safe
// to send again.
func buildUnsentPage(loc doc.Locale, formID string, entries []*entry) answerPage {
	page := answerPage{
		Kind: "Tavolo", Title: loc.Say("page/unsent"), Problem: loc.Say("page/confirm-unsent"),
		Command: formID, Effect: loc.Say("page/confirm-effect-link"), Button: loc.Say("page/send-again"),
	}

	for _, answer := range entries {
		key := fieldKey(answer.Decision)
		if last := len(page.Waiting) - 1; last < 0 || page.Waiting[last].Key != key {
			page.Waiting = append(page.Waiting, requestFields{Key: key, Wording: wording(loc, nil), TakesDay: true})
		}

		fields := &page.Waiting[len(page.Waiting)-1]
		if answer.Choice == choiceArrived {
			fields.AsksArrival, fields.ArrivedOnlyNow, fields.Read = true, true, answer.Read
			continue
		}
		if answer.Choice == choiceMistake {
			fields.Mistake, fields.WasMistake, fields.After = loc.Say("page/confirm-take-back"), true, answer.After
			continue
		}
		summary := &feedv1.Summary{Request: &feedv1.RequestSummary{OpenQuestion: answer.Choice == choiceAnswered}}
		fields.entry, fields.Choices = *answer, answerChoices(loc, summary, answer.Choice)
	}
	return page
}
