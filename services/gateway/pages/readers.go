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
	doc.Blocks = []Block{l.Paragraph("page/readers-what")}
	for i, r := range in.Readers {
		status := "page/readers-may"
		if !r.HasAccess {
			status = "page/readers-may-not"
		}
		accesses := l.BulletsOr(in.linesByDay(l, r.Opened), "page/readers-nothing")
		doc.Blocks = append(doc.Blocks, section("reader-"+n(i+1), ownWords(r.Name), l.Note(status), accesses))
	}

	if len(in.Readers) == 0 {
		doc.Blocks = append(doc.Blocks, l.Empty("page/readers-none"))
	}

	doc.Blocks = append(doc.Blocks, l.Note("page/readers-kept"))
	setLevels(doc.Blocks, 2)
	return doc
}

// linesByDay describes accesses in one line for each day.
func (in ReadersInput) linesByDay(l locale, accesses []Opened) (lines []Line) {
	var line Line
	for i, access := range accesses {
		if line == nil {
			line = append(strong(l.formatDay(access.Day)+": "), in.describe(l, access)...)
		} else {
			line = line.Add("; ", in.describe(l, access)...)
		}

		if lastOfDay := i+1 == len(accesses) || accesses[i+1].Day != access.Day; lastOfDay {
			lines = append(lines, line.Add("."))
			line = nil
		}
	}

	return lines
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
				title = l.date(sessionStart(s))
			}
		}
	case OpenedDecision:
		if at := slices.IndexFunc(i.GetDecisions(), func(d *apiv1.DecisionSummary) bool { return d.Id == o.About }); at >= 0 {
			title, href = i.Decisions[at].Question, page+"/d/"+o.About+"/page"
		}
	case OpenedFile:
		title = o.About
	}

	line := l.Plain(accessTexts[o.Kind])
	if title != "" {
		line = append(line, Piece{Text: " "}, Piece{Text: title, Said: href == "", Href: href})
	}

	return line
}

var accessTexts = map[string]string{
	OpenedFigures: "page/opened-figures", OpenedFindings: "page/opened-findings",
	OpenedGroup: "page/opened-group", OpenedMeeting: "page/opened-meeting",
	OpenedDecision: "page/opened-decision", OpenedFile: "page/opened-file",
	OpenedPeople: "page/opened-people", OpenedDocument: "page/opened-document",
}
