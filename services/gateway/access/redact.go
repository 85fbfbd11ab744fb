package access

import (
	"cmp"
	"slices"
	"strings"

	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Removes from a response what its reader may not see. The side that a person sits for is health data:
// that person, facilitators and the operator read it, others only with the person's consent. All
// members read how many people sit for each side. If a person does not want their name shown, others
// read the short id. Redacted words never reach the gateway, because the views do not decrypt them.

// Reader is the person, or the audience of a live document, for whom a response is redacted.
type Reader struct {
	Audience
	caller      Caller
	participant string // the reader's participant id, or ""
	onlyPerson  string // the person whose roles an evaluator requested, or ""
}

// RedactWorkspaces removes the workspaces and initiatives that the reader may not read.
func (r Reader) RedactWorkspaces(list *apiv1.ListWorkspacesResponse) {
	list.Workspaces = slices.DeleteFunc(list.Workspaces, func(w *apiv1.WorkspaceView) bool {
		w.Initiatives = slices.DeleteFunc(w.Initiatives, func(i *apiv1.InitiativeSummary) bool {
			return r.caller.GrantIn(InitiativeRef{w.Id, i.Id}) < apiv1.Grant_GRANT_READ
		})
		return len(w.Initiatives) == 0 && r.caller.GrantIn(InitiativeRef{Workspace: w.Id}) < apiv1.Grant_GRANT_READ
	})
}

// RedactInitiative redacts the participants, and for evaluators also what they wrote.
func (r Reader) RedactInitiative(view *apiv1.InitiativeView) {
	if r.Evaluates {
		view.Tasks = nil
		for _, item := range view.Items {
			item.Attachments, item.Contributions, item.Decisions = nil, nil, nil
		}
		clearHiddenText(view.ProtoReflect())
	}

	r.people(view.Participants)
}

// RedactSession redacts the seats, the floor, the speaking times and the agenda with its decisions.
func (r Reader) RedactSession(view *apiv1.SessionView) {
	if r.Evaluates {
		view.Tasks, view.Waiting, view.Documents, view.Dates = nil, nil, nil, nil
		for _, item := range view.Items {
			item.Attachments, item.Sources = nil, nil
			clearContributions(item.Contributions)
		}
		clearHiddenText(view.ProtoReflect())
	}

	r.people(view.Seats)
	r.floor(view.Floor)
	view.Talk = r.Talk(view)

	for _, document := range view.Documents {
		if !r.maySee(document.By) {
			document.HiddenReason = ""
		}
	}
	if view.Dates != nil && !r.Facilitates {
		view.Dates.Answers = nil
	}

	for _, item := range view.Items {
		r.contributions(item.Contributions)
		for _, decision := range item.Decisions {
			r.decision(decision)
		}
	}
}

// RedactQuestionnaires redacts links and recipients, and for evaluators the results.
func (r Reader) RedactQuestionnaires(list *apiv1.ListQuestionnairesResponse) {
	for _, view := range list.Questionnaires {
		if !EvaluatesAll(r.caller, view) {
			view.Roles = nil
		}
		if r.Evaluates {
			restrictResult(view)
		}
		if view.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN {
			view.Link = ""
		}
		if !r.Facilitates { // only facilitators see which members of the group they chose
			view.Recipients = slices.DeleteFunc(view.Recipients, isPerson)
		}
	}
}

func isPerson(recipient *apiv1.RecipientView) bool { return recipient.Organisation == "" }

// RedactContributions removes why words were hidden, and for evaluators the words.
func (r Reader) RedactContributions(list *apiv1.ListContributionsResponse) {
	if r.Evaluates {
		clearContributions(list.Contributions)
		clearHiddenText(list.ProtoReflect())
	}

	r.contributions(list.Contributions)
}

// RedactDecision removes the sides of the electors, and for evaluators also words and votes.
func (r Reader) RedactDecision(view *apiv1.DecisionView) {
	if r.Evaluates {
		clearHiddenText(view.ProtoReflect())
	}

	r.decision(view)
}

// RedactOwnBallots removes the sides of the people whose proxy the reader holds.
func (r Reader) RedactOwnBallots(ballots *apiv1.GetOwnBallotsResponse) {
	for _, lines := range ballots.Lines {
		r.electors(lines.Electors)
	}
}

// RedactRoles removes what reveals a person's side or vote.
func (r Reader) RedactRoles(list *apiv1.ListRolesResponse) {
	for _, decision := range list.Decisions {
		r.roles(decision)
	}

	if r.onlyPerson != "" {
		keepPerson(list, r.onlyPerson)
	}
}

// RedactRoleLedger is like RedactRoles, for the rows of the role ledger.
func (r Reader) RedactRoleLedger(ledger *apiv1.ListRoleLedgerResponse) {
	for _, row := range ledger.Rows {
		r.roles(row.Roles)
	}
}

// RedactFindings removes for evaluators how many people objected.
func (r Reader) RedactFindings(list *apiv1.ListFindingsResponse) {
	for _, finding := range list.Findings {
		if r.Evaluates && finding.Code == string(evidence.ObjectionDismissed) {
			finding.People = 0
		}
	}
}

// RedactEvents removes objections for evaluators.
func (r Reader) RedactEvents(list *apiv1.ListEventsResponse) {
	if r.Evaluates {
		list.Events = slices.DeleteFunc(list.Events, func(e *apiv1.EventView) bool { return isObjection(e.Act) })
	}
}

// EvaluatesAll reports whether the caller may read what the records of all departments on the list of a survey prove.
// Otherwise, a facilitator could list departments, answer for them, and read their roles from the result.
func EvaluatesAll(c Caller, q *apiv1.QuestionnaireView) bool {
	return !slices.ContainsFunc(q.Recipients, func(x *apiv1.RecipientView) bool {
		return x.Department != "" && c.GrantIn(InitiativeRef{Workspace: x.Department}) < apiv1.Grant_GRANT_READ
	})
}

// maySee reports whether the reader may see what a participant stated about themselves.
func (r Reader) maySee(participant string) bool {
	return r.Facilitates || r.participant != "" && participant == r.participant
}

func (r Reader) people(all []*apiv1.ParticipantView) {
	for _, p := range all {
		if r.Evaluates {
			r.hidePerson(p)
			continue
		}

		p.Number = 0
		if !r.Facilitates {
			p.Alike = nil
		}
		if r.maySee(p.Participant) {
			continue
		}

		p.ForgottenBecause = ""
		if !HasConsent(p.Consents, initiative.CapacityBesideName, true) {
			p.Constituency, p.EmployedByDepartment, p.Body, p.SpeaksFor = "", false, "", nil
		}

		// Without an answer yet, the name is shown here but not in minutes.
		if HasConsent(p.Consents, initiative.NameInMinutes, false) {
			p.Name = ""
		}
		if p.Name != "" {
			p.Ref = "" // ids from minutes often begin with the side, as in u4, and a name makes them unnecessary
		}

		p.Consents = nil
	}
}

// HasConsent reports whether a person gave or refused a consent themselves.
func HasConsent(all []*eventv1.ConsentStated, code string, given bool) bool {
	return slices.ContainsFunc(all, func(c *eventv1.ConsentStated) bool {
		return c.Consent == code && c.Given == given && !c.Unasked
	})
}

// Talk limits the speaking times. All members see who speaks how long, so exact totals per side
// would reveal who sits for which. Totals per side are rounded to minutes, and all are removed if
// a side has too few people, because a single missing total could be computed from the others.
func (r Reader) Talk(v *apiv1.SessionView) []*apiv1.TalkTime {
	all, threshold := v.Talk, cmp.Or(v.SmallCells, disclosure.People)
	side := func(t *apiv1.TalkTime) bool { return strings.HasPrefix(t.Who, "constituency:") }
	switch {
	case r.Facilitates:
		return all
	case slices.ContainsFunc(all, func(t *apiv1.TalkTime) bool { return side(t) && t.People < threshold }):
		return slices.DeleteFunc(all, side)
	}

	for _, t := range all {
		if side(t) {
			t.Seconds, t.Contributions = (t.Seconds+30)/60*60, 0
		}
	}

	return all
}

// floor removes the reason "perspective heard less" for suggesting a speaker, because it reveals their side.
func (r Reader) floor(f *apiv1.FloorView) {
	if !r.Facilitates && f.GetSuggestedBecause() == "perspective_heard_less" {
		f.SuggestedBecause = ""
	}
}

// contributions removes the reason for hiding words, except for their speaker and facilitators.
func (r Reader) contributions(all []*apiv1.ContributionView) {
	for _, c := range all {
		if !r.maySee(c.By) {
			c.HiddenReason = ""
		}
	}
}

func (r Reader) decision(d *apiv1.DecisionView) {
	if r.Evaluates {
		r.hideVotes(d)
		removeClaims(d)
	}

	r.electors(slices.Concat(d.Electors, d.PlannedElectors))
	for _, q := range d.QuorumsNow {
		if q.Constituency != "" && !r.Facilitates { // the number falls when a person leaves, which reveals their side
			q.Present = nil
		}
	}
}

func (r Reader) electors(all []*eventv1.Elector) {
	for _, e := range all {
		if !r.maySee(e.Participant) {
			e.Constituency, e.EmployedByDepartment, e.SpeaksFor = "", false, nil
		}
		if p := e.Proxy; p != nil && !r.maySee(p.To) {
			p.Constituency = ""
		}
	}
}

func (r Reader) roles(d *apiv1.DecisionRoles) {
	if d == nil {
		return
	}
	if r.Evaluates {
		d.Roles = withoutPersons(d.Roles)
	}

	for _, j := range d.Roles {
		r.judgement(j)
	}
}

// RedactWhy is like RedactRoles, for one role with its obstacles.
func (r Reader) RedactWhy(v *apiv1.WhyResponse) {
	if ofPerson := v.Judgement.GetParticipant() != ""; r.Evaluates {
		limitStrength(v.Strength, ofPerson)
		if ofPerson {
			v.Obstacles = slices.DeleteFunc(v.Obstacles, func(o *apiv1.Obstacle) bool {
				return o.Reason == string(role.ObjectionDismissed)
			})
			for _, o := range v.Obstacles {
				o.Reason = disclosedReason(o.Reason)
			}
		}
	}

	r.judgement(v.Judgement)
}

// judgement removes from a role what reveals a person's side. The flag dual_capacity says that a user also works
// for the department. Where sides vote separately, people of the same side have the same power. A short id from
// minutes often begins with the side.
func (r Reader) judgement(j *apiv1.Judgement) {
	if r.Evaluates && j != nil {
		removeBallotTraces(j)
	}

	if j.GetParticipant() != "" && !r.maySee(j.Participant) {
		j.Flags = slices.DeleteFunc(j.Flags, func(f string) bool { return f == "dual_capacity" })
		j.Who, j.Power, j.Shapley, j.Pivotal = j.Participant, "", "", ""
		if r.Evaluates {
			j.Who, j.Reason = persona(j.Number), disclosedReason(j.Reason)
			return
		}
	}

	if j != nil {
		j.Number = 0
	}
}

// RedactSubscriptions removes the subscriptions that the reader does not manage.
func (r Reader) RedactSubscriptions(list *apiv1.ListSubscriptionsResponse) {
	list.Subscriptions = slices.DeleteFunc(list.Subscriptions, func(s *feedv1.Subscription) bool {
		return !r.caller.ManagesScope(s.Scope)
	})
}
