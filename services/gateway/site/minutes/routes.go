// Package minutes serves the minutes of a session, as pages and as files, and its invitation on paper.
//
// Minutes are printed and passed on. They therefore name and quote only people who consent to that (see doc.People).
package minutes

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"tavolo/internal/audience"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
)

const filesPattern = "/v1/workspaces/{workspace}/sessions/{session}/"

// Routes are the addresses of this package.
var Routes = []site.Route{
	{Path: "/w/{workspace}/s/{session}/minutes", Get: showMinutes, Post: answerQuestion},
	{Path: "/w/{workspace}/s/{session}/minutes/send", Get: site.SignedIn(showSending), Post: sendMinutes},
	{Path: "/w/{workspace}/s/{session}/minutes/annex", Get: showAnnex},
	{Path: "/w/{workspace}/s/{session}/minutes/large", Get: showLarge(largeMinutes)},
	{Path: "/w/{workspace}/s/{session}/invitation", Get: showLarge(invitation)},
	site.FormPageRoute("/w/{workspace}/s/{session}/approval", loadApprovalFormPage),
	{Path: "/w/{workspace}/s/{session}/minutes/outside", Get: showOutsideCopy},
	{Path: "/w/{workspace}/s/{session}/minutes/letterhead", Get: showLetterhead, Post: saveLetterhead},
	fileRoute("minutes.md", download("", "md", buildMinutes)),
	fileRoute("minutes.docx", download("", "docx", buildMinutes)),
	fileRoute("minutes.odt", download("", "odt", buildMinutes)),
	fileRoute("minutes.json", exportMinutes),
	fileRoute("minutes-only.md", download("", "md", buildMinutesAlone)),
	fileRoute("minutes-only.docx", download("", "docx", buildMinutesAlone)),
	fileRoute("minutes-only.odt", download("", "odt", buildMinutesAlone)),
	fileRoute("annex.docx", download("-annex", "docx", buildAnnex)),
	fileRoute("annex.odt", download("-annex", "odt", buildAnnex)),
	fileRoute("minutes-outside.docx", downloadOutsideCopy("docx")),
	fileRoute("minutes-outside.odt", downloadOutsideCopy("odt")),
}

func fileRoute(name string, get site.Handler) site.Route {
	return site.Route{Path: filesPattern + name, Kind: site.FileRoute, Get: get}
}

// loadMeeting loads the session and its group for the request's audience.
func loadMeeting(r *site.Request) (input Input, err error) {
	var anyMember access.Reader // what a facilitator prints goes to the members
	r.ReadAs(anyMember.HideSides)
	ctx, group := r.Context(), r.InitiativeOf(r.PathValue("session"))
	if r.Caller().Evaluates(group) { // the caller is an outside evaluator, who may not see names, words or votes
		return input, decider.Refuse("evidence/minutes-of-the-group")
	}

	input.Workspace = group.Workspace
	input.Session, err = rpc.GetSession.Call(ctx, r.API, &apiv1.GetSessionRequest{
		Workspace: group.Workspace, Session: r.PathValue("session"), AtLeastSequence: r.MinSequence(), ForMinutes: true,
	})
	if err != nil {
		return input, err
	}
	if err := site.LoadOmitted(r, input.Session); err != nil {
		return input, err
	}

	// Load the group without a permission check: the minutes need everyone's consents, which the reader may not query.
	input.Initiative, err = site.LoadUnredactedInitiative(r, group.Workspace, r.PathValue("session"))
	return input, err
}

func loadInput(r *site.Request) (Input, error) {
	r.ReadAs(access.AsCaller)
	r.ReadAs(audience.ForMinutes)
	input, err := loadMeeting(r)
	if err != nil {
		return input, err
	}

	ctx, group := r.Context(), r.InitiativeOf(r.PathValue("session"))
	input.Notes, err = rpc.GetNotes.Unredacted(ctx, r.API, &apiv1.GetNotesRequest{
		Workspace: group.Workspace, Session: r.PathValue("session"), ForMinutes: true,
	})
	if err != nil {
		return input, err
	}

	if input.Reader, err = site.LoadViewer(r); err != nil {
		return input, err
	}

	if input.Sources, err = loadQuestionnaires(r, input.Session); err != nil {
		return input, err
	}

	roles, err := rpc.ListRoles.Call(ctx, r.API, &apiv1.ListRolesRequest{
		Workspace: group.Workspace, Initiative: group.Initiative, Session: r.PathValue("session"), ForMinutes: true,
	})
	if err != nil {
		return input, err
	}

	var anyMember access.Reader
	anyMember.RedactRoles(roles)
	input.Roles = roles.Decisions

	return input, nil
}

// loadQuestionnaires skips the permission check (Unredacted), so the caller must choose which results to show.
func loadQuestionnaires(
	r *site.Request, session *apiv1.SessionView,
) (questionnaires []*apiv1.QuestionnaireView, err error) {
	for _, item := range session.Items {
		for _, source := range item.Sources {
			isLoaded := func(view *apiv1.QuestionnaireView) bool { return view.Id == source.Questionnaire }
			if source.Questionnaire == "" || slices.ContainsFunc(questionnaires, isLoaded) {
				continue
			}

			list, err := rpc.ListQuestionnaires.Unredacted(r.Context(), r.API, &apiv1.ListQuestionnairesRequest{
				Workspace: r.Workspace(), Questionnaire: source.Questionnaire,
			})
			if err != nil {
				return nil, err
			}
			questionnaires = append(questionnaires, list.Questionnaires...)
		}
	}

	latestFirst := func(a, b *apiv1.QuestionnaireView) int { return b.OpenedAt.AsTime().Compare(a.OpenedAt.AsTime()) }
	slices.SortStableFunc(questionnaires, latestFirst)

	return questionnaires, nil
}

func loadPageInput(r *site.Request) (Input, error) {
	input, err := loadInput(r)
	session := input.Session.GetSession()
	if err != nil || session.GetClosedAt() == nil {
		return input, err
	}

	input.Checkpoint = r.Files.MinutesCheckpoint(r.Request, input.Workspace)
	if session.Approval.GetApprovedAt() != nil {
		input.Current, err = site.LoadSession(r)
	}
	return input, err
}

func showMinutes(r *site.Request) error { return showMinutesAt(r, http.StatusOK, questionStep{}) }

// showMinutesAt appends the annex if the request has ?all.
func showMinutesAt(r *site.Request, status int, step questionStep) error {
	input, err := loadPageInput(r)
	if err != nil {
		return err
	}

	sheet := minutesPage(r.Locale(), input, r.URL.Query().Has("all"))
	if sheet.Question, err = loadQuestion(r, input, step); err != nil {
		return err
	}
	return r.Show(status, sheet)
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
			r.RefuseAsPage(err) // exporting names can require a passkey, and an HTML page asks the user for it
			return nil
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
		WithLaterChanges: r.URL.Query().Has("with_later_changes"),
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
