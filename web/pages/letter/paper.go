package letter

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// This file words a letter.

func splitReminders(requests []*apiv1.RequestInLetter) (newRequests, reminders []*apiv1.RequestInLetter) {
	for _, request := range requests {
		if request.Reminder {
			reminders = append(reminders, request)
		} else {
			newRequests = append(newRequests, request)
		}
	}
	return newRequests, reminders
}

type writer struct {
	doc.Locale
	date time.Time
}

func (w writer) letter(rec record, to addressee, requests []*apiv1.RequestInLetter) *doc.Letter {
	newRequests, reminders := splitReminders(requests)
	// What all new requests share stands once, in the opening.
	meetingDay, due := shared(newRequests, w.meetingDay), shared(newRequests, w.comingDue)
	subject, opening := w.introduce(rec.Group, len(newRequests), len(reminders), meetingDay)

	letter := &doc.Letter{
		Heading: heading(rec), Date: w.Day(w.date), Addressee: w.addressLine(to, rec.Department), Subject: subject,
		Opening:  []doc.Line{w.salutation(to), doc.Plain(opening), w.plea(due)},
		Requests: w.numbered(newRequests, meetingDay, due),
		Greeting: w.Say("page/letter-greeting"), Sender: w.Say("page/letter-sender"), SenderInMessage: usertext.Isolate(rec.Group),
		Return:     w.Say("page/letter-return"),
		Respondent: [][]doc.SlipField{{w.line("page/letter-signature"), w.line("page/letter-answer-date")}},
	}
	for _, request := range reminders {
		letter.Requests = append(letter.Requests, w.request(w.Say("page/letter-reminder"), request, w.wait(request)))
	}
	// This follows the plea, whose day is only that of the new requests.
	if len(newRequests) > 0 && len(reminders) > 0 {
		letter.Opening = append(letter.Opening, doc.Plain(w.Say("page/letter-opening-also-reminds", "n", len(reminders))))
	}

	letter.Requests = append(letter.Requests, w.postscripts(requests)...)
	return letter
}

// postscripts are all that a reprint adds, so that no one answers what the group no longer asks.
func (w writer) postscripts(requests []*apiv1.RequestInLetter) (list []doc.LetterRequest) {
	for _, request := range requests {
		switch wording := w.wording(request); {
		case request.Withdrawn:
			list = append(list, doc.LetterRequest{ID: request.Id, Title: w.Say("page/confirm-called-off", "request", wording)})
		case request.Reworded:
			list = append(list, doc.LetterRequest{ID: request.Id, Title: w.Say("page/letter-reworded-since", "request", wording)})
		}
	}
	return list
}

func (w writer) numbered(newRequests []*apiv1.RequestInLetter, meetingDay, due string) (list []doc.LetterRequest) {
	for i, request := range newRequests {
		notes := []string{w.item(request)}
		if meetingDay == "" {
			notes = append(notes, w.Say("page/letter-meeting", "day", w.meetingDay(request)))
		}
		if own := w.comingDue(request); own != due {
			notes = append(notes, w.Say("page/outcome-answer-due", "day", own))
		}
		if sending := request.Summary.GetRequest(); sending.GetSendAgain() {
			notes = append(notes, w.Say("page/letter-replaces", "day", w.Date(sending.SentAt)))
			if request.AnswerDue != "" && w.comingDue(request) == "" {
				notes = append(notes, w.Say("page/letter-was-due", "day", w.FormatDay(request.AnswerDue)))
			}
		}
		list = append(list, w.request(doc.Itoa(i+1)+".", request, notes))
	}
	return list
}

// heading is the names of the group and its department, until the group writes its own.
func heading(rec record) (lines []doc.Line) {
	own := strings.TrimSpace(rec.Heading)
	for line := range strings.Lines(cmp.Or(own, rec.Group+"\n"+rec.Department)) {
		if line = strings.TrimSpace(line); line != "" {
			lines = append(lines, doc.Line{{Text: line, Verbatim: true, Strong: lines == nil}})
		}
	}
	return lines
}

func shared(requests []*apiv1.RequestInLetter, text func(*apiv1.RequestInLetter) string) string {
	differs := func(request *apiv1.RequestInLetter) bool { return text(request) != text(requests[0]) }
	if len(requests) == 0 || slices.ContainsFunc(requests, differs) {
		return ""
	}
	return text(requests[0])
}

func (w writer) meetingDay(request *apiv1.RequestInLetter) string {
	return w.Date(request.Summary.GetDecidedAt())
}

// comingDue is empty for a day that has passed. The time of an older request runs from its meeting.
func (w writer) comingDue(request *apiv1.RequestInLetter) string {
	if deadline, err := decision.DueEnd(request.AnswerDue); err != nil || !w.date.Before(deadline) {
		return ""
	}
	return w.FormatDay(request.AnswerDue)
}

func (w writer) plea(due string) doc.Line {
	if due == "" {
		return w.Plain("page/letter-please-undated")
	}
	return w.Plain("page/letter-please").Add(" ", doc.Strong(w.Say("page/task-due", "day", due))...).Add(".")
}

func (w writer) item(request *apiv1.RequestInLetter) string {
	if request.ItemTitle == "" {
		return ""
	}
	return w.Say("page/letter-item", "title", usertext.Isolate(request.ItemTitle))
}

func (w writer) wait(request *apiv1.RequestInLetter) []string {
	notes := []string{w.Say("page/letter-meeting", "day", w.meetingDay(request))}
	if sentAt := request.Summary.GetRequest().GetSentAt(); sentAt != nil {
		notes[0] = w.Say("page/letter-sent-on", "day", w.Date(sentAt)) + "."
	}

	if due := w.comingDue(request); due != "" {
		return append(notes, w.Say("page/outcome-answer-due", "day", due))
	}
	if request.AnswerDue != "" {
		return append(notes, w.Say("page/letter-was-due", "day", w.FormatDay(request.AnswerDue)))
	}
	return notes
}

func (w writer) wording(request *apiv1.RequestInLetter) string {
	wording := usertext.Isolate(request.Summary.GetWording())
	if len(request.Chosen) > 0 {
		wording += " – " + usertext.Isolate(w.List(request.Chosen))
	}
	return wording
}

func (w writer) request(prefix string, request *apiv1.RequestInLetter, notes []string) doc.LetterRequest {
	if request.Summary.GetKind() == string(decision.KindMemberRequest) {
		notes = append(notes, w.Say("page/letter-one-member"))
	}

	return doc.LetterRequest{
		ID: request.Id, Title: prefix + " " + w.wording(request), Note: strings.TrimSpace(strings.Join(notes, " ")),
		Reason: request.Reason, Slip: w.slip(request.Summary),
	}
}

func (w writer) line(key string) doc.SlipField {
	return doc.SlipField{Label: w.Say(key), HasLine: true}
}

func (w writer) slip(summary *feedv1.Summary) [][]doc.SlipField {
	box := func(key string) doc.SlipField { return doc.SlipField{Label: w.Say(key), HasBox: true} }
	blank := doc.SlipField{HasLine: true}

	switch {
	case summary.GetRequest().GetOpenQuestion():
		return [][]doc.SlipField{{w.line("page/letter-answer")}, {blank}, {blank}}
	case summary.GetKind() == string(decision.KindDecision): // a check of legality is passed or not
		return [][]doc.SlipField{{box("page/confirm-yes"), box("page/confirm-no")}, {w.line("page/letter-why-no")}, {blank}}
	}

	passedOn := doc.SlipField{Label: w.Say("page/letter-passed-on"), HasBox: true, HasLine: true}
	return [][]doc.SlipField{
		{box("page/confirm-yes"), box("page/confirm-in-part"), box("page/confirm-no"), passedOn},
		{w.line("page/letter-why")}, {blank, w.line("page/letter-by-when")},
	}
}
