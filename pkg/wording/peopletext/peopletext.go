// Package peopletext words the table of people for pages and the terminal. Its sentences tell no gender.
package peopletext

import (
	"cmp"
	"slices"

	"tavolo/pkg/readmodel/peopletable"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/wording/outcometext"
	"tavolo/pkg/wording/roletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Writer words a table in one language.
type Writer struct {
	Language string
	// IsOwn addresses the person as "you".
	IsOwn bool
}

func (w Writer) say(key string, pairs ...any) string {
	return catalogue.Pages.Say(w.Language, key, pairs...)
}

func (w Writer) about(code string, pairs ...any) string {
	if w.IsOwn {
		return w.say("page/marks-you-"+code, pairs...)
	}
	return w.say("page/marks-they-"+code, pairs...)
}

var wordKeys = map[string]string{
	peopletable.Decisive: "role/decisive", peopletable.Consultative: "role/consultative", peopletable.Other: "role/other",
	peopletable.LeftOut: "page/mark-left-out", peopletable.DidNotVote: "page/mark-did-not-vote",
	peopletable.Absent: "page/mark-absent", peopletable.Questioned: "page/first-word-questioned",
}

// Word names a kind of mark in the terminal's table format, which scripts read.
func (w Writer) Word(kind string) string { return w.say(wordKeys[kind]) }

// Name returns "Person" and the number.
func (w Writer) Name(person *apiv1.MarkRow) string {
	return w.say("page/marks-person", "n", person.Number)
}

// Attendance returns a text such as "6 of 8 meetings", or "" if no meeting has an attendance list.
func (w Writer) Attendance(person *apiv1.MarkRow) string {
	if person.Meetings == 0 {
		return ""
	}
	return w.say("page/marks-attended", "n", person.Attended, "all", person.Meetings)
}

// CameTo is Attendance as a sentence.
func (w Writer) CameTo(person *apiv1.MarkRow) string {
	if person.Meetings == 0 {
		return ""
	}
	return w.about("came", "meetings", w.Attendance(person))
}

// Title names the matter of a column.
func (w Writer) Title(matter eventv1.Matter) string {
	return cmp.Or(outcometext.MatterHeading(w.Language, matter), w.say("page/marks-no-matter"))
}

// largestFirst returns the counts of a cell in the order in which texts state them.
func largestFirst(cell *apiv1.MarkCell) []*apiv1.MarkCount {
	return slices.SortedStableFunc(slices.Values(cell.GetCounts()), func(a, b *apiv1.MarkCount) int {
		return cmp.Compare(b.Decisions, a.Decisions)
	})
}

// Counts returns texts such as "Decisive in 4", the largest first. word names a kind of mark.
func (w Writer) Counts(cell *apiv1.MarkCell, word func(kind string) string) (counts []string) {
	for _, count := range largestFirst(cell) {
		counts = append(counts, w.say("page/marks-count", "word", word(count.Kind), "n", count.Decisions))
	}
	return counts
}

// Explain says why a person has a mark.
func (w Writer) Explain(mark *apiv1.RoleMark, summary *feedv1.Summary) roletext.Explanation {
	c := roletext.OfMark(mark, summary)
	c.IsOwn = w.IsOwn
	return roletext.Explain(w.Language, c)
}

// Unmarked counts the decisions of a table that have no marks. It is "" if there are none.
func (w Writer) Unmarked(table *apiv1.MarkTable) string {
	if table.GetUnmarked() == 0 {
		return ""
	}
	return w.say("page/marks-unmarked", "n", table.Unmarked) + " " + w.about("unmarked")
}

// Note is a remark on who is in a table.
type Note struct{ Title, Text string }

// Notes says whether people are missing. Without any row, the first note says so, in words that do not
// depend on what anyone answered.
func (w Writer) Notes(table *apiv1.PeopleTable) (notes []Note) {
	add := func(applies bool, titleKey, textKey string) {
		if applies {
			notes = append(notes, Note{w.say(titleKey), w.say(textKey)})
		}
	}

	hasRows := len(table.Groups) > 0
	add(table.Decisions == 0, "page/marks-nothing", "page/marks-nothing-why")
	add(table.Decisions > 0 && !hasRows, "page/marks-empty", "page/marks-empty-why")
	add(hasRows && table.Incomplete, "page/marks-incomplete", "page/marks-incomplete-why")
	add(hasRows && !table.Incomplete, "page/marks-complete", "page/marks-complete-why")
	add(len(table.Groups) > 1, "page/marks-numbers", "page/marks-numbers-why")
	return notes
}
