package doc

import (
	"strings"

	"tavolo/pkg/text/catalogue"
)

// Locale is the language of a page.
type Locale string

// Say returns the translated text for a catalogue key. pairs contains alternating placeholder names and values. Each
// value is a string or an integer.
func (l Locale) Say(key string, pairs ...any) string {
	return catalogue.Pages.Say(string(l), key, pairs...)
}

// List joins words with commas and a final "and".
func (l Locale) List(parts []string) string {
	if len(parts) < 2 {
		return strings.Join(parts, "")
	}
	last := len(parts) - 1
	return strings.Join(parts[:last], ", ") + " " + l.Say("page/and") + " " + parts[last]
}

// Easy returns the easy-to-read variant of the locale. Only Italian has one; other locales are returned unchanged.
// Printed handouts use it, because their readers are not known in advance.
func (l Locale) Easy() Locale {
	if l == catalogue.Italian {
		return catalogue.EasyItalian
	}
	return l
}

// Plain returns the translated text for key as an unformatted line. pairs are as in Say.
func (l Locale) Plain(key string, pairs ...any) Line { return Plain(l.Say(key, pairs...)) }

// Lines returns the translated text for each key as an unformatted line.
func (l Locale) Lines(keys ...string) (lines []Line) {
	for _, key := range keys {
		lines = append(lines, l.Plain(key))
	}
	return lines
}

// Link returns a link to href, labelled with the translated text for key.
func (l Locale) Link(key, href string) Piece { return Piece{Text: l.Say(key), Href: href} }

// Paragraph returns the translated text for key as a paragraph. pairs are as in Say.
func (l Locale) Paragraph(key string, pairs ...any) Block {
	return Paragraph(l.Plain(key, pairs...))
}

// Note returns the translated text for key as a paragraph in small print. pairs are as in Say.
func (l Locale) Note(key string, pairs ...any) Block { return Note(l.Say(key, pairs...)) }

// Notice returns the translated text for key as a highlighted paragraph. pairs are as in Say.
func (l Locale) Notice(key string, pairs ...any) Block { return Notice(l.Say(key, pairs...)) }

// Empty returns the placeholder paragraph for a list or section without content.
func (l Locale) Empty(key string) Block {
	return Block{Para: &Para{Line: l.Plain(key), Class: "empty"}}
}

// BulletsOr returns a bulleted list of the items, or the translated placeholder for emptyKey if there are none.
func (l Locale) BulletsOr(items []Line, emptyKey string) Block {
	if len(items) == 0 {
		return l.Empty(emptyKey)
	}
	return Bullets(items)
}

// OptionalList returns a section with a bulleted list and the translated heading for titleKey, or nil without items.
func (l Locale) OptionalList(sectionID, titleKey string, items []Line) []Block {
	if len(items) == 0 {
		return nil
	}
	return []Block{l.Section(sectionID, titleKey, Bullets(items))}
}

// Labelled returns the translated text for key, followed by a space and the given pieces.
func (l Locale) Labelled(key string, more ...Piece) Line {
	return append(Plain(l.Say(key)+" "), more...)
}

// UserTextFact returns a label and a value for an HTML description list. key is the label's translation key. userText
// was written by a user, and is shown verbatim. The entry is omitted from the list if userText is empty.
func (l Locale) UserTextFact(key, userText string) Fact {
	return l.FactLines(key, OptionalLine(UserText(userText)))
}

// Section returns a section whose heading is the translated text for key.
func (l Locale) Section(id, key string, blocks ...Block) Block {
	return NewSection(id, l.Plain(key), blocks...)
}

// Fact returns a label and a value for an HTML description list, such as "Date: 5 March". key is the label's
// translation key. The entry is omitted from the list if value is empty.
func (l Locale) Fact(key, value string) Fact { return l.FactLines(key, OptionalLine(Plain(value))) }

// FactLines returns a Fact with the translated label for key and any number of values.
func (l Locale) FactLines(key string, values []Line) Fact {
	return Fact{Name: l.Say(key), Values: values}
}

// Table returns an empty table with a translated caption and translated column headings.
func (l Locale) Table(captionKey string, columnKeys ...string) *Table {
	table := &Table{Caption: l.Say(captionKey)}
	for _, key := range columnKeys {
		table.Columns = append(table.Columns, l.Say(key))
	}
	return table
}

// Copyable returns a text with a button that copies it. id must be unique in the document.
func (l Locale) Copyable(id, text string) Block {
	return Block{Code: &Code{ID: id, Text: text, Copy: l.Say("page/copy"), Copied: l.Say("page/copied")}}
}

// Problem builds an error page that shows the given message and a link to the start page.
func Problem(loc Locale, sentence string) Document {
	return Document{
		Title:  loc.Plain("page/problem"),
		Blocks: []Block{Notice(sentence), Paragraph(Line{loc.Link("page/to-start", "/")})},
	}
}

// Preparing returns the page that stands in for one that is not ready yet.
func Preparing(loc Locale) Document {
	return Document{
		Title:  loc.Plain("page/preparing"),
		Blocks: []Block{Paragraph(loc.Plain("page/preparing-what")), Paragraph(Line{loc.Link("page/to-start", "/")})},
	}
}
