package pages

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// The evaluators of a department and what they opened, for the people whose decisions they read.

// What an evaluator can open.
const (
	OpenedFigures  = "figures"
	OpenedFindings = "findings"
	OpenedGroup    = "group"
	OpenedMeeting  = "meeting"
	OpenedDecision = "decision"
	OpenedFile     = "file"
	// Only administrators open these.
	OpenedPeople   = "people"
	OpenedDocument = "document"
)

// ReadersInput is the data for the page.
type ReadersInput struct {
	Workspace *apiv1.WorkspaceView
	// Initiatives provide the titles, by id. They contain only what the reader of the page may read.
	Initiatives map[string]*apiv1.InitiativeView
	Readers     []Reader
}

// Reader is an evaluator.
type Reader struct {
	Name string
	// HasAccess reports whether they still have access.
	HasAccess bool
	// Opened lists what they opened, the latest first.
	Opened []Opened
}

// Opened is an access to a subject on one day.
type Opened struct{ Day, Initiative, Kind, About string }

// Readers builds the page.
func Readers(lang string, in ReadersInput) Doc {
	l := locale(lang)
	doc := Doc{Kind: l.say("page/readers"), Title: ownWords(DepartmentName(in.Workspace))}
	doc.Blocks = []Block{para(plain(l.say("page/readers-what")))}
	for i, r := range in.Readers {
		var lines []Line
		for from := 0; from < len(r.Opened); {
			to := from
			line := strong(l.due(r.Opened[from].Day) + ": ")
			for ; to < len(r.Opened) && r.Opened[to].Day == r.Opened[from].Day; to++ {
				if to > from {
					line = append(line, Piece{Text: "; "})
				}
				line = append(line, in.describe(l, r.Opened[to])...)
			}
			lines, from = append(lines, append(line, Piece{Text: "."})), to
		}

		blocks := []Block{note(l.say("page/readers-may"))}
		if !r.HasAccess {
			blocks = []Block{note(l.say("page/readers-may-not"))}
		}

		if len(lines) == 0 {
			blocks = append(blocks, emptyNote(l.say("page/readers-nothing")))
		} else {
			blocks = append(blocks, bullets(lines))
		}

		doc.Blocks = append(doc.Blocks, section("reader-"+n(i+1), ownWords(r.Name), blocks...))
	}

	if len(in.Readers) == 0 {
		doc.Blocks = append(doc.Blocks, emptyNote(l.say("page/readers-none")))
	}

	doc.Blocks = append(doc.Blocks, note(l.say("page/readers-kept")))
	level(doc.Blocks, 2)
	return doc
}

// describe describes what was opened.
func (in ReadersInput) describe(l locale, o Opened) Line {
	i, page := in.Initiatives[o.Initiative], "/w/"+in.Workspace.GetId()
	title, href := "", ""
	switch o.Kind {
	case OpenedGroup:
		title = i.GetInitiative().GetTitle()
	case OpenedMeeting:
		if at := slices.IndexFunc(i.GetSessions(), func(s *apiv1.SessionSummary) bool { return s.Id == o.About }); at >= 0 {
			s := i.Sessions[at]
			title, href = s.Title, page+"/s/"+s.Id+"/minutes"
			if title == "" {
				title = l.date(startOf(s))
			}
		}
	case OpenedDecision:
		if at := slices.IndexFunc(i.GetDecisions(), func(d *apiv1.DecisionSummary) bool { return d.Id == o.About }); at >= 0 {
			title, href = i.Decisions[at].Question, page+"/d/"+o.About+"/page"
		}
	case OpenedFile:
		title = o.About
	}

	line := plain(l.say(accessTexts[o.Kind]))
	if title != "" {
		line = append(line, Piece{Text: " "}, Piece{Text: title, Said: href == "", Href: href})
	}

	return line
}

var accessTexts = map[string]string{OpenedFigures: "page/opened-figures", OpenedFindings: "page/opened-findings",
	OpenedGroup: "page/opened-group", OpenedMeeting: "page/opened-meeting",
	OpenedDecision: "page/opened-decision", OpenedFile: "page/opened-file", OpenedPeople: "page/opened-people", OpenedDocument: "page/opened-document"}
