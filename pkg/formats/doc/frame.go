package doc

import (
	"net/url"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file contains the data for the frame, which is the common layout around every page: who is signed in, the
// breadcrumbs and the tabs. web/client/src/frame.tsx draws the same layout in the web client.

// User is the person for whom a page is rendered. The zero value is signed out.
type User struct {
	SignedIn bool
	// CannotSignIn hides the link for signing in, because the server has not started the service that keeps accounts.
	CannotSignIn bool
	Name         string
	// HasNotice is true if the user's account page has a notice for them, for example about a sign-in on a new device.
	HasNotice bool
	// Shared is true if several people use this device.
	Shared bool
	// Others lists the other people who are signed in on a shared device.
	Others []*apiv1.DevicePerson
	// Rights names the user's rights to facilitate and to administer. The page closes when one of them ends.
	Rights string
}

// NewUser returns what the page header shows about the signed-in user. me is the user's profile, and may be nil.
func NewUser(me *apiv1.MeView) User {
	isErasureScheduled := me.GetForgottenAt() != nil
	signedInOnNewDevice := len(me.GetNewDevices()) > 0
	hasUnconfirmedMerge := len(me.GetMergedSeats()) > 0
	devicePeople := me.GetPeople()

	hasCardElsewhere := me.GetCard() != nil && !me.Card.HeldHere
	user := User{
		SignedIn: me.GetAccount() != "", Name: me.GetName(), Shared: len(devicePeople) > 0, Rights: leadingRights(me),
		HasNotice: isErasureScheduled || signedInOnNewDevice || hasUnconfirmedMerge || hasCardElsewhere,
	}
	for _, person := range devicePeople {
		if person.Account != me.Account {
			user.Others = append(user.Others, person)
		}
	}

	return user
}

// leadingRights names each right as web/client/src/rights.ts does.
func leadingRights(me *apiv1.MeView) string {
	var rights []string
	if me.GetAdministers() {
		rights = append(rights, "all")
	}

	for _, membership := range me.GetMemberships() {
		place := membership.Workspace + "/" + membership.Initiative
		switch membership.Grant {
		case apiv1.Grant_GRANT_FACILITATE:
			rights = append(rights, place)
		case apiv1.Grant_GRANT_ADMINISTER:
			rights = append(rights, place+"/administer")
		}
	}

	return strings.Join(rights, " ")
}

// Trail describes where a page is in the site's navigation: its group, the group's tabs and the breadcrumbs.
type Trail struct {
	// Group links to the page's working group. It is empty if the page has no group, or the user may not read the
	// group.
	Group Link
	Tabs  []TabLink
	// Home is an alternative first breadcrumb for visitors of public pages. It is empty on other pages.
	Home Link
	// Crumbs are the pages between home and this one.
	Crumbs []Link
	// Ended is true if the page belongs to a group that has ended.
	Ended bool
}

// TabLink is a navigation link that is highlighted if it leads to the current page.
type TabLink struct {
	Link
	Current bool
}

// Tab identifies one of the five tabs of a group's pages. Its value is the suffix of the tab's URL.
type Tab string

// The navigation tabs of a group's pages.
const (
	StartTab     Tab = ""
	MeetingsTab  Tab = "/meetings"
	DecisionsTab Tab = "/decisions"
	DocumentsTab Tab = "/documents"
	PeopleTab    Tab = "/people"
)

// tabs lists the navigation tabs of a group's pages in display order, each with the translation key of its label.
var tabs = []struct {
	Tab
	key string
}{
	{StartTab, "page/tab-start"}, {MeetingsTab, "page/tab-meetings"}, {DecisionsTab, "page/tab-decisions"},
	{DocumentsTab, "page/tab-documents"}, {PeopleTab, "page/tab-people"},
}

// GroupTrail returns the navigation tabs and breadcrumbs for a group's page that belongs to the tab current.
func (l Locale) GroupTrail(group Link, current Tab) Trail {
	trail := Trail{Group: group, Crumbs: []Link{group}}
	for _, tab := range tabs {
		link := Link{Text: l.Say(tab.key), Href: group.Href + string(tab.Tab)}
		isCurrent := tab.Tab == current
		trail.Tabs = append(trail.Tabs, TabLink{Link: link, Current: isCurrent})
		if isCurrent && current != StartTab { // the group's own breadcrumb already links to the start tab
			trail.Crumbs = append(trail.Crumbs, link)
		}
	}

	return trail
}

// SignInAddress returns the URL of the sign-in page. If the current page belongs to a workspace (its path starts with
// /w/), the user returns to that page after signing in.
func (f Frame) SignInAddress() string {
	if !strings.HasPrefix(f.Here.Path, "/w/") {
		return "/enter" // no return URL, because other paths may contain a secret
	}
	return "/enter?" + url.Values{"back": {f.Here.EscapedPath()}}.Encode()
}
