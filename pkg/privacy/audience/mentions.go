package audience

import (
	"slices"
	"strings"

	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/text/markedtext"
)

// Mentions picks out what a group's texts say about one member, for her own download. Her own refusals hide nothing
// from her. Those of the others apply as in the minutes.
type Mentions struct {
	isHer   func(participant string) bool
	privacy func(participant string) markedtext.Privacy
}

// MentionsOf returns the Mentions of a present or former member.
func MentionsOf(participant string, group *initiative.State) Mentions {
	isHer := func(id string) bool { return group.CanonicalID(id) == group.CanonicalID(participant) }
	ofOthers := OwnData.Privacy(group)

	return Mentions{isHer: isHer, privacy: func(id string) markedtext.Privacy {
		if isHer(id) {
			return markedtext.Named
		}
		return ofOthers(id)
	}}
}

func (m Mentions) namesHer(text markedtext.Text) bool {
	return slices.ContainsFunc(text.People(), m.isHer)
}

// InText returns a title, a wording or a task if it names her, and "" otherwise.
func (m Mentions) InText(text markedtext.Text) string {
	if !m.namesHer(text) {
		return ""
	}
	return hideNames(text.WithoutTitlesAt(markedtext.Ellipsis), m.privacy)
}

// InNotes returns the passages of a meeting's notes that are about her, also those that the writer keeps out of the
// minutes. A passage begins with a sentence that names her, and ends before the next that names only others, because "She
// also says …" has no name. One that ends its paragraph goes on in that paragraph's continuation.
func (m Mentions) InNotes(notes []markedtext.Note) (passages []string) {
	notes = slices.Clone(notes)
	for i := range notes {
		notes[i] = notes[i].WithNothingKeptOut()
	}
	shown := markedtext.ShowNotes(notes, m.privacy)

	for i := 0; i < len(notes); i++ {
		if shown[i].IsWithheld() && m.namesHer(notes[i].Today) {
			passages = append(passages, markedtext.Ellipsis)
			continue
		}

		found, endsWithHer := m.inParagraph(notes[i].Today)
		if passages = append(passages, found...); !endsWithHer {
			continue
		}
		for range markedtext.Continuation(notes[i:]) {
			if i++; len(shown[i]) > 0 {
				passages[len(passages)-1] += "\n" + shown[i].String()
			}
		}
	}
	return passages
}

func (m Mentions) inParagraph(paragraph markedtext.Text) (passages []string, endsWithHer bool) {
	var passage markedtext.Text
	endPassage := func() {
		if len(passage) > 0 {
			passages = append(passages, strings.TrimSpace(passage.Show(m.privacy).String()))
		}
		passage = nil
	}

	for _, sentence := range paragraph.Sentences() {
		if m.namesHer(sentence) || len(passage) > 0 && len(sentence.People()) == 0 {
			passage = passage.Append(sentence)
		} else {
			endPassage()
		}
	}
	endsWithHer = len(passage) > 0
	endPassage()

	return passages, endsWithHer
}
