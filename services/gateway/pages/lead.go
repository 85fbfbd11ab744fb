package pages

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// The page about the lead of a session: hand it over, ask for it if the leader is absent, and agree to a request.

// The acts of the forms.
const (
	LeadHandOver = "hand-over"
	LeadAsk      = "ask"
	LeadAgree    = "agree"
)

// LeadPage builds the page.
func LeadPage(lang string, in FormReader, s *apiv1.SessionView) FormPage {
	l := locale(lang)
	p := newGroupPeople(l, s.GetSeats())
	page := FormPage{
		Kind: l.say("page/lead"), Title: s.GetSession().GetTitle(),
		Links: sessionLinks(l, in.Workspace, s.GetSession().GetId()), Problem: in.Problem,
		Says: []string{l.say("page/lead-usual")},
	}

	leader := s.GetLead().GetParticipant()
	if leader != "" {
		page.Says = []string{l.say("page/lead-is", "who", p.name(leader))}
	}

	phase := s.GetSession().GetPhase()
	if phase == apiv1.SessionPhase_SESSION_PHASE_CLOSED || phase == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF {
		return page
	}

	form := func(do, who, says, button string) {
		page.Forms = append(page.Forms, Form{Says: says, Button: button, Command: in.Command(), Do: do, Who: who})
	}

	present := func(id string) bool {
		return slices.ContainsFunc(s.GetSeats(), func(x *apiv1.ParticipantView) bool { return x.Participant == id && x.Present })
	}

	leads := in.Me != "" && leader == in.Me
	asks := s.GetLead().GetAsks()
	own := slices.ContainsFunc(asks, func(a *apiv1.LeadAsk) bool { return a.Participant == in.Me })

	for _, a := range asks {
		says := l.say("page/lead-asks", "who", p.name(a.Participant), "agreed", n(len(a.Agreed)), "needed", n(a.Needed))
		switch {
		case in.Facilitates:
			form(LeadHandOver, "", says, l.say("page/lead-here"))
		case slices.Contains(a.Agreed, in.Me):
			form(LeadAgree, "", says, l.say("page/lead-back"))
		case slices.Contains(a.Among, in.Me):
			form(LeadAgree, a.Participant, says, l.say("page/lead-agree"))
		}
	}

	if (in.Facilitates || leads) && leader != "" && len(asks) == 0 {
		form(LeadHandOver, "", "", l.say("page/lead-give-back"))
	}

	if in.Facilitates || leads {
		for _, seat := range s.GetSeats() {
			if seat.Present && seat.Participant != in.Me && seat.Participant != leader {
				form(LeadHandOver, seat.Participant, "", l.say("page/lead-to", "who", p.name(seat.Participant)))
			}
		}
	} else if present(in.Me) && !own {
		what := "page/lead-ask-what"
		if s.GetSession().GetPartOf() != "" {
			what = "page/groups-lead-what"
		}
		form(LeadAsk, in.Me, l.say(what), l.say("page/lead-ask"))
	}

	return page
}
