package decision

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file keeps the earlier states of a closed decision whose rule or votes were later replaced. docs/rules/roles.md
// says which of the rules then determines people's roles.

// SettledAfter is how long the voting rule of an imported decision can be corrected freely after it was first recorded.
// A later correction can only lower the influence that is attributed to participants.
const SettledAfter = 48 * time.Hour

// Rewrite is one correction of a closed decision, such as a replacement of its rule or its votes.
type Rewrite struct {
	// Was is the state of the decision before the correction.
	Was *State
	// At is when the correction was written to the event log, regardless of the date on its events.
	At time.Time
	// Seq is the log sequence of the commit that made the correction.
	Seq uint64
	// Actor is the person or program that made the correction.
	Actor *eventv1.Actor
	// Because is the reason that was given for the correction.
	Because decider.Words
}

// beginCorrection starts the correction of a closed decision by the event f. It returns a Rewrite with a snapshot of
// the current state. If the decision is not closed, it returns the correction that is already pending, or nil.
func (s *State) beginCorrection(f decider.Fact) *Rewrite {
	if s.Phase != Closed {
		return s.pendingCorrection
	}
	snapshot := *s
	snapshot.Rewrites, snapshot.Corrected, snapshot.pendingCorrection = nil, nil, nil // omit earlier corrections
	return &Rewrite{Was: &snapshot, At: f.RecordedAt, Seq: f.Seq, Actor: f.Actor}
}

// finishCorrection records the pending correction of the decision, if any. It is called when the corrected vote is
// closed again. s.Corrected lists every correction, and s.Rewrites only those that changed the rule or the votes.
func (s *State) finishCorrection() {
	correction := s.pendingCorrection
	s.pendingCorrection = nil
	if correction == nil {
		return
	}

	s.Corrected = append(slices.Clip(s.Corrected), *correction)
	if ruleChanged, votesChanged := correction.Changed(s); ruleChanged || votesChanged {
		s.Rewrites = append(slices.Clip(s.Rewrites), *correction)
	}
}

// Changed reports which parts of a decision this correction replaced: the voting rule, the votes, or both. next is the
// state after the correction, and r.Was the state before it.
func (r *Rewrite) Changed(next *State) (ruleChanged, votesChanged bool) {
	return !sameTerms(r.Was.Charter, next.Charter), !r.Was.sameVotes(next)
}

// sameTerms reports whether two charters give the voters the same influence. It compares three things: the voting rule,
// whether an authority may overrule the vote on its merits, and whether an authority promised to accept the result.
func sameTerms(a, b *eventv1.Charter) bool {
	const onMerits = eventv1.Ratification_RATIFICATION_MERIT
	canOverrule := func(c *eventv1.Charter) bool { return c.GetRatification() == onMerits }
	hasPromise := func(c *eventv1.Charter) bool { return c.GetPrecommittedBy() != "" }
	return canOverrule(a) == canOverrule(b) && hasPromise(a) == hasPromise(b) && proto.Equal(a.GetRule(), b.GetRule())
}

// sameVotes reports whether two states of a decision have the same ballots, declared consensus and reported totals.
func (s *State) sameVotes(other *State) bool {
	sameBallots := maps.EqualFunc(s.Ballots, other.Ballots, Ballot.Same)
	sameConsensus := s.Claimed == other.Claimed
	sameTotals := proto.Equal(s.Secret, other.Secret)
	return sameBallots && sameConsensus && sameTotals
}

// SettledCharter reports whether a correction replaced the voting rule too late. If so, it returns the terms of the
// vote (the charter) from before that correction.
//
// For a live vote, any correction after the close is too late, even if the vote had no rule. An imported vote can get
// its first rule at any time, and that rule can then be corrected for the duration SettledAfter.
func (s *State) SettledCharter() (charter *eventv1.Charter, late bool) {
	var firstRuleAt time.Time
	for _, correction := range s.Rewrites {
		oldCharter := correction.Was.Charter
		hadRule := oldCharter.GetRule() != nil
		if hadRule && firstRuleAt.IsZero() {
			firstRuleAt = correction.Was.RuleRecordedAt
		}

		isAfterGracePeriod := hadRule && correction.At.Sub(firstRuleAt) > SettledAfter
		isTooLate := s.heldInTavolo || isAfterGracePeriod
		if isTooLate && !sameTerms(oldCharter, s.Charter) {
			return oldCharter, true
		}
	}

	return nil, false
}

// RecountedUnder returns a copy of the decision, recounted under the voting rule of another charter. It returns nil if
// that rule is for the wrong kind of question (yes/no or multi-option).
func (s *State) RecountedUnder(charter *eventv1.Charter) *State {
	rule := charter.GetRule()
	hasOptions := len(s.Options) > 0
	if rule != nil && AmongOptions(rule.Method) != hasOptions {
		return nil
	}

	recounted := s.Clone()
	recounted.Rewrites = nil // the history of corrections
	recounted.Charter = cmp.Or(proto.CloneOf(s.Charter), &eventv1.Charter{})
	recounted.Charter.Rule, recounted.Charter.Ratification = rule, charter.GetRatification()
	recounted.Charter.PrecommittedBy = charter.GetPrecommittedBy() // who promised to accept the result
	recounted.updateOpeningQuorum()

	isSecret := s.Secret != nil || s.hasSecretBallotBox()
	if isSecret && hasOptions { // the ballots of a secret choice among options are not available for a recount
		return recounted
	}

	recounted.setResult(recounted.outcome(recounted.StatedOutcome))
	return recounted
}

// setResult stores the outcome, its reason and the tally of r.
func (s *State) setResult(r Result) {
	s.Outcome, s.OutcomeReason, s.Tally = r.Outcome, r.Reason, s.withUnknownAbstentions(r.Tally.message())
}
