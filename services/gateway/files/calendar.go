package files

import (
	"net/http"
	"net/url"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/internal/calendar"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// calendarSuffix follows the session id in the address of its calendar file:
// /v1/workspaces/{workspace}/sessions/{id}.ics. Ids contain no dot.
const calendarSuffix = ".ics"

const calendarContentType = "text/calendar; charset=utf-8"

// CalendarOr returns a handler that calls calendarFile if the path of a session ends in .ics, and otherwise next. The
// two cannot be separate routes, because both paths match the same pattern.
func CalendarOr(calendarFile, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.PathValue("session"), calendarSuffix) {
			calendarFile.ServeHTTP(w, r)
		} else {
			next.ServeHTTP(w, r)
		}
	})
}

// OwnTasks serves the caller's tasks in an initiative as a calendar file.
func (fl *Files) OwnTasks(w http.ResponseWriter, r *http.Request) error {
	initiativeRef := access.InitiativeRef{Workspace: r.PathValue("workspace"), Initiative: r.PathValue("initiative")}
	participant := access.CallerFrom(r.Context()).ParticipantIn(initiativeRef)
	initiative, err := rpc.GetInitiative.Call(r.Context(), fl.API, &apiv1.GetInitiativeRequest{
		Workspace: initiativeRef.Workspace, Initiative: initiativeRef.Initiative, Recent: true,
	})
	if err != nil {
		return err
	}

	initiativeURL := pageURL(r, "/w/"+initiativeRef.Workspace+"/i/"+initiativeRef.Initiative)
	icsFile := calendar.Tasks(fl.language(r), initiativeRef.Workspace, participant, initiativeURL,
		initiative, fl.Now())

	reply.SetAttachment(w, initiativeRef.Initiative, "ics")
	reply.WriteBytes(w, http.StatusOK, calendarContentType, icsFile)

	return nil
}

// Calendar serves a session as a calendar file.
func (fl *Files) Calendar(w http.ResponseWriter, r *http.Request) error {
	workspace, sessionID := r.PathValue("workspace"), strings.TrimSuffix(r.PathValue("session"), calendarSuffix)
	ctx := rpc.ForPage(r.Context(), func() string { return fl.language(r) })
	view, err := rpc.GetSession.Call(audience.ForMinutes(ctx), fl.API, &apiv1.GetSessionRequest{
		Workspace: workspace, Session: sessionID,
	})
	if err != nil {
		return err
	}

	sessionURL := pageURL(r, "/w/"+workspace+"/s/"+sessionID)
	if session := view.GetSession(); session.GetPhase() == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF {
		session.Title = calendar.CalledOffTitle(fl.language(r), session.Title)
	}

	icsFile, hasDate := calendar.Calendar(workspace, view, sessionURL, fl.Now())
	if !hasDate {
		return decider.Refuse("gateway/no-day")
	}

	reply.SetAttachment(w, sessionID, "ics")
	reply.WriteBytes(w, http.StatusOK, calendarContentType, icsFile)
	return nil
}

func pageURL(r *http.Request, path string) string {
	return access.FromContext(r.Context()).Base + (&url.URL{Path: path}).EscapedPath()
}
