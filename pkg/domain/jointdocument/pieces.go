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
// added, and in those that earlier authors added. SplitRevision builds that list, and State.FullText turns it back into
// text.

const (
	// MaxPassageLength is the maximum length of the full text of a passage (a section of the document).
	MaxPassageLength = 20_000
	// erasedMark is the placeholder that readers see instead of the words of an erased person.
	erasedMark = "[…]"
	// additionSeparator joins the fragments that an author inserted at different places in one edit. They are stored as
	// one string, and the author sees that string in the export of their personal data.
	additionSeparator = " … "
)

// FullText is a section of a joint document at one revision, decrypted and ready to be shown.
type FullText struct {
	Text string
	// Pieces records where each part of Text is stored, in order. Each entry is a revision number and a byte range in
	// that revision. The revision number 0 marks a placeholder for erased words.
	Pieces []*eventv1.PassagePiece
	// PartlyErased is true if Text has placeholders because the personal data of one of its authors were erased.
	PartlyErased bool
}

// Placeholder returns a text that stands for erased words, and that no revision stores.
func Placeholder(note string) FullText {
	return FullText{Text: note, Pieces: []*eventv1.PassagePiece{{End: uint32(len(note))}}}
}

// SplitRevision separates the newly typed words in an edited text from the words kept from earlier revisions. Only the
// new words, added, are stored with the new revision, so that erasing a person removes exactly what that person wrote.
// pieces lists the byte ranges, in added and in earlier revisions, whose concatenation gives text.
//
// edited is the revision that the author started from, and history holds all revisions of the passage. For the first
// revision, added is the whole text and pieces is nil.
func SplitRevision(text string, edited FullText, history []FullText) (added string, pieces []*eventv1.PassagePiece) {
	if len(history) == 0 {
		return text, nil
	}

	diffBase := edited
	if i := slices.IndexFunc(history, func(w FullText) bool { return w.Text == text }); i >= 0 {
		diffBase = history[i]
	}

	var builder revisionBuilder
	offset := 0
	for _, edit := range Diff(diffBase.Text, text) {
		builder.reuse(diffBase, offset, offset+len(edit.Kept))
		offset += len(edit.Kept)

		removedPieces := diffBase.piecesBetween(offset, offset+len(edit.Removed))
		removedPieces = slices.DeleteFunc(removedPieces, isPlaceholder) // a marker such as "[…]" is not stored text
		builder.addInsertion(edit.Added, removedPieces, history)
		offset += len(edit.Removed)
	}

	return builder.added.String(), builder.byteRanges
}

// revisionBuilder builds the stored form of an edited text: the newly typed words, and byte ranges that refer to those
// words or to earlier revisions.
type revisionBuilder struct {
	// added collects the words that the author inserted in this revision.
	added      strings.Builder
	byteRanges []*eventv1.PassagePiece // the ranges of stored text whose concatenation is the new revision's full text
}

// reuse appends earlier.Text[start:end] to the new revision. It refers to the stored byte ranges (pieces) of that text
// instead of storing the text again.
func (s *revisionBuilder) reuse(earlier FullText, start, end int) {
	for _, piece := range earlier.piecesBetween(start, end) {
		pieceEnd := start + pieceLength(piece)
		if isPlaceholder(piece) { // a marker such as "[…]" has no stored text to refer to, so add it as new text
			s.addNewWords(earlier.Text[start:pieceEnd], nil)
		} else {
			s.byteRanges = append(s.byteRanges, piece)
		}
		start = pieceEnd
	}
}

// addInsertion appends words that the author inserted. overwritten lists the byte ranges of the text that they
// overwrite.
//
// If an earlier revision in history contains the same phrase, the author only moved or restored it. The phrase is then
// stored as a reference, so that it still belongs to its first author.
func (s *revisionBuilder) addInsertion(words string, overwritten []*eventv1.PassagePiece, history []FullText) {
	phrase := strings.TrimFunc(words, func(r rune) bool { return !isInWord(r) })
	revisionWithPhrase := slices.IndexFunc(history, func(w FullText) bool { return strings.Contains(w.Text, phrase) })
	isCopied := revisionWithPhrase >= 0 && countWords(phrase) >= minSharedWords
	if !isCopied {
		s.addNewWords(words, overwritten)
		return
	}

	earlier := history[revisionWithPhrase]
	start := strings.Index(earlier.Text, phrase)
	leadingPunctuation, trailingPunctuation, _ := strings.Cut(words, phrase)
	s.addNewWords(leadingPunctuation, nil)
	s.reuse(earlier, start, start+len(phrase))
	s.addNewWords(trailingPunctuation, nil)
}

// addNewWords stores words that the current author typed, and appends their byte range to the new revision. overwritten
// locates the older text that the author typed over. Readers see that text again if this author's data are erased.
func (s *revisionBuilder) addNewWords(words string, overwritten []*eventv1.PassagePiece) {
	if words == "" {
		return
	}
	if s.added.Len() > 0 {
		s.added.WriteString(additionSeparator)
	}

	start := s.added.Len()
	s.added.WriteString(words)
	s.byteRanges = append(s.byteRanges,
		&eventv1.PassagePiece{Start: uint32(start), End: uint32(s.added.Len()), Replaces: overwritten})
}

// piecesBetween returns the pieces in which w.Text[start:end] is stored.
func (w FullText) piecesBetween(start, end int) (pieces []*eventv1.PassagePiece) {
	pieceOffset := 0
	for _, piece := range w.Pieces {
		overlapStart := max(start-pieceOffset, 0)
		overlapEnd := min(end-pieceOffset, pieceLength(piece))
		if overlapStart < overlapEnd {
			pieces = append(pieces, &eventv1.PassagePiece{
				Text: piece.Revision(), Start: piece.Start + uint32(overlapStart), End: piece.Start + uint32(overlapEnd),
			})
		}
		pieceOffset += pieceLength(piece)
	}
	return pieces
}

func pieceLength(piece *eventv1.PassagePiece) int { return int(piece.End - piece.Start) }

// isPlaceholder reports whether a byte range (piece) stands for a marker of erased words, such as "[…]". Its revision
// is 0, because no revision stores markers.
func isPlaceholder(piece *eventv1.PassagePiece) bool { return piece.Revision() == 0 }

// FullText builds the full text of the revision with the given number. decrypt must return the words that a revision's
// author added, or "" if that author's data were erased.
//
// Erased words are shown as a placeholder. If they had replaced earlier words, those earlier words are shown in
// brackets instead. If no word at all is left, the result is empty.
func (s *State) FullText(number uint32, decrypt func(Text) string) FullText {
	c := fullTextBuilder{state: s, decrypt: decrypt, substituted: map[insertedFragment]bool{}}
	c.writeRevision(number)

	wording := FullText{Pieces: c.sourceRanges, Text: c.output.String(), PartlyErased: len(c.substituted) > 0}
	if wording.PartlyErased && countWords(wording.Text) == 0 {
		return FullText{}
	}

	return wording
}

// fullTextBuilder assembles the readable text of a document's section. Each edit stores only the newly typed words, so
// the builder concatenates byte ranges from several revisions. See State.FullText.
type fullTextBuilder struct {
	state *State
	// decrypt takes a revision (type Text) and returns what its author typed, or "" if the author's data were erased.
	decrypt func(Text) string
	// output is the text that has been composed so far.
	output       strings.Builder
	sourceRanges []*eventv1.PassagePiece // for each part of the output, the revision and byte range that it came from
	// substituted is the set of erased fragments that already have a substitute in the output. Later edits can cut a
	// fragment into several pieces, but its substitute must appear only once.
	substituted map[insertedFragment]bool
	// inBrackets is true between "[" and "]". If an edit was erased, the brackets show the text from before that edit.
	inBrackets bool
	// afterPlaceholder is true if the last output was a placeholder or a closing bracket.
	afterPlaceholder bool
}

// insertedFragment identifies a run of words that an author inserted into a passage.
type insertedFragment struct {
	revision uint32
	offset   uint32 // where the fragment begins, in bytes, in the text that is stored with its revision
}

// A revision either stores its whole text, or lists pieces: byte ranges of its own text and of the text of earlier
// revisions.
func (c *fullTextBuilder) writeRevision(number uint32) {
	revision := c.state.Revision(number)
	if len(revision.Pieces) > 0 {
		for _, piece := range revision.Pieces {
			sourceRevision := cmp.Or(piece.Revision(), number)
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

// writePiece appends a substitute if the piece's text was erased with its author's data.
func (c *fullTextBuilder) writePiece(sourceRevision uint32, piece *eventv1.PassagePiece) {
	words := c.decrypt(c.state.Revision(sourceRevision))
	if int(piece.End) <= len(words) {
		c.write(words[piece.Start:piece.End], sourceRevision, piece.Start)
	} else {
		c.writeErased(sourceRevision, piece.Start)
	}
}

// writeErased appends a substitute for words that were erased with their author's data. The words were stored with the
// revision number sourceRevision, at the given byte offset. If they had replaced older words, the substitute is the
// older words in brackets. Otherwise it is a placeholder.
func (c *fullTextBuilder) writeErased(sourceRevision, offset uint32) {
	revision := c.state.Revision(sourceRevision)
	var erasedRange *eventv1.PassagePiece
	for _, piece := range revision.Pieces {
		isOwnText := piece.Revision() == 0
		if isOwnText && piece.Start <= offset && offset < piece.End {
			erasedRange = piece
		}
	}

	erasedFragment := insertedFragment{revision: sourceRevision, offset: erasedRange.GetStart()}
	// Later edits can cut an erased fragment into several parts. Its substitute must be written only once.
	needsSubstitute := !c.substituted[erasedFragment]
	c.substituted[erasedFragment] = true

	replacedWholeRevision := erasedRange == nil && revision.Replaces != 0
	switch {
	case needsSubstitute && len(erasedRange.GetReplaces()) > 0:
		c.writeBracketed(func() {
			for _, olderPiece := range erasedRange.Replaces {
				c.writePiece(olderPiece.Revision(), olderPiece)
			}
		})
	case needsSubstitute && replacedWholeRevision:
		c.writeBracketed(func() { c.writeRevision(revision.Replaces) })
	case c.inBrackets:
		c.writeLiteral("…")
	case !c.afterPlaceholder: // one placeholder is enough for adjacent erased words
		c.writeMarker(erasedMark)
		c.afterPlaceholder = true
	}
}

// writeBracketed does not nest brackets.
func (c *fullTextBuilder) writeBracketed(writeContent func()) {
	if c.inBrackets {
		writeContent()
		return
	}

	c.writeMarker("[") // unlike writeLiteral, it adds a space before the bracket if needed
	c.inBrackets = true
	writeContent()
	c.writeLiteral("]")
	c.inBrackets, c.afterPlaceholder = false, true // so that a space separates "]" from a following word
}

func (c *fullTextBuilder) writeMarker(mark string) {
	if last, size := utf8.DecodeLastRuneInString(c.output.String()); size > 0 && !unicode.IsSpace(last) {
		mark = " " + mark
	}
	c.writeLiteral(mark)
}

func (c *fullTextBuilder) writeLiteral(text string) { c.write(text, 0, 0) }

// write appends words to the output. It also records their source: the number of the revision that stores them (in the
// field PassagePiece.Text), and their byte range there, which begins at offset.
func (c *fullTextBuilder) write(words string, sourceRevision, offset uint32) {
	startsWithWord := strings.IndexFunc(words, isInWord) == 0
	needsSpace := c.afterPlaceholder && startsWithWord // do not join a word to a marker such as "[…]"
	c.afterPlaceholder = false
	if needsSpace {
		c.writeLiteral(" ")
	}

	c.output.WriteString(words)
	end := offset + uint32(len(words))
	c.sourceRanges = append(c.sourceRanges, &eventv1.PassagePiece{Text: sourceRevision, Start: offset, End: end})
}
