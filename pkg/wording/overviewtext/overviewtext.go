// Package overviewtext words the facts about a department once, for its overview, its report, the table of a territory
// and the terminal (docs/rules/figures.md). It says nothing that the reader's response withholds.
package overviewtext

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/text/locale"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Writer words a first page in one language. Only Language is required.
type Writer struct {
	Language string
	// Groups has the titles of initiatives by id. An initiative without a title appears with its id.
	Groups map[string]string
	// Broad is true if the figures count families and peer support workers among the service users.
	Broad bool
	// From is the start of the period. Requests from before it may still wait, but are in no count.
	From time.Time
	// Now is the instant of the figures, up to which waits are measured.
	Now time.Time
	// MaxQuote is the number of characters after which a wording ends in "…". 0: no limit.
	MaxQuote int
	// SmallCells is the threshold below which the number of service users who came reads "fewer than". 0: none.
	SmallCells uint32
}

// Text is plain text of which some spans are emphasized.
type Text []Span

// Span is a part of a Text.
type Span struct {
	Text   string
	Strong bool
}

// String returns the text without its emphasis.
func (t Text) String() string {
	var plain strings.Builder
	for _, span := range t {
		plain.WriteString(span.Text)
	}
	return plain.String()
}

// Quote is a decision in its own words.
type Quote struct {
	// Text is the wording between quotation marks.
	Text string
	// Day is short, such as "3 Dec". It has a year unless that is the year of Writer.Now.
	Day string
	// Outcome is short, such as "Rejected; 2 for, 8 against". Without it, a rejected wording reads as if it had passed.
	Outcome string
}

// Quote words a decision.
func (w Writer) Quote(quote *apiv1.Quote) Quote {
	worded := Quote{Text: w.quoted(quote.GetWording()), Outcome: w.outcome(quote)}
	if quote.GetAt() == nil {
		return worded
	}

	year, month, day := quote.At.AsTime().In(italy.Zone).Date()
	worded.Day = fmt.Sprintf("%s %.3s", locale.DayNumber(w.Language, day), w.say(fmt.Sprint("page/month-", int(month))))
	if year != w.Now.In(italy.Zone).Year() {
		worded.Day += fmt.Sprint(" ", year)
	}
	return worded
}

func (w Writer) outcome(quote *apiv1.Quote) string {
	if quote.GetLabel() == "" {
		return w.say("page/first-outcome-unknown")
	}

	label, tally := outcometext.Label(w.Language, decision.Label(quote.Label)), quote.Tally
	if answer, deed := w.Deed(decision.Label(quote.Label), ""); answer != "" {
		label = answer + ", " + deed
	}
	if tally == nil {
		return label
	}
	return label + "; " + join(", ", w.say("page/first-tally", "for", tally.For, "against", tally.Against),
		w.count("page/first-tally-abstained", uint32(tally.Abstain)))
}

func (w Writer) quoted(wording string) string {
	if wording == "" {
		return w.say("page/group-text-gone")
	}
	return w.say("page/quoted", "text", w.shortened(wording))
}

func (w Writer) shortened(typedText string) string {
	line := []rune(usertext.Line(typedText))
	if w.MaxQuote > 0 && len(line) > w.MaxQuote {
		return usertext.Isolate(strings.TrimSpace(string(line[:w.MaxQuote-1])) + "…")
	}
	return usertext.Isolate(string(line))
}

// GroupTitle returns the title of a group, or else its id.
func (w Writer) GroupTitle(id string) string { return w.shortened(cmp.Or(w.Groups[id], id)) }

func (w Writer) say(key string, pairs ...any) string {
	return catalogue.Pages.Say(w.Language, key, pairs...)
}

// count returns "" for zero.
func (w Writer) count(key string, n uint32) string {
	if n == 0 {
		return ""
	}
	return w.say(key, "n", n)
}

func (w Writer) countOf(key string, n, all uint32) string {
	if n == 0 {
		return ""
	}
	return w.say(key, "n", n, "all", all)
}

func (w Writer) list(parts []string) string {
	if len(parts) < 2 {
		return strings.Join(parts, "")
	}
	last := len(parts) - 1
	return strings.Join(parts[:last], ", ") + " " + w.say("page/and") + " " + parts[last]
}

// emphasized makes strong what stands between asterisks. marked must contain nothing that a user typed.
func emphasized(marked string) (text Text) {
	for i, span := range strings.Split(marked, "*") {
		if span != "" {
			text = append(text, Span{Text: span, Strong: i%2 == 1})
		}
	}
	return text
}

func capitalized(sentence string) string {
	start := strings.IndexFunc(sentence, func(r rune) bool { return r != '*' })
	if start < 0 {
		return sentence
	}
	first, size := utf8.DecodeRuneInString(sentence[start:])
	return sentence[:start] + string(unicode.ToUpper(first)) + sentence[start+size:]
}

func nonEmpty(texts ...string) []string {
	return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
}

func join(separator string, texts ...string) string {
	return strings.Join(nonEmpty(texts...), separator)
}
