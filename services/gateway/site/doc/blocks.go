package doc

// Parts of a document whose texts come from the catalogue. key and pairs are those of Say.

// Plain returns a text as a line.
func (l Locale) Plain(key string, pairs ...string) Line { return Plain(l.Say(key, pairs...)) }

// Lines returns a line for each text.
func (l Locale) Lines(keys ...string) (lines []Line) {
	for _, key := range keys {
		lines = append(lines, l.Plain(key))
	}
	return lines
}

// Link returns a link to an address.
func (l Locale) Link(key, href string) Piece { return Piece{Text: l.Say(key), Href: href} }

// Paragraph returns a text as a paragraph.
func (l Locale) Paragraph(key string, pairs ...string) Block {
	return Paragraph(l.Plain(key, pairs...))
}

// Note returns a text as a paragraph in small print.
func (l Locale) Note(key string, pairs ...string) Block { return Note(l.Say(key, pairs...)) }

// Notice returns a text as a paragraph that stands out.
func (l Locale) Notice(key string, pairs ...string) Block { return Notice(l.Say(key, pairs...)) }

// Empty returns the paragraph that stands where there is nothing to show.
func (l Locale) Empty(key string) Block {
	return Block{Para: &Para{Line: l.Plain(key), Class: "empty"}}
}

// BulletsOr returns a list, or Empty if it has no items.
func (l Locale) BulletsOr(items []Line, emptyKey string) Block {
	if len(items) == 0 {
		return l.Empty(emptyKey)
	}
	return Bullets(items)
}

// Section returns a section with a heading.
func (l Locale) Section(id, key string, blocks ...Block) Block {
	return NewSection(id, l.Plain(key), blocks...)
}

// Fact returns a fact with one value, or without a value if it is "".
func (l Locale) Fact(key, value string) Fact { return l.FactLines(key, OptionalLine(Plain(value))) }

// FactLines returns a fact with a value in each line.
func (l Locale) FactLines(key string, values []Line) Fact {
	return Fact{Name: l.Say(key), Values: values}
}

// Table returns a table without rows.
func (l Locale) Table(captionKey string, columnKeys ...string) *Table {
	table := &Table{Caption: l.Say(captionKey)}
	for _, key := range columnKeys {
		table.Columns = append(table.Columns, l.Say(key))
	}
	return table
}

// Copyable returns a text with a button that copies it.
func (l Locale) Copyable(id, text string) Block {
	return Block{Code: &Code{ID: id, Text: text, Copy: l.Say("page/copy"), Copied: l.Say("page/copied")}}
}

// Problem builds the page for a refusal.
func Problem(loc Locale, sentence string) Document {
	return Document{
		Kind: "Tavolo", Title: loc.Plain("page/problem"),
		Blocks: []Block{Notice(sentence), Paragraph(Line{loc.Link("page/to-start", "/")})},
	}
}
