package audience

import (
	"slices"
	"strings"

	"tavolo/internal/markedtext"
	"tavolo/pkg/domain/initiative"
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
	return slices.ContainsFunc(text.Names(), func(name markedtext.Run) bool { return slices.ContainsFunc(name.People, m.isHer) })
}

// InText returns a title, a wording or a task if it names her, and "" otherwise.
func (m Mentions) InText(text markedtext.Text) string {
	if !m.namesHer(text) {
		return ""
	}
	return hideNames(text, m.privacy)
}

// InNotes returns the passages of a paragraph that are about her. A passage begins with a sentence that names her, and
// ends before the next that names only others, because "She also says …" has no name.
func (m Mentions) InNotes(paragraph markedtext.Text) (passages []string) {
	var passage markedtext.Text
	endPassage := func() {
		if len(passage) > 0 {
			passages = append(passages, strings.TrimSpace(passage.Show(m.privacy).String()))
		}
		passage = nil
	}

	for _, sentence := range paragraph.Sentences() {
		if m.namesHer(sentence) || len(passage) > 0 && len(sentence.Names()) == 0 {
			passage = passage.Append(sentence)
		} else {
			endPassage()
		}
	}
	endPassage()

	return passages
}
