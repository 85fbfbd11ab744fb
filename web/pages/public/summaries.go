package public

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/publiclist"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

const monthly = "monthly"

func summaryPage(loc doc.Locale, filter *feedv1.PublicFilter, departments []*apiv1.WorkspaceView) forms.Page {
	list := listTitle(loc, filter, departments)
	return forms.Page{
		Title: loc.Say("page/summary"), Notes: []string{loc.Say("page/summary-of", "what", list)},
		Links: doc.Line{loc.Link("page/summary-list", publiclist.Address(filter, ""))},
	}
}

func listTitle(loc doc.Locale, filter *feedv1.PublicFilter, departments []*apiv1.WorkspaceView) string {
	return cmp.Or(publiclist.Title(string(loc), filter, departments), loc.Say("page/summary-everything"))
}

func withSummaryForm(loc doc.Locale, page forms.Page, filter *feedv1.PublicFilter, typed url.Values) forms.Page {
	page.Notes = append(page.Notes, loc.Say("page/summary-what"))
	page.Forms = []forms.Form{{
		Act: "follow", Button: loc.Say("page/summary-ask"), Notice: doc.NoticeAddress(filter.Workspace),
		Details: []forms.ExtraField{
			{
				Name: "address", Type: "email",
				Label: loc.Say("page/summary-address"), Hint: loc.Say("page/summary-address-hint"),
				Value: typed.Get("address"), Required: true,
			},
			{Name: "frequency", Label: loc.Say("page/summary-frequency"), Options: []forms.Option{
				{Value: "weekly", Text: loc.Say("page/summary-weekly")},
				{Value: monthly, Text: loc.Say("page/summary-monthly"), Chosen: typed.Get("frequency") == monthly},
			}},
		},
	}}
	return page
}

func loadSummaryPage(r *site.Request) (forms.Page, *feedv1.PublicFilter, error) {
	filter, departments, err := loadList(r, r.URL.Query().Get("department"))
	return summaryPage(r.Locale(), filter, departments), filter, err
}

func showSummaryForm(r *site.Request) error {
	page, filter, err := loadSummaryPage(r)
	if err != nil {
		return err
	}

	if !offersMail(r) {
		page.Notes = []string{r.Say("page/summary-unavailable")}
		return r.Show(http.StatusOK, page)
	}

	return r.Show(http.StatusOK, withSummaryForm(r.Locale(), page, filter, nil))
}

func requestSummaries(r *site.Request) error {
	form, err := r.ReadForm(site.SmallForm)
	if err != nil {
		return err
	}

	page, filter, err := loadSummaryPage(r)
	if err != nil {
		return err
	}

	follower := &feedv1.Follower{
		Address: strings.ToValidUTF8(strings.TrimSpace(form.Get("address")), ""), Filter: filter,
		Frequency: feedv1.Frequency_FREQUENCY_WEEKLY, Language: string(r.Locale()),
	}
	if form.Get("frequency") == monthly {
		follower.Frequency = feedv1.Frequency_FREQUENCY_MONTHLY
	}

	request := &feedv1.FollowRequest{Follower: follower, Network: files.ClientNetwork(r.Request)}
	response, err := bus.Call(r.Context(), r.Conn, feedcall.Follow, request)
	if err != nil {
		return r.ShowFormError(err, 0, func(status int, problem string) error {
			page.Problem = problem
			return r.Show(status, withSummaryForm(r.Locale(), page, filter, form))
		})
	}

	page.Title = r.Say("page/summary-sent")
	page.Notes = []string{r.Say("page/summary-sent-what", "address", follower.Address), r.Say("page/summary-sent-more")}
	if response.MailDelayed {
		page.Title = r.Say("page/summary-delayed")
		page.Notes = slices.Insert(page.Notes, 0, r.Say("page/summary-delayed-what"))
	}
	return r.Show(http.StatusOK, page)
}
