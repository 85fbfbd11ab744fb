package access

import (
	"context"
	"slices"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// The views compute a member's response without the sides that people hide (HideSides), so no redaction here has to
// protect a side from members, except where a short id would tell it (docs/rules/promises.md).

// HideSides returns a context whose queries are answered without the sides that the reader may not know.
func (r Reader) HideSides(ctx context.Context) context.Context {
	if !r.isPlainMember() {
		return ctx
	}
	if r.withholdsSecrets {
		return bus.ForMember(ctx, "")
	}
	return bus.ForMember(ctx, r.participant)
}

// isPlainMember reports whether the reader is neither a facilitator nor an evaluator. Such a reader sees what each
// person did, but must not learn their stakeholder group.
func (r Reader) isPlainMember() bool {
	return !r.Facilitates && !r.IsEvaluator
}

// wholeDecisionEvents lists the event types that concern a decision as a whole. The explanations of all stakeholder
// groups cite the same such events. Showing them therefore identifies no individual.
var wholeDecisionEvents = []string{
	"standing_rule_set", "charter_written", "voting_opened", "sources_consulted", "sources_stated", "tally_reported",
	"consensus_claimed", "voting_closed", "lot_drawn", "decision_corrected", "ballot_corrected", "minutes_contested",
}

// redactGroupEvidence redacts the explanation of a stakeholder group's role in a decision, so that it identifies no
// individual. explanation.Proof lists the cited commits of the event log. Only commits about the whole decision and
// actions after the vote are kept. Their positions are added back to Evidence, which an earlier step has emptied.
func redactGroupEvidence(explanation *apiv1.WhyResponse) {
	var keptCommits []*apiv1.Proof
	votingClosed := false
	for _, commit := range explanation.Proof {
		hasEvent := func(event string) bool { return slices.Contains(commit.Events, event) }
		votingClosed = votingClosed || hasEvent("voting_closed")
		// Keep only the actions recorded after the vote. An earlier action is an individual's objection.
		isFollowUp := votingClosed && hasEvent("act_recorded")
		if isFollowUp || slices.ContainsFunc(wholeDecisionEvents, hasEvent) {
			commit.Ballots = nil
			keptCommits = append(keptCommits, commit)
			explanation.Judgement.Evidence = append(explanation.Judgement.Evidence, commit.Sequence)
		}
	}

	explanation.Proof = keptCommits
}

// mustHideRoleLookup reports whether the reader looked up another person's role by short id, such as "u4", without the
// right to do so. A short id often reveals the stakeholder group ("u" means service user). The result would link the
// short id to the person.
func (r Reader) mustHideRoleLookup(requestedID string, judgement *apiv1.Judgement) bool {
	participant := judgement.GetParticipant()
	isShortID := requestedID != "" && participant != "" && requestedID != participant // found, but not by full id
	return isShortID && !r.maySeePrivateData(participant)
}

// DenyOthersShortID guards whyReq, a request to explain the role of the person or group whyReq.Who. Only a facilitator
// may look up another person by short id, because a short id can reveal the stakeholder group ("u4" is a service user).
// Other callers get the error for an unknown id, role/not-judged, which reveals nothing.
func (g *Guard) DenyOthersShortID(ctx context.Context, req *Request, whyReq *apiv1.WhyRequest) error {
	reader := req.Reader()
	if role.IsGroup(whyReq.Who) || reader.maySeePrivateData(whyReq.Who) {
		return nil
	}

	response, err := bus.Call(ctx, g.Conn, query.Why, whyReq)
	if err != nil {
		return err
	}
	if reader.mustHideRoleLookup(whyReq.Who, response.Judgement) {
		return decider.Refuse("role/not-judged")
	}

	return nil
}
