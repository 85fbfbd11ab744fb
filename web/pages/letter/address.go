package letter

import (
	"cmp"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
)

// This file says to whom a letter goes and what it is about, on the letter itself and in the facilitator's lists.

// addressee is a letter or the summary of a request.
type addressee interface {
	GetToOtherBody() bool
	GetBody() string
}

func bodyName(loc doc.Locale, to addressee) string {
	return usertext.Isolate(cmp.Or(to.GetBody(), loc.Say("page/outcome-other-body")))
}

func shortAddress(loc doc.Locale, to addressee) string {
	if to.GetToOtherBody() {
		return loc.Say("page/letter-to", "body", bodyName(loc, to))
	}
	return loc.Say("page/letter-to-management")
}

func listTitle(loc doc.Locale, to addressee, newRequests, reminders int) string {
	if newRequests == 0 && reminders > 0 {
		return shortAddress(loc, to) + ": " + loc.Say("page/letter-title-reminders", "n", reminders)
	}
	return shortAddress(loc, to) + ": " + loc.Say("page/letter-title", "n", newRequests)
}

func (w writer) addressLine(to addressee, department string) string {
	switch {
	case to.GetToOtherBody():
		return w.Say("page/letter-addressee", "body", bodyName(w.Locale, to))
	case department == "":
		return w.Say("page/letter-to-management")
	}
	return w.Say("page/letter-to-management") + " – " + usertext.Isolate(department)
}

func (w writer) salutation(to addressee) doc.Line {
	if to.GetToOtherBody() {
		return w.Plain("page/letter-dear")
	}
	return w.Plain("page/letter-dear-management")
}

// introduce returns the subject line and the first sentence. meetingDay is empty unless all new requests share it.
func (w writer) introduce(group string, newRequests, reminders int, meetingDay string) (subject, opening string) {
	subjectKey, openingKey := "page/letter-subject", "page/letter-opening"
	switch {
	case newRequests == 0:
		subjectKey, openingKey = "page/letter-subject-reminders", "page/letter-opening-reminders"
	case newRequests == 1:
		subjectKey, openingKey = "page/letter-subject-one", "page/letter-opening-one"
	case meetingDay == "":
		subjectKey, openingKey = "page/letter-subject-meetings", "page/letter-opening-meetings"
	}

	subject, opening = w.Say(subjectKey, "n", reminders, "group", group, "day", meetingDay), w.Say(openingKey, "day", meetingDay)
	if newRequests > 0 && reminders > 0 {
		subject += ", " + w.Say("page/letter-subject-also-reminds", "n", reminders)
	}
	return subject, opening
}
