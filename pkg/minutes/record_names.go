package minutes

import (
	"slices"
	"sync"

	"tavolo/internal/markedtext"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// NameFinder returns a function that finds the members' names in a title or a question of f. The arguments are those
// of Steps.
func NameFinder(
	f *File, recorded *Recorded, pseudonyms map[string]string,
) func(text string) ([]*peoplev1.NameInText, error) {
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

	return func(text string) ([]*peoplev1.NameInText, error) {
		found := names().Mark(markedtext.Plain(text)).Offsets(f.Initiative.ID)
		for _, name := range found {
			name.Participants = slices.DeleteFunc(slices.Clone(name.Participants), func(id string) bool { return id == "" })
		}
		return found, nil
	}
}

// keepRecordedNames gives the texts of f their recorded wording if the two differ only by hidden names,
// because consents change and names are erased between an export and an import. f must be a copy from normalize.
func keepRecordedNames(f *File, recorded *Recorded) {
	for i := range f.Items {
		keepRecordedText(&f.Items[i].Title, recorded.Items[f.Items[i].ID].Title)
	}
	if recorded.Session == nil {
		return
	}

	keepRecordedText(&f.Session.Title, recorded.Session.Session.Title)
	recordedDecisions := map[string]Decision{}
	for _, item := range recorded.Session.Items {
		for _, d := range item.Decisions {
			recordedDecisions[d.ID] = d
		}
	}

	for _, item := range f.Items {
		for i := range item.Decisions {
			d := &item.Decisions[i]
			previous := recordedDecisions[d.ID]
			keepRecordedText(&d.Question, previous.Question)

			d.Amendments = slices.Clone(d.Amendments)
			for j := range min(len(d.Amendments), len(previous.Amendments)) {
				keepRecordedText(&d.Amendments[j].Text, previous.Amendments[j].Text)
			}

			if d.Charter != nil && previous.Charter != nil {
				charter := *d.Charter
				keepRecordedText(&charter.Ratifier, previous.Charter.Ratifier)
				d.Charter = &charter
			}
			d.Acts = withRecordedReasons(d.Acts, previous.Acts)
		}
	}
}

func withRecordedReasons(acts, recorded []Act) []Act {
	reasons := map[string]string{}
	for _, act := range recorded {
		reasons[act.key()] = act.Reason
	}

	acts = slices.Clone(acts)
	for i := range acts {
		keepRecordedText(&acts[i].Reason, reasons[acts[i].key()])
	}
	return acts
}

func keepRecordedText(text *string, recorded string) {
	if markedtext.Fills(*text, recorded) || markedtext.Fills(recorded, *text) {
		*text = recorded
	}
}
