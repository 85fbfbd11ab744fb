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
	// Act withdraws it; "" if the reader cannot. Button is the label, and Subject that of the form.
	Act, Button, Subject string
	// LastDay is the value of the field that changes it, or "" if it cannot be changed.
	LastDay string
}

// rightsPage builds the page.
func rightsPage(loc doc.Locale, input RightsInput) Rights {
	page := Rights{
		RightsInput: input, Title: export.DepartmentName(input.Workspace),
		LastDay: input.suggestedLastDay(),
	}

	if input.Link != "" {
		page.Code = []doc.Block{loc.Copyable("link", input.Link)}
	}

	soon := 0
	groups := map[string][]RightLine{}
	for _, right := range input.Rights {
		kind := rightKinds[right.Grant]
		if right.Initiative != "" {
			kind = "groups"
		}
		if left := right.EndsAt.AsTime().Sub(input.Now); right.EndsAt != nil && left > 0 && left <= endsSoon {
			soon++
		}
		groups[kind] = append(groups[kind], input.person(loc, right))
	}

	for _, token := range input.Tokens {
		if token.WithdrawnAt == nil && token.ExpiresAt.AsTime().After(input.Now) {
			groups["programs"] = append(groups["programs"], input.program(loc, token))
		}
	}

	for _, invitation := range input.Invitations {
		groups["invitations"] = append(groups["invitations"], RightLine{
			Name: loc.Say(rightTitle(rightKinds[invitation.Grant])), Act: actRevoke, Button: loc.Say("page/right-revoke"),
			Subject: invitation.Id,
			Facts: []string{
				loc.Say("page/token-until", "when", loc.Date(invitation.ExpiresAt)),
				loc.Say("page/right-came", "n", invitation.Used),
			},
		})
	}

	if soon > 0 {
		page.Reminder = loc.Say("page/rights-soon", "n", soon)
	}

	for _, group := range rightGroups {
		if len(groups[group.id]) == 0 && group.omitEmpty {
			continue
		}
		part := RightGroup{ID: group.id, Title: loc.Say(group.title), Lines: groups[group.id]}
		if group.explanation != "" && len(part.Lines) > 0 {
			part.Explanation = loc.Say(group.explanation)
		}
		page.Groups = append(page.Groups, part)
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

func (in RightsInput) suggestedLastDay() string {
	return in.Now.AddDate(rightsDefaultYears, 0, 0).In(doc.Rome).Format(time.DateOnly)
}

func (in RightsInput) person(loc doc.Locale, right *apiv1.RightView) RightLine {
	line := RightLine{
		Name: right.Name, Act: actWithdrawRight, Button: loc.Say("page/token-withdraw"), Subject: right.Account,
	}
	used := loc.Say("page/right-unknown")
	if right.UsedOn != "" {
		used = loc.Say("page/token-used", "when", loc.FormatDay(right.UsedOn))
	}

	if right.Initiative != "" {
		line.Group, line.Subject, line.Facts = right.Initiative, right.Account+" "+right.Initiative, []string{used}
		for _, initiative := range in.Workspace.GetInitiatives() {
			if initiative.Id == right.Initiative {
				line.Group = initiative.Title
			}
		}
		return line
	}

	if right.Everywhere {
		line.Act, line.Facts, line.Note = "", []string{used}, loc.Say("page/right-everywhere")
		return line
	}

	until, left := loc.Say("page/right-endless"), right.EndsAt.AsTime().Sub(in.Now)
	if right.EndsAt != nil {
		until = loc.Say("page/token-until", "when", loc.Date(right.EndsAt))
	}

	line.Facts = []string{until, used}
	switch {
	case right.EndsAt != nil && left <= 0:
		line.Note = loc.Say("page/right-kept")
	case right.EndsAt != nil && right.Account == in.Me:
		line.Note = loc.Say("page/right-own")
	case right.EndsAt != nil && left <= endsSoon:
		line.Note = loc.Say("page/right-soon")
	}

	if right.Account != in.Me {
		line.LastDay = in.suggestedLastDay()
	}

	return line
}

func (in RightsInput) program(loc doc.Locale, token *apiv1.TokenView) RightLine {
	used := lastUse(loc, token)
	return RightLine{
		Name: token.Name, Act: actWithdrawToken, Button: loc.Say("page/token-withdraw"), Subject: token.Id,
		Facts: []string{loc.Label(token.Right) + ".", loc.Say("page/token-until", "when", loc.Date(token.ExpiresAt)), used},
	}
}
