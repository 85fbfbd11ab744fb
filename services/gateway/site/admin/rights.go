package admin

import (
	"io"
	"slices"
	"time"

	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// Who has which right in a department, until when, and when they last used it, for its administrators.

// The acts of the page.
const (
	actWithdrawRight = "withdraw"
	actRenewRight    = "renew"
	actInviteRight   = "invite"
	actRevoke        = "revoke"
	actWithdrawToken = "withdraw-token"
)

// rightsDefaultYears is the last day that the page suggests, in years from today. endsSoon is how long before it the
// page reminds administrators, so that a monthly meeting can still decide about it.
const (
	rightsDefaultYears = 1
	endsSoon           = 30 * 24 * time.Hour
)

// RightsInput is the data for the page.
type RightsInput struct {
	Workspace   *apiv1.WorkspaceView
	Rights      []*apiv1.RightView
	Tokens      []*apiv1.TokenView
	Invitations []*apiv1.Invitation
	// Me is the account of the reader, who cannot renew their own right.
	Me  string
	Now time.Time
	// Done says what the last form did; Link is the new invitation.
	Done, Link string
	// Problem is why the last form was refused, and Last that form. Passkey is "needed" or "missing" if it lacked one.
	Problem, Passkey string
	Last             forms.Submitted
}

// Rights is the page.
type Rights struct {
	RightsInput
	Title    string
	Reminder string
	Groups   []RightGroup
	Code     []doc.Block
	// LastDay is the suggested last day of a new right.
	LastDay string
}

var rightsTemplate = doc.NewTemplate(templates, "rights.html")

// Render writes the page.
func (r Rights) Render(w io.Writer, frame doc.Frame) error {
	head := doc.Titled(frame.Lang.Say("page/rights"), r.Title)
	head.Script = len(r.Code) > 0 || r.Passkey != ""
	return frame.Write(w, rightsTemplate, head, r)
}

// RightGroup are the people or programs with one kind of right.
type RightGroup struct {
	ID, Title, Explanation string
	Lines                  []RightLine
}

// RightLine is a person, a program or an invitation with a right.
type RightLine struct {
	Name string
	// Group is the group in which it applies, "" for the whole department.
	Group string
	Facts []string
	// Note is what the administrator should know or do about it, or "".
	Note string
	// Act withdraws it; "" if the reader cannot. Button is the label, Who the subject of the form.
	Act, Button, Subject string
	// LastDay is the value of the field that changes it, or "" if it cannot be changed.
	LastDay string
}

// rightsPage builds the page.
func rightsPage(l doc.Locale, in RightsInput) Rights {
	page := Rights{
		RightsInput: in, Title: export.DepartmentName(in.Workspace),
		LastDay: in.Now.AddDate(rightsDefaultYears, 0, 0).In(doc.Rome).Format(time.DateOnly),
	}

	if in.Link != "" {
		page.Code = []doc.Block{l.Copyable("link", in.Link)}
	}

	soon := 0
	groups := map[string][]RightLine{}
	for _, r := range in.Rights {
		kind := rightKinds[r.Grant]
		if r.Initiative != "" {
			kind = "groups"
		}
		if left := r.EndsAt.AsTime().Sub(in.Now); r.EndsAt != nil && left > 0 && left <= endsSoon {
			soon++
		}
		groups[kind] = append(groups[kind], in.person(l, r))
	}

	for _, t := range in.Tokens {
		if t.WithdrawnAt == nil && t.ExpiresAt.AsTime().After(in.Now) {
			groups["programs"] = append(groups["programs"], in.program(l, t))
		}
	}

	for _, i := range in.Invitations {
		groups["invitations"] = append(groups["invitations"], RightLine{
			Name: l.Say(rightTitle(rightKinds[i.Grant])), Act: actRevoke, Button: l.Say("page/right-revoke"), Subject: i.Id,
			Facts: []string{
				l.Say("page/token-until", "when", l.Date(i.ExpiresAt)), l.Say("page/right-came", "n", doc.Itoa(i.Used)),
			},
		})
	}

	if soon > 0 {
		page.Reminder = l.Say("page/rights-soon", "n", doc.Itoa(soon))
	}

	for _, of := range rightGroups {
		if len(groups[of.id]) == 0 && of.omitEmpty {
			continue
		}
		g := RightGroup{ID: of.id, Title: l.Say(of.title), Lines: groups[of.id]}
		if of.explanation != "" && len(g.Lines) > 0 {
			g.Explanation = l.Say(of.explanation)
		}
		page.Groups = append(page.Groups, g)
	}

	return page
}

// rightKinds maps a right in the whole department to its part of the page.
var rightKinds = map[apiv1.Grant]string{
	apiv1.Grant_GRANT_ADMINISTER: "administer", apiv1.Grant_GRANT_FACILITATE: "facilitate",
	apiv1.Grant_GRANT_TAKE_PART: "take-part", apiv1.Grant_GRANT_READ: "read",
}

type rightGroup struct {
	id, title, explanation string
	omitEmpty              bool // left out while it is empty
}

// rightGroups are the parts of the page in their order.
var rightGroups = []rightGroup{
	{id: "administer", title: "page/rights-administer"},
	{id: "facilitate", title: "page/rights-facilitate", omitEmpty: true},
	{id: "take-part", title: "page/rights-take-part", omitEmpty: true},
	{id: "read", title: "page/rights-read"},
	{id: "groups", title: "page/rights-groups", explanation: "page/rights-groups-what"},
	{id: "programs", title: "page/rights-programs", explanation: "page/token-withdraw-what"},
	{id: "invitations", title: "page/rights-invitations", explanation: "page/rights-invitations-what", omitEmpty: true},
}

func rightTitle(id string) string {
	return rightGroups[slices.IndexFunc(rightGroups, func(g rightGroup) bool { return g.id == id })].title
}

func (in RightsInput) person(l doc.Locale, r *apiv1.RightView) RightLine {
	line := RightLine{Name: r.Name, Act: actWithdrawRight, Button: l.Say("page/token-withdraw"), Subject: r.Account}
	used := l.Say("page/right-unknown")
	if r.UsedOn != "" {
		used = l.Say("page/token-used", "when", l.FormatDay(r.UsedOn))
	}

	if r.Initiative != "" {
		line.Group, line.Subject, line.Facts = r.Initiative, r.Account+" "+r.Initiative, []string{used}
		for _, i := range in.Workspace.GetInitiatives() {
			if i.Id == r.Initiative {
				line.Group = i.Title
			}
		}
		return line
	}

	if r.Everywhere {
		line.Act, line.Facts, line.Note = "", []string{used}, l.Say("page/right-everywhere")
		return line
	}

	until, left := l.Say("page/right-endless"), r.EndsAt.AsTime().Sub(in.Now)
	if r.EndsAt != nil {
		until = l.Say("page/token-until", "when", l.Date(r.EndsAt))
	}

	line.Facts = []string{until, used}
	switch {
	case r.EndsAt != nil && left <= 0:
		line.Note = l.Say("page/right-kept")
	case r.EndsAt != nil && r.Account == in.Me:
		line.Note = l.Say("page/right-own")
	case r.EndsAt != nil && left <= endsSoon:
		line.Note = l.Say("page/right-soon")
	}

	if r.Account != in.Me {
		line.LastDay = in.Now.AddDate(rightsDefaultYears, 0, 0).In(doc.Rome).Format(time.DateOnly)
	}

	return line
}

func (in RightsInput) program(l doc.Locale, t *apiv1.TokenView) RightLine {
	used := l.Say("page/token-unused")
	if t.UsedAt != nil {
		used = l.Say("page/token-used", "when", l.Date(t.UsedAt))
	}

	return RightLine{
		Name: t.Name, Act: actWithdrawToken, Button: l.Say("page/token-withdraw"), Subject: t.Id,
		Facts: []string{l.Label(t.Right) + ".", l.Say("page/token-until", "when", l.Date(t.ExpiresAt)), used},
	}
}
