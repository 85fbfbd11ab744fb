package letter

import (
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/doc"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

var actionExplain = forms.DeclareAct("letter-reason", forms.TextKeys{
	Title: "page/letter-reason", TextLabel: "page/letter-reason", TextHint: "page/letter-reason-hint",
	Button: "page/letter-reason-save",
})

// loadReasonForm saves a reason before the letter is sent, so that its writer sees what is left of it without names.
func loadReasonForm(r *site.Request, _ forms.Viewer) (site.FormPage, error) {
	r.ReadAs(access.AsCaller)
	letters, err := queryLetters(r)
	if err != nil {
		return site.FormPage{}, err
	}
	request := findRequest(letters.Requests, r.PathValue("decision"))
	if request == nil {
		return site.FormPage{}, decider.Refuse("decision/awaits-no-answer")
	}

	draft := address(r, "/letter") + draftQuery(request.Id, r.URL.Query()["with"]...)
	return site.FormPage{
		Page: func(reader forms.Viewer) forms.Page {
			page := forms.Page{
				Kind: r.Say("page/letter"), Title: request.Summary.GetWording(), Problem: reader.Problem,
				Links: doc.Line{r.Locale().Link("page/letter-back", draft)},
			}
			page.AddForm(r.Locale(), reader, actionExplain, "", "", request.Reason).Title = ""
			return page
		},
		Command: func(form forms.Submission) proto.Message {
			if form.Act != actionExplain {
				return nil
			}

			return &commandv1.ExplainRequest{
				Workspace: r.Workspace(), Initiative: groupID(r), Decision: request.Id, Reason: rpc.ClearText(form.Text),
			}
		},
		Next: draft,
	}, nil
}
