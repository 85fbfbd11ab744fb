package meeting

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// The actions that change who leads a session.
const (
	actionHandOverLead  = "hand-over"
	actionAskToLead     = "ask"
	actionSupportLeader = "agree"
)

func leadPage(loc doc.Locale, reader forms.Viewer, view *apiv1.SessionView) forms.Page {
	people := doc.NewGroupPeople(loc, view.GetSeats())
	page := newSessionPage(loc, "page/lead", reader, view.GetSession())
	page.Notes = []string{loc.Say("page/lead-usual")}

	leader := view.GetLead().GetParticipant() // "" while the usual facilitator leads
	if leader != "" {
		page.Notes = []string{loc.Say("page/lead-is", "who", people.Name(leader))}
	}

	phase := view.GetSession().GetPhase()
	if phase == apiv1.SessionPhase_SESSION_PHASE_CLOSED || phase == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF {
		return page
	}

	page.Forms = leadRequestForms(people, reader, view.GetLead().GetAsks())
	if isLeader := reader.Me != "" && leader == reader.Me; reader.Facilitates || isLeader {
		page.Forms = append(page.Forms, handOverForms(people, reader, view)...)
		return page
	}

	isPresent := people.ByID[reader.Me].GetPresent()
	isOwnRequest := func(request *apiv1.LeadAsk) bool { return request.Participant == reader.Me }
	if isPresent && !slices.ContainsFunc(view.GetLead().GetAsks(), isOwnRequest) {
		form := buttonForm(reader, actionAskToLead, reader.Me, loc.Say("page/lead-ask"))
		form.Explanation = loc.Say("page/lead-ask-what")
		if isWorkingGroup := view.GetSession().GetPartOf() != ""; isWorkingGroup {
			form.Explanation = loc.Say("page/groups-lead-what")
		}
		page.Forms = append(page.Forms, form)
	}

	return page
}

func leadRequestForms(people doc.People, reader forms.Viewer, requests []*apiv1.LeadAsk) (result []forms.Form) {
	for _, request := range requests {
		var form forms.Form
		switch {
		case reader.Facilitates: // the facilitator takes over: a handover to nobody returns the lead to them
			form = buttonForm(reader, actionHandOverLead, noSubject, people.Say("page/lead-here"))
		case slices.Contains(request.Agreed, reader.Me):
			form = buttonForm(reader, actionSupportLeader, noSubject, people.Say("page/lead-back"))
		case slices.Contains(request.Among, reader.Me):
			form = buttonForm(reader, actionSupportLeader, request.Participant, people.Say("page/lead-agree"))
		default:
			continue
		}
		form.Explanation = people.Say("page/lead-asks",
			"who", people.Name(request.Participant), "agreed", len(request.Agreed), "needed", request.Needed)
		result = append(result, form)
	}
	return result
}

func handOverForms(people doc.People, reader forms.Viewer, view *apiv1.SessionView) (result []forms.Form) {
	leader := view.GetLead().GetParticipant() // "" while the usual facilitator leads
	if hasRequests := len(view.GetLead().GetAsks()) > 0; leader != "" && !hasRequests {
		result = append(result, buttonForm(reader, actionHandOverLead, noSubject, people.Say("page/lead-give-back")))
	}

	for _, attendee := range view.GetSeats() {
		if attendee.Present && attendee.Participant != reader.Me && attendee.Participant != leader {
			buttonText := people.Say("page/lead-to", "who", people.Name(attendee.Participant))
			result = append(result, buttonForm(reader, actionHandOverLead, attendee.Participant, buttonText))
		}
	}
	return result
}

func buttonForm(reader forms.Viewer, act, subject, buttonText string) forms.Form {
	return forms.Form{Button: buttonText, Command: reader.NewCommandID(), Act: act, Subject: subject}
}

func loadLeadFormPage(r *site.Request, reader forms.Viewer) (site.FormPage, error) {
	view, err := site.LoadSession(r)
	workspace, sessionID := reader.Workspace, view.GetSession().GetId()

	return site.FormPage{
		Page: func(reader forms.Viewer) forms.Page { return leadPage(r.Locale(), reader, view) },
		Command: func(form forms.Submission) proto.Message {
			switch form.Act {
			case actionHandOverLead:
				return &commandv1.HandOverLead{Workspace: workspace, Session: sessionID, Participant: form.Subject}
			case actionAskToLead:
				return &commandv1.AskToLead{Workspace: workspace, Session: sessionID, Participant: reader.Me}
			case actionSupportLeader:
				return &commandv1.AgreeToLead{Workspace: workspace, Session: sessionID, Participant: reader.Me, With: form.Subject}
			}
			return nil
		},
	}, err
}
