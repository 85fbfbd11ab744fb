package public

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/publiclist"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// The values of the form field "do" on a follower's page. The field "who" has the ids of the lists that a form shows.
const (
	actionChooseLists = "lists-choose"
	actionStopList    = "list-stop"
	actionStopAll     = "lists-stop"
)

// visitSummaryLink changes nothing on a GET, because mail scanners open links too.
func visitSummaryLink(r *site.Request) error {
	action, err := readLinkAction(r)
	if err != nil {
		return err
	}

	// This comes first, so that no error follows a change that was made.
	all, err := rpc.ListWorkspaces.Unredacted(r.Context(), r.API, &apiv1.ListWorkspacesRequest{})
	if err != nil && !action.stop { // a mail program's one click works without the titles
		return err
	}

	link, err := bus.Call(r.Context(), r.Conn, feedcall.FollowLink, followLinkRequest(r.PathValue("token"), action))
	if err != nil {
		return err
	}

	page := followerPage{loc: r.Locale(), departments: all, link: link, wasPosted: r.Method == http.MethodPost}
	return r.Show(http.StatusOK, page.build())
}

// followLinkRequest confirms only lists that the page showed, because anyone can add one meanwhile.
func followLinkRequest(token string, action linkAction) *feedv1.FollowLinkRequest {
	request := &feedv1.FollowLinkRequest{Token: token, Confirm: action.confirm, Stop: action.stop}
	shown := strings.Fields(action.form.Get("who"))

	switch action.form.Get("do") {
	case actionChooseLists:
		request.ConfirmLists = action.form["list"]
		request.StopLists = slices.DeleteFunc(shown, func(id string) bool { return slices.Contains(request.ConfirmLists, id) })
	case actionStopList:
		request.StopLists = shown
	case actionStopAll:
		request.StopAll = true
	}

	return request
}

// followerPage shows the lists of one address, but not the address, because summaries get forwarded.
type followerPage struct {
	loc         doc.Locale
	departments *apiv1.ListWorkspacesResponse
	link        *feedv1.FollowLinkResponse
	wasPosted   bool
}

func (p followerPage) build() forms.Page {
	page := forms.Page{Title: p.loc.Say("page/summary-yours"), Notes: p.changes()}
	if p.link.TooManyLists {
		page.Problem = p.loc.Say("page/summary-too-many")
	}

	var waiting []*feedv1.FollowedList
	for _, list := range p.link.Lists {
		if list.Confirmed {
			page.Forms = append(page.Forms, p.stopForm(list))
		} else {
			waiting = append(waiting, list)
		}
	}
	if len(waiting) > 0 {
		page.Forms = slices.Insert(page.Forms, 0, p.confirmForm(waiting))
	}
	if len(p.link.Lists) > 1 || len(waiting) > 0 {
		page.Forms = append(page.Forms, forms.Form{
			Title: p.loc.Say("page/summary-all-lists"), Button: p.loc.Say("page/summary-stop-all"), Act: actionStopAll,
		})
	}

	return page
}

// changes says what the feeds service did, which may be less than the visitor asked for.
func (p followerPage) changes() (notes []string) {
	switch {
	case len(p.link.Lists) == 0 && len(p.link.Stopped) == 0:
		return []string{p.loc.Say("page/summary-gone")}
	case len(p.link.Lists) == 0:
		return []string{p.loc.Say("page/summary-address-deleted")}
	}

	for _, list := range p.link.Stopped {
		note := "page/summary-request-deleted"
		if list.Confirmed {
			note = "page/summary-stopped"
		}
		notes = append(notes, p.loc.Say(note, "what", p.title(list)))
	}
	if p.link.ConfirmedLists > 0 {
		notes = append(notes, p.loc.Say("page/summary-confirmed"))
	}
	if p.wasPosted && len(notes) == 0 && !p.link.TooManyLists {
		notes = append(notes, p.loc.Say("page/summary-unchanged"))
	}

	return notes
}

func (p followerPage) confirmForm(waiting []*feedv1.FollowedList) forms.Form {
	choice := forms.ExtraField{
		Name: "list", Type: "checkbox",
		Label: p.loc.Say("page/summary-waiting-lists"), Hint: p.loc.Say("page/summary-waiting-hint"),
	}

	var ids []string
	for _, list := range waiting {
		frequency := "page/summary-weekly"
		if list.Follower.Frequency == feedv1.Frequency_FREQUENCY_MONTHLY {
			frequency = "page/summary-monthly"
		}
		text := p.title(list) + " – " + p.loc.Say(frequency)
		choice.Options = append(choice.Options, forms.Option{Value: list.Id, Text: text, Chosen: true})
		ids = append(ids, list.Id)
	}

	form := forms.Form{
		Title: p.loc.Say("page/summary-waiting"), Button: p.loc.Say("page/summary-confirm"), Primary: true,
		Act: actionChooseLists, Subject: strings.Join(ids, " "), Details: []forms.ExtraField{choice},
	}
	if p.link.TooManyRequests {
		form.Explanation = p.loc.Say("page/summary-too-many-requests")
	}
	return form
}

func (p followerPage) stopForm(list *feedv1.FollowedList) forms.Form {
	schedule := "page/summary-on-weekly"
	if list.Follower.Frequency == feedv1.Frequency_FREQUENCY_MONTHLY {
		schedule = "page/summary-on-monthly"
	}

	return forms.Form{
		Title: p.title(list), Explanation: p.loc.Say(schedule), Button: p.loc.Say("page/summary-stop"),
		Links: doc.Line{p.loc.Link("page/summary-list", publiclist.Address(list.Follower.Filter, ""))},
		Act:   actionStopList, Subject: list.Id,
	}
}

func (p followerPage) title(list *feedv1.FollowedList) string {
	filter := list.Follower.Filter
	departments := publiclist.Departments(filter, proto.CloneOf(p.departments).GetWorkspaces())
	if len(departments) == 0 && cmp.Or(filter.GetWorkspace(), filter.GetInitiative()) != "" {
		return p.loc.Say("page/summary-closed")
	}
	return listTitle(p.loc, filter, departments)
}
