package pages

import (
	"maps"
	"strings"

	"tavolo/pkg/catalogue"
	"tavolo/pkg/upkeep"
)

// The page for the operator: first what needs attention, with instructions.

// Status builds the page.
func Status(lang string, s upkeep.State) Doc {
	l := locale(lang)
	doc := Doc{Kind: "Tavolo", Title: l.Plain("page/status"), Blocks: []Block{l.Note("page/status-what")}}
	var todo []Block
	var rest []Fact

	for _, m := range s.Matters() {
		of, says := l.say(topicTitles[m.Of]), l.statusText(m)
		if m.Todo {
			todo = append(todo, section("status-"+m.Of, plain(of), Block{Para: &Para{Line: emphasizeCommands(says), Class: "notice"}}))
		} else {
			rest = append(rest, Fact{Of: of, Says: []Line{emphasizeCommands(says)}})
		}
	}

	if len(todo) > 0 {
		doc.Blocks = append(doc.Blocks,
			section("todo", l.Plain("page/status-todo", "n", n(len(todo))), todo...),
			l.Section("rest", "page/status-rest", facts(rest...)))
	} else {
		doc.Blocks = append(doc.Blocks, l.Section("rest", "page/status-fine", facts(rest...)))
	}

	setLevels(doc.Blocks, 2)
	return doc
}

// StatusTodo returns only what needs attention, in one sentence each.
func StatusTodo(lang string, s upkeep.State) []string {
	all := []string{}
	for _, m := range s.Todo() {
		all = append(all, plainText(emphasizeCommands(locale(lang).statusText(m))))
	}
	return all
}

// emphasizeCommands emphasizes commands to type, which the sentences mark with backquotes for terminals.
func emphasizeCommands(says string) (line Line) {
	for i, part := range strings.Split(says, "`") {
		line = append(line, Piece{Text: part, Strong: i%2 == 1})
	}
	return line
}

func (l locale) statusText(m upkeep.Matter) string {
	args := maps.Clone(m.Says.Args)
	if day := args["day"]; day != "" {
		args["day"] = l.formatDay(day)
	}
	return catalogue.Pages.Sentence(m.Says.Code, string(l), args)
}

var topicTitles = map[string]string{
	"disk": "page/status-disk", "clock": "page/status-clock", "views": "page/status-views",
	"backup": "page/status-backup", "drill": "page/status-drill", "mail": "page/status-mail",
	"push": "page/status-push", "certificate": "page/status-certificate", "witness": "page/status-witness",
	"copies": "page/status-copies", "pages": "page/status-pages", "standby": "page/status-standby",
}
