package doc

import "strings"

// Letter asks for answers, and has room for them. Its page, its Word file and its plain text say the same.
type Letter struct {
	Heading                  []Line
	Date, Addressee, Subject string
	Opening                  []Line
	Requests                 []LetterRequest
	Greeting                 string
	// Sender labels the line on which a person signs for the group by hand, because Tavolo prints no name.
	Sender string
	// SenderInMessage signs with the name of the group.
	SenderInMessage string
	// Return says how the answers get back, and Respondent is where the reader signs them.
	Return     string
	Respondent [][]SlipField
	// Strip is nil for a letter without a link.
	Strip *LinkStrip
}

// LetterRequest is one request of a Letter.
type LetterRequest struct {
	ID, Title, Note, Reason string
	// Slip has the rows in which the reader writes the answer. A postscript has only a title.
	Slip [][]SlipField
}

// FirstLine returns the part of the title that the page prints in bold.
func (r LetterRequest) FirstLine() string {
	first, _, _ := strings.Cut(r.Title, "\n")
	return first
}

// FurtherLines returns the rest of the title, with its leading line break.
func (r LetterRequest) FurtherLines() string { return r.Title[len(r.FirstLine()):] }

// SlipField is a label with a box before it, a line after it, or both.
type SlipField struct {
	Label           string
	HasBox, HasLine bool
}

// LinkStrip is cut off before a Letter goes back, so that its link stays with the reader.
type LinkStrip struct {
	Title, Address, Note, Cut string
	// TitleInMessage replaces Title where there is no paper to answer on.
	TitleInMessage string
	// QR is a PNG of the address, and QRName its text for screen readers.
	QR     []byte
	QRName string
}

// Message returns the letter as plain text, without what only paper needs.
func (l Letter) Message() string {
	var paragraphs []string
	add := func(lines ...string) {
		paragraphs = append(paragraphs, strings.TrimSpace(strings.Join(lines, "\n")))
	}
	plain := func(lines []Line) (texts []string) {
		for _, line := range lines {
			texts = append(texts, PlainText(line))
		}
		return texts
	}

	add(plain(l.Heading)...)
	add(l.Date, l.Addressee)
	add(l.Subject)
	add(plain(l.Opening)...)
	for _, request := range l.Requests {
		add(request.Title, request.Note, request.Reason)
	}
	if l.Strip != nil {
		add(l.Strip.TitleInMessage, l.Strip.Address, l.Strip.Note)
	}
	add(l.Greeting)
	add(l.SenderInMessage)
	return strings.Join(paragraphs, "\n\n")
}
