package decision

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file validates charters. A charter holds the terms of a vote: its rule, who may vote, whether it is secret, and
// who ratifies and implements the result.

// The terms of a vote can change only until voting opens.
func writeCharter(
	s *State, c *commandv1.WriteCharter, actor *eventv1.Actor, roster Roll, at time.Time,
) (proto.Message, error) {
	if !s.isBeforeVoting() {
		return nil, decider.Refuse("decision/charter-frozen")
	}

	charter := normalizedCharter(c.Charter)
	if WithoutVote(charter.GetRule()) && (isLive(actor) || charter.Secret) {
		return nil, decider.Refuse("decision/not-a-vote")
	}

	err := cmp.Or(
		checkRule(charter.GetRule()),
		checkOptions(charter, c.Options, isImport(actor)),
		checkSecret(charter),
		checkSlipsRule(charter, charter.GetRule()),
		checkCharterTerms(charter, roster, at),
	)
	if err != nil {
		return nil, err
	}

	plannedElectors, err := s.planElectorate(charter, c.Electors, actor, roster, at)
	if err != nil {
		return nil, err
	}
	if c.Ratifier != nil && !NeedsConfirmation(charter) && !charter.GetToOtherBody() {
		return nil, decider.Refuse("decision/ratifier-without-ratification")
	}

	event := &eventv1.CharterWritten{Charter: charter, Electors: plannedElectors, Ratifier: c.Ratifier.GetSealed()}
	for _, option := range c.Options {
		event.Options = append(event.Options, &eventv1.Option{Id: option.Id, Title: option.Title.GetSealed()})
	}
	if charter.GetRule().GetTie() == eventv1.Tie_TIE_LOT {
		event.Lot, event.LotHash = c.Lot.GetSealed(), c.LotHash
	}

	return event, nil
}

func checkCharterTerms(charter *eventv1.Charter, roster Roll, at time.Time) error {
	if charter.GetOnlyAdvises() && (NeedsConfirmation(charter) || charter.PrecommittedBy != "") {
		return decider.Refuse("decision/advice-binds-no-one")
	}

	err := cmp.Or(
		checkEnrolled(roster, charter.GetPrecommittedBy(), charter.GetImplementer()),
		checkConfirmer(charter, roster),
		checkRequestTerms(charter),
	)
	if err != nil || charter.GetDue() == "" {
		return err
	}

	return checkDueDate(charter.Due, at)
}

func normalizedCharter(submitted *eventv1.Charter) *eventv1.Charter {
	voteTerms := proto.CloneOf(submitted)
	if voteTerms != nil {
		voteTerms.StandingRule = false // set later, if the group's default rule is applied
		voteTerms.Secret = voteTerms.Secret || protectsVoters(voteTerms)
		dropMatterOfOtherBody(voteTerms)
	}
	if voteTerms.GetRule() != nil {
		voteTerms.Rule.Options = 0
	}
	return voteTerms
}

func (s *State) planElectorate(
	charter *eventv1.Charter, submitted []*eventv1.Elector, actor *eventv1.Actor, roster Roll, at time.Time,
) ([]*eventv1.Elector, error) {
	proposedElectors := s.keepSelfEnteredProxies(charter, submitted, actor) // members' own proxies must stay
	unknownAttendance := &Room{}
	proposedElectors = withoutUnusableProxies(proposedElectors, unknownAttendance)

	const beforeVote = true
	electors, err := validatedElectors(charter, proposedElectors, nil, roster, beforeVote)
	if err != nil {
		return nil, err
	}

	return electors, s.recordWhoEnteredProxies(electors, actor, at)
}

func (s *State) foldCharter(e *eventv1.CharterWritten, f decider.Fact) {
	s.Charter, s.CharterSeq, s.RuleRecordedAt = e.Charter, f.Seq, f.RecordedAt
	s.Stated, s.StandingSince = e.Charter, nil
	s.statedByImport = isImport(f.Actor)
	s.Planned = e.Electors

	s.Options = nil
	for _, option := range e.Options {
		s.Options = append(s.Options, Option{ID: option.Id, Title: f.SealedText("title", option.Title)})
	}

	s.Lot = Lot{Hash: e.LotHash}
	if e.Lot != nil {
		s.Lot.Seed = f.SealedText("lot", e.Lot)
	}

	s.Ratifier = decider.Words{}
	if e.Ratifier != nil {
		s.Ratifier = f.SealedText("ratifier", e.Ratifier)
	}

	if !s.usesConsentRule() {
		s.Round = eventv1.Round_ROUND_UNSPECIFIED
	}
}

// validatedElectors validates the requested electorate against the terms of the vote (c). It returns a copy with each
// elector's constituency filled in. unnamed holds the anonymous voters of imported minutes, who also count as voters.
//
// It runs twice, so that unusable terms are refused early: when the terms are written (beforeVote is true), and when
// voting opens.
func validatedElectors(
	c *eventv1.Charter, requested, unnamed []*eventv1.Elector, roster Roll, beforeVote bool,
) ([]*eventv1.Elector, error) {
	if len(requested) == 0 {
		return nil, nil
	}

	electors := make([]*eventv1.Elector, len(requested))
	for i, e := range requested {
		electors[i] = proto.CloneOf(e)
	}
	if err := checkElectors(electors, roster); err != nil {
		return nil, err
	}

	electorateMayGrow := beforeVote && admitsLatecomers(c) // latecomers may still make the rule achievable
	if !electorateMayGrow {
		if err := checkRuleAchievable(c.GetRule(), slices.Concat(electors, unnamed)); err != nil {
			return nil, err
		}
	}

	return electors, checkSecretElectors(c, electors)
}

// CanVote reports whether a standing (an elector's entitlement in a decision) lets the elector vote, object or veto,
// rather than only advise or listen. See rule R4 in docs/rules/roles.md.
func CanVote(s eventv1.Standing) bool {
	return s == eventv1.Standing_STANDING_BINDING_VOTE || s == eventv1.Standing_STANDING_CONSENT ||
		s == eventv1.Standing_STANDING_VETO || s == eventv1.Standing_STANDING_DELEGATED
}

func hasVotingRight(e *eventv1.Elector) bool { return CanVote(e.GetStanding()) }

func isEligibleVoter(e *eventv1.Elector) bool { return e != nil && hasVotingRight(e) && !e.Recused }

func checkRule(r *eventv1.Rule) error {
	if r == nil {
		return nil
	}

	if WithoutVote(r) || r.ByManagement {
		if err := checkRuleWithoutVote(r); err != nil {
			return err
		}
	}

	hasSoleDecider := r.Method == eventv1.Method_METHOD_SOLE
	byConstituency := r.Method == eventv1.Method_METHOD_CONSTITUENCIES
	switch {
	case r.Method == eventv1.Method_METHOD_UNSPECIFIED:
		return decider.Refuse("decision/rule-without-method")
	case hasSoleDecider && r.Holder == "":
		return decider.Refuse("decision/sole-without-holder")
	case byConstituency && len(r.Constituencies) == 0:
		return decider.Refuse("decision/no-constituency-named")
	case !hasSoleDecider && r.Holder != "":
		return decider.Refuse("decision/holder-only-with-sole")
	case !byConstituency && len(r.Constituencies) > 0:
		return decider.Refuse("decision/constituencies-only-with-their-method")
	case r.Tie == eventv1.Tie_TIE_CHAIR && r.Chair == "":
		return decider.Refuse("decision/tie-without-chair")
	}

	thresholds := []*eventv1.Threshold{r.Threshold}
	for _, constituencyRule := range r.Constituencies {
		if codes := constituencyRule.Of; len(codes) == 0 || slices.Contains(codes, "") {
			return decider.Refuse("decision/no-constituency-named")
		}
		thresholds = append(thresholds, constituencyRule.Threshold)
	}

	for _, t := range thresholds {
		if err := checkThreshold(t); err != nil {
			return err
		}
	}

	return cmp.Or(
		checkFraction(r.GetQuorum().GetFraction()),
		checkFraction(r.MinSupport),
		checkSecondCall(r),
		checkOptionRule(r),
	)
}

func checkThreshold(t *eventv1.Threshold) error {
	if fixedCount, ok := t.GetOf().(*eventv1.Threshold_Votes); ok && fixedCount.Votes == 0 {
		return decider.Refuse("decision/threshold-zero")
	}
	return checkFraction(t.GetFraction())
}

func checkFraction(f *eventv1.Fraction) error {
	if f != nil && (f.Numerator == 0 || f.Denominator == 0 || f.Numerator > f.Denominator) {
		fraction := strconv.Itoa(int(f.Numerator)) + "/" + strconv.Itoa(int(f.Denominator))
		return decider.Refuse("decision/fraction-out-of-range", "fraction", fraction)
	}
	return nil
}

func checkSecret(c *eventv1.Charter) error {
	rule := c.GetRule()
	if !c.GetSecret() || rule == nil {
		return nil
	}
	if needsIndividualVotes(rule) {
		return decider.Refuse("decision/secret-needs-no-names")
	}

	return checkBallotBoxRule(c)
}

func needsIndividualVotes(r *eventv1.Rule) bool {
	return len(r.GetVeto()) > 0 || len(r.GetRequiresFor()) > 0 || r.GetMethod() == eventv1.Method_METHOD_SOLE
}

// checkSecretElectors returns an error if a secret vote could not be decided from its totals alone. That happens if an
// elector has a veto, or if ballots are weighted and the rule needs a minimum number of people in favour.
func checkSecretElectors(c *eventv1.Charter, electors []*eventv1.Elector) error {
	if !c.GetSecret() || c.Rule == nil {
		return nil
	}

	preventsSecrecy := func(e *eventv1.Elector) bool {
		hasVeto := e.Standing == eventv1.Standing_STANDING_VETO && !e.Recused
		needsHeadCount := c.Rule.MinMembersFor > 0 && e.Weight > 1 // weighted totals do not show how many people agree
		return hasVeto || needsHeadCount
	}

	if slices.ContainsFunc(electors, preventsSecrecy) {
		return decider.Refuse("decision/secret-needs-no-names")
	}

	return nil
}

// checkRuleAchievable counts absent electors as potential voters, but not recused ones.
func checkRuleAchievable(rule *eventv1.Rule, electors []*eventv1.Elector) error {
	if rule == nil {
		return nil
	}

	poll := NewPoll(rule, electors)
	if rule.Method == eventv1.Method_METHOD_ELSEWHERE {
		if len(poll.Voters) > 0 {
			return decider.Refuse("decision/not-a-vote")
		}
		return nil
	}
	if len(poll.Voters) == 0 {
		return decider.Refuse("decision/nobody-votes")
	}

	namedPeople := slices.Concat(rule.Veto, rule.RequiresFor, sliceIfNotEmpty(rule.Chair), sliceIfNotEmpty(rule.Holder))
	for _, id := range namedPeople {
		if poll.Index(id) < 0 {
			return decider.Refuse("decision/named-without-vote", "participant", id)
		}
	}
	if int(rule.MinMembersFor) > len(poll.Voters) {
		return refuseOutOfReach(uint64(rule.MinMembersFor), uint64(len(poll.Voters)))
	}

	for _, threshold := range poll.thresholds {
		switch {
		case threshold.voterCount == 0:
			codes := strings.Join(threshold.constituencies, "+")
			return decider.Refuse("decision/constituency-without-voters", "constituency", codes)
		case threshold.kind == atLeastWeight && threshold.minWeight > threshold.totalWeight:
			return refuseOutOfReach(threshold.minWeight, threshold.totalWeight)
		case threshold.minPresent > threshold.voterCount:
			return refuseOutOfReach(uint64(threshold.minPresent), uint64(threshold.voterCount))
		}
	}

	repeatVoteQuorum := rule.SecondCall.GetQuorum()
	if err := cmp.Or(poll.checkQuorum(rule.Quorum), poll.checkQuorum(repeatVoteQuorum)); err != nil {
		return err
	}
	if AmongOptions(rule.Method) {
		return checkOptionVoters(rule, electors)
	}

	return nil
}

func refuseOutOfReach(needed, available uint64) error {
	return decider.Refuse("decision/out-of-reach",
		"needs", strconv.FormatUint(needed, 10), "there_are", strconv.FormatUint(available, 10))
}

func (p *Poll) checkQuorum(q *eventv1.Quorum) error {
	available := len(p.Voters)
	if q.GetByWeight() {
		available = 0
		for _, v := range p.Voters {
			available += int(v.Weight)
		}
	}
	if needed := int(q.GetCount()); needed > available {
		return decider.Refuse("decision/quorum-out-of-reach",
			"needs", strconv.Itoa(needed), "there_are", strconv.Itoa(available))
	}

	for code, minVoters := range q.GetConstituencies() {
		if available := p.countVoters(code); int(minVoters) > available {
			return decider.Refuse("decision/quorum-out-of-reach",
				"needs", strconv.Itoa(int(minVoters)), "there_are", strconv.Itoa(available), "constituency", code)
		}
	}

	return nil
}

// checkElectors returns an error if an electorate is inconsistent, for example because it lists a participant twice. It
// modifies the electors: it fills in their constituencies from the group's roster, and sets a missing weight to 1.
func checkElectors(electors []*eventv1.Elector, roster Roll) error {
	electorsByID := map[string]*eventv1.Elector{}
	for _, elector := range electors {
		if _, duplicate := electorsByID[elector.Participant]; duplicate {
			return decider.Refuse("decision/elector-twice", "participant", elector.Participant)
		}

		affiliation, enrolled := roster(elector.Participant)
		if !enrolled {
			return decider.Refuse("decision/not-enrolled", "participant", elector.Participant)
		}

		affiliation.copyTo(elector)
		elector.Weight = max(elector.Weight, 1)
		if elector.Weight > maxWeight {
			return decider.Refuse("decision/weight-too-large", "participant", elector.Participant,
				"found", strconv.FormatUint(elector.Weight, 10), "most", strconv.FormatUint(maxWeight, 10))
		}

		electorsByID[elector.Participant] = elector
	}

	for _, elector := range electors {
		if elector.Mandate != "" && !hasVotingRight(elector) {
			return decider.Refuse("decision/mandate-without-vote", "participant", elector.Participant)
		}
		if elector.Proxy != nil {
			if err := checkProxy(elector, electorsByID[elector.Proxy.To], roster); err != nil {
				return err
			}
		}
	}

	return nil
}

// checkProxy returns an error if the proxy that elector e gave could not be used. Otherwise it stores the proxy
// holder's constituency in e.Proxy. holder is nil if the proxy holder is not in the electorate; such a holder is
// assumed to be present.
func checkProxy(e, holder *eventv1.Elector, roster Roll) error {
	holderAffiliation, holderEnrolled := roster(e.Proxy.To)
	switch {
	case !hasVotingRight(e):
		return decider.Refuse("decision/proxy-without-vote", "participant", e.Participant)
	case e.Proxy.To == e.Participant:
		return decider.Refuse("decision/proxy-to-oneself", "participant", e.Participant)
	case !holderEnrolled:
		return decider.Refuse("decision/not-enrolled", "participant", e.Proxy.To)
	case holder != nil && !holder.Present:
		return decider.Refuse("decision/proxy-to-absent", "participant", e.Participant)
	case holder.GetProxy() != nil:
		return decider.Refuse("decision/proxy-chain", "participant", e.Participant)
	}

	e.Proxy.Constituency = holderAffiliation.Constituency
	return nil
}

// maxWeight is the largest weight of one voter. It keeps the total weight of an electorate from overflowing.
const maxWeight = 1 << 32

func sliceIfNotEmpty(s string) []string {
	if s == "" {
		return nil
	}
	return []string{s}
}

// CheckRule returns an error if a voting rule is inconsistent, or if the electors could never satisfy it.
func CheckRule(r *eventv1.Rule, electors []*eventv1.Elector) error {
	if r.GetMethod() == eventv1.Method_METHOD_ELSEWHERE {
		return decider.Refuse("decision/not-a-vote")
	}
	if err := checkRule(r); err != nil {
		return err
	}
	return checkRuleAchievable(r, electors)
}
