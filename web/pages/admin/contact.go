package admin

import (
	"unicode/utf8"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

const maxContactLength = 300

var actionPublishContact = forms.DeclareAct("contact", forms.TextKeys{
	Title: "page/contact-do", Button: "page/contact-save", TextLabel: "page/contact-text", TextHint: "page/contact-hint",
})

func contactPage(loc doc.Locale, viewer forms.Viewer, department *apiv1.WorkspaceView) forms.Page {
	page := forms.Page{
		Title: loc.Say("page/contact"), Problem: viewer.Problem, Notes: []string{loc.Say("page/contact-none")},
		Links: doc.Line{loc.Link("page/data-all", "/w/"+viewer.Workspace+"/data")},
	}
	if department.GetContact() != "" {
		page.Notes = []string{loc.Say("page/contact-published")}
	}

	page.AddForm(loc, viewer, actionPublishContact, "", "", department.GetContact())
	return page
}

func loadContactPage(r *site.Request, _ forms.Viewer) (site.FormPage, error) {
	if err := requireAdministrator(r, apipath.WorkspaceServicePublishContact); err != nil {
		return site.FormPage{}, err
	}

	department, err := loadDepartmentAfterSaving(r)
	return site.FormPage{
		Page: func(viewer forms.Viewer) forms.Page { return contactPage(r.Locale(), viewer, department) },
		Check: func(form forms.Submission) string {
			if utf8.RuneCountInString(form.Text) > maxContactLength {
				return r.Say("page/contact-too-long", "n", maxContactLength)
			}
			return ""
		},
		Command: func(form forms.Submission) proto.Message {
			if form.Act != actionPublishContact {
				return nil
			}

			return &commandv1.PublishContact{Workspace: r.Workspace(), Contact: rpc.ClearText(form.Text)}
		},
	}, err
}

// loadDepartmentAfterSaving waits through GetRetention, because the list of departments cannot wait for a commit.
func loadDepartmentAfterSaving(r *site.Request) (*apiv1.WorkspaceView, error) {
	_, err := rpc.GetRetention.Call(r.Context(), r.API, &apiv1.GetRetentionRequest{
		Workspace: r.Workspace(), AtLeastSequence: r.MinSequence(), WithoutCounts: true,
	})
	if err != nil {
		return nil, err
	}
	return site.LoadDepartment(r)
}
