package minutes

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/locale"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// This file has the page on which a facilitator passes the minutes on, as a message and on paper.

// maxPaperNames is the number of people without a device up to which the page names them.
const maxPaperNames = 15

const byMessage, onPaper = "message", "paper"

type sending struct {
	doc.Locale
	workspace string
	session   *apiv1.SessionSummary
	group     *apiv1.InitiativeView
	grants    []*apiv1.GrantLine
}

func loadSending(r *site.Request) (sending, error) {
	ref := r.InitiativeOf(r.PathValue("session"))
	access, err := rpc.ListGrants.Call(r.Context(), r.API,
		&apiv1.ListGrantsRequest{Workspace: ref.Workspace, Initiative: ref.Initiative})
	if err != nil {
		return sending{}, err
	}

	view, sessionErr := site.LoadSession(r)
	group, groupErr := site.LoadInitiative(r, ref.Initiative)
	if err := cmp.Or(sessionErr, groupErr); err != nil {
		return sending{}, err
	}
	if view.Session.GetClosedAt() == nil {
		return sending{}, decider.Refuse("session/not-closed")
	}

	return sending{Locale: r.Locale(), workspace: ref.Workspace, session: view.Session, group: group, grants: access.Grants}, nil
}

func showSending(r *site.Request) error {
	s, err := loadSending(r)
	if err != nil {
		return err
	}
	return r.Show(http.StatusOK, s.page(""))
}

// sendMinutes shows the message without a redirect, because only the hash of its link is stored.
func sendMinutes(r *site.Request) error {
	form, formErr := r.ReadForm(site.SmallForm)
	s, err := loadSending(r)
	if err := cmp.Or(formErr, err); err != nil {
		return err
	}

	var invitation *apiv1.InvitationMade
	if form.Get("do") == byMessage {
		invitation, err = rpc.Invite.Call(r.Context(), r.API,
			&apiv1.InviteRequest{Workspace: s.workspace, Initiative: s.group.Initiative.GetId(), Session: s.session.Id})
		if err != nil {
			return err
		}
	}

	sent := &commandv1.MarkMinutesSent{Workspace: s.workspace, Session: s.session.Id}
	if _, err := r.API.Command(r.Context(), sent, site.NewFormID()); err != nil {
		return err
	}

	if invitation == nil {
		return r.Redirect(s.printAddress())
	}
	return r.Show(http.StatusOK, s.page(invitation.Link))
}

func (s sending) printAddress() string {
	return doc.SessionAddress(s.workspace, s.session.Id) + "/minutes/large?print"
}

// page offers to prepare the message until it has a link.
func (s sending) page(link string) forms.Page {
	page := forms.Page{
		Title: s.Say("page/send-minutes"),
		Links: doc.Line{s.Link("page/to-minutes", sessionPath(s.workspace, s.session)+"/minutes")},
	}

	who := s.whoNeedsPaper()
	if link != "" {
		page.Blocks = []doc.Block{s.Paragraph("page/send-minutes-copy"), s.Copyable("message", s.message(link))}
		if who != "" {
			printout := s.Link("page/print-large", s.printAddress())
			page.Blocks = append(page.Blocks, doc.Paragraph(doc.Plain(who).Add(" ", printout)))
		}
		return page
	}

	if who == "" {
		page.Notes = []string{s.Say("page/needs-paper-none")}
	} else {
		page.Forms = []forms.Form{
			{Act: onPaper, Title: s.Say("page/needs-paper"), Explanation: who, Button: s.Say("page/print-large")},
		}
	}
	page.Forms = append(page.Forms, forms.Form{
		Act: byMessage, Title: s.Say("page/send-minutes-title"), Explanation: s.Say("page/send-minutes-what"),
		Button: s.Say("page/send-minutes-show"), Primary: true,
	})
	return page
}

// message says nothing of what the minutes contain, because it travels through other people's servers.
func (s sending) message(link string) string {
	day := locale.DayAndMonth(string(s.Locale), s.session.OpenedAt.AsTime())
	return strings.Join([]string{s.Say("page/minutes-of", "day", day), s.Say("page/send-minutes-link"), link}, "\n")
}

// whoNeedsPaper returns "" if every member has a device.
func (s sending) whoNeedsPaper() string {
	hasDevice := rpc.MembersWithDevice(s.group, s.grants)

	var names []string
	people := doc.NewGroupPeople(s.Locale, s.group.Participants)
	for _, member := range doc.Members(s.group.Participants) {
		if !hasDevice[member.Participant] && member.Delegation == nil {
			names = append(names, people.Name(member.Participant))
		}
	}
	slices.Sort(names)

	switch {
	case len(names) == 0:
		return ""
	case len(names) > maxPaperNames:
		return s.Say("page/needs-paper-many", "n", len(names))
	}
	return s.Say("page/needs-paper-who", "who", s.List(names))
}
