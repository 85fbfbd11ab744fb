package firstpagetext

import (
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Headline says what the rows' words say, plans first. It never adds the rows into one role.
type Headline struct {
	// Warning is set if only the note-taker says that service users decided on plans. Text then continues it.
	Warning string
	// Text emphasizes what it says about plans.
	Text Text
	// AnswersDue says when members' answers about the rows that are not confirmed will count. It may be empty.
	AnswersDue string
}

// String returns the headline as plain text.
func (h Headline) String() string { return join(" ", h.Warning, h.Text.String()) }

// WithAnswersDue returns String, followed by AnswersDue.
func (h Headline) WithAnswersDue() string { return join(" ", h.String(), h.AnswersDue) }

// predicateKeys has the words that say what service users did. Their clauses share one sentence.
var predicateKeys = map[string]string{
	"decisive": "page/first-did-decide", "consultative": "page/first-did-advise", "none": "page/first-did-nothing",
}

// doubtKeys has the words that get a sentence of their own.
var doubtKeys = map[string]string{
	"not_confirmed": "page/first-says-not-confirmed", "questioned": "page/first-says-questioned",
}

// unknownKeys has the words that name no role. The headline mentions them only for plans.
var unknownKeys = map[string]string{
	"nothing": "page/first-says-nothing", "too_few": "page/first-says-too-few", "other": "page/first-says-other",
	"withheld": "page/first-says-withheld",
}

var onMatterKeys = map[eventv1.Matter]string{
	eventv1.Matter_MATTER_PLANS: "page/first-on-plans", eventv1.Matter_MATTER_SERVICE: "page/first-on-service",
	eventv1.Matter_MATTER_GROUP: "page/first-on-group",
}

// clause is the matters whose rows have the same word.
type clause struct {
	word    string
	matters []eventv1.Matter
}

func (c clause) isOnPlans() bool { return c.matters[0] == eventv1.Matter_MATTER_PLANS }

func (c clause) isPredicate() bool { return predicateKeys[c.word] != "" }

func clausesOf(rows []*apiv1.MatterRow) (clauses []clause) {
	for _, row := range rows {
		if unknownKeys[row.Word] != "" && row.Matter != eventv1.Matter_MATTER_PLANS && len(rows) > 1 {
			continue
		}
		i := slices.IndexFunc(clauses, func(c clause) bool { return c.word == row.Word })
		if i < 0 {
			i, clauses = len(clauses), append(clauses, clause{word: row.Word})
		}
		clauses[i].matters = append(clauses[i].matters, row.Matter)
	}
	return clauses
}

// Headline words the rows together.
func (w Writer) Headline(page *apiv1.FirstPage) (headline Headline) {
	if !slices.ContainsFunc(page.GetRows(), func(row *apiv1.MatterRow) bool { return row.Word != "nothing" }) {
		if page == nil || page.MatterUnknown > 0 {
			return Headline{Text: emphasized(w.say("page/first-says-no-matters"))}
		}
		return Headline{Text: emphasized(w.say("page/first-says-no-decisions"))}
	}

	notConfirmed, _ := byConfirmation(page)
	headline.AnswersDue = w.AnswersDue(notConfirmed...)

	subject, clauses := w.subject(), clausesOf(page.Rows)
	firstPredicate := slices.IndexFunc(clauses, clause.isPredicate)
	var sentences []string
	for i, c := range clauses {
		var sentence string
		switch on := w.onMatters(c.matters); {
		case i == firstPredicate:
			sentence = subject + " " + w.predicates(clauses) + "."
		case c.isPredicate():
			continue
		case c.word == "not_confirmed" && c.isOnPlans():
			headline.Warning = w.say("page/first-only-note-taker")
			sentence = w.say("page/first-note-taker-says", "who", subject, "on", on)
			if headline.AnswersDue == "" {
				sentence += " " + w.say("page/first-they-did-not-confirm")
			}
		case unknownKeys[c.word] != "":
			sentence = "*" + w.say(unknownKeys[c.word], "who", subject, "on", on) + "*"
		case c.isOnPlans():
			sentence = "*" + w.say(doubtKeys[c.word], "who", subject, "on", on) + "*"
		default:
			sentence = w.say(doubtKeys[c.word], "who", subject, "on", on)
		}

		if strings.Contains(sentence, subject) {
			subject = w.say("page/first-they")
		}
		sentences = append(sentences, capitalized(sentence))
	}

	headline.Text = emphasized(join(" ", append(sentences, w.PeersSentence(page.Rows))...))
	return headline
}

func (w Writer) predicates(clauses []clause) string {
	var parts []string
	for _, c := range clauses {
		if !c.isPredicate() {
			continue
		}
		predicate := w.say(predicateKeys[c.word], "on", w.onMatters(c.matters))
		if plans := w.onMatters(c.matters[:1]); c.isOnPlans() {
			predicate = "*" + strings.Replace(predicate, plans, plans+"*", 1)
		}
		parts = append(parts, predicate)
	}

	// A comma keeps the last "and" apart from one between two matters.
	if last := len(parts) - 1; last > 0 {
		parts[last] = w.say("page/and") + " " + parts[last]
	}
	return strings.Join(parts, ", ")
}

// On continues a sentence with a matter, such as "on the services".
func (w Writer) On(matter eventv1.Matter) string { return w.say(onMatterKeys[matter]) }

func (w Writer) onMatters(matters []eventv1.Matter) string {
	var parts []string
	for _, matter := range matters {
		parts = append(parts, w.On(matter))
	}
	return w.list(parts)
}
