package admin

import (
	"cmp"
	"io"
	"slices"
	"time"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/site/forms"
)

// This file builds the page that shows administrators who has which access right in a department, when it expires, and
// when it was last used.

// The form actions of the access rights page (the values of the hidden field "do").
const (
	actionRevokeAccess     = "withdraw"
	actionRenewAccess      = "renew"
	actionInvitePerson     = "invite"
	actionRevokeInvitation = "revoke"
	actionRevokeToken      = "withdraw-token"
	actionEndSubscription  = "end-subscription"
)

const (
	// rightsDefaultYears is the suggested duration of a new access right.
	rightsDefaultYears = 1
	// expiryWarning is how early the page warns that a right will expire. It leaves time for a monthly meeting to
	// decide on a renewal.
	expiryWarning = 30 * 24 * time.Hour
)

// RightsInput is the data for the page about a department's access rights.
type RightsInput struct {
	Workspace   *apiv1.WorkspaceView
	Rights      []*apiv1.RightView
	Tokens      []*apiv1.TokenView
	Invitations []*apiv1.Invitation
	Ended       []*apiv1.EndedEvaluation
	// LeftBehind names the tokens and subscriptions whose makers have lost their rights.
	LeftBehind    []*apiv1.LeftAccess
	Subscriptions []*feedv1.Subscription
	// ViewerAccount is the account id of the administrator who views the page.
	ViewerAccount string
	Now           time.Time
	// SuccessMessage confirms the submitted form. InvitationLink is set if that form created an invitation.
	SuccessMessage, InvitationLink string
	// Problem is the error message for RejectedForm, or "" if no form was rejected.
	Problem      string
	RejectedForm forms.Submission
	// PasskeyProblem is "needed" or "missing" if the form was rejected by the passkey check, and otherwise "".
	PasskeyProblem string
}

// Rights is the template data of the page about rights.
type Rights struct {
	RightsInput
	Title string
	// Reminder is a warning that says how many rights expire soon, or "".
	Reminder string
	Sections []RightsSection
	// CopyableLink shows the link of the invitation that was just created, with a copy button. It may be nil.
	CopyableLink []doc.Block
	// LastDay is the default expiry date in the form that invites a person, as YYYY-MM-DD.
	LastDay string
}

var rightsTemplate = doc.NewTemplate(templates, "rights.html")

// Render writes the page.
func (r Rights) Render(w io.Writer, frame doc.Frame) error {
	head := doc.Titled(r.Title, frame.Lang.Say("page/rights"))
	// The copy button of an invitation link and the passkey prompt both need JavaScript.
	head.Script = len(r.CopyableLink) > 0 || r.PasskeyProblem != ""
	return frame.Write(w, rightsTemplate, head, r)
}

// RightsSection is one section of the rights page, which lists the people or programs with one kind of right.
type RightsSection struct {
	ID, Title, Explanation string
	Lines                  []AccessRow
}

// AccessRow is one row of the access rights page: a person, an API token or an open invitation.
type AccessRow struct {
	Name string
	// Group is the title of the group in which the right applies, or "" for the whole department.
	Group string
	// Facts are short sentences about the right, such as its expiry and its last use.
	Facts []string
	// Note is a hint for the administrator, such as that the right ends soon; or "".
	Note string
	// Act is the name of the form action that revokes the access, or "" if this page cannot revoke it.
	Act string
	// Button is the label of the revoke button. Subject is the hidden form value that identifies the access to revoke.
	Button, Subject string
	// LastDay is the default expiry date in the renewal form, as YYYY-MM-DD. If it is "", the row has no such form.
	LastDay string
}

func rightsPage(loc doc.Locale, input RightsInput) Rights {
	page := Rights{
		RightsInput: input, Title: export.DepartmentName(input.Workspace),
		LastDay: input.suggestedLastDay(),
	}

	if input.InvitationLink != "" {
		page.CopyableLink = []doc.Block{loc.Copyable("link", input.InvitationLink)}
	}

	expiringCount := 0
	linesBySection := map[string][]AccessRow{}
	for _, right := range input.Rights {
		sectionID := sectionByGrant[right.Grant]
		if right.Initiative != "" {
			sectionID = "groups"
		}
		timeLeft := right.EndsAt.AsTime().Sub(input.Now)
		if right.EndsAt != nil && timeLeft > 0 && timeLeft <= expiryWarning {
			expiringCount++
		}
		linesBySection[sectionID] = append(linesBySection[sectionID], input.personRow(loc, right))
	}

	for _, ended := range input.Ended {
		row := AccessRow{Name: ended.Name, Facts: []string{loc.Say("page/right-ended-on", "when", loc.Date(ended.At))}}
		linesBySection["ended"] = append(linesBySection["ended"], row)
	}

	for _, token := range input.Tokens {
		if token.WithdrawnAt != nil || !token.ExpiresAt.AsTime().After(input.Now) {
			continue
		}

		sectionID, row := "programs", tokenRow(loc, token)
		if row.Note = input.formerMaker(loc, token.Id); row.Note != "" {
			sectionID = "left"
		}
		linesBySection[sectionID] = append(linesBySection[sectionID], row)
	}

	for _, subscription := range input.Subscriptions {
		hasExpired := subscription.ExpiresAt != nil && !subscription.ExpiresAt.AsTime().After(input.Now)
		if maker := input.formerMaker(loc, subscription.Id); maker != "" && subscription.RevokedAt == nil && !hasExpired {
			linesBySection["left"] = append(linesBySection["left"], subscriptionRow(loc, subscription, maker))
		}
	}

	for _, invitation := range input.Invitations {
		linesBySection["invitations"] = append(linesBySection["invitations"], invitationRow(loc, invitation))
	}

	if expiringCount > 0 {
		page.Reminder = loc.Say("page/rights-soon", "n", expiringCount)
	}

	for _, spec := range sectionSpecs {
		if len(linesBySection[spec.id]) == 0 && spec.omitEmpty {
			continue
		}
		section := RightsSection{ID: spec.id, Title: loc.Say(spec.title), Lines: linesBySection[spec.id]}
		if spec.explanation != "" && len(section.Lines) > 0 {
			section.Explanation = loc.Say(spec.explanation)
		}
		page.Sections = append(page.Sections, section)
	}

	return page
}

// sectionByGrant maps each department-wide permission level to the id of its section on the rights page.
var sectionByGrant = map[apiv1.Grant]string{
	apiv1.Grant_GRANT_ADMINISTER: "administer", apiv1.Grant_GRANT_FACILITATE: "facilitate",
	apiv1.Grant_GRANT_TAKE_PART: "take-part", apiv1.Grant_GRANT_READ: "read",
}

// sectionSpec defines a section of the access rights page. title and explanation are translation keys.
type sectionSpec struct {
	id, title, explanation string
	omitEmpty              bool
}

// sectionSpecs lists the sections of the access rights page, in display order.
var sectionSpecs = []sectionSpec{
	{id: "left", title: "page/rights-left", explanation: "page/rights-left-what", omitEmpty: true},
	{id: "administer", title: "page/rights-administer"},
	{id: "facilitate", title: "page/rights-facilitate", omitEmpty: true},
	{id: "take-part", title: "page/rights-take-part", omitEmpty: true},
	{id: "read", title: "page/rights-read"},
	{id: "ended", title: "page/rights-ended", explanation: "page/rights-ended-what", omitEmpty: true},
	{id: "groups", title: "page/rights-groups", explanation: "page/rights-groups-what", omitEmpty: true},
	{id: "programs", title: "page/rights-programs", explanation: "page/token-withdraw-what", omitEmpty: true},
	{id: "invitations", title: "page/rights-invitations", explanation: "page/rights-invitations-what", omitEmpty: true},
}

func sectionTitleKey(id string) string {
	i := slices.IndexFunc(sectionSpecs, func(spec sectionSpec) bool { return spec.id == id })
	return sectionSpecs[i].title
}

func (in RightsInput) suggestedLastDay() string {
	return in.Now.AddDate(rightsDefaultYears, 0, 0).In(doc.Rome).Format(time.DateOnly)
}

func (in RightsInput) personRow(loc doc.Locale, right *apiv1.RightView) AccessRow {
	row := AccessRow{
		Name: right.Name, Act: actionRevokeAccess, Button: loc.Say("page/token-withdraw"), Subject: right.Account,
	}
	lastUseText := loc.Say("page/right-unknown")
	if right.UsedOn != "" {
		lastUseText = loc.Say("page/token-used", "when", loc.FormatDay(right.UsedOn))
	}

	if right.Initiative != "" {
		row.Group = right.Initiative
		row.Subject = right.Account + " " + right.Initiative
		row.Facts = []string{lastUseText}
		for _, initiative := range in.Workspace.GetInitiatives() {
			if initiative.Id == right.Initiative {
				row.Group = initiative.Title
			}
		}
		return row
	}

	if right.Everywhere {
		row.Act = "" // this page cannot withdraw a right that applies to all departments
		row.Facts = []string{lastUseText}
		row.Note = loc.Say("page/right-everywhere")
		return row
	}

	canRenew := right.Account != in.ViewerAccount // administrators cannot renew their own right
	if canRenew {
		row.LastDay = in.suggestedLastDay()
	}
	if right.EndsAt == nil {
		row.Facts = []string{loc.Say("page/right-endless"), lastUseText}
		return row
	}

	row.Facts = []string{loc.Say("page/token-until", "when", loc.Date(right.EndsAt)), lastUseText}
	timeLeft := right.EndsAt.AsTime().Sub(in.Now)
	switch {
	case timeLeft <= 0:
		row.Note = loc.Say("page/right-kept") // expired, but kept because there is no other administrator
	case !canRenew:
		row.Note = loc.Say("page/right-own")
	case timeLeft <= expiryWarning:
		row.Note = loc.Say("page/right-soon")
	}

	return row
}

func invitationRow(loc doc.Locale, invitation *apiv1.Invitation) AccessRow {
	expiryText := loc.Say("page/token-until", "when", loc.Date(invitation.ExpiresAt))
	timesUsedText := loc.Say("page/right-came", "n", invitation.Used)
	return AccessRow{
		Name: loc.Say(sectionTitleKey(sectionByGrant[invitation.Grant])), Facts: []string{expiryText, timesUsedText},
		Act: actionRevokeInvitation, Button: loc.Say("page/right-revoke"), Subject: invitation.Id,
	}
}

func tokenRow(loc doc.Locale, token *apiv1.TokenView) AccessRow {
	expiryText := loc.Say("page/token-until", "when", loc.Date(token.ExpiresAt))
	return AccessRow{
		Name: token.Name, Act: actionRevokeToken, Button: loc.Say("page/token-withdraw"), Subject: token.Id,
		Facts: []string{loc.Label(token.Right) + ".", expiryText, tokenLastUseText(loc, token)},
	}
}

func subscriptionRow(loc doc.Locale, subscription *feedv1.Subscription, maker string) AccessRow {
	return AccessRow{
		Name: cmp.Or(subscription.Label, loc.Date(subscription.CreatedAt)), Facts: []string{loc.Say("page/right-subscription")},
		Note: maker, Act: actionEndSubscription, Button: loc.Say("page/token-withdraw"), Subject: subscription.Id,
	}
}

// formerMaker says who made a token or a subscription, if that person has lost the right. Otherwise it returns "".
func (in RightsInput) formerMaker(loc doc.Locale, id string) string {
	index := slices.IndexFunc(in.LeftBehind, func(left *apiv1.LeftAccess) bool { return left.Id == id })
	switch {
	case index < 0:
		return ""
	case in.LeftBehind[index].Name == "":
		return loc.Say("page/right-made-by-erased")
	}
	return loc.Say("page/right-made-by", "who", in.LeftBehind[index].Name)
}
