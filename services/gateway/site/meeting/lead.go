package meeting

import (
	"slices"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// The page about the lead of a session: hand it over, ask for it if the leader is absent, and agree to a request.

// The acts of the forms.
const (
	actHandOver    = "hand-over"
	actAskToLead   = "ask"
	actAgreeToLead = "agree"
)

// leadPage builds the page.
func leadPage(l doc.Locale, in forms.Reader, s *apiv1.SessionView) forms.Page {
	p := doc.NewGroupPeople(l, s.GetSeats())
	page := forms.Page{
		Kind: l.Say("page/lead"), Title: s.GetSession().GetTitle(),
		Links: forms.MinutesLink(l, in.Workspace, s.GetSession().GetId()), Problem: in.Problem,
		Notes: []string{l.Say("page/lead-usual")},
	}

	leader := s.GetLead().GetParticipant()
	if leader != "" {
		page.Notes = []string{l.Say("page/lead-is", "who", p.Name(leader))}
	}

	phase := s.GetSession().GetPhase()
	if phase == apiv1.SessionPhase_SESSION_PHASE_CLOSED || phase == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF {
		return page
	}

	form := func(do, who, says, button string) {
		page.Forms = append(page.Forms, forms.Form{
			Explanation: says, Button: button, Command: in.NewCommandID(), Act: do, Subject: who,
		})
	}

	present := func(id string) bool {
		return slices.ContainsFunc(s.GetSeats(), func(x *apiv1.ParticipantView) bool {
			return x.Participant == id && x.Present
		})
	}

	leads := in.Me != "" && leader == in.Me
	asks := s.GetLead().GetAsks()
	own := slices.ContainsFunc(asks, func(a *apiv1.LeadAsk) bool { return a.Participant == in.Me })

	for _, a := range asks {
		says := l.Say(
			"page/lead-asks", "who", p.Name(a.Participant), "agreed", doc.Itoa(len(a.Agreed)), "needed", doc.Itoa(a.Needed),
		)
		switch {
		case in.Facilitates:
			form(actHandOver, "", says, l.Say("page/lead-here"))
		case slices.Contains(a.Agreed, in.Me):
			form(actAgreeToLead, "", says, l.Say("page/lead-back"))
		case slices.Contains(a.Among, in.Me):
			form(actAgreeToLead, a.Participant, says, l.Say("page/lead-agree"))
		}
	}

	if (in.Facilitates || leads) && leader != "" && len(asks) == 0 {
		form(actHandOver, "", "", l.Say("page/lead-give-back"))
	}

	if in.Facilitates || leads {
		for _, seat := range s.GetSeats() {
			if seat.Present && seat.Participant != in.Me && seat.Participant != leader {
				form(actHandOver, seat.Participant, "", l.Say("page/lead-to", "who", p.Name(seat.Participant)))
			}
		}
	} else if present(in.Me) && !own {
		what := "page/lead-ask-what"
		if s.GetSession().GetPartOf() != "" {
			what = "page/groups-lead-what"
		}
		form(actAskToLead, in.Me, l.Say(what), l.Say("page/lead-ask"))
	}

	return page
}

// loadLeadActs offers to hand over the lead, to ask for it and to agree to a request.
func loadLeadActs(r *site.Request, reader forms.Reader) (site.Acts, error) {
	view, err := site.LoadSession(r)
	workspace, id := reader.Workspace, view.GetSession().GetId()

	return site.Acts{
		Page: func(reader forms.Reader) forms.Page { return leadPage(r.Locale(), reader, view) },
		Command: func(form forms.Submitted) proto.Message {
			switch form.Act {
			case actHandOver:
				return &commandv1.HandOverLead{Workspace: workspace, Session: id, Participant: form.Subject}
			case actAskToLead:
				return &commandv1.AskToLead{Workspace: workspace, Session: id, Participant: reader.Me}
			case actAgreeToLead:
				return &commandv1.AgreeToLead{Workspace: workspace, Session: id, Participant: reader.Me, With: form.Subject}
			}
			return nil
		},
	}, err
}
