package evidence

import (
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
)

// This file gives the facts from which members' and the public's figures are computed (docs/rules/figures.md, "What
// members and the public get"). It copies fields by name, so that a new fact stays out until someone adds it here.

// groupRole is the role of the group itself in a decision.
type groupRole struct {
	role   role.Role
	reason role.Reason
	rule   int
}

func groupRoleIn(vote *decision.State, agendaItem *item.State, meeting *session.State, asOf time.Time) groupRole {
	judgement := role.OfGroup(vote, agendaItem, meeting, asOf)
	return groupRole{role: judgement.Role, reason: judgement.Reason, rule: judgement.Rule}
}

const traitsWithoutSides = WasLateTotalsImport | WasAgreement | WasDenied | WasDecidedElsewhere

// CautionsWithoutSides lists the cautions that mean the same for the group's role as for that of service users.
var CautionsWithoutSides = []CautionCode{Denied, Unrecorded, LeftOut, OneMeeting, TotalsOnly, ScopeChanged}

// WithoutSides returns the facts that depend on no one's side. The group's role takes the place of that of service
// users, under both of their definitions.
func (facts *Reading) WithoutSides() *Reading {
	bare := &Reading{}
	for i := range facts.decisions {
		bare.decisions = append(bare.decisions, facts.decisions[i].withoutSides())
	}
	for i := range facts.sessions {
		bare.sessions = append(bare.sessions, facts.sessions[i].withoutSides())
	}
	for i := range facts.items {
		bare.items = append(bare.items, facts.items[i].withoutSides())
	}

	for _, f := range facts.otherFindings {
		if f.Code == UnloggedDecision {
			bare.otherFindings = append(bare.otherFindings,
				Finding{Code: f.Code, Initiative: f.Initiative, At: f.At, Evidence: f.Evidence})
		}
	}

	for _, v := range facts.visits {
		bare.visits = append(bare.visits, Visit{
			Initiative: v.Initiative, Number: v.Number, Day: v.Day, Seq: v.Seq, Confirmed: v.Confirmed, Denied: v.Denied,
			DecidedWithoutThem: v.DecidedWithoutThem, Missing: v.Missing, AskedWhatIsMissing: v.AskedWhatIsMissing,
			SheetMadeAt: v.SheetMadeAt,
		})
	}
	for i := range bare.decisions {
		bare.decisions[i].applyVisits(bare.visits)
	}

	return bare
}

func (d *decisionFacts) withoutSides() decisionFacts {
	ofGroup := userInfluence{
		role: d.groupRole.role, roleReason: d.groupRole.reason, roleRule: d.groupRole.rule, power: -1,
		traits: d.userInfluence[0].traits & traitsWithoutSides,
	}

	return decisionFacts{
		id: d.id, item: d.item, closedAt: d.closedAt, firstSeq: d.firstSeq, closedSeq: d.closedSeq,
		lastClosedSeq: d.lastClosedSeq, lastClosedRecordedAt: d.lastClosedRecordedAt, firstClosedRecordedAt: d.firstClosedRecordedAt,
		heldInTavolo: d.heldInTavolo, sessionKind: d.sessionKind, scopeChangedAt: d.scopeChangedAt,
		matter: d.matter, matterClaim: d.matterClaim,
		fate: d.fate, fateSince: d.fateSince, request: d.request, result: d.result, implementation: d.implementation,
		denial: d.denial, answersCountedAt: d.answersCountedAt,
		userInfluence: perUserDefinition[userInfluence]{ofGroup, ofGroup},
	}
}

func (s *sessionFacts) withoutSides() sessionFacts {
	people := Attendance{people: s.attendance[0].people, unnamedPeople: s.attendance[0].unnamedPeople}
	return sessionFacts{
		id: s.id, openedAt: s.openedAt, openedSeq: s.openedSeq, kind: s.kind,
		attendance: perUserDefinition[Attendance]{people, people},
	}
}

func (i *itemFacts) withoutSides() itemFacts {
	history := itemHistory{discussedAt: i.history.discussedAt}
	for _, o := range i.history.outcomes {
		history.outcomes = append(history.outcomes, itemOutcome{
			firstSeq: o.firstSeq, fate: o.fate, since: o.since, firstDue: o.firstDue, doneAt: o.doneAt,
			isRefused: o.isRefused, isElsewhere: o.isElsewhere,
		})
	}

	return itemFacts{
		id: i.id, proposedAt: i.proposedAt, proposedSeq: i.proposedSeq, sessionKinds: i.sessionKinds,
		admissionRefused: i.admissionRefused, withdrawn: i.withdrawn, history: history,
	}
}
