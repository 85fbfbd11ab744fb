package group

import (
	"cmp"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// An unlogged decision is a decision that was taken outside the group's meetings and is therefore missing from Tavolo.
// Any member can report one.

// actionReportMissingDecision reports a decision that is missing from Tavolo's event log ("unlogged").
var actionReportMissingDecision = forms.DeclareAct("unlogged-report", forms.TextKeys{
	Title: "page/unlogged-report", TextLabel: "page/unlogged-text",
	Button: "page/unlogged-send", IfEmpty: "page/unlogged-missing",
	Readers: "page/who-reads-report",
})

func buildMissingDecisionReports(req groupRequest) (doc.Page, error) {
	people, peopleErr := req.loadPeople()
	reports, reportsErr := rpc.ListUnloggedDecisions.Call(req.http.Context(), req.http.API, &apiv1.ListUnloggedDecisionsRequest{
		Workspace: req.Workspace, Initiative: req.groupID, Page: req.requestedPage(),
		AtLeastSequence: req.http.MinSequence(),
	})
	if err := cmp.Or(peopleErr, reportsErr); err != nil {
		return nil, err
	}

	rows := mapRows(reports.Reports, func(report *apiv1.UnloggedView) doc.Row {
		row := doc.Row{Title: req.displayTitle(report.Text)}
		if report.TakenOn != "" {
			row.Note = req.Say("page/unlogged-taken", "day", req.FormatDay(report.TakenOn))
		}
		row.Lines = []string{req.Say("page/unlogged-by", "who", people.Name(report.By), "day", req.Date(report.At))}
		return row
	})

	page := listPage{
		Title: req.Say("page/unlogged"), Introduction: req.Say("page/unlogged-what"),
		Sections: []section{req.pagedSection(rows, reports.Extent, "page/unlogged-none")},
	}
	if req.isMember() && !req.hasEnded {
		page.PrimaryButton = req.pageLink("page/unlogged-report", "/unlogged/new")
	}

	return page, nil
}

// loadReportFormPage returns the page on which a member reports a decision that is missing from Tavolo's event log. The
// API calls such a decision "unlogged". If the user may not send such a report, it also returns a permission error.
func loadReportFormPage(r *site.Request, viewer forms.Viewer) (site.FormPage, error) {
	req := newGroupRequest(r, viewer)
	command := &commandv1.ReportUnloggedDecision{Workspace: req.Workspace, Initiative: req.groupID, By: req.Me}
	permissionErr := r.API.Permit(r.Context(), command) // show the form only to users who may send its command

	return site.FormPage{
		Page: func(viewer forms.Viewer) forms.Page {
			req.Viewer = viewer
			dayField := forms.Field{
				Label: req.Say("page/unlogged-day"), Hint: req.Say("page/unlogged-day-hint"),
				Value: viewer.RejectedInput.Time,
			}
			page := req.formPage("page/unlogged-report")
			form := req.addUntitledForm(&page, actionReportMissingDecision, noSubject)
			form.Details = []forms.ExtraField{{Name: "when", Type: "date", Field: dayField}}
			return page
		},
		Command: func(form forms.Submission) proto.Message {
			if form.Act != actionReportMissingDecision {
				return nil
			}
			command.Text, command.TakenOn = rpc.ClearText(form.Text), form.Time
			return command
		},
		Next: req.address("/unlogged"),
	}, permissionErr
}
