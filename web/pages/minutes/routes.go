// Package minutes serves the minutes of a session, as pages and as files, and its invitation on paper.
//
// Minutes are printed and passed on. They therefore name and quote only people who consent to that (see doc.People).
package minutes

import (
	"net/http"
	"strings"
	"time"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

const filesPattern = "/v1/workspaces/{workspace}/sessions/{session}/"

// Routes are the addresses of this package.
var Routes = []site.Route{
	{Path: "/w/{workspace}/s/{session}/minutes", Get: showMinutes, Post: answerQuestion},
	{Path: "/w/{workspace}/s/{session}/minutes/send", Get: site.SignedIn(showSending), Post: sendMinutes},
	{Path: "/w/{workspace}/s/{session}/minutes/wrong", Get: site.SignedIn(showWrong)},
	{Path: "/w/{workspace}/s/{session}/minutes/annex", Get: showAnnex},
	{Path: "/w/{workspace}/s/{session}/minutes/large", Get: showLarge(largeMinutes)},
	{Path: "/w/{workspace}/s/{session}/invitation", Get: showLarge(invitation)},
	site.FormPageRoute("/w/{workspace}/s/{session}/approval", loadApprovalFormPage),
	{Path: "/w/{workspace}/s/{session}/minutes/outside", Get: showOutsideCopy},
	{Path: "/w/{workspace}/s/{session}/minutes/letterhead", Get: showLetterhead, Post: saveLetterhead},
	{Path: "/w/{workspace}/s/{session}/minutes/correction", Get: showCorrection, Post: saveCorrection},
	{Path: "/w/{workspace}/s/{session}/minutes/day", Get: showDay, Post: saveDay},
	fileRoute("minutes.md", audience.Minutes, download("", "md", buildMinutes)),
	fileRoute("minutes.docx", audience.Minutes, download("", "docx", buildMinutes)),
	fileRoute("minutes.odt", audience.Minutes, download("", "odt", buildMinutes)),
	fileRoute("minutes.json", audience.MinutesFile, exportMinutes),
	fileRoute("minutes-only.md", audience.Minutes, download("", "md", buildMinutesAlone)),
	fileRoute("minutes-only.docx", audience.Minutes, download("", "docx", buildMinutesAlone)),
	fileRoute("minutes-only.odt", audience.Minutes, download("", "odt", buildMinutesAlone)),
	fileRoute("annex.docx", audience.Minutes, download("-annex", "docx", buildAnnex)),
	fileRoute("annex.odt", audience.Minutes, download("-annex", "odt", buildAnnex)),
	fileRoute("minutes-outside.docx", audience.Outside, downloadOutsideCopy("docx")),
	fileRoute("minutes-outside.odt", audience.Outside, downloadOutsideCopy("odt")),
}

func fileRoute(name string, readers audience.Place, get site.Handler) site.Route {
	return site.Route{Path: filesPattern + name, Kind: site.FileRoute, Readers: readers, Get: get}
}

// Unless the request has ?all, long tables of people are replaced by links.
func showAnnex(r *site.Request) error {
	input, err := loadPageInput(r)
	if err != nil {
		return err
	}

	input.ShortenTables = !r.URL.Query().Has("all")
	return r.Show(http.StatusOK, buildAnnex(r.Locale(), input))
}

// With ?print, the page opens the print dialog.
func showLarge(build func(doc.Locale, Input) Sheet) site.Handler {
	return func(r *site.Request) error {
		input, err := loadPageInput(r)
		if err != nil {
			return err
		}

		sheet := build(r.Locale(), input)
		sheet.PrintsAtOnce = r.URL.Query().Has("print")
		return r.Show(http.StatusOK, sheet)
	}
}

var fileNameKeys = map[string]string{"": "page/minutes", "-annex": "page/annex", "-outside": "page/outside"}

// fileName names a file for people after its day. Programs fetch Markdown, which keeps the session's id.
func fileName(loc doc.Locale, session *apiv1.SessionSummary, suffix, extension string) string {
	if extension == "md" {
		return session.GetId() + suffix
	}

	words := strings.Fields(strings.TrimSuffix(loc.Say(fileNameKeys[suffix]), ","))
	if start := doc.SessionStart(session); start != nil {
		words = append(words, start.AsTime().In(doc.Rome).Format(time.DateOnly))
	}
	return strings.Join(words, "-")
}

func download(suffix, extension string, build func(doc.Locale, Input) doc.Document) site.Handler {
	return func(r *site.Request) error {
		input, err := loadInput(r)
		if err != nil {
			return err
		}
		if err := r.API.CheckNamesExport(r.Context(), r.Caller(), input.Workspace); err != nil {
			return err
		}

		r.Writer.Header().Set(rpc.HeaderSequence, doc.Itoa(input.Session.Sequence))
		name := fileName(r.Locale(), input.Session.Session, suffix, extension)
		return r.DownloadDocument(name, extension, build(r.Locale(), input))
	}
}

// The views service omits the names and contributions of people who did not consent.
func exportMinutes(r *site.Request) error {
	export, err := rpc.ExportMinutes.Call(r.Context(), r.API, &apiv1.ExportMinutesRequest{
		Workspace: r.Workspace(), Session: r.PathValue("session"), AtLeastSequence: r.MinSequence(),
		WithLaterChanges:  r.URL.Query().Has("with_later_changes"),
		WithoutCapacities: r.URL.Query().Has("without_capacities"),
	})
	if err != nil {
		return err
	}

	r.Writer.Header().Set(rpc.HeaderSequence, doc.Itoa(export.Sequence))
	return r.Download(r.PathValue("session"), "json", "application/json", export.File)
}

// loadOutsideInput reads with the caller's permissions, and gets the texts of an outsider.
func loadOutsideInput(r *site.Request) (Input, error) {
	asOutsider := *r // the frame of the page stays the member's
	asOutsider.ReadAs(audience.ForOutsiders)
	return loadMeeting(&asOutsider)
}

func showOutsideCopy(r *site.Request) error {
	input, err := loadOutsideInput(r)
	if err != nil {
		return err
	}
	return r.Show(http.StatusOK, outsideCopy(r.Locale(), input))
}

func downloadOutsideCopy(extension string) site.Handler {
	return func(r *site.Request) error {
		input, err := loadOutsideInput(r)
		if err != nil {
			return err
		}
		name := fileName(r.Locale(), input.Session.Session, "-outside", extension)
		return r.DownloadDocument(name, extension, outsideCopy(r.Locale(), input).document())
	}
}
