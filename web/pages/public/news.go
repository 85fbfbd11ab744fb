package public

import (
	"bytes"
	"net/http"
	"net/url"

	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/formats/doc"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// The values of the form field "do" on the page behind the link in a notification email.
const (
	actionConfirmSubscription = "news-confirm"
	actionUnsubscribe         = "news-stop"
)

// The page does not reveal who the recipient is.
func subscriptionPage(loc doc.Locale, linkValid, addressConfirmed, justUnsubscribed bool) forms.Page {
	page := forms.Page{Kind: "Tavolo", Title: loc.Say("page/news")}
	addButton := func(act, button string) {
		page.Forms = append(page.Forms, forms.Form{Act: act, Button: loc.Say(button)})
	}
	switch {
	case justUnsubscribed:
		page.Notes = []string{loc.Say("page/news-stopped")}
	case !linkValid:
		page.Notes = []string{loc.Say("page/news-gone")}
	case !addressConfirmed:
		page.Notes = []string{loc.Say("page/news-confirm")}
		addButton(actionConfirmSubscription, "page/news-confirm-yes")
		addButton(actionUnsubscribe, "page/news-confirm-no")
	default:
		page.Notes = []string{loc.Say("page/news-on")}
		addButton(actionUnsubscribe, "page/news-stop-yes")
	}

	return page
}

// oneClickUnsubscribe is the value that a mail program sends for "unsubscribe" (RFC 8058).
const oneClickUnsubscribe = "One-Click"

// A POST confirms the address or unsubscribes it. A GET changes nothing, because security scanners open links too. The
// link works whether or not the recipient is signed in.
func handleSubscriptionLink(r *site.Request) error {
	action, err := readLinkAction(r)
	if err != nil {
		return err
	}

	request := &peoplev1.NewsLinkRequest{Token: r.PathValue("token"), Confirm: action.confirm, Stop: action.stop}
	link, err := r.API.CallPeople(r.Context(), peoplecall.NewsLink, request)
	if err != nil {
		return err
	}

	return r.Show(http.StatusOK, subscriptionPage(r.Locale(), link.Known, link.Confirmed, request.Stop))
}

// linkAction is what a POST to the link of an e-mail asks for.
type linkAction struct {
	confirm, stop bool
	form          url.Values
}

func readLinkAction(r *site.Request) (linkAction, error) {
	if r.Method != http.MethodPost {
		return linkAction{}, nil
	}

	body, err := r.ReadBody(site.SmallForm, r.Limits.BodyTimeout)
	if err != nil {
		return linkAction{}, err
	}
	form, _ := url.ParseQuery(string(body)) // an unreadable form requests nothing

	// A mail program may send its body either urlencoded or as multipart.
	stop := form.Get("do") == actionUnsubscribe || bytes.Contains(body, []byte(oneClickUnsubscribe))
	return linkAction{confirm: !stop && form.Get("do") == actionConfirmSubscription, stop: stop, form: form}, nil
}
