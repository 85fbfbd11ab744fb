package report

import (
	"net/http"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/web/pages/internal/tabs"
)

const questionnairesPage = "/documents/questionnaires"

var dataTemplate = tabs.NewTemplate(templates, "sheet.html", "data.html")

type dataTab struct {
	Sheet sheet
	// Invitation is nil for a department, and for a reader who may not invite.
	Invitation *invitation
}

// mainTables are the four tables that the tab offers first.
var mainTables = []struct{ file, nameKey, contentKey string }{
	{"decisions", "page/tab-decisions", "page/file-decisions"}, {"marks", "page/tab-people", "page/file-marks"},
	{"matters", "page/file-matters-name", "page/file-matters"}, {"visits", "page/file-visits-name", "page/file-visits"},
}

func showDepartmentData(s *tabs.Selection) error {
	r, err := loadReport(s, &apiv1.GetFactsRequest{})
	if err != nil {
		return err
	}

	var content sheet
	if s.ReadsDepartment() {
		content = newSheet(r.downloads(s))
		content.Cite, content.After = newCiteButton(s), []doc.Block{r.otherSources(s)}
	}
	content.After = append(append(content.After, r.method()), r.OptionalList("readers", "page/readers", r.readerLinks(s))...)
	doc.SetLevels(content.After, 2)
	return s.ShowTab(tabs.Data, dataTemplate, dataTab{Sheet: content})
}

func showTerritoryData(s *tabs.Selection) error {
	return renderTerritoryData(s, http.StatusOK, newInvitation(s))
}

func renderTerritoryData(s *tabs.Selection, status int, invitation *invitation) error {
	// The tab has no counts. It says what its files rest on, and these begin with the same query.
	ledger, err := rpc.ListRoleLedger.Call(s.Context(), s.API, proto.CloneOf(s.Filter))
	if err != nil {
		return err
	}

	r := newReport(s)
	r.input.facts = &apiv1.Facts{Received: ledger.Received, Counts: &apiv1.ListHeadlinesResponse{
		Rules: ledger.Rules, AsOf: ledger.AsOf, KnownAt: ledger.KnownAt, ReceivedLeftOut: ledger.ReceivedLeftOut,
	}}
	sources := []doc.Line{
		{r.Link("page/table3", table3Address(s.Links))}, {r.Link("page/cite-table3", table3Address(s.Links)+"#cite")},
	}
	if s.Caller().ManagesReceivedFiles() {
		sources = append(sources, doc.Line{r.Link("page/received", "/received")})
	}

	blocks := []doc.Block{r.downloads(s), r.Section("sources", "page/other-sources", doc.Bullets(sources))}
	blocks = append(append(blocks, r.remoteDepartmentsSection()...), r.method())
	return s.ShowPage(status, s.Page(tabs.Data, dataTemplate, dataTab{newSheet(blocks...), invitation}))
}

func (r report) fileLink(key, name string) doc.Piece {
	return r.Link(key, r.input.links.File("export/"+name, r.Locale))
}

func (r report) formats(table string) doc.Line {
	return doc.Line{r.fileLink("page/file-csv-it", table+"-it.csv")}.
		Add(" · ", r.fileLink("page/file-csv", table+".csv")).Add(" · ", r.fileLink("page/file-sav", table+".sav"))
}

func (r report) downloads(s *tabs.Selection) doc.Block {
	table := r.Table("page/downloads-what", "page/file-table", "page/file-rows", "page/file-formats")
	for _, main := range mainTables {
		table.AddRow(r.Plain(main.nameKey), r.Plain(main.contentKey), r.formats(main.file))
	}

	more := []doc.Line{{r.fileLink("page/file-xlsx", "tavolo.xlsx")}, {r.fileLink("page/file-zip", "tavolo-data.zip")}}
	notes := allMattersNote(s)
	if s.Territory == nil {
		more = append(more, doc.Line{r.fileLink("page/file-popolo", "tavolo-votes.json")})
	} else {
		notes = append(notes, r.Note("page/files-take-time"))
	}

	others := &doc.Collapsible{Title: r.Say("page/downloads-more"), Blocks: []doc.Block{doc.Bullets(more)}}
	return r.Section("files", "page/downloads", append([]doc.Block{{Table: table}, {Fold: others}}, notes...)...)
}

// otherSources leads to what can confirm or contradict a department's record.
func (r report) otherSources(s *tabs.Selection) doc.Block {
	links := []doc.Line{
		{r.Link("page/perceived", doc.WorkspaceAddress(s.Workspace(), "/influence"))},
		{r.Link("page/coding", doc.WorkspaceAddress(s.Workspace(), "/coding"))},
		{r.Link("page/table3", table3Address(s.Links))},
	}
	if s.Caller().ManagesReceivedFiles() {
		links = append(links, doc.Line{r.Link("page/received", "/received")})
	}

	var visits, questionnaires []doc.Piece
	for _, group := range selectedGroups(s) {
		name := usertext.Isolate(r.groupTitle(group.Id))
		questionnaires = append(questionnaires,
			doc.Piece{Text: name, Href: doc.InitiativeAddress(s.Workspace(), group.Id, questionnairesPage)})
		if s.Caller().Evaluates(s.InitiativeOf(group.Id)) {
			visits = append(visits, doc.Piece{Text: name, Href: addresses{s.Links}.visit(group.Id)})
		}
	}
	return r.Section("sources", "page/other-sources", doc.Bullets(links), doc.Facts(
		r.FactLines("page/first-visit-column", doc.OptionalLine(joinLinks(visits))),
		r.FactLines("page/group-questionnaires", doc.OptionalLine(joinLinks(questionnaires))),
	))
}

func (r report) readerLinks(s *tabs.Selection) []doc.Line {
	if !s.Caller().Facilitates(s.InitiativeOf("")) {
		return nil
	}

	invite := s.Links.InTerritory("").With("ws", s.Workspace()).Page(tabs.Data) + "#invite"
	if s.Administers() {
		invite = doc.WorkspaceAddress(s.Workspace(), "/rights") + "#invite"
	}
	return []doc.Line{
		{r.Link("page/invite-evaluator", invite)}, {r.Link("page/readers-opened", doc.WorkspaceAddress(s.Workspace(), "/readers"))},
	}
}

// inviteEvaluator does not redirect, because only its response can have the link.
func inviteEvaluator(s *tabs.Selection) error {
	values, err := s.ReadForm(site.SmallForm)
	if err != nil {
		return err
	}
	form := newInvitation(s)
	if form == nil {
		return access.NotPermitted(apipath.AccountServiceInvite)
	}

	form.LastDay = values.Get("when")
	link, err := form.send(s)
	if err != nil {
		return s.ShowFormError(err, http.StatusUnprocessableEntity, func(status int, problem string) error {
			form.Problem = problem
			if reason, isPasskey := strings.CutPrefix(decider.CodeOf(err), "account/passkey-"); isPasskey {
				form.Passkey = reason
			}
			return renderTerritoryData(s, status, form)
		})
	}

	form.Link = []doc.Block{s.Locale().Paragraph("page/right-link"), s.Locale().Copyable("link", link)}
	return renderTerritoryData(s, http.StatusOK, form)
}
