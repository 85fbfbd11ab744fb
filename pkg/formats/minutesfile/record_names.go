package minutesfile

import (
	"cmp"
	"reflect"
	"slices"
	"sync"

	"tavolo/pkg/text/markedtext"
)

// Marker returns a function that marks the names in a text of f. A text keeps the marks of the recorded one that it
// corrects or repeats. Only if it mayNameMembers does a gap in it become the recorded name. The arguments are those of
// Steps.
func Marker(
	f *File, recorded *Recorded, pseudonyms map[string]string,
) func(text string, mayNameMembers bool) markedtext.Text {
	members := sync.OnceValue(func() *markedtext.Names {
		return markedtext.NewNames((&importPlan{file: f, baseline: recorded, pseudonyms: pseudonyms}).people())
	})
	names := sync.OnceValue(func() *markedtext.Names {
		people := (&importPlan{file: f, baseline: recorded, pseudonyms: pseudonyms}).people()

		// A correction encrypts its texts anew, and must not lose the mark of a name that its owner no longer has.
		const behindAllMembers = 2
		for _, marked := range recorded.MarkedNames {
			marked.Distance = behindAllMembers
			people = append(people, marked)
		}
		return markedtext.NewNames(people)
	})

	replaced := map[string]string{}
	eachRecordedText(normalize(f), recorded, func(text *string, was string) { replaced[*text] = was })

	return func(typed string, mayNameMembers bool) markedtext.Text {
		text := markedtext.Plain(typed)
		if mayNameMembers || !text.HasGap() {
			text, _ = markedtext.Correct(recorded.withMarks(cmp.Or(replaced[typed], typed), members()), text)
		}

		text = names().Mark(members().KeepFullNames(text))
		if mayNameMembers {
			text = names().WithSurnames(text)
		}
		for i, run := range text {
			text[i].People = slices.DeleteFunc(slices.Clone(run.People), func(id string) bool { return id == "" })
			text[i].LacksOwner = len(run.People) > 0 && len(text[i].People) == 0
		}
		return markedtext.MarkFillings(replaced[typed], text)
	}
}

// withMarks returns the recorded text that has these words. It returns none if several have them with different marks,
// because recognition is then the safer guess.
func (r *Recorded) withMarks(typed string, members *markedtext.Names) (found []markedtext.Earlier) {
	for _, text := range r.MarkedTexts {
		if text.Typed() != typed {
			continue
		}

		text = members.WithParticles(text.Unmark(func(name markedtext.Run) bool { return name.LacksOwner }))
		if len(found) > 0 && !reflect.DeepEqual(text, found[0].Text) {
			return nil
		}
		found = []markedtext.Earlier{{Text: text, Shown: withoutNames(text)}}
	}
	return found
}

func withoutNames(text markedtext.Text) string {
	return text.WithoutTitlesAt(markedtext.Ellipsis).Hide(func(markedtext.Run) bool { return true }).String()
}

// eachRecordedText visits the titles, wording and reasons of f, each with the text that it would replace.
func eachRecordedText(f *File, recorded *Recorded, visit func(text *string, recorded string)) {
	for i := range f.Items {
		visit(&f.Items[i].Title, recorded.Items[f.Items[i].ID].Title)
	}
	if recorded.Session == nil {
		return
	}

	visit(&f.Session.Title, recorded.Session.Session.Title)
	recordedDecisions := recorded.decisionsByID()
	for _, item := range f.Items {
		for i := range item.Decisions {
			d := &item.Decisions[i]
			previous := recordedDecisions[d.ID]
			visit(&d.Question, previous.Question)

			d.Amendments = slices.Clone(d.Amendments)
			for j := range min(len(d.Amendments), len(previous.Amendments)) {
				visit(&d.Amendments[j].Text, previous.Amendments[j].Text)
			}

			if d.Charter != nil && previous.Charter != nil {
				charter := *d.Charter
				visit(&charter.Ratifier, previous.Charter.Ratifier)
				d.Charter = &charter
			}
			d.Acts = withVisitedReasons(d.Acts, previous.Acts, visit)
		}
	}
}

func withVisitedReasons(acts, recorded []Act, visit func(text *string, recorded string)) []Act {
	reasons := map[string]string{}
	for _, act := range recorded {
		reasons[act.key()] = act.Reason
	}

	acts = slices.Clone(acts)
	for i := range acts {
		visit(&acts[i].Reason, reasons[acts[i].key()])
	}
	return acts
}

// isSameText reports whether a text of a file differs from the recorded one only by hidden names, because consents change
// and names are erased between an export and an import. Any words can be the name that was all of a recorded text.
func (r *Recorded) isSameText(text, recorded string) bool {
	return markedtext.Fills(text, recorded) || markedtext.Fills(recorded, text) ||
		text == markedtext.Ellipsis && r.isOnlyAName(recorded) || text != "" && recorded == markedtext.Ellipsis
}

// isOnlyAName reports whether one gap can stand for all of a recorded text, such as "Dott.ssa Gallotti".
func (r *Recorded) isOnlyAName(typed string) bool {
	isName := func(text markedtext.Text) bool {
		return text.Typed() == typed && withoutNames(text) == markedtext.Ellipsis
	}
	return isName(markedtext.Plain(typed)) || slices.ContainsFunc(r.MarkedTexts, isName)
}
