package pages

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// The acts on a session.
var (
	DoMove     = DeclareAct("move", ActTexts{Title: "page/do-move", Explanation: "page/do-move-what", TimeLabel: "page/do-move-when", Button: "page/do-move-yes"})
	DoCallOff  = DeclareAct("call-off", ActTexts{Title: "page/do-call-off", TextLabel: "page/do-call-off-text", TextHint: "page/do-call-off-hint", Button: "page/do-call-off-yes"})
	DoReopen   = DeclareAct("reopen", ActTexts{Title: "page/do-reopen", Explanation: "page/do-reopen-what", Button: "page/do-reopen-yes"})
	DoAnnounce = DeclareAct("announce", ActTexts{Title: "page/do-announce", Button: "page/do-announce-yes"})
	DoNotBegun = DeclareAct("not-begun", ActTexts{Title: "page/do-not-begun", Explanation: "page/do-not-begun-what", Button: "page/do-not-begun-yes"})
)

// SessionActs builds the page with the leader's acts on a session that does not go as announced.
func SessionActs(lang string, in FormReader, s *apiv1.SessionView) FormPage {
	l, of := locale(lang), s.GetSession()
	page := FormPage{
		Kind: l.say("page/change-session"), Title: of.GetTitle(), Problem: in.Problem,
		Links: sessionLinks(l, in.Workspace, of.GetId()),
	}
	add := func(do, value string) { page.Forms = append(page.Forms, in.form(l, do, "", "", value)) }

	voted := slices.ContainsFunc(s.GetItems(), func(i *apiv1.ItemView) bool {
		return slices.ContainsFunc(i.Decisions, func(d *apiv1.DecisionView) bool { return d.OpenedAt != nil })
	})

	switch phase := of.GetPhase(); {
	case phase == apiv1.SessionPhase_SESSION_PHASE_PREPARED && in.Facilitates:
		when := ""
		if of.StartsAt != nil {
			when = of.StartsAt.AsTime().In(rome).Format(momentLayout)
		}
		add(DoMove, when)
		add(DoCallOff, "")
	case phase == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF && in.Facilitates:
		add(DoAnnounce, "")
	case phase == apiv1.SessionPhase_SESSION_PHASE_CLOSED && in.Facilitates:
		add(DoReopen, "")
	case phase == apiv1.SessionPhase_SESSION_PHASE_OPEN && in.Leads && !voted:
		add(DoNotBegun, "")
	}

	return page.noteIfEmpty(l)
}

// sessionLinks returns the link from a page with forms to the minutes of its session.
func sessionLinks(l locale, workspace, session string) Line {
	return Line{l.Link("page/minutes", "/w/"+workspace+"/s/"+session+"/minutes")}
}
