package roles

import (
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// explainRole handles the query Why, which explains the role of a person or group in a decision. The response names the
// rule that assigned the role, lists the commits that prove it, and says what prevented a decisive role.
func (q *Queries) explainRole(
	ctx context.Context, ws *store.Workspace, req *apiv1.WhyRequest,
) (*apiv1.WhyResponse, error) {
	_, groupAggregate, err := ws.GetWithInitiative(ctx, aggregate.Decision, req.Decision)
	if err != nil {
		return nil, err
	}

	group := groupAggregate.Initiative
	history := ws.AsOf(ws.Reader.AsOf(req.AsOf))
	roleCase, err := history.Case(ctx, req.Decision) // everything recorded about the decision
	if err != nil {
		return nil, err
	}
	if roleCase == nil {
		return nil, decider.Refuse("decision/not-closed")
	}

	who, shortID, err := resolveParty(ctx, ws, group, req.Who)
	if err != nil {
		return nil, err
	}

	parties := roleCase.Parties() // the people and groups that have a role
	index := slices.IndexFunc(parties, func(p role.Party) bool { return p.Who == who })
	if index < 0 {
		return nil, decider.Refuse("role/not-judged")
	}

	party := parties[index]
	roleCase.Games = q.powerWorker.powerCache // reuse earlier computations of voting power
	resp := explain(roleCase, party)
	var noWait time.Time
	err = q.powerWorker.addPostponedPower(ctx, ws, req.Decision, []*apiv1.Judgement{resp.Judgement}, history, noWait)
	if err != nil {
		return nil, err
	}
	// Identify a person by their short id and their number in the group's list of members.
	if !party.Group {
		resp.Judgement.Participant, resp.Judgement.Who = who, shortID
		resp.Judgement.Number = present.RollNumber(group, who)
	}

	proofSeqs := slices.Clone(resp.Judgement.Evidence)
	// If the vote used the group's default (standing) voting rule, include that rule and its commit.
	if rule := present.AppliedStandingRule(roleCase.Decision, group); rule != nil {
		proofSeqs = append(proofSeqs, rule.Seq)
		err := ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
			resp.StandingRule = present.StandingRule(rule, decrypt)
		})
		if err != nil {
			return nil, err
		}
	}

	resp.Proof, err = proofsBySequence(ctx, ws, req.Decision, roleCase.Decision.Item, proofSeqs)
	addBallotOrigins(resp.Proof, roleCase.Decision, party)
	return resp, err
}

// resolveParty returns the id (who) under which a person or group appears in a decision's roles. name is a group such
// as "users:strict", a participant id, or a member's short id such as "u1". shortID is "" for a group.
func resolveParty(
	ctx context.Context, ws *store.Workspace, group *initiative.State, name string,
) (who, shortID string, err error) {
	shortIDs := make([]string, len(group.Members))
	err = ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		for i, member := range group.Members {
			shortIDs[i] = decrypt(member.Ref)
		}
	})
	if err != nil || role.IsGroup(name) {
		return name, "", err
	}

	for i, member := range group.Members {
		matchesShortID := name != "" && name == shortIDs[i]
		if name == member.Participant || matchesShortID {
			return member.Participant, shortIDs[i], nil
		}
	}

	return "", "", decider.Refuse("role/not-judged")
}

// explain returns the role of a person or group (party) in a decision, with its explanation: the rule that assigned the
// role, the votes needed, the obstacles to a decisive role, and measures of the party's influence.
func explain(roleCase *role.Case, party role.Party) *apiv1.WhyResponse {
	vote := roleCase.Decision
	judgement, _ := role.JudgeOf(roleCase, party.Who)
	resp := &apiv1.WhyResponse{
		Judgement: present.Judgements([]role.Judgement{judgement})[0],
		Undecided: vote.NoDecisionReason(), Call: vote.Charter.GetRule().GetCall(),
	}

	if recordedAt := vote.RuleRecordedAt; vote.Charter.GetRule() != nil && !recordedAt.IsZero() {
		resp.RuleRecordedAt, resp.RuleRecordedAfter = timestamppb.New(recordedAt), recordedAt.After(vote.OpenedAt)
	}

	// Find the description of the rule that assigned the role.
	hasSameReason := func(result role.Given) bool { return result.Reason == judgement.Reason }
	for _, rule := range role.Rules {
		if rule.ID == judgement.Rule && slices.ContainsFunc(rule.Gives, hasSameReason) {
			resp.RuleSays = rule.Says
		}
	}

	// The voting rule may have been replaced after the vote. If the original rule gives the same role, use that rule.
	originalCase := roleCase.UnderOriginalRule()
	if originalCase != nil && slices.Contains(judgement.Flags, role.RuleRewritten) {
		if original, _ := role.JudgeOf(originalCase, party.Who); original.Role == judgement.Role {
			roleCase = originalCase
		}
	}

	if party.Group {
		for _, c := range roleCase.Calculations(party) { // the votes that the group had and needed, per threshold
			resp.Calculations = append(resp.Calculations, &apiv1.Calculation{
				Of: c.Of, Votes: c.Votes, Needed: c.Needed, All: c.All, People: uint32(c.People), Have: c.Have,
				Constituency: c.Constituency,
			})
		}
	}

	obstacles, isDecisiveWithoutThem := roleCase.Obstacles(party)
	resp.DecisiveWithout = isDecisiveWithoutThem
	for _, o := range obstacles {
		resp.Obstacles = append(resp.Obstacles, &apiv1.Obstacle{
			Rule: uint32(o.Rule), Reason: string(o.Reason), Remedy: o.Remedy,
		})
	}

	resp.Strength = strengthMessage(roleCase.Strength(party))
	return resp
}

// strengthMessage converts the measures of a person's or group's influence on a decision to an API message.
func strengthMessage(s role.Strength) *apiv1.Strength {
	return &apiv1.Strength{
		Margin: uint32(s.Margin), Ballots: uint32(s.Ballots), Success: s.Success,
		Prevent: present.Fraction(s.Prevent), Initiate: present.Fraction(s.Initiate),
		Seconds: uint32(s.Seconds), SecondsAll: uint32(s.SecondsAll), Voice: s.Voice,
		AdviceGiven: uint32(s.AdviceGiven), AdviceAnswered: uint32(s.AdviceAnswered),
	}
}

// addBallotOrigins records how the party's members cast their ballots, for example in person or by proxy. Each proof
// describes one commit, and gets the distinct origins of the ballots in that commit.
func addBallotOrigins(proofs []*apiv1.Proof, vote *decision.State, party role.Party) {
	for _, proof := range proofs {
		for _, member := range party.Members {
			ballot := vote.Ballots[member]
			hasOrigin := ballot.Origin != eventv1.BallotOrigin_BALLOT_ORIGIN_UNSPECIFIED
			if ballot.Seq == proof.Sequence && hasOrigin && !slices.Contains(proof.Ballots, ballot.Origin) {
				proof.Ballots = append(proof.Ballots, ballot.Origin)
			}
		}
	}
}

// proofsBySequence returns a summary (proof) of each commit with one of the given sequences, in log order. It finds
// only the commits of the decision and of its agenda item, session and initiative, because the table has no index on
// the sequence alone.
func proofsBySequence(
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
	condition := `aggregate IN (` + aggregateIDs + `) AND seq IN (` + tables.Repeat("?", len(seqs)) + `) ORDER BY seq`
	return readProofs(ctx, ws, condition, args...)
}

// readProofs returns a summary (sequence, times and event names) of each commit that matches an SQL condition on the
// "record" table.
func readProofs(
	ctx context.Context, ws *store.Workspace, condition string, args ...any,
) (proofs []*apiv1.Proof, err error) {
	var seq uint64
	var body []byte
	query := tables.SQL("read proof", `SELECT seq, body FROM record WHERE `+condition, args...)

	err = query.Each(ctx, ws.DB, []any{&seq, &body}, func() error {
		commit := &eventv1.Commit{}
		if err := proto.Unmarshal(body, commit); err != nil {
			return err
		}

		proof := &apiv1.Proof{Sequence: seq, RecordedAt: commit.RecordedAt, OccurredAt: commit.Events[0].OccurredAt}
		for _, event := range commit.Events {
			if name := event.Name(); !slices.Contains(proof.Events, name) {
				proof.Events = append(proof.Events, name)
			}
		}
		proofs = append(proofs, proof)
		return nil
	})

	return proofs, err
}
