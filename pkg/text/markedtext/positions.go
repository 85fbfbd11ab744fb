package markedtext

import (
	"encoding/json"
	"slices"
	"strings"

	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// A sealed text cannot be changed, so a name that is found in it later is stored beside it, as a position. A position
// counts words, because bytes would tell the name's length. It skips the names that are sealed apart, because their
// erasure must move no position.

// span is a range of bytes in Text.Typed.
type span struct{ start, end int }

func (t Text) countedWords() (words []span) {
	offset := 0
	for _, run := range t {
		if !run.isSealedApart() {
			for _, w := range splitWords(run.Typed) {
				words = append(words, span{offset + w.start, offset + w.end})
			}
		}
		offset += len(run.String())
	}
	return words
}

// byWord returns the position that covers each of count words, or nil. Where two overlap, the first holds.
func byWord(positions []*peoplev1.NamePosition, count int) []*peoplev1.NamePosition {
	covering := make([]*peoplev1.NamePosition, count)
	for _, position := range slices.Backward(positions) {
		for i := int(position.Word); i < min(count, int(position.Word)+int(position.Words)); i++ {
			covering[i] = position
		}
	}
	return covering
}

// runsAt returns the index of the run in which each word begins.
func (t Text) runsAt(words []span) (runs []int) {
	end := 0
	for i, run := range t {
		end += len(run.String())
		for len(runs) < len(words) && words[len(runs)].start < end {
			runs = append(runs, i)
		}
	}
	return runs
}

// Positions returns where a text, as it was sealed, has names that only the search hides from outsiders. It leaves out
// the words at the known positions.
func (n *Names) Positions(sealed Text, known []*peoplev1.NamePosition) (found []*peoplev1.NamePosition) {
	typed := sealed.Typed()
	// A particle gets no position, because beside a sealed surname it would read as a second name.
	words, marked := sealed.countedWords(), n.markWords(n.KeepFullNames(sealed))
	covering, sealedRuns, markedRuns := byWord(known, len(words)), sealed.runsAt(words), marked.runsAt(words)

	// A name goes on across a change of style, but not into the next cell of a table.
	continuesName := func(i int) bool {
		between, previous, own := typed[words[i-1].end:words[i].start], markedRuns[i-1], markedRuns[i]
		return own == previous && !strings.Contains(between, "\t") ||
			between == " " && slices.Equal(marked[own].People, marked[previous].People)
	}

	var current *peoplev1.NamePosition
	for i := range words {
		switch name := marked[markedRuns[i]]; {
		case !name.IsName || sealed[sealedRuns[i]].IsName || covering[i] != nil:
			current = nil
		case current != nil && continuesName(i):
			current.Words++
		default:
			current = &peoplev1.NamePosition{Word: uint32(i), Words: 1, Participants: name.People}
			found = append(found, current)
		}
	}
	return found
}

// AreIn reports whether a text has one of the names, or a mark for one of their people. It ignores capitals, because a
// surname needs none where it is also another member's first name.
func (n *Names) AreIn(t Text) bool {
	isKnown := func(id string) bool { return n.byID[id].ID != "" }
	if slices.ContainsFunc(t.People(), isKnown) {
		return true
	}

	words := n.split(t.Typed())
	for i := range slices.Backward(words) {
		if words[i].capital = true; n.match(words[i:]) != nil {
			return true
		}
	}
	return false
}

// WithPositions returns a text, as it was sealed, with a mark at each position. An erased name loses its words.
func (t Text) WithPositions(positions []*peoplev1.NamePosition) Text {
	return t.withPositions(positions, "")
}

func (t Text) withPositions(positions []*peoplev1.NamePosition, fill string) (marked Text) {
	if len(positions) == 0 {
		return t
	}

	words, typed := t.countedWords(), t.Typed()
	covering, runs := byWord(positions, len(words)), t.runsAt(words)
	next, copied, end := 0, 0, 0
	for i, run := range t {
		if end += len(run.String()); run.IsName {
			marked, copied = append(marked, run), end
		}

		for ; next < len(words) && runs[next] == i; next++ {
			position, word := covering[next], words[next]
			if position == nil || run.IsName {
				continue
			}

			if next == 0 || covering[next-1] != position {
				marked, copied = marked.add(run.with(typed[copied:word.start])), word.start
				marked = append(marked, Run{
					IsName: true, People: position.Participants, Style: run.Style,
					LacksOwner: len(position.Participants) == 0 && !run.NotAName,
				})
			}
			name := &marked[len(marked)-1]
			name.Style.KeptOut = name.Style.KeptOut || run.Style.KeptOut
			if position.Erased {
				name.Typed += strings.Repeat(fill, word.end-copied)
			} else {
				name.Typed += typed[copied:word.end]
			}
			copied = word.end
		}

		nameGoesOn := next > 0 && next < len(words) && covering[next] != nil && covering[next] == covering[next-1]
		if !run.IsName && !nameGoesOn {
			marked, copied = marked.add(run.with(typed[copied:end])), end
		}
	}
	return marked
}

// positionsFence encloses the positions in front of a decrypted paragraph. No typed text has a control character.
const positionsFence = "\x02"

// ParagraphWithPositions returns the form in which OpenNotes expects a decrypted paragraph that has positions.
func ParagraphWithPositions(stored string, positions []*peoplev1.NamePosition) string {
	if len(positions) == 0 {
		return stored
	}
	encoded, _ := json.Marshal(positions) // strings and numbers always encode
	return positionsFence + string(encoded) + positionsFence + stored
}

func cutPositions(decrypted string) (stored string, positions []*peoplev1.NamePosition) {
	rest, hasPositions := strings.CutPrefix(decrypted, positionsFence)
	if !hasPositions {
		return decrypted, nil
	}

	encoded, stored, _ := strings.Cut(rest, positionsFence)
	_ = json.Unmarshal([]byte(encoded), &positions) // ParagraphWithPositions wrote them
	return stored, positions
}
