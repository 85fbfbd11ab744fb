package admin

import (
	"net/http"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/formats/signedfigures"
	"tavolo/pkg/formats/signedfigures/regioninbox"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

const (
	actionAllowFetch = "allow-fetch"
	// fetchTokenDays is just below the two years that a token may last.
	fetchTokenDays = 729
)

// figuresPage is the page on which an administrator passes the department's signed file to a region.
type figuresPage struct {
	department *apiv1.WorkspaceView
	publicKey  string
	// address is set only in the response that created its token.
	address       string
	until         *timestamppb.Timestamp
	problem, name string
}

func (p figuresPage) build(loc doc.Locale) forms.Page {
	page := forms.Page{
		Kind: export.DepartmentName(p.department), Title: loc.Say("page/send-figures"), Problem: p.problem,
		Notes: []string{loc.Say("page/send-figures-what")},
		After: []doc.Block{doc.Paragraph(doc.Line{loc.Link("page/send-figures-end", "/w/"+p.department.GetId()+"/tokens")})},
		Forms: []forms.Form{{
			Title: loc.Say("page/send-figures-fetch"), Explanation: loc.Say("page/send-figures-fetch-what"),
			Button: loc.Say("page/send-figures-allow"), Act: actionAllowFetch,
			Details: []forms.ExtraField{{
				Name: "text", Type: "text",
				Label: loc.Say("page/send-figures-name"), Value: p.name, Required: true,
			}},
		}},
	}

	if p.address != "" {
		page.Blocks = append(page.Blocks,
			loc.Notice("page/send-figures-address", "day", loc.Date(p.until)), loc.Copyable("address", p.address))
	}
	page.Blocks = append(page.Blocks,
		doc.Paragraph(doc.Line{loc.Link("page/send-figures-download", regioninbox.FilePath(p.department.GetId()))}),
		loc.Section("words", "page/send-figures-words", loc.Paragraph("page/send-figures-words-what"),
			doc.Paragraph(doc.Strong(signedfigures.Words(p.publicKey, string(loc))))),
	)
	doc.SetLevels(page.Blocks, 2)
	return page
}

func showFigures(r *site.Request) error { return showFiguresPage(r, http.StatusOK, figuresPage{}) }

func showFiguresPage(r *site.Request, status int, page figuresPage) (err error) {
	if err := requireAdministrator(r, apipath.AccountServiceCreateToken); err != nil {
		return err
	}
	if r.Files.SigningKey == nil {
		return decider.Refuse("gateway/not-found")
	}
	if page.department, err = site.LoadDepartment(r); err != nil {
		return err
	}

	page.publicKey = r.Files.SigningKey.Public()
	return r.Show(status, page.build(r.Locale()))
}

func allowFetch(r *site.Request) error {
	form, err := readSubmitted(r)
	if err != nil {
		return err
	}
	if err := requireAdministrator(r, apipath.AccountServiceCreateToken); err != nil {
		return err
	}
	if form.Act != actionAllowFetch {
		return decider.Refuse("gateway/not-found")
	}

	created, err := rpc.CreateToken.Call(r.Context(), r.API, &apiv1.CreateTokenRequest{
		Workspace: r.Workspace(), Name: form.Text, Right: apiv1.TokenRight_TOKEN_RIGHT_FIGURES,
		ExpiresAt: timestamppb.New(r.Now().AddDate(0, 0, fetchTokenDays)),
	})
	if err != nil {
		return r.ShowFormError(err, http.StatusUnprocessableEntity, func(status int, problem string) error {
			return showFiguresPage(r, status, figuresPage{problem: problem, name: form.Text})
		})
	}

	return showFiguresPage(r, http.StatusOK, figuresPage{
		address: regioninbox.Address(r.AccessContext().Base, r.Workspace(), created.Secret), until: created.Token.ExpiresAt,
	})
}

// downloadFigures also serves the department's token for figures, which authentication admits to no other's file.
func downloadFigures(r *site.Request) error {
	if !r.Caller().HasFiguresToken() {
		if err := requireAdministrator(r, "SignedFigures"); err != nil {
			return err
		}
	}

	text, err := r.Files.SignedFigures(r.Context(), r.Workspace())
	if err != nil {
		return err
	}
	return r.Download(r.Workspace()+"-figures-"+italy.Day(r.Now()), "txt", "text/plain; charset=utf-8", []byte(text))
}
