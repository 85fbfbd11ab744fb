package files

import (
	"net/http"
	"net/url"
	"strings"
	"time"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/internal/calendar"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// calendarSuffix follows the session id in the address of its calendar file:
// /v1/workspaces/{workspace}/sessions/{id}.ics. Ids contain no dot.
const calendarSuffix = ".ics"

// CalendarOr serves the calendar file of a session and passes other requests to
// next, because both addresses match the same pattern.
func (fl *Files) CalendarOr(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		id, calendar := strings.CutSuffix(r.PathValue("session"), calendarSuffix)
		if !calendar {
			next.ServeHTTP(w, r)
			return
		}
		if err := fl.calendar(w, r, r.PathValue("workspace"), id); err != nil {
			fl.Replies.Refuse(w, r, err)
		}
	})
}

// OwnTasks serves the reader's tasks in an initiative as a calendar file.
func (fl *Files) OwnTasks(w http.ResponseWriter, r *http.Request) error {
	h := access.InitiativeRef{Workspace: r.PathValue("workspace"), Initiative: r.PathValue("initiative")}
	c := access.CallerFrom(r.Context())
	v, err := rpc.GetInitiative.Call(r.Context(), fl.API, &apiv1.GetInitiativeRequest{
		Workspace: h.Workspace, Initiative: h.Initiative,
	})
	if err != nil {
		return err
	}

	address := access.FromContext(r.Context()).Base + (&url.URL{
		Path: "/w/" + h.Workspace + "/i/" + h.Initiative,
	}).EscapedPath()
	reply.SetAttachment(w, h.Initiative, "ics")
	reply.WriteBytes(
		w, http.StatusOK, "text/calendar; charset=utf-8",
		calendar.Tasks(access.PageLanguage(w, r), h.Workspace, c.ParticipantIn(h), address, v, time.Now()),
	)

	return nil
}

// calendar serves a session as a calendar file.
//
// Refusal: gateway/no-day (no day is fixed for the session).
func (fl *Files) calendar(w http.ResponseWriter, r *http.Request, workspace, id string) error {
	v, err := rpc.GetSession.Call(r.Context(), fl.API, &apiv1.GetSessionRequest{
		Workspace: workspace, Session: id,
	})
	if err != nil {
		return err
	}

	address := access.FromContext(r.Context()).Base + (&url.URL{Path: "/w/" + workspace + "/s/" + id}).EscapedPath()
	if s := v.GetSession(); s.GetPhase() == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF {
		s.Title = calendar.CalledOffTitle(access.PageLanguage(w, r), s.Title)
	}

	data, ok := calendar.Calendar(workspace, v, address, time.Now())
	if !ok {
		return decider.Refuse("gateway/no-day")
	}

	reply.SetAttachment(w, id, "ics")
	reply.WriteBytes(w, http.StatusOK, "text/calendar; charset=utf-8", data)
	return nil
}
