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
func leadPage(loc doc.Locale, reader forms.Reader, view *apiv1.SessionView) forms.Page {
	people := doc.NewGroupPeople(loc, view.GetSeats())
	page := forms.Page{
		Kind: loc.Say("page/lead"), Title: view.GetSession().GetTitle(),
		Links: forms.MinutesLink(loc, reader.Workspace, view.GetSession().GetId()), Problem: reader.Problem,
		Notes: []string{loc.Say("page/lead-usual")},
	}

	leader := view.GetLead().GetParticipant()
	if leader != "" {
		page.Notes = []string{loc.Say("page/lead-is", "who", people.Name(leader))}
	}

	phase := view.GetSession().GetPhase()
	if phase == apiv1.SessionPhase_SESSION_PHASE_CLOSED || phase == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF {
		return page
	}

	form := func(do, who, explanation, button string) {
		page.Forms = append(page.Forms, forms.Form{
			Explanation: explanation, Button: button, Command: reader.NewCommandID(), Act: do, Subject: who,
		})
	}

	present := func(id string) bool {
		return slices.ContainsFunc(view.GetSeats(), func(participant *apiv1.ParticipantView) bool {
			return participant.Participant == id && participant.Present
		})
	}

	leads := reader.Me != "" && leader == reader.Me
	asks := view.GetLead().GetAsks()
	own := slices.ContainsFunc(asks, func(a *apiv1.LeadAsk) bool { return a.Participant == reader.Me })

	for _, ask := range asks {
		explanation := loc.Say(
			"page/lead-asks", "who", people.Name(ask.Participant), "agreed", doc.Itoa(len(ask.Agreed)),
			"needed", doc.Itoa(ask.Needed),
		)
		switch {
		case reader.Facilitates:
			form(actHandOver, "", explanation, loc.Say("page/lead-here"))
		case slices.Contains(ask.Agreed, reader.Me):
			form(actAgreeToLead, "", explanation, loc.Say("page/lead-back"))
		case slices.Contains(ask.Among, reader.Me):
			form(actAgreeToLead, ask.Participant, explanation, loc.Say("page/lead-agree"))
		}
	}

	if (reader.Facilitates || leads) && leader != "" && len(asks) == 0 {
		form(actHandOver, "", "", loc.Say("page/lead-give-back"))
	}

	if reader.Facilitates || leads {
		for _, seat := range view.GetSeats() {
			if seat.Present && seat.Participant != reader.Me && seat.Participant != leader {
				form(actHandOver, seat.Participant, "", loc.Say("page/lead-to", "who", people.Name(seat.Participant)))
			}
		}
	} else if present(reader.Me) && !own {
		what := "page/lead-ask-what"
		if view.GetSession().GetPartOf() != "" {
			what = "page/groups-lead-what"
		}
		form(actAskToLead, reader.Me, loc.Say(what), loc.Say("page/lead-ask"))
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
