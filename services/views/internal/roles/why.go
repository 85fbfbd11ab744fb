package roles

import (
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/readmodel/outcomesummary"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

func (q *Queries) explainRole(
	ctx context.Context, ws *store.Workspace, req *apiv1.WhyRequest,
) (*apiv1.WhyResponse, error) {
	_, initiativeAggregate, err := ws.GetWithInitiative(ctx, aggregate.Decision, req.Decision)
	if err != nil {
		return nil, err
	}

	initiativeState := initiativeAggregate.Initiative
	pastState := ws.AsOf(ws.Reader.AsOf(req.AsOf))
	decisionFacts, err := pastState.Case(ctx, req.Decision)
	if err != nil {
		return nil, err
	}
	if decisionFacts == nil {
		return nil, decider.Refuse("decision/not-closed")
	}

	personOrGroupID, shortID, err := resolvePersonOrGroup(ctx, ws, initiativeState, req.Who)
	if err != nil {
		return nil, err
	}

	_, isMember := bus.Member(ctx)
	if isMember && role.IsGroup(personOrGroupID) && !role.IsByStanding(personOrGroupID) {
		return nil, decider.Refuse("role/reveals-side")
	}

	peopleAndGroups := decisionFacts.Parties()
	index := slices.IndexFunc(peopleAndGroups, func(p role.Party) bool { return p.Who == personOrGroupID })
	switch {
	case index < 0 && decisionFacts.Decision.HidesVoters():
		return nil, decider.Refuse("role/reveals-side")
	case index < 0:
		return nil, decider.Refuse("role/not-judged")
	}

	personOrGroup := peopleAndGroups[index]
	resp := explain(decisionFacts, personOrGroup)
	var expiredDeadline time.Time // the zero time, so that the call below does not wait
	err = q.votingPowerWorker.addPostponedPower(ctx, ws, req.Decision, []*apiv1.Judgement{resp.Judgement},
		pastState, expiredDeadline)
	if err != nil {
		return nil, err
	}
	if !personOrGroup.Group {
		resp.Judgement.Participant, resp.Judgement.Who = personOrGroupID, shortID
		resp.Judgement.Number = audience.Numbers(initiativeState)[personOrGroupID]
	}

	evidenceCommitSeqs := slices.Clone(resp.Judgement.Evidence)
	if rule := present.AppliedStandingRule(decisionFacts.Decision, initiativeState); rule != nil {
		evidenceCommitSeqs = append(evidenceCommitSeqs, rule.Seq)
		err := ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
			resp.StandingRule = present.StandingRule(rule, decrypt)
		})
		if err != nil {
			return nil, err
		}
	}

	resp.Proof, err = commitSummariesAt(ctx, ws, req.Decision, decisionFacts.Decision.Item, evidenceCommitSeqs)
	addBallotOrigins(resp.Proof, decisionFacts.Decision, personOrGroup)
	return resp, err
}

// resolvePersonOrGroup returns the id under which a person or stakeholder group appears in a decision's roles. name is
// a stakeholder group such as "users:strict", a participant id, or a member's short id such as "u1". shortID is "" for
// a stakeholder group.
func resolvePersonOrGroup(
	ctx context.Context, ws *store.Workspace, workingGroup *initiative.State, name string,
) (id, shortID string, err error) {
	shortIDs := make([]string, len(workingGroup.Members))
	err = ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		for i, member := range workingGroup.Members {
			shortIDs[i] = decrypt(member.Ref)
		}
	})
	if err != nil || role.IsGroup(name) {
		return name, "", err
	}

	for i, member := range workingGroup.Members {
		if name == member.Participant || (name != "" && name == shortIDs[i]) {
			return member.Participant, shortIDs[i], nil
		}
	}

	return "", "", decider.Refuse("role/not-judged")
}

func explain(decisionFacts *role.Case, party role.Party) *apiv1.WhyResponse {
	vote := decisionFacts.Decision
	judgement, _ := role.JudgeOf(decisionFacts, party.Who)
	resp := &apiv1.WhyResponse{
		Judgement: present.Judgements([]role.Judgement{judgement})[0],
		Undecided: vote.NoDecisionReason(), Call: vote.Charter.GetRule().GetCall(), // Call: 2 for a second attempt
		Summary: outcomesummary.Of(vote), HasDismissal: present.HasDismissal(vote),
	}
	present.SetLateness(resp.Summary, decisionFacts.AsOf)

	if recordedAt := vote.RuleRecordedAt; vote.Charter.GetRule() != nil && !recordedAt.IsZero() {
		resp.RuleRecordedAt, resp.RuleRecordedAfter = timestamppb.New(recordedAt), recordedAt.After(vote.OpenedAt)
	}

	// Each rule for assigning roles lists its possible results (Gives). Find the rule with the reason for this role,
	// and copy its description (Says).
	matchesRoleReason := func(ruleResult role.Given) bool { return ruleResult.Reason == judgement.Reason }
	for _, rule := range role.Rules {
		if rule.ID == judgement.Rule && slices.ContainsFunc(rule.Gives, matchesRoleReason) {
			resp.RuleSays = rule.Says
		}
	}

	// The voting rule may have been replaced after the vote. If the original rule gives the same role, use that rule.
	factsWithOriginalRule := decisionFacts.UnderOriginalRule()
	if factsWithOriginalRule != nil && slices.Contains(judgement.Flags, role.RuleRewritten) {
		if original, _ := role.JudgeOf(factsWithOriginalRule, party.Who); original.Role == judgement.Role {
			decisionFacts = factsWithOriginalRule
		}
	}

	if party.Group {
		for _, c := range decisionFacts.Calculations(party) {
			resp.Calculations = append(resp.Calculations, &apiv1.Calculation{
				Of: c.Of, Votes: c.Votes, Needed: c.Needed, All: c.All, People: uint32(c.People), Have: c.Have,
				Constituency: c.Constituency,
			})
		}
	}

	obstaclesToDeciding, isDecisiveWithoutThem := decisionFacts.Obstacles(party)
	resp.Absent = judgement.Role == role.None && wasAbsent(decisionFacts, party.Who)
	if resp.Absent && judgement.Reason == role.NotInvited { // the record cannot tell what say she would have had
		obstaclesToDeciding = []role.Obstacle{{Rule: judgement.Rule, Reason: judgement.Reason, Remedy: "being_present"}}
		isDecisiveWithoutThem = false
	}
	resp.DecisiveWithout = isDecisiveWithoutThem
	for _, o := range obstaclesToDeciding {
		resp.Obstacles = append(resp.Obstacles, &apiv1.Obstacle{
			Rule: uint32(o.Rule), Reason: string(o.Reason), Remedy: o.Remedy,
		})
	}

	resp.Strength = influenceMessage(decisionFacts.Strength(party))
	return resp
}

func wasAbsent(decisionFacts *role.Case, participant string) bool {
	isAway := func(p role.Participant) bool { return p.ID == participant && p.Away }
	return slices.ContainsFunc(decisionFacts.Participants, isAway) && !decisionFacts.Decision.ElectorOf(participant).GetPresent()
}

func influenceMessage(s role.Strength) *apiv1.Strength {
	return &apiv1.Strength{
		Margin: uint32(s.Margin), Ballots: uint32(s.Ballots), Success: s.Success,
		Prevent: present.Fraction(s.Prevent), Initiate: present.Fraction(s.Initiate),
		Seconds: uint32(s.Seconds), SecondsAll: uint32(s.SecondsAll), Voice: s.Voice,
		AdviceGiven: uint32(s.AdviceGiven), AdviceAnswered: uint32(s.AdviceAnswered),
	}
}

func addBallotOrigins(commits []*apiv1.Proof, vote *decision.State, personOrGroup role.Party) {
	for _, commit := range commits {
		for _, member := range personOrGroup.Members {
			ballot := vote.Ballots[member]
			hasOrigin := ballot.Origin != eventv1.BallotOrigin_BALLOT_ORIGIN_UNSPECIFIED
			if ballot.Seq == commit.Sequence && hasOrigin && !slices.Contains(commit.Ballots, ballot.Origin) {
				commit.Ballots = append(commit.Ballots, ballot.Origin)
			}
		}
	}
}

// commitSummariesAt searches only the decision, its agenda item, its session and its initiative, because the table has
// no index on the sequence alone.
func commitSummariesAt(
	ctx context.Context, ws *store.Workspace, decisionID, itemID string, seqs []uint64,
) ([]*apiv1.Proof, error) {
	if len(seqs) == 0 {
		return nil, nil
	}

	initiativeID, sessionID, _ := decision.Split(decisionID)
	args := []any{decisionID, itemID, sessionID, initiativeID}
	for _, seq := range seqs {
		args = append(args, int64(seq))
	}

	const aggregateIDs = `SELECT id FROM aggregate WHERE kind = 'decision' AND key = ? OR kind = 'item' AND key = ?
		OR kind = 'session' AND key = ? OR kind = 'initiative' AND key = ?`
	condition := `aggregate IN (` + aggregateIDs + `) AND seq IN (` + sqlq.Repeat("?", len(seqs)) + `) ORDER BY seq`
	return readCommitSummaries(ctx, ws, condition, args...)
}

func readCommitSummaries(
	ctx context.Context, ws *store.Workspace, condition string, args ...any,
) (summaries []*apiv1.Proof, err error) {
	_, isMember := bus.Member(ctx)
	var seq uint64
	var body []byte
	query := sqlq.On(ctx, ws.DB).Query(`SELECT seq, body FROM record WHERE `+condition, args...)

	err = query.EachInto([]any{&seq, &body}, func() error {
		commit := &eventv1.Commit{}
		if err := proto.Unmarshal(body, commit); err != nil {
			return err
		}

		summary := &apiv1.Proof{Sequence: seq, RecordedAt: commit.RecordedAt, OccurredAt: commit.Events[0].OccurredAt}
		for _, event := range commit.Events {
			if isMember && event.CopiesSides() {
				continue
			}
			if name := event.Name(); !slices.Contains(summary.Events, name) {
				summary.Events = append(summary.Events, name)
			}
		}
		summaries = append(summaries, summary)
		return nil
	})

	return summaries, err
}
