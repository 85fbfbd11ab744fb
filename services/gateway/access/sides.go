package access

import (
	"context"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/internal/call/query"
	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file keeps members from inferring each other's side (stakeholder group, such as service users or professionals).
// Members know by name who proposed, spoke and voted. So any count or list per side that depends on individual actions
// would reveal who belongs to that side (see docs/rules/promises.md). Facilitators already know the sides.

// isPlainMember reports whether the reader is neither a facilitator nor an evaluator. Such a reader sees what each
// person did, but must not learn their stakeholder group.
func (r Reader) isPlainMember() bool {
	return !r.Facilitates && !r.Evaluates
}

// These flags on a role judgement reveal which stakeholder group a person belongs to. The first list applies to the
// role of a person, and the second to the role of a group. For example, when groups vote separately, a person's voting
// power and quorum are those of their group.
var (
	revealingPersonFlags = []string{"dual_capacity", "weak", "power_by_participation", "quorum_critical"}
	revealingGroupFlags  = []string{"agenda_others", "recused"}
)

func removeFlags(judgement *apiv1.Judgement, flags ...string) {
	judgement.Flags = slices.DeleteFunc(judgement.Flags, func(flag string) bool { return slices.Contains(flags, flag) })
}

// redactGroupRole redacts the role that a stakeholder group had in a decision, so that it does not identify the group's
// members. Facilitators see everything.
func (r Reader) redactGroupRole(judgement *apiv1.Judgement) {
	if r.Facilitates {
		return
	}

	// The evidence points to the ballots and contributions of the people in the group. Hide it from evaluators as well,
	// because an evaluator can also be a member.
	judgement.Evidence = nil
	if r.isPlainMember() {
		removeVoteClues(judgement)
		removeFlags(judgement, revealingGroupFlags...)
	}
}

// decisionEvents lists the event types that concern a decision as a whole. They are evidence for the role of every
// stakeholder group, so they identify no individual.
var decisionEvents = []string{
	"standing_rule_set", "charter_written", "voting_opened", "sources_consulted", "sources_stated", "tally_reported",
	"consensus_claimed", "voting_closed", "lot_drawn", "decision_corrected", "ballot_corrected", "minutes_contested",
}

// redactGroupEvidence redacts the explanation of a stakeholder group's role in a decision, so that it identifies no
// individual. The explanation cites commits of the event log (Proof). Only two kinds stay: commits about the decision
// as a whole, and follow-up actions after the vote.
func redactGroupEvidence(explanation *apiv1.WhyResponse) {
	var keptCommits []*apiv1.Proof
	votingClosed := false
	for _, commit := range explanation.Proof {
		hasEvent := func(event string) bool { return slices.Contains(commit.Events, event) }
		votingClosed = votingClosed || hasEvent("voting_closed")
		// An action recorded before voting closed is an individual's objection.
		isFollowUp := votingClosed && hasEvent("act_recorded")
		isAboutWholeDecision := slices.ContainsFunc(decisionEvents, hasEvent)
		if isFollowUp || isAboutWholeDecision {
			commit.Ballots = nil
			keptCommits = append(keptCommits, commit)
			explanation.Judgement.Evidence = append(explanation.Judgement.Evidence, commit.Sequence)
		}
	}

	explanation.Proof = keptCommits
}

// redactStrength limits the measures of influence (Strength) that an ordinary member sees in the explanation of a role.
// Prevent and Initiate measure voting power. Margin is the number of ballots that would have changed the outcome.
func (r Reader) redactStrength(explanation *apiv1.WhyResponse) {
	strength, participant := explanation.Strength, explanation.Judgement.GetParticipant()
	if strength == nil || !r.isPlainMember() || r.maySeePrivateData(participant) {
		return
	}

	if isGroup := participant == ""; isGroup {
		// Keep only the group's voting power, which follows from the voting rule.
		explanation.Strength = &apiv1.Strength{Prevent: strength.Prevent, Initiate: strength.Initiate}
	} else {
		// For another person, these measures would reveal their stakeholder group.
		strength.Prevent, strength.Initiate, strength.Margin = "", "", 0
	}
}

// memberVisibleFindings lists the kinds of audit finding about a stakeholder group that ordinary members may see. They
// reveal nothing beyond the group's role in the decision, which members see anyway.
var memberVisibleFindings = []evidence.Code{
	evidence.TokenVote, evidence.Overridden, evidence.UnverifiedConsensus, evidence.ObjectionDismissed,
	evidence.ProxyOutside, evidence.EntitledAbsent,
}

// redactGroupFindings redacts the audit findings that are about people of a particular stakeholder group. Only
// facilitators see the evidence for them. Ordinary members see only the kinds listed in memberVisibleFindings.
func (r Reader) redactGroupFindings(list *apiv1.ListFindingsResponse) {
	if r.Facilitates {
		return
	}

	var visible []*apiv1.FindingView
	for _, finding := range list.Findings {
		countsPeople, namesGroup := finding.People != 0, len(finding.Groups) > 0
		isAboutGroup := countsPeople || namesGroup
		if isAboutGroup {
			finding.Evidence = nil
		}
		if isAboutGroup && r.isPlainMember() {
			finding.People = 0
			isSafeForMembers := namesGroup && slices.Contains(memberVisibleFindings, evidence.Code(finding.Code))
			if !isSafeForMembers {
				continue
			}
		}
		visible = append(visible, finding)
	}

	list.Findings = visible
}

// RestrictFindings makes an ordinary member's request return all audit findings individually. The options Counted and
// Latest would return aggregated counts, which cannot be redacted afterwards.
func RestrictFindings(reader *Reader, req *apiv1.ListFindingsRequest) {
	if reader.isPlainMember() {
		req.Counted, req.Latest = false, 0
	}
}

// RedactFigures reduces the statistics that an ordinary member sees to those about voting rules and the implementation
// of decisions. The other statistics count what service users proposed and said, so over a short period they could
// identify a service user.
func (r Reader) RedactFigures(figures *apiv1.GetFiguresResponse) {
	if !r.isPlainMember() {
		return
	}

	disclosed := &apiv1.GetFiguresResponse{
		AsOf: figures.AsOf, KnownAt: figures.KnownAt,
		BallotsWithheld: true, SuccessWithheld: true, SidesWithheld: true,
		// Voting power under the rules.
		Gini: figures.Gini, MedianPower: figures.MedianPower, WithPower: figures.WithPower,
		WithoutPower: figures.WithoutPower,
		// Implementation of decisions.
		Implemented: figures.Implemented, Overdue: figures.Overdue, ImplementationRefused: figures.ImplementationRefused,
		MedianDelay: figures.MedianDelay, WithDate: figures.WithDate, DueLater: figures.DueLater,
	}
	proto.Reset(figures) // replace the message's content in place
	proto.Merge(figures, disclosed)
}

// RedactTrends hides from ordinary members the monthly or quarterly statistics on what service users proposed and said.
// They could identify a service user (see RedactFigures).
func (r Reader) RedactTrends(trends *apiv1.ListTrendsResponse) {
	if !r.isPlainMember() {
		return
	}

	for _, series := range trends.Series {
		for _, point := range series.Points {
			point.ConditionalSuccess = nil               // how often service users won a vote against the professionals
			point.Answered = nil                         // how often their advice got a response
			point.Turns, point.Agenda = nil, nil         // their share of speaking turns and of agenda items
			point.DaysToAdmission, point.Admitted = 0, 0 // how fast their proposals reached an agenda
			point.SuccessWithheld, point.SidesWithheld = true, true
		}
	}
}

// hidesShortID reports whether the result of looking up a role (judgement) must be hidden from the reader. That is so
// if the reader looked up another person by short id. A short id often reveals the stakeholder group ("u4" is a service
// user), and the result would link it to the person.
func (r Reader) hidesShortID(requestedID string, judgement *apiv1.Judgement) bool {
	participant := judgement.GetParticipant()
	isShortID := requestedID != "" && participant != "" && requestedID != participant
	return isShortID && !r.maySeePrivateData(participant)
}

// RequireOwnShortID checks a request to explain someone's role in a decision. Only facilitators may identify another
// person by short id, because that id can reveal the stakeholder group ("u4" is a service user). Others get
// role/not-judged, the same error as for an unknown id, so that the error reveals nothing.
func (g *Guard) RequireOwnShortID(ctx context.Context, req *Request, whyReq *apiv1.WhyRequest) error {
	reader := req.Reader()
	if role.IsGroup(whyReq.Who) || reader.maySeePrivateData(whyReq.Who) {
		return nil
	}

	// Run the query to find out which person whyReq.Who refers to.
	response, err := bus.Call(ctx, g.Conn, query.Why, whyReq)
	if err != nil {
		return err
	}
	if reader.hidesShortID(whyReq.Who, response.Judgement) {
		return decider.Refuse("role/not-judged")
	}

	return nil
}

// redactHeadCounts hides the number of attendees per stakeholder group (view.Sides) from ordinary members until the
// meeting ends. Members see people arrive one by one, so a growing count would reveal the newcomer's group.
func (r Reader) redactHeadCounts(view *apiv1.SessionView) {
	hasEnded, hasTemporaryLeader := view.Session.GetClosedAt() != nil, view.Lead.GetParticipant() != ""
	// A member who temporarily leads the meeting needs the counts to set a voting rule. All members receive the same
	// live updates, so in that case they all see the counts.
	if r.isPlainMember() && !hasEnded && !hasTemporaryLeader {
		view.Sides = nil
	}

	r.sortSides(view.Sides)
}

// sortSides sorts the stakeholder groups (sides) by code, unless the reader is a facilitator. Their original order
// follows the list of participants, so it would reveal the first participant's group.
func (r Reader) sortSides(sides []*apiv1.SideView) {
	if !r.Facilitates {
		slices.SortFunc(sides, func(a, b *apiv1.SideView) int { return strings.Compare(a.Constituency, b.Constituency) })
	}
}
