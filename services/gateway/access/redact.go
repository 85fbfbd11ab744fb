package access

import (
	"slices"

	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// This file removes from responses what the reader may not see.
//
// If a person does not want their name shown, others see their short id. Sides need no redaction for members, because
// the views never use them (sides.go).
//
// Texts that were hidden in the record never reach the gateway, because the views do not decrypt them.

// RedactWorkspaces removes the workspaces and initiatives that the reader may not read.
func (r Reader) RedactWorkspaces(list *apiv1.ListWorkspacesResponse) {
	for _, w := range list.Workspaces {
		w.Initiatives = slices.DeleteFunc(w.Initiatives, func(i *apiv1.InitiativeSummary) bool {
			return r.caller.GrantIn(InitiativeRef{Workspace: w.Id, Initiative: i.Id}) < apiv1.Grant_GRANT_READ
		})
	}

	list.Workspaces = slices.DeleteFunc(list.Workspaces, func(w *apiv1.WorkspaceView) bool {
		if w.SignedAt != nil {
			return !r.caller.readsWholeDepartment()
		}
		return len(w.Initiatives) == 0 && r.caller.GrantIn(InitiativeRef{Workspace: w.Id}) < apiv1.Grant_GRANT_READ
	})
}

// RedactInitiative redacts the participants of an initiative (a group). If the reader is an evaluator (an outside
// reviewer), it also removes tasks, attachments, contributions and vote totals.
func (r Reader) RedactInitiative(view *apiv1.InitiativeView) {
	if r.IsEvaluator {
		view.Tasks, view.Letterhead = nil, nil
		for _, item := range view.Items {
			item.Attachments, item.Contributions, item.Decisions = nil, nil, nil
		}
		for _, decision := range view.Decisions {
			if decision.Summary != nil { // totals can reveal a vote, and this view has no voter list to check that
				decision.Summary.Tally = nil
			}
		}
		clearTextForEvaluator(view.ProtoReflect())
	}

	if r.isPlainMember() {
		view.Items = slices.DeleteFunc(view.Items, (*apiv1.ItemView).GetWithdrawnEarly)
	}
	r.redactPeople(view.Participants)
	view.Guests = r.redactGuests(view.Guests)
}

// RedactSession redacts the view of a meeting: its participants, its documents, and the agenda with its decisions.
func (r Reader) RedactSession(view *apiv1.SessionView) {
	if r.IsEvaluator {
		view.Tasks, view.Documents, view.MinutesFrame = nil, nil, nil
		view.Waiting, view.Dates, view.OpenPoints, view.Management = nil, nil, nil, nil
		view.LateChanges, view.ChangesToApprove, view.LaterNotes, view.LastEntryAt = nil, nil, nil, nil
		view.EarlierEndAt, view.PeopleNeeded = nil, 0
		for _, item := range view.Items {
			item.Attachments, item.Sources, item.PostponedIn = nil, nil, nil
			item.FromCalledOff, item.Passages = nil, nil
			clearContributions(item.Contributions)
			for _, decision := range item.Decisions {
				hideVoters(decision)
			}
		}
		clearTextForEvaluator(view.ProtoReflect())
	}

	r.redactPeople(view.Seats)
	view.Guests = r.redactGuests(view.Guests)
	if !r.Facilitates {
		view.MissingSides = 0
	}

	for _, document := range view.Documents {
		if !r.Facilitates && !r.isSelf(document.By) {
			document.HiddenReason = ""
		}
	}
	if view.Dates != nil && !r.Facilitates {
		view.Dates.Answers = nil
	}

	for _, item := range view.Items {
		r.redactHiddenReasons(item.Contributions)
		r.redactHiddenReasons(item.FromCalledOff)
	}
}

// RedactQuestionnaires removes from each questionnaire what the reader may not see.
func (r Reader) RedactQuestionnaires(list *apiv1.ListQuestionnairesResponse) {
	for _, questionnaire := range list.Questionnaires {
		// Roles holds the statistics of every department that received the questionnaire. Only a reader with access to
		// all those departments may see them.
		if !EvaluatesAll(r.caller, questionnaire) {
			questionnaire.Roles = nil
		}
		if r.IsEvaluator {
			redactQuestionnaireResult(questionnaire)
		}
		if questionnaire.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN {
			questionnaire.Link = ""
		}
		if !r.Facilitates {
			questionnaire.Recipients = slices.DeleteFunc(questionnaire.Recipients, isPerson)
			questionnaire.EnoughAnswers = nil
		}
	}
}

func isPerson(recipient *apiv1.RecipientView) bool { return recipient.Organisation == "" }

// RedactContributions redacts the contributions to a discussion. Evaluators see no texts. Only the author and
// facilitators see the reason why a contribution was hidden.
func (r Reader) RedactContributions(list *apiv1.ListContributionsResponse) {
	if r.IsEvaluator {
		clearContributions(list.Contributions)
		clearTextForEvaluator(list.ProtoReflect())
	}

	r.redactHiddenReasons(list.Contributions)
}

// RedactDecision removes restricted texts and individual votes for evaluators.
func (r Reader) RedactDecision(view *apiv1.DecisionView) {
	if r.IsEvaluator {
		clearTextForEvaluator(view.ProtoReflect())
		hideVoters(view)
	}
}

// RedactRoles removes from a list of roles everything that reveals a person's stakeholder group or vote.
func (r Reader) RedactRoles(list *apiv1.ListRolesResponse) {
	for _, decision := range list.Decisions {
		r.redactDecisionRoles(decision)
	}

	if r.personFilter != "" {
		// Filter only after redacting, so that searching for a redacted id finds nothing.
		keepRolesOfPerson(list, r.personFilter)
	}
}

// RedactFindings leaves to facilitators the evidence of a finding about a side, which cites what single people did. For
// evaluators it also removes the number of objectors, because that number shows how people voted.
func (r Reader) RedactFindings(list *apiv1.ListFindingsResponse) {
	for _, finding := range list.Findings {
		if isAboutSide := finding.People != 0 || len(finding.Groups) > 0; isAboutSide && !r.Facilitates {
			finding.Evidence = nil
		}
		if r.IsEvaluator && finding.Code == string(evidence.ObjectionDismissed) {
			finding.People = 0 // here, People is the number of objectors
		}
	}
}

// RedactEvents removes objections from a list of events if the reader is an evaluator.
func (r Reader) RedactEvents(list *apiv1.ListEventsResponse) {
	if r.IsEvaluator {
		list.Events = slices.DeleteFunc(list.Events, func(e *apiv1.EventView) bool { return isObjection(e.Act) })
	}
}

// EvaluatesAll reports whether the caller has at least read access to every department that a survey was sent to. The
// check is needed because a survey's result includes those departments' own statistics on decision roles. Otherwise a
// facilitator could read any department's statistics by adding it as a recipient and answering for it.
func EvaluatesAll(caller Caller, survey *apiv1.QuestionnaireView) bool {
	for _, recipient := range survey.Recipients {
		departmentWorkspace := InitiativeRef{Workspace: recipient.Department}
		if recipient.Department != "" && caller.GrantIn(departmentWorkspace) < apiv1.Grant_GRANT_READ {
			return false
		}
	}
	return true
}

// Evaluators see only numbered pseudonyms. Ordinary members see what each participant consented to show.
func (r Reader) redactPeople(participants []*apiv1.ParticipantView) {
	for _, person := range participants {
		if r.IsEvaluator {
			pseudonymize(person)
			continue
		}

		person.Number = 0
		if !r.Facilitates {
			person.Alike, person.AwaitsRoomQuestion = nil, false
		}
		if !r.maySeePrivateData(person.Participant) {
			hidePrivateFields(person)
		}
	}
}

// Guests are in no figure, so evaluators have no use for them.
func (r Reader) redactGuests(guests []*apiv1.ParticipantView) []*apiv1.ParticipantView {
	if r.IsEvaluator {
		return nil
	}
	r.redactPeople(guests)
	return guests
}

func hidePrivateFields(person *apiv1.ParticipantView) {
	const agreed, refused = true, false
	agreedToShowGroup := HasConsent(person.Consents, initiative.CapacityBesideName, agreed)
	// Only an explicit refusal hides the name here. The minutes are stricter, and also hide people not yet asked.
	refusedToShowName := HasConsent(person.Consents, initiative.NameInMinutes, refused)

	person.Consents = nil
	person.SideSource, person.ConsentSources, person.OpenQuestions = nil, nil, 0
	person.ForgottenBecause = ""
	if person.MembershipEnd != nil {
		person.MembershipEnd.Reason = ""
	}
	if !agreedToShowGroup {
		person.Body = "" // the kind of an organisation tells its side
	}

	switch {
	case person.Name == "": // the short id is then the group's own name for her
	case refusedToShowName:
		person.Name, person.Ref = "", audience.NeutralShortID(person.Participant, person.Ref)
	default:
		person.Ref = "" // the name is enough, and a short id can reveal the group ("u4" is a service user)
	}
}

// HasConsent reports whether a person explicitly gave the consent with this code (if wantGiven is true), or explicitly
// refused it (if wantGiven is false).
func HasConsent(consents []*eventv1.ConsentStated, code string, wantGiven bool) bool {
	return slices.ContainsFunc(consents, func(c *eventv1.ConsentStated) bool {
		return c.Consent == code && c.Given == wantGiven && !c.Unasked
	})
}

func (r Reader) redactHiddenReasons(contributions []*apiv1.ContributionView) {
	for _, contribution := range contributions {
		if !r.Facilitates && !r.isSelf(contribution.By) {
			contribution.HiddenReason = ""
		}
	}
}

func (r Reader) redactDecisionRoles(decision *apiv1.DecisionRoles) {
	if decision == nil {
		return
	}
	if r.IsEvaluator {
		decision.Roles, decision.HasDismissal = withholdPersonRoles(decision.Roles), false
	}

	for _, judgement := range decision.Roles {
		r.redactJudgement(judgement)
	}
}

// RedactRoleExplanation redacts the explanation of why a person or group had a certain role in a decision. It removes
// the details about a person's stakeholder group or vote that this reader may not see.
func (r Reader) RedactRoleExplanation(explanation *apiv1.WhyResponse) {
	if r.IsEvaluator {
		explanation.HasDismissal = false
		aboutPerson := explanation.Judgement.GetParticipant() != ""
		removeSensitiveMeasures(explanation.Strength, aboutPerson)
		if aboutPerson {
			// Obstacles say why the person did not have a decisive role. They must not reveal that the person objected.
			explanation.Obstacles = slices.DeleteFunc(explanation.Obstacles, func(obstacle *apiv1.Obstacle) bool {
				return obstacle.Reason == string(role.ObjectionDismissed)
			})
		}
	}

	r.redactJudgement(explanation.Judgement)
	switch {
	case !r.IsEvaluator:
	case explanation.Judgement.GetParticipant() != "":
		redactPersonEvidence(explanation)
	case role.IsGroup(explanation.Judgement.GetWho()):
		redactGroupEvidence(explanation)
	}
}

func (r Reader) redactJudgement(judgement *apiv1.Judgement) {
	if judgement == nil {
		return
	}
	if r.IsEvaluator {
		hideVotesInRole(judgement)
		judgement.Evidence = nil // it lists ballots, objections and contributions
	}

	switch {
	case judgement.Participant == "":
	case r.maySeePrivateData(judgement.Participant):
	case r.IsEvaluator:
		judgement.Power, judgement.Shapley, judgement.Pivotal = "", "", ""
		judgement.Who = pseudonym(judgement.Number)
		return // keep Number (the 4821 in "persona 4821"), by which evaluators tell people apart
	default:
		// Who is the displayed id, which can reveal the group ("u4" is a service user). Use the opaque id instead.
		judgement.Who = judgement.Participant
	}

	judgement.Number = 0
}

// RedactSubscriptions removes the subscriptions that the reader does not manage.
func (r Reader) RedactSubscriptions(list *apiv1.ListSubscriptionsResponse) {
	list.Subscriptions = slices.DeleteFunc(list.Subscriptions, func(s *feedv1.Subscription) bool {
		return !r.caller.ManagesWebhooksOf(s)
	})
	for _, s := range list.Subscriptions {
		if !r.caller.ManagesScope(s.Scope) { // the label is a note of those who manage the subscription
			s.Label = ""
		}
	}
}
