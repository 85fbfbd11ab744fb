package views

import (
	"context"
	"math/big"
	"slices"
	"sort"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Explanation of a role: the rule that applied, the commits that prove it, and what prevented a decisive role. Also
// the power that a voting rule would give before the vote.

// why answers Why.
func (v *Views) why(ctx context.Context, q *apiv1.WhyRequest) (*apiv1.WhyResponse, error) {
	if err := v.readyIn(ctx, q.Workspace, q.AtLeastSequence, false); err != nil {
		return nil, err
	}
	if _, err := v.mustFold(ctx, q.Workspace, aggregate.Decision, q.Decision); err != nil {
		return nil, err
	}

	asOf := v.clock().UTC()
	if q.AsOf != nil {
		asOf = q.AsOf.AsTime()
	}

	then := v.past(q.Workspace, asOf)
	c, err := then.caseOf(ctx, q.Decision)
	if err != nil {
		return nil, err
	}

	if c == nil {
		return nil, decider.Refuse("decision/not-closed")
	}

	home, _, _ := decision.Split(q.Decision)
	a, err := v.mustFold(ctx, q.Workspace, aggregate.Initiative, home)
	if err != nil {
		return nil, err
	}

	who, refs, err := v.participant(ctx, q.Workspace, a.Initiative, q.Who)
	if err != nil {
		return nil, err
	}

	parties := c.Parties()
	at := slices.IndexFunc(parties, func(p role.Party) bool { return p.Who == who })
	if at < 0 {
		return nil, decider.Refuse("role/not-judged")
	}

	judgement := role.Judge(c)[at]
	out := &apiv1.WhyResponse{
		Judgement: message(&judgement, &fractionCache{}, &fractionCache{}), Undecided: c.Decision.Undecided(),
	}
	if err := v.addLatePower(ctx, q.Workspace, q.Decision, []*apiv1.Judgement{out.Judgement}, then); err != nil {
		return nil, err
	}

	out.Call = c.Decision.Charter.GetRule().GetCall()
	if !parties[at].Group {
		out.Judgement.Participant, out.Judgement.Who = who, refs[who]
		out.Judgement.Number = uint32(1 + slices.IndexFunc(a.Initiative.Members, func(m initiative.Member) bool { return m.Participant == who }))
	}

	ruled := c
	if settled := c.Settled(); settled != nil && slices.Contains(judgement.Flags, role.RuleRewritten) &&
		role.Judge(settled)[at].Role == judgement.Role {
		ruled = settled
	}

	if parties[at].Group {
		for _, x := range ruled.Calculations(parties[at]) {
			out.Calculations = append(out.Calculations, &apiv1.Calculation{
				Of: x.Of, Votes: x.Votes, Needed: x.Needed, All: x.All, People: uint32(x.People), Constituency: x.Constituency,
				Have: x.Have,
			})
		}
	}

	if at := c.Decision.RuleRecordedAt; c.Decision.Charter.GetRule() != nil && !at.IsZero() {
		out.RuleRecordedAt, out.RuleRecordedAfter = timestamppb.New(at), at.After(c.Decision.OpenedAt)
	}

	for _, r := range role.Rules {
		if slices.ContainsFunc(r.Gives, func(g role.Given) bool { return g.Reason == judgement.Reason }) && r.ID == judgement.Rule {
			out.RuleSays = r.Says
		}
	}

	obstacles, free := ruled.Obstacles(parties[at])
	out.DecisiveWithout = free
	for _, o := range obstacles {
		out.Obstacles = append(out.Obstacles, &apiv1.Obstacle{Rule: uint32(o.Rule), Reason: string(o.Reason), Remedy: o.Remedy})
	}

	out.Strength = strengthOf(ruled.Strength(parties[at]))
	evidence := judgement.Evidence
	if rests := restsOn(c.Decision, a.Initiative); rests != nil {
		evidence = append(slices.Clone(evidence), rests.Seq)
		if err := v.words(q.Workspace).twice(ctx, func(open func(decider.Words) string) { out.StandingRule = standingRuleOf(rests, open) }); err != nil {
			return nil, err
		}
	}

	if out.Proof, err = v.proof(ctx, q.Workspace, evidence); err != nil {
		return nil, err
	}

	for _, p := range out.Proof {
		for _, member := range parties[at].Members {
			b := c.Decision.Ballots[member]
			if b.Seq == p.Sequence && b.Origin != eventv1.BallotOrigin_BALLOT_ORIGIN_UNSPECIFIED && !slices.Contains(p.Ballots, b.Origin) {
				p.Ballots = append(p.Ballots, b.Origin)
			}
		}
	}

	return out, nil
}

// participant finds the person or group that who refers to: a group, a pseudonym, or a short id of the initiative.
func (v *Views) participant(ctx context.Context, ws string, i *initiative.State, who string) (string, map[string]string, error) {
	refs := map[string]string{}
	err := v.words(ws).twice(ctx, func(open func(decider.Words) string) {
		for _, m := range i.Members {
			refs[m.Participant] = open(m.Ref)
		}
	})
	if err != nil || role.IsGroup(who) {
		return who, refs, err
	}

	for pseudonym, ref := range refs {
		if who == ref || who == pseudonym {
			return pseudonym, refs, nil
		}
	}

	return "", nil, decider.Refuse("role/not-judged")
}

func strengthOf(s role.Strength) *apiv1.Strength {
	return &apiv1.Strength{
		Margin: uint32(s.Margin), Ballots: uint32(s.Ballots), Prevent: fraction(s.Prevent), Initiate: fraction(s.Initiate),
		Seconds: uint32(s.Seconds), SecondsAll: uint32(s.SecondsAll), Voice: s.Voice, AdviceGiven: uint32(s.AdviceGiven), AdviceAnswered: uint32(s.AdviceAnswered), Success: s.Success,
	}
}

// proof returns the commits with these sequences as proof.
func (v *Views) proof(ctx context.Context, ws string, seqs []uint64) ([]*apiv1.Proof, error) {
	if len(seqs) == 0 {
		return nil, nil
	}

	marks, args := make([]string, len(seqs)), []any(nil)
	for i, s := range seqs {
		marks[i] = "?"
		args = append(args, int64(s))
	}

	out, err := v.proofs(ctx, ws, `SELECT seq, body FROM record WHERE seq IN (`+strings.Join(marks, ",")+`)`, args...)
	sort.Slice(out, func(i, j int) bool { return out[i].Sequence < out[j].Sequence })
	return out, err
}

// proofs returns the commits selected by a query over the table record as proof.
func (v *Views) proofs(ctx context.Context, ws, query string, args ...any) ([]*apiv1.Proof, error) {
	rows, err := v.read(ws).QueryContext(ctx, query, args...)
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }()

	var out []*apiv1.Proof
	for rows.Next() {
		var seq int64
		var body []byte
		if err := rows.Scan(&seq, &body); err != nil {
			return nil, err
		}
		c := &eventv1.Commit{}
		if err := proto.Unmarshal(body, c); err != nil {
			return nil, err
		}
		out = append(out, proofOf(uint64(seq), c))
	}

	return out, rows.Err()
}

func proofOf(seq uint64, c *eventv1.Commit) *apiv1.Proof {
	p := &apiv1.Proof{Sequence: seq, RecordedAt: c.RecordedAt, OccurredAt: c.Events[0].OccurredAt}
	for _, e := range c.Events {
		if name := e.Name(); !slices.Contains(p.Events, name) {
			p.Events = append(p.Events, name)
		}
	}
	return p
}

// Summarise returns the median role of the users, strict and broad, over a list of decisions.
func Summarise(list *apiv1.ListRolesResponse, least int) *apiv1.SummariseRolesResponse {
	out := &apiv1.SummariseRolesResponse{Rules: list.Rules, AsOf: list.AsOf, KnownAt: list.KnownAt}
	for _, who := range []string{"users:strict", "users:broad"} {
		var weighed []role.Weighted
		s := &apiv1.RoleSummary{Who: who, Distribution: map[string]uint32{}, Excluded: map[string]uint32{}}
		for _, d := range list.Decisions {
			for _, j := range d.Roles {
				if j.Who == who {
					weighed = append(weighed, role.Weighted{Role: role.Role(j.Role), Reason: role.Reason(j.Reason), Weight: 1})
					s.Decisions = append(s.Decisions, d.Initiative+":"+d.Session+":"+d.Id)
				}
			}
		}

		m := role.Median(weighed, least)
		s.Role, s.Best, s.Worst, s.Included = string(m.Role), string(m.Best), string(m.Worst), uint32(m.Included)
		for _, r := range m.Frequent() {
			s.Frequent = append(s.Frequent, string(r))
		}

		for r, n := range m.Distribution {
			s.Distribution[string(r)] = uint32(n)
		}

		for r, n := range m.Excluded {
			s.Excluded[string(r)] = uint32(n)
		}

		out.Summaries = append(out.Summaries, s)
	}

	return out
}

// power answers Power.
func (v *Views) power(ctx context.Context, q *apiv1.PowerRequest) (*apiv1.PowerResponse, error) {
	if q.Recorded != nil {
		return v.powerIn(ctx, q.Recorded)
	}

	p, err := role.LookAhead(q.Rule, q.Electors)
	if err != nil {
		return nil, err
	}

	out := PowerMessage(p)
	if q.Once {
		out.Seats = withoutRepeatedPower(out.Seats)
	}

	return out, nil
}

// withoutRepeatedPower replaces figures that an earlier row already has by a reference to it. With two thousand voters,
// each fraction has 1,200 digits, and most voters have the same power.
func withoutRepeatedPower(seats []*apiv1.SeatPower) []*apiv1.SeatPower {
	type figures struct {
		power, shapley, amongBlocs, prevent, initiate string
		estimated                                     bool
	}
	first := map[figures]uint32{}
	out := make([]*apiv1.SeatPower, len(seats))

	for i, s := range seats {
		its := figures{s.Power, s.Shapley, s.PowerAmongBlocs, s.Prevent, s.Initiate, s.Estimated}
		if at := first[its]; at > 0 {
			out[i] = &apiv1.SeatPower{Who: s.Who, Voters: s.Voters, SameAs: at}
			continue
		}
		first[its], out[i] = uint32(i+1), s
	}

	return out
}

// powerIn returns the power in a decision as recorded. The caller cannot change its inputs, and the response has no
// individuals: if a rule distinguishes constituencies, the power of a single vote reveals the voter's constituency.
func (v *Views) powerIn(ctx context.Context, q *apiv1.GetDecisionRequest) (*apiv1.PowerResponse, error) {
	if err := v.readyIn(ctx, q.Workspace, q.AtLeastSequence, false); err != nil {
		return nil, err
	}

	d, err := v.mustFold(ctx, q.Workspace, aggregate.Decision, q.Decision)
	if err != nil {
		return nil, err
	}

	if d, err = v.inRoom(ctx, q.Workspace, d); err != nil {
		return nil, err
	}

	electors := d.Decision.Electors
	if len(electors) == 0 {
		electors = d.Decision.Planned
	}

	p, err := role.LookAhead(d.Decision.Charter.GetRule(), electors)
	if err != nil {
		return nil, err
	}

	out := PowerMessage(p)
	out.Seats = nil
	return out, nil
}

// PowerMessage converts a prospect to its API message.
func PowerMessage(p *role.Prospect) *apiv1.PowerResponse {
	out := &apiv1.PowerResponse{}

	// Voters with the same power share one message; with two thousand of them, each fraction has 1,200 digits.
	alike := map[*big.Int]*apiv1.SeatPower{}
	for _, s := range p.Seats {
		if s.AmongBlocs != nil || s.AmongOptions {
			out.Seats = append(out.Seats, seatMessage(s))
			continue
		}
		if alike[s.Index.Swings] == nil {
			alike[s.Index.Swings] = seatMessage(s)
		}
		m := alike[s.Index.Swings]
		out.Seats = append(out.Seats, &apiv1.SeatPower{Who: s.Who, Voters: uint32(s.Voters), Power: m.Power, Shapley: m.Shapley, Prevent: m.Prevent, Initiate: m.Initiate})
	}

	for _, s := range p.Groups {
		out.Groups = append(out.Groups, seatMessage(s))
	}

	for _, a := range p.Alternatives {
		out.Proposals = append(out.Proposals, &apiv1.Proposal{Kind: a.Kind, Rule: a.Rule, Power: fraction(a.Users.Index.Banzhaf), PowerAmongBlocs: fraction(a.Users.AmongBlocs.Banzhaf)})
	}

	return out
}

func seatMessage(s role.Seat) *apiv1.SeatPower {
	m := &apiv1.SeatPower{Who: s.Who, Voters: uint32(s.Voters), Power: fraction(s.Index.Banzhaf), Prevent: fraction(s.Index.Prevent()), Initiate: fraction(s.Index.Initiate())}
	if s.AmongOptions {
		m.Prevent, m.Initiate, m.Estimated = "", "", s.Estimated
	}

	if s.AmongBlocs != nil {
		m.PowerAmongBlocs = fraction(s.AmongBlocs.Banzhaf)
	} else {
		m.Shapley = fraction(s.Index.Shapley)
	}

	return m
}
