package site

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// The minutes of a session from the current record: as a page to read and print, and as files.

func (st *Site) minutesFor(r *http.Request) (in pages.MinutesInput, err error) {
	ctx, c := r.Context(), access.CallerFrom(r.Context())
	workspace, session := r.PathValue("workspace"), r.PathValue("session")
	initiative, _, _ := strings.Cut(session, ":")

	in.Workspace = workspace
	// minutes contain names, words and votes
	if c.Evaluates(access.InitiativeRef{Workspace: workspace, Initiative: initiative}) {
		return in, decider.Refuse("evidence/minutes-of-the-group")
	}

	if in.Session, err = rpc.GetSession.Call(ctx, st.API, &apiv1.GetSessionRequest{
		Workspace: workspace, Session: session, AtLeastSequence: minimumSequence(r),
	}); err != nil {
		return in, err
	}

	// Minutes are printed and passed on, so they show only what every reader may see.
	all, err := rpc.ListWorkspaces.Unredacted(ctx, st.API, &apiv1.ListWorkspacesRequest{})
	if err != nil {
		return in, err
	}

	if i := slices.IndexFunc(all.Workspaces, func(w *apiv1.WorkspaceView) bool { return w.Id == workspace }); i >= 0 {
		in.Department = all.Workspaces[i].Name
	}

	in.Session.Talk = access.Reader{}.Talk(in.Session)
	if err := st.loadOmitted(ctx, workspace, in.Session); err != nil {
		return in, err
	}

	// The reader may read the session but not the consents of others, which the minutes depend on. So this query
	// runs without the reader's rights.
	in.Initiative, err = rpc.GetInitiative.Unredacted(ctx, st.API, &apiv1.GetInitiativeRequest{
		Workspace: workspace, Initiative: initiative,
	})
	if err != nil {
		return in, err
	}

	if in.Reader, err = st.pageReader(r); err != nil {
		return in, err
	}

	questionnaires, err := rpc.ListQuestionnaires.Unredacted(ctx, st.API, &apiv1.ListQuestionnairesRequest{
		Workspace: workspace, Initiative: initiative,
	})
	if in.Sources = questionnaires.GetQuestionnaires(); err != nil {
		return in, err
	}

	roles, err := rpc.ListRoles.Call(ctx, st.API, &apiv1.ListRolesRequest{
		Workspace: workspace, Initiative: initiative, Session: session,
	})
	in.Roles = roles.GetDecisions()

	return in, err
}

// loadOmitted loads the contributions and decisions that the view of a very long session omits,
// because minutes must be complete. The calling function must authorize the reader first.
func (st *Site) loadOmitted(ctx context.Context, workspace string, s *apiv1.SessionView) error {
	for _, i := range s.Items {
		if i.EarlierContributions > 0 || slices.ContainsFunc(i.Contributions, (*apiv1.ContributionView).GetTextLeftOut) {
			i.Contributions, i.EarlierContributions = nil, 0
			for from, more := uint32(0), true; more; more = from > 0 {
				page, err := rpc.ListContributions.Unredacted(ctx, st.API, &apiv1.ListContributionsRequest{
					Workspace: workspace, Item: i.Id, Session: s.Session.GetId(), From: from,
				})
				if err != nil {
					return err
				}
				i.Contributions, from = append(i.Contributions, page.Contributions...), page.Next
			}
		}

		for at, d := range i.Decisions {
			if !d.Shortened {
				continue
			}

			full, err := rpc.GetDecision.Unredacted(ctx, st.API, &apiv1.GetDecisionRequest{
				Workspace: workspace, Decision: d.Id,
			})
			if err != nil {
				return err
			}

			i.Decisions[at] = full
		}
	}

	return nil
}

// MinutesPage shows the minutes of a session.
func (st *Site) MinutesPage(w http.ResponseWriter, r *http.Request) error {
	in, err := st.minutesFor(r)
	if err != nil {
		return err
	}

	in.Whole = r.URL.Query().Has("all")
	in.Short = !in.Whole
	in.Checkpoint = st.Files.MinutesCheckpoint(r, in.Workspace)

	return st.ShowDoc(w, r, http.StatusOK, func(lang string) pages.Doc { return pages.Minutes(lang, in) })
}

// MinutesFormats maps a file extension to the format of the minutes.
var MinutesFormats = map[string]struct {
	kind  string
	write func(w io.Writer, lang string, d pages.Doc) error
}{
	"md": {"text/markdown; charset=utf-8", func(w io.Writer, _ string, d pages.Doc) error {
		return pages.Markdown(w, d)
	}},
	"docx": {"application/vnd.openxmlformats-officedocument.wordprocessingml.document", pages.DOCX},
	"odt":  {"application/vnd.oasis.opendocument.text", pages.ODT},
}

// MinutesDownload returns a handler for the minutes in one format.
func (st *Site) MinutesDownload(end string) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		in, err := st.minutesFor(r)
		if err != nil {
			return err
		}

		if err := st.API.CheckNamesExport(r.Context(), access.CallerFrom(r.Context()), in.Workspace); err != nil {
			st.RefusePage(w, r, err) // only people in browsers are asked for a passkey
			return nil
		}

		form, lang := MinutesFormats[end], access.PageLanguage(w, r)
		var b bytes.Buffer
		if err := form.write(&b, lang, pages.Minutes(lang, in)); err != nil {
			return err
		}

		w.Header().Set("Content-Language", lang)
		w.Header().Set("Vary", "Accept-Language, Cookie")
		w.Header().Set(rpc.HeaderSequence, strconv.FormatUint(in.Session.Sequence, 10))
		reply.SetAttachment(w, r.PathValue("session"), end)
		reply.WriteBytes(w, http.StatusOK, form.kind, b.Bytes())

		return nil
	}
}

// MinutesFile serves the session as a minutes file, tavolo-minutes/1. The
// views omit what people did not consent to have in it.
func (st *Site) MinutesFile(w http.ResponseWriter, r *http.Request) error {
	file, err := rpc.ExportMinutes.Call(r.Context(), st.API, &apiv1.ExportMinutesRequest{
		Workspace: r.PathValue("workspace"), Session: r.PathValue("session"), AtLeastSequence: minimumSequence(r),
	})
	if err != nil {
		return err
	}

	w.Header().Set(rpc.HeaderSequence, strconv.FormatUint(file.Sequence, 10))
	reply.SetAttachment(w, r.PathValue("session"), "json")
	reply.WriteBytes(w, http.StatusOK, "application/json", file.File)

	return nil
}
