package pages

import (
	"io"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Who has which right in a department, until when, and when they last used it, for its administrators.

// The acts of the page.
const (
	DoWithdrawRight = "withdraw"
	DoRenewRight    = "renew"
	DoInviteRight   = "invite"
	DoRevoke        = "revoke"
	DoWithdrawToken = "withdraw-token"
)

// RightsDefaultYears is the last day that the page suggests, in years from today. endsSoon is how long before it the
// page reminds administrators, so that a monthly meeting can still decide about it.
const (
	RightsDefaultYears = 1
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
	Last             SubmittedForm
}

// Rights is the page.
type Rights struct {
	RightsInput
	Title  string
	Soon   string
	Groups []RightGroup
	Code   []Block
	// LastDay is the suggested last day of a new right.
	LastDay string
}

// RightGroup are the people or programs with one kind of right.
type RightGroup struct {
	ID, Title, What string
	Lines           []RightLine
}

// RightLine is a person, a program or an invitation with a right.
type RightLine struct {
	Name string
	// Of is the group in which it applies, "" for the whole department.
	Of    string
	Facts []string
	// Note is what the administrator should know or do about it, or "".
	Note string
	// Do withdraws it; "" if the reader cannot. Button is the label, Who the subject of the form.
	Do, Button, Who string
	// LastDay is the value of the field that changes it, or "" if it cannot be changed.
	LastDay string
}

// Day formats the day of an instant in Italy.
func Day(lang string, at *timestamppb.Timestamp) string { return locale(lang).date(at) }

// NewRights builds the page.
func NewRights(lang string, in RightsInput) Rights {
	l := locale(lang)
	page := Rights{
		RightsInput: in, Title: DepartmentName(in.Workspace),
		LastDay: in.Now.AddDate(RightsDefaultYears, 0, 0).In(rome).Format(time.DateOnly),
	}

	if in.Link != "" {
		page.Code = []Block{l.Copyable("link", in.Link)}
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
			Name: l.say(rightTitle(rightKinds[i.Grant])), Do: DoRevoke, Button: l.say("page/right-revoke"), Who: i.Id,
			Facts: []string{l.say("page/token-until", "when", l.date(i.ExpiresAt)), l.say("page/right-came", "n", n(i.Used))},
		})
	}

	if soon > 0 {
		page.Soon = l.say("page/rights-soon", "n", n(soon))
	}

	for _, of := range rightGroups {
		if len(groups[of.id]) == 0 && of.rare {
			continue
		}
		g := RightGroup{ID: of.id, Title: l.say(of.title), Lines: groups[of.id]}
		if of.what != "" && len(g.Lines) > 0 {
			g.What = l.say(of.what)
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
	id, title, what string
	rare            bool // left out while it is empty
}

// rightGroups are the parts of the page in their order.
var rightGroups = []rightGroup{
	{id: "administer", title: "page/rights-administer"},
	{id: "facilitate", title: "page/rights-facilitate", rare: true},
	{id: "take-part", title: "page/rights-take-part", rare: true},
	{id: "read", title: "page/rights-read"},
	{id: "groups", title: "page/rights-groups", what: "page/rights-groups-what"},
	{id: "programs", title: "page/rights-programs", what: "page/token-withdraw-what"},
	{id: "invitations", title: "page/rights-invitations", what: "page/rights-invitations-what", rare: true},
}

func rightTitle(id string) string {
	return rightGroups[slices.IndexFunc(rightGroups, func(g rightGroup) bool { return g.id == id })].title
}

func (in RightsInput) person(l locale, r *apiv1.RightView) RightLine {
	line := RightLine{Name: r.Name, Do: DoWithdrawRight, Button: l.say("page/token-withdraw"), Who: r.Account}
	used := l.say("page/right-unknown")
	if r.UsedOn != "" {
		used = l.say("page/token-used", "when", l.formatDay(r.UsedOn))
	}

	if r.Initiative != "" {
		line.Of, line.Who, line.Facts = r.Initiative, r.Account+" "+r.Initiative, []string{used}
		for _, i := range in.Workspace.GetInitiatives() {
			if i.Id == r.Initiative {
				line.Of = i.Title
			}
		}
		return line
	}

	if r.Everywhere {
		line.Do, line.Facts, line.Note = "", []string{used}, l.say("page/right-everywhere")
		return line
	}

	until, left := l.say("page/right-endless"), r.EndsAt.AsTime().Sub(in.Now)
	if r.EndsAt != nil {
		until = l.say("page/token-until", "when", l.date(r.EndsAt))
	}

	line.Facts = []string{until, used}
	switch {
	case r.EndsAt != nil && left <= 0:
		line.Note = l.say("page/right-kept")
	case r.EndsAt != nil && r.Account == in.Me:
		line.Note = l.say("page/right-own")
	case r.EndsAt != nil && left <= endsSoon:
		line.Note = l.say("page/right-soon")
	}

	if r.Account != in.Me {
		line.LastDay = in.Now.AddDate(RightsDefaultYears, 0, 0).In(rome).Format(time.DateOnly)
	}

	return line
}

func (in RightsInput) program(l locale, t *apiv1.TokenView) RightLine {
	used := l.say("page/token-unused")
	if t.UsedAt != nil {
		used = l.say("page/token-used", "when", l.date(t.UsedAt))
	}

	return RightLine{
		Name: t.Name, Do: DoWithdrawToken, Button: l.say("page/token-withdraw"), Who: t.Id,
		Facts: []string{l.label(t.Right) + ".", l.say("page/token-until", "when", l.date(t.ExpiresAt)), used},
	}
}

// Rights writes the page.
func (f Frame) Rights(w io.Writer, r Rights) error {
	return f.write(w, "rights.html", page{
		Frame: f, Title: locale(f.Lang).say("page/rights") + ": " + typed.Own(r.Title), Rights: r,
	})
}
