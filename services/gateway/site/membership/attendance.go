package membership

import (
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

var attendanceTemplate = doc.NewTemplate(templates, "attendance.html")

// attendancePage corrects who was at a meeting (docs/rules/ownership.md, section 12).
type attendancePage struct {
	Title, Problem, Command, Reason string
	// Locked says why the list cannot be corrected, or is "".
	Locked      string
	NeedsReason bool
	People      []attendee
	Corrections []string
}

// attendee is a box to tick. WasThere is what the record says, so that a box that was not touched overwrites nothing.
type attendee struct {
	forms.Option
	WasThere bool
}

func (p attendancePage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, attendanceTemplate, doc.Head{Title: p.Title}, p)
}

func loadAttendancePage(r *site.Request, form url.Values) (attendancePage, error) {
	if err := r.API.Permit(r.Context(), newCorrection(r)); err != nil {
		return attendancePage{}, err
	}
	meeting, err := site.LoadSession(r)
	if err != nil {
		return attendancePage{}, err
	}
	group, err := site.LoadInitiative(r, r.PathValue("session"))
	if err != nil {
		return attendancePage{}, err
	}

	return buildAttendancePage(r.Locale(), group, meeting, form), nil
}

func buildAttendancePage(
	loc doc.Locale, group *apiv1.InitiativeView, meeting *apiv1.SessionView, form url.Values,
) attendancePage {
	names := doc.NewGroupPeople(loc, group.Participants)
	page := attendancePage{
		Title: loc.Say("page/attendance"), Command: site.NewFormID(), Reason: form.Get("reason"),
		NeedsReason: meeting.Session.GetClosedAt() != nil,
	}
	switch {
	case meeting.Session.GetOpenedAt() == nil:
		page.Locked = loc.Say("session/not-running")
	case meeting.Session.GetApproval().GetApprovedAt() != nil:
		page.Locked = loc.Say("session/attendance-approved")
	}

	for _, member := range group.Participants {
		id := member.Participant
		wasThere := slices.ContainsFunc(meeting.Seats, func(seat *apiv1.ParticipantView) bool {
			return seat.Participant == id && !seat.Absent
		})
		ending := member.MembershipEnd
		hadLeft := ending != nil && ending.At.AsTime().Before(meeting.Session.GetOpenedAt().AsTime())
		if wasThere || (!hadLeft && !member.Forgotten && member.MergedInto == "") {
			isTicked := slices.Contains(form["there"], id) || (form == nil && wasThere)
			page.People = append(page.People, attendee{forms.Option{Value: id, Text: names.Name(id), Chosen: isTicked}, wasThere})
		}
	}

	for _, correction := range meeting.AttendanceCorrections {
		page.Corrections = append(page.Corrections, correctionText(names, correction))
	}

	return page
}

func correctionText(names doc.People, correction *apiv1.AttendanceCorrection) string {
	key := "page/attendance-was-away"
	if correction.Present {
		key = "page/attendance-was-there"
	}

	by := names.Say("page/attendance-facilitator")
	if correction.By != "" {
		by = names.Name(correction.By)
	}

	text := names.Say(key, "name", names.Name(correction.Participant), "by", by, "day", names.Date(correction.At))
	if correction.Reason == "" {
		return text
	}
	return text + " «" + typed.Isolate(correction.Reason) + "»"
}

func newCorrection(r *site.Request) *commandv1.CorrectAttendance {
	return &commandv1.CorrectAttendance{Workspace: r.Workspace(), Session: r.PathValue("session")}
}

func showAttendance(r *site.Request) error {
	page, err := loadAttendancePage(r, nil)
	if err != nil {
		return err
	}
	return r.Show(http.StatusOK, page)
}

func correctAttendance(r *site.Request) error {
	form, err := r.ReadForm(site.TextForm)
	if err != nil {
		return err
	}
	page, err := loadAttendancePage(r, form)
	if err != nil {
		return err
	}

	missingFrom := func(list, others []string) []string {
		return slices.DeleteFunc(slices.Clone(list), func(id string) bool { return slices.Contains(others, id) })
	}
	correction := newCorrection(r)
	correction.Present, correction.Absent = missingFrom(form["there"], form["was"]), missingFrom(form["was"], form["there"])
	if reason := strings.TrimSpace(form.Get("reason")); reason != "" {
		correction.Reason = rpc.ClearText(reason)
	}

	showProblem := func(status int, problem string) error {
		page.Problem = problem
		return r.Show(status, page)
	}
	if len(correction.Present)+len(correction.Absent) == 0 {
		return showProblem(http.StatusUnprocessableEntity, r.Say("page/attendance-unchanged"))
	}

	receipt, err := sendForm(r, form, correction)
	if err != nil {
		return r.ShowFormError(err, site.StatusFromErrorCode, showProblem)
	}
	return r.RedirectAfter(receipt, r.URL.Path)
}
