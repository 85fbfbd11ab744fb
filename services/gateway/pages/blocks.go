package pages

// Parts of a document whose texts come from the catalogue. key and pairs are those of Say.

// Plain returns a text as a line.
func (l locale) Plain(key string, pairs ...string) Line { return plain(l.say(key, pairs...)) }

// Lines returns a line for each text.
func (l locale) Lines(keys ...string) (lines []Line) {
	for _, key := range keys {
		lines = append(lines, l.Plain(key))
	}
	return lines
}

// Link returns a link to an address.
func (l locale) Link(key, href string) Piece { return Piece{Text: l.say(key), Href: href} }

// Paragraph returns a text as a paragraph.
func (l locale) Paragraph(key string, pairs ...string) Block { return para(l.Plain(key, pairs...)) }

// Note returns a text as a paragraph in small print.
func (l locale) Note(key string, pairs ...string) Block { return note(l.say(key, pairs...)) }

// Notice returns a text as a paragraph that stands out.
func (l locale) Notice(key string, pairs ...string) Block { return notice(l.say(key, pairs...)) }

// Empty returns the paragraph that stands where there is nothing to show.
func (l locale) Empty(key string) Block {
	return Block{Para: &Para{Line: l.Plain(key), Class: "empty"}}
}

// BulletsOr returns a list, or Empty if it has no items.
func (l locale) BulletsOr(items []Line, emptyKey string) Block {
	if len(items) == 0 {
		return l.Empty(emptyKey)
	}
	return bullets(items)
}

// Section returns a section with a heading.
func (l locale) Section(id, key string, blocks ...Block) Block {
	return section(id, l.Plain(key), blocks...)
}

// Fact returns a fact with one value, or without a value if it is "".
func (l locale) Fact(key, value string) Fact { return l.FactLines(key, optionalLine(plain(value))) }

// FactLines returns a fact with a value in each line.
func (l locale) FactLines(key string, values []Line) Fact { return Fact{Of: l.say(key), Says: values} }

// Table returns a table without rows.
func (l locale) Table(captionKey string, columnKeys ...string) *Table {
	table := &Table{Caption: l.say(captionKey)}
	for _, key := range columnKeys {
		table.Columns = append(table.Columns, l.say(key))
	}
	return table
}

// Copyable returns a text with a button that copies it.
func (l locale) Copyable(id, text string) Block {
	return Block{Code: &Code{ID: id, Text: text, Copy: l.say("page/copy"), Copied: l.say("page/copied")}}
}
