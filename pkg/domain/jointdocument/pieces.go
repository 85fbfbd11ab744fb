package jointdocument

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Each word of a passage is stored only once, encrypted with a key of its author, so that erasing a person removes
// exactly their words. A later revision is therefore a list of pieces: byte ranges in the words that its own author
// added, and in those that earlier authors added. SplitRevision builds that list, and State.Wording turns it back into
// text.

const (
	// MaxPassageLength is the maximum length of a passage's full text, including words from earlier revisions.
	MaxPassageLength = 20_000
	// erasedMark is the placeholder that readers see instead of the words of an erased person.
	erasedMark = "[…]"
	// additionSeparator joins the fragments that an author inserted at different places in one edit. They are stored as
	// one string, and the author sees that string in the export of their personal data.
	additionSeparator = " … "
)

// Wording is the decrypted full text of one revision of a passage.
type Wording struct {
	Text string
	// Pieces divides Text into consecutive byte ranges, and says which revision stores each range. A piece with the
	// revision number 0 is a placeholder for erased words.
	Pieces []*eventv1.PassagePiece
	// PartlyErased is true if some words were erased with their author, so that Text contains placeholders.
	PartlyErased bool
}

// SplitRevision prepares a new revision of a passage for storage, so that each word is stored only once, under its
// author. It returns the words that this author added, and the pieces (byte ranges) that rebuild text from those words
// and from earlier revisions.
//
// edited is the revision that the author started from, and history holds all revisions of the passage. For the first
// revision, added is the whole text and pieces is nil.
func SplitRevision(text string, edited Wording, history []Wording) (added string, pieces []*eventv1.PassagePiece) {
	if len(history) == 0 {
		return text, nil
	}

	base := edited
	if i := slices.IndexFunc(history, func(w Wording) bool { return w.Text == text }); i >= 0 {
		base = history[i] // the author restored an earlier revision
	}

	var s splitter
	offset := 0 // in base.Text
	for _, edit := range Diff(base.Text, text) {
		s.reuse(base, offset, offset+len(edit.Kept))
		offset += len(edit.Kept)

		removedPieces := base.piecesBetween(offset, offset+len(edit.Removed))
		removedPieces = slices.DeleteFunc(removedPieces, isPlaceholder) // a placeholder has no stored words
		s.addInsertion(edit.Added, removedPieces, history)
		offset += len(edit.Removed)
	}

	return s.added.String(), s.pieces
}

// splitter accumulates the added words and the pieces that SplitRevision returns.
type splitter struct {
	// added collects the words that the author inserted in this revision.
	added  strings.Builder
	pieces []*eventv1.PassagePiece
}

// reuse adds earlier.Text[start:end] to the new revision by reference, so that the words are not stored again.
func (s *splitter) reuse(earlier Wording, start, end int) {
	for _, piece := range earlier.piecesBetween(start, end) {
		pieceEnd := start + pieceLength(piece)
		if isPlaceholder(piece) { // a marker for erased words, such as "[…]", is stored nowhere, so store it now
			s.addNewWords(earlier.Text[start:pieceEnd], nil)
		} else {
			s.pieces = append(s.pieces, piece)
		}
		start = pieceEnd
	}
}

// addInsertion adds inserted words to the new revision. If an earlier revision contains the same phrase, the author
// only moved or restored it. The phrase is then stored as a reference, so that it still belongs to its first author.
func (s *splitter) addInsertion(words string, replaces []*eventv1.PassagePiece, history []Wording) {
	phrase := strings.TrimFunc(words, func(r rune) bool { return !isInWord(r) })
	sourceIndex := slices.IndexFunc(history, func(w Wording) bool { return strings.Contains(w.Text, phrase) })
	isCopied := sourceIndex >= 0 && countWords(phrase) >= minSharedWords
	if !isCopied {
		s.addNewWords(words, replaces)
		return
	}

	source := history[sourceIndex]
	start := strings.Index(source.Text, phrase)
	leadingPunctuation, trailingPunctuation, _ := strings.Cut(words, phrase)
	s.addNewWords(leadingPunctuation, nil)
	s.reuse(source, start, start+len(phrase))
	s.addNewWords(trailingPunctuation, nil)
}

// addNewWords stores words that the current author wrote, and adds a piece that points to them. replaces points to the
// older words that the author overwrote. Readers see those again if this author's data are erased.
func (s *splitter) addNewWords(words string, replaces []*eventv1.PassagePiece) {
	if words == "" {
		return
	}
	if s.added.Len() > 0 {
		s.added.WriteString(additionSeparator)
	}

	start := s.added.Len()
	s.added.WriteString(words)
	s.pieces = append(s.pieces, &eventv1.PassagePiece{Start: uint32(start), End: uint32(s.added.Len()), Replaces: replaces})
}

// piecesBetween returns the pieces (byte ranges in stored revisions) that make up w.Text[start:end], trimmed to fit.
func (w Wording) piecesBetween(start, end int) (pieces []*eventv1.PassagePiece) {
	pieceOffset := 0 // where the piece begins in w.Text
	for _, piece := range w.Pieces {
		overlapStart := max(start-pieceOffset, 0) // relative to the piece
		overlapEnd := min(end-pieceOffset, pieceLength(piece))
		if overlapStart < overlapEnd {
			pieces = append(pieces, &eventv1.PassagePiece{
				Text: piece.Text, Start: piece.Start + uint32(overlapStart), End: piece.Start + uint32(overlapEnd),
			})
		}
		pieceOffset += pieceLength(piece)
	}
	return pieces
}

func pieceLength(piece *eventv1.PassagePiece) int { return int(piece.End - piece.Start) }

// isPlaceholder reports whether a piece of a passage is a marker for erased words, such as "[…]". No revision stores
// such a marker, so its revision number (the field Text) is 0.
func isPlaceholder(piece *eventv1.PassagePiece) bool { return piece.Text == 0 }

// Wording builds the full text of the revision with the given number. decrypt must return the words that a revision's
// author added, or "" if that author's data were erased.
//
// Erased words are shown as a placeholder. If they had replaced earlier words, those earlier words are shown in
// brackets instead. If no word at all is left, the result is empty.
func (s *State) Wording(number uint32, decrypt func(Text) string) Wording {
	c := composer{state: s, decrypt: decrypt, substituted: map[insertedFragment]bool{}}
	c.writeRevision(number)

	wording := Wording{Pieces: c.pieces, Text: c.output.String(), PartlyErased: len(c.substituted) > 0}
	if wording.PartlyErased && countWords(wording.Text) == 0 {
		return Wording{}
	}

	return wording
}

// composer rebuilds the full text of a revision from its stored pieces; see State.Wording.
type composer struct {
	state *State
	// decrypt returns the words that a revision added, or "" if their author's data were erased.
	decrypt func(Text) string
	// output is the text that has been composed so far.
	output strings.Builder
	pieces []*eventv1.PassagePiece
	// substituted is the set of erased fragments that already have a substitute in the output. Later edits can cut a
	// fragment into several pieces, but its substitute must appear only once.
	substituted map[insertedFragment]bool
	// inBrackets is true while the output is inside brackets. Brackets hold older words that stand in for erased ones.
	inBrackets bool
	// afterPlaceholder is true if the last output was a placeholder or a closing bracket.
	afterPlaceholder bool
}

// insertedFragment identifies a run of words that an author inserted into a passage.
type insertedFragment struct {
	revision uint32 // the number of the revision that inserted the words
	offset   uint32 // their byte offset among all words that the revision added
}

// writeRevision writes the full text of a revision. A revision either lists pieces (byte ranges of its own and of
// earlier revisions) or stores its whole text.
func (c *composer) writeRevision(number uint32) {
	revision := c.state.Text(number)
	if len(revision.Pieces) > 0 {
		for _, piece := range revision.Pieces {
			sourceRevision := cmp.Or(piece.Text, number) // 0 means this revision
			c.writePiece(sourceRevision, piece)
		}
		return
	}

	const offset = 0 // the whole text
	if words := c.decrypt(revision); words != "" {
		c.write(words, number, offset)
	} else {
		c.writeErased(number, offset)
	}
}

// writePiece writes a byte range of the words that sourceRevision added, or a substitute if those words were erased.
func (c *composer) writePiece(sourceRevision uint32, piece *eventv1.PassagePiece) {
	words := c.decrypt(c.state.Text(sourceRevision)) // empty if erased
	if int(piece.End) <= len(words) {
		c.write(words[piece.Start:piece.End], sourceRevision, piece.Start)
	} else {
		c.writeErased(sourceRevision, piece.Start)
	}
}

// writeErased writes a substitute for words that were erased with their author's data. The words began at offset in the
// text that sourceRevision added. If they had replaced older words, the substitute is the older words in brackets.
// Otherwise it is a placeholder.
func (c *composer) writeErased(sourceRevision, offset uint32) {
	revision := c.state.Text(sourceRevision)
	var insertion *eventv1.PassagePiece // the piece with the erased words; nil if the revision stores its whole text
	for _, piece := range revision.Pieces {
		isNewInRevision := piece.Text == 0
		if isNewInRevision && piece.Start <= offset && offset < piece.End {
			insertion = piece
		}
	}

	// Later edits can cut the insertion into several parts. Only the first part shows the older words.
	key := insertedFragment{revision: sourceRevision, offset: insertion.GetStart()}
	isFirstPart := !c.substituted[key]
	c.substituted[key] = true

	replacedWholeRevision := insertion == nil && revision.Replaces != 0
	switch {
	case isFirstPart && len(insertion.GetReplaces()) > 0:
		c.writeBracketed(func() {
			for _, olderPiece := range insertion.Replaces {
				c.writePiece(olderPiece.Text, olderPiece)
			}
		})
	case isFirstPart && replacedWholeRevision:
		c.writeBracketed(func() { c.writeRevision(revision.Replaces) })
	case c.inBrackets: // the older words were erased too
		c.writeLiteral("…")
	case !c.afterPlaceholder: // one placeholder is enough for adjacent erased words
		c.writeMarker(erasedMark)
		c.afterPlaceholder = true
	}
}

// writeBracketed calls writeContent and puts brackets around its output. It does not nest brackets.
func (c *composer) writeBracketed(writeContent func()) {
	if c.inBrackets {
		writeContent()
		return
	}

	c.writeMarker("[")
	c.inBrackets = true
	writeContent()
	c.writeLiteral("]")
	c.inBrackets, c.afterPlaceholder = false, true
}

// writeMarker writes a placeholder or an opening bracket. It adds a space first if the output does not end in one.
func (c *composer) writeMarker(mark string) {
	if last, size := utf8.DecodeLastRuneInString(c.output.String()); size > 0 && !unicode.IsSpace(last) {
		mark = " " + mark
	}
	c.writeLiteral(mark)
}

// writeLiteral writes text that no revision stores, such as a bracket. Its revision number and offset are 0.
func (c *composer) writeLiteral(text string) { c.write(text, 0, 0) }

// write appends words to the output. It also records where they are stored: at the byte offset in sourceRevision.
func (c *composer) write(words string, sourceRevision, offset uint32) {
	startsWithWord := strings.IndexFunc(words, isInWord) == 0
	needsSpace := c.afterPlaceholder && startsWithWord
	c.afterPlaceholder = false
	if needsSpace {
		c.writeLiteral(" ")
	}

	c.output.WriteString(words)
	end := offset + uint32(len(words))
	c.pieces = append(c.pieces, &eventv1.PassagePiece{Text: sourceRevision, Start: offset, End: end})
}
