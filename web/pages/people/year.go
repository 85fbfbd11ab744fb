package people

import (
	"io"
	"net/url"
	"strings"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/web/pages/internal/tabs"
)

var yearTemplate = tabs.NewTemplate(templates, "year.html")

// unfolded is how many of a matter's latest decisions are shown at once.
const unfolded = 10

// Year is the page with one person's role in each decision of one group.
type Year struct {
	styled
	Title, Lead string
	Matters     []matterPart
	Notes       []string

	// Period and Notices are the filters of the tab People.
	Period  *tabs.Form
	Notices []doc.Line
	crumbs  []doc.Link

	// Proposals and OtherYears belong to a member's own year.
	Proposals  []doc.Row
	OtherYears doc.Line
}

type matterPart struct {
	Title, Counts   string
	Earlier, Latest []decisionRow
}

type decisionRow struct {
	Day, Wording, Totals, Reason string
	Href, Proof                  string
	Status                       *doc.Status
	Mark                         doc.Line
}

// Render implements doc.Page.
func (y Year) Render(w io.Writer, frame doc.Frame) error {
	if y.crumbs != nil {
		frame.Trail = doc.Trail{Crumbs: y.crumbs}
	}
	return frame.Write(w, yearTemplate, doc.Head{Title: y.Title, Script: true}, y)
}

// OwnYear returns a member's own year, without the proposals.
func OwnYear(loc doc.Locale, workspace string, own *apiv1.OwnYear) Year {
	w := newWriter(loc)
	w.words.IsOwn = true

	var page Year
	for _, person := range own.Table.GetPeople() {
		page = w.year(workspace, own.Table, person, nil)
	}
	if len(page.Matters) == 0 {
		page.Lead = strings.TrimSpace(page.Lead + " " + loc.Say("page/year-nothing"))
	}

	page.Title = loc.Say("page/year-own", "year", own.Year)
	return page
}

func (w writer) personYear(table *apiv1.MarkTable, person *apiv1.MarkRow, links tabs.Links) Year {
	page := w.year(links.Workspace, table, person, proofQuery(links.Query, person))

	seatKey := "page/marks-seat"
	if links.Query.Get("who") == evidence.Broad {
		seatKey = "page/marks-seat-broad"
	}
	page.Title, page.Lead = w.words.Name(person), w.Say(seatKey, "group", groupTitle(table))+" "+page.Lead
	return page
}

func (w writer) year(workspace string, table *apiv1.MarkTable, person *apiv1.MarkRow, proof url.Values) Year {
	page := Year{Lead: w.words.CameTo(person)}
	if unmarked := w.words.Unmarked(table); unmarked != "" {
		page.Notes = []string{unmarked}
	}

	for i, column := range table.Columns {
		var rows []decisionRow
		for j, mark := range person.Cells[i].Marks {
			if mark.Kind != "" {
				rows = append(rows, w.decisionRow(workspace, column.Decisions[j], mark, proof))
			}
		}

		if folded := max(0, len(rows)-unfolded); len(rows) > 0 {
			counts := doc.CountsOfDecisions(w.Locale, person.Cells[i].Counts, w.markWord)
			page.Matters = append(page.Matters, matterPart{
				Title: w.words.Title(column.Matter), Counts: strings.Join(counts, " · "),
				Earlier: rows[:folded], Latest: rows[folded:],
			})
		}
	}
	return page
}

func (w writer) decisionRow(workspace string, d *apiv1.MarkedDecision, mark *apiv1.RoleMark, proof url.Values) decisionRow {
	row := decisionRow{
		Day: w.ShortDate(d.Summary.GetDecidedAt()), Wording: w.Say("page/year-no-title"), Status: w.OutcomeAndDeed(d.Summary),
		Mark: w.markName(mark.Kind), Reason: w.words.Explain(mark, d.Summary).String(),
		Href: doc.DecisionAddress(workspace, d.Id), Proof: proofAddress(workspace, d.Id, proof),
	}
	if w.words.IsOwn { // her other screens have these words, and the decision's page explains her role
		row.Status, row.Proof = w.Outcome(d.Summary), ""
	}
	if w.isDenied[d.Id] {
		row.Reason = w.Say("page/marks-denied-at-visit", "reason", row.Reason)
	}
	if wording := d.Summary.GetWording(); wording != "" {
		row.Wording = w.Quoted(wording)
	}
	if tally := d.Summary.GetTally(); tally != nil {
		row.Totals = w.Say("page/year-votes", "totals", w.Totals(tally))
	}
	return row
}
