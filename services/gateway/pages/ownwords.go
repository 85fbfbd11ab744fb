package pages

// OwnMeeting is a session with contributions or documents of the reader.
type OwnMeeting struct {
	Workspace, Session, Title string
	Said, Added               bool
}

// OwnWords builds the list of these sessions by group, with links to withdraw the reader's own words.
func OwnWords(lang string, groups []string, meetings map[string][]OwnMeeting) Doc {
	l := locale(lang)
	doc := Doc{Kind: "Tavolo", Title: l.Plain("page/own-words"), Blocks: []Block{l.Paragraph("page/own-words-what")}}
	for i, group := range groups {
		var lines []Line
		for _, m := range meetings[group] {
			page := "/w/" + m.Workspace + "/s/" + m.Session
			line := Line{{Text: m.Title, Said: true}, {Text: ": "}}
			if m.Title == "" {
				line[0] = Piece{Text: l.say("page/session")}
			}
			if m.Said {
				line = append(line, l.Link("page/own-words-said", page+"/words"))
			}
			if m.Said && m.Added {
				line = line.Add(", ")
			}
			if m.Added {
				line = append(line, l.Link("page/own-words-added", page+"/documents"))
			}

			lines = append(lines, line)
		}

		if len(lines) > 0 {
			doc.Blocks = append(doc.Blocks, section("group-"+n(i+1), ownWords(group), bullets(lines)))
		}
	}

	if len(doc.Blocks) == 1 {
		doc.Blocks = append(doc.Blocks, l.Empty("page/own-words-none"))
	}

	setLevels(doc.Blocks, 2)
	return doc
}
