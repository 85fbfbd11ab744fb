package firstpagetext

import (
	"cmp"
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Row is the role of service users in the decisions on one matter.
type Row struct {
	Matter eventv1.Matter
	Title  string
	// Word is what the row is called, such as "Not confirmed", and Sign is drawn before it.
	Word string
	Sign Sign
	// Decisions is their number, such as "12 decisions", or "" if there are none.
	Decisions string
	// Confirmed says how many of them service users confirmed. It is "" if that is withheld or does not apply.
	Confirmed string
	Counts    []Count
	// Done says how many decisions were carried out. It is "" if none is in force.
	Done string
	// Peers counts the decisions that peer support workers took and service users did not. It is "" for none.
	Peers string
}

// Sign says how a word is marked. The zero value has no picture.
type Sign struct {
	// Kind is a code of RowPart.kind.
	Kind string
	// Hollow is true if only the note-taker vouches for the role.
	Hollow bool
}

// Count is the decisions of a row that are of one kind, with the latest of them.
type Count struct {
	Text   Text
	Quotes []Quote
}

var titleKeys = map[eventv1.Matter]string{
	eventv1.Matter_MATTER_PLANS: "page/matter-plans", eventv1.Matter_MATTER_SERVICE: "page/matter-service",
	eventv1.Matter_MATTER_GROUP: "page/matter-group",
}

var words = map[string]struct {
	key  string
	sign Sign
}{
	"decisive":      {"role/decisive", Sign{Kind: "decisive"}},
	"not_confirmed": {"page/first-word-not-confirmed", Sign{Kind: "decisive", Hollow: true}},
	"consultative":  {"role/consultative", Sign{Kind: "consultative"}},
	"none":          {"page/first-word-none", Sign{Kind: "none"}},
	"questioned":    {"page/first-word-questioned", Sign{Kind: "questioned"}},
	"other":         {"role/other", Sign{Kind: "other"}},
	"too_few":       {key: "page/first-word-too-few"},
	"nothing":       {key: "page/first-word-nothing"},
	"withheld":      {key: "page/figure-withheld"},
}

var countKeys = map[string]string{
	"decisive": "page/first-count-decisive", "consultative": "page/first-count-consultative",
	"none": "page/first-count-none", "other": "page/first-count-other", "questioned": "page/first-count-questioned",
}

// Title returns the name of a matter.
func (w Writer) Title(matter eventv1.Matter) string { return w.say(titleKeys[matter]) }

// Word returns the name and the sign of a code of MatterRow.word. An unknown code reads like too_few.
func (w Writer) Word(code string) (string, Sign) {
	return w.say(cmp.Or(words[code].key, words["too_few"].key)), words[code].sign
}

// Row words one row. A withheld row has nothing that tells a role.
func (w Writer) Row(row *apiv1.MatterRow) Row {
	worded := Row{Matter: row.Matter, Title: w.Title(row.Matter), Decisions: w.count("page/basis-decisions", row.Decisions)}
	worded.Word, worded.Sign = w.Word(row.Word)
	worded.Done = w.progress(row.Progress)
	if row.Word == "withheld" {
		return worded
	}
	worded.Peers = w.count("page/first-peers", row.PeersDecided)

	var confirmed, unconfirmed uint32
	for _, part := range row.Parts {
		confirmed, unconfirmed = confirmed+part.GetConfirmed(), unconfirmed+unconfirmedIn(part)
		worded.Counts = append(worded.Counts, w.partCount(row, part))
	}

	worded.Confirmed = w.count("page/first-confirmed", confirmed)
	if confirmed == 0 && unconfirmed > 0 {
		worded.Confirmed = w.say("page/first-unconfirmed")
	}
	return worded
}

func (w Writer) progress(progress *apiv1.RowProgress) string {
	if progress.GetInForce() == 0 {
		return ""
	}

	done := w.say("page/first-done", "done", progress.Done, "all", progress.InForce)
	if progress.Distant == 0 {
		return done
	}
	return done + " " + w.say("page/first-done-distant", "n", progress.Distant, "year", progress.LastDueYear)
}

func unconfirmedIn(part *apiv1.RowPart) uint32 {
	if part.Confirmed == nil {
		return 0
	}
	return part.Decisions - min(part.Decisions, *part.Confirmed)
}

func (w Writer) partCount(row *apiv1.MatterRow, part *apiv1.RowPart) Count {
	key, isUnconfirmed := countKeys[part.Kind], unconfirmedIn(part) == part.Decisions
	isDoubted := row.Word == "not_confirmed" || row.Word == "questioned"
	if part.Kind == "decisive" && (isUnconfirmed || isDoubted) {
		key = "page/first-count-claimed"
	}

	count := Count{Text: emphasized(w.say(key, "n", part.Decisions))}
	for _, quote := range part.Latest[:min(len(part.Latest), quotesFor(row, part))] {
		count.Quotes = append(count.Quotes, w.Quote(quote))
	}
	return count
}

// quotesFor gives the largest part a second quote, if the row then has at most three lines.
func quotesFor(row *apiv1.MatterRow, part *apiv1.RowPart) int {
	largest := slices.MaxFunc(row.Parts, func(a, b *apiv1.RowPart) int { return cmp.Compare(a.Decisions, b.Decisions) })
	if part == largest && len(row.Parts) < 3 {
		return 2
	}
	return 1
}
