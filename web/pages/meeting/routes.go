// Package meeting serves the pages that belong to a session: the date poll, moving or cancelling the session, choosing
// who leads it, its documents, and the user's own contributions. It also serves the JavaScript client's page for a
// session, with the initial data embedded.
package meeting

import (
	"embed"
	"io"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// Routes lists the pages for preparing, running and changing a meeting.
var Routes = []site.Route{
	{Path: "/w/{workspace}/s/{session}", Kind: site.NoAuthPageRoute, Get: serveRoom},
	{Path: "/w/{workspace}/s/{session}/projector", Kind: site.NoAuthPageRoute, Get: serveProjector},
	site.FormPageRoute("/w/{workspace}/s/{session}/change", loadSessionFormPage),
	site.FormPageRoute("/w/{workspace}/s/{session}/lead", loadLeadFormPage),
	site.FormPageRoute("/w/{workspace}/s/{session}/words", loadContributionFormPage),
	site.FormPageRoute("/w/{workspace}/s/{session}/beforehand", loadAdvanceFormPage),
	{Path: "/me/words", Get: showOwnContributions},
	{Path: "/when/{workspace}/{session}/{link}", Get: showDatePoll, Post: answerDatePoll},
	spreadsheetRoute("csv"), spreadsheetRoute("ods"), spreadsheetRoute("xlsx"),
}

// DocumentRoutes lists the routes that are registered only if the server is configured to store documents.
var DocumentRoutes = []site.Route{
	site.FormPageRoute("/w/{workspace}/s/{session}/documents", loadDocumentFormPage),
	{Path: "/w/{workspace}/s/{session}/documents/add", Post: addDocument},
	{Path: "/w/{workspace}/s/{session}/documents/{number}", Get: func(r *site.Request) error {
		return r.Files.ServeDocument(r.Writer, r.Request)
	}},
}

//go:embed *.html
var templates embed.FS

// Names for the empty arguments of a form: it applies to no particular object, quotes no text, or starts blank.
const noSubject, noQuote, noInitialValue = "", "", ""

func newSessionPage(loc doc.Locale, kindKey string, reader forms.Viewer, session *apiv1.SessionSummary) forms.Page {
	return forms.Page{
		Kind: loc.Say(kindKey), Title: session.GetTitle(), Problem: reader.Problem,
		Links: doc.Line{loc.Link("page/minutes", "/w/"+reader.Workspace+"/s/"+session.GetId()+"/minutes")},
	}
}

func isPlannedOrOpen(view *apiv1.SessionView) bool {
	phase := view.GetSession().GetPhase()
	return phase == apiv1.SessionPhase_SESSION_PHASE_PREPARED || phase == apiv1.SessionPhase_SESSION_PHASE_OPEN
}

func spreadsheetRoute(extension string) site.Route {
	return site.Route{Path: "/past-meeting." + extension, Kind: site.AssetRoute, Get: func(r *site.Request) error {
		format := spreadsheetFormats[extension]
		return r.DownloadTranslated("tavolo", extension, format.ContentType, func(w io.Writer) error {
			return format.Write(w, r.Locale())
		})
	}}
}
