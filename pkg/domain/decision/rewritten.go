package decision

import (
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file keeps the earlier states of a closed decision whose rule or votes were replaced. docs/rules/roles.md says
// which rule then counts.

// SettledAfter is how long the rule in minutes of a past meeting can be corrected. A later replacement raises no role.
const SettledAfter = 48 * time.Hour

// Rewrite is one replacement of the rule or the votes of a closed decision.
type Rewrite struct {
	// Was is the decision as it stood before.
	Was *State
	// At is when the replacement was recorded, whatever day it is dated.
	At      time.Time
	Seq     uint64
	Actor   *eventv1.Actor
	Because decider.Words
}

// replace returns the rewrite that a fact begins, or nil if the decision was not closed. A further correction before
// the vote is closed again continues the earlier rewrite.
func (s *State) replace(f decider.Fact) *Rewrite {
	if s.Phase != Closed {
		return s.replacing
	}
	was := *s
	was.Rewrites, was.Corrected, was.replacing = nil, nil, nil
	return &Rewrite{Was: &was, At: f.RecordedAt, Seq: f.Seq, Actor: f.Actor}
}

// replaced keeps a correction once the vote is closed again; as a rewrite only if it changed the rule or a vote.
func (s *State) replaced() {
	r := s.replacing
	s.replacing = nil

	if r == nil {
		return
	}

	s.Corrected = append(slices.Clip(s.Corrected), *r)
	if rule, votes := r.Changed(s); rule || votes {
		s.Rewrites = append(slices.Clip(s.Rewrites), *r)
	}
}

// Changed says what a rewrite replaced, from the decision as it stood after it.
func (r *Rewrite) Changed(next *State) (rule, votes bool) {
	return !sameTerms(r.Was.Charter, next.Charter), !r.Was.sameVotes(next)
}

// sameTerms reports whether two charters give the same roles: by their rule, by a ratification on the merits, and by a
// promise to accept the result.
func sameTerms(a, b *eventv1.Charter) bool {
	onMerits := func(c *eventv1.Charter) bool {
		return c.GetRatification() == eventv1.Ratification_RATIFICATION_MERIT
	}
	return proto.Equal(a.GetRule(), b.GetRule()) && onMerits(a) == onMerits(b) &&
		(a.GetPrecommittedBy() == "") == (b.GetPrecommittedBy() == "")
}

func (s *State) sameVotes(other *State) bool {
	return maps.EqualFunc(s.Ballots, other.Ballots, Ballot.Same) && s.Claimed == other.Claimed &&
		proto.Equal(s.Secret, other.Secret)
}

// SettledCharter returns the charter whose rule was replaced too late. late is false if none was. For a vote held in
// Tavolo it is the one at the opening, which may have no rule. Minutes of a past meeting can get their first rule at any
// time, and corrections within SettledAfter.
func (s *State) SettledCharter() (charter *eventv1.Charter, late bool) {
	var first time.Time
	for _, r := range s.Rewrites {
		was := r.Was.Charter
		if first.IsZero() && was.GetRule() != nil {
			first = r.Was.RuleRecordedAt
		}
		if sameTerms(was, s.Charter) || !s.heldHere && (was.GetRule() == nil || r.At.Sub(first) <= SettledAfter) {
			continue
		}
		return was, true
	}

	return nil, false
}

// Under returns the decision counted by the rule of another charter, or nil if that rule cannot count its votes.
func (s *State) Under(charter *eventv1.Charter) *State {
	rule := charter.GetRule()
	if rule != nil && AmongOptions(rule.Method) != (len(s.Options) > 0) {
		return nil
	}

	c := s.Clone()
	c.Rewrites, c.Charter = nil, &eventv1.Charter{}
	if s.Charter != nil {
		c.Charter = proto.CloneOf(s.Charter)
	}

	c.Charter.Rule, c.Charter.Ratification = rule, charter.GetRatification()
	c.Charter.PrecommittedBy = charter.GetPrecommittedBy()
	c.ShortAtOpening = asksPresence(rule) && !NewPoll(rule, c.withUnnamed(c.AtOpening)).Quorate(nil)
	if c.Secret == nil && c.Box == nil || len(c.Options) == 0 {
		r := c.outcome(c.StatedOutcome)
		c.Outcome, c.OutcomeReason, c.Tally = r.Outcome, r.Reason, r.Tally.message()
	}

	return c
}
