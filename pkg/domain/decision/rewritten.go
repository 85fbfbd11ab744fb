package decision

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file keeps the earlier states of a closed decision whose rule or votes were later replaced. docs/rules/roles.md
// says which of the rules then determines people's roles.

// SettledAfter is the grace period for correcting the voting rule of an imported decision. It starts when the rule is
// first recorded. After it, a correction can no longer make participants appear more influential.
const SettledAfter = 48 * time.Hour

// Rewrite is the record of one correction that rewrote a closed decision, for example by replacing its rule or votes.
type Rewrite struct {
	// Was is a snapshot of the decision from before it was rewritten by this correction.
	Was *State
	// At is when this rewrite of the decision was appended to the event log, regardless of the date on its events.
	At time.Time
	// Seq is the log sequence of the commit that made the correction.
	Seq uint64
	// Actor is the person or program that made the correction.
	Actor *eventv1.Actor
	// Because is the reason given for rewriting the decision, as encrypted text.
	Because decider.Words
	// InNotebook is true for a change in the notebook, which needs no reason.
	InNotebook bool

	restatement *eventv1.Restatement
}

// beginCorrection returns the record (a Rewrite) of a correction that starts with event f. Its field Was is a snapshot
// of the current state. If the decision is not closed, it returns the correction that is already pending, or nil.
func (s *State) beginCorrection(f decider.Fact) *Rewrite {
	if !s.hasOutcome() {
		return s.pendingCorrection
	}
	snapshot := *s
	snapshot.Rewrites, snapshot.Corrected, snapshot.pendingCorrection = nil, nil, nil
	return &Rewrite{Was: &snapshot, At: f.RecordedAt, Seq: f.Seq, Actor: f.Actor, InNotebook: f.Event.AfterClose != nil}
}

func (s *State) finishCorrection() {
	correction := s.pendingCorrection
	s.pendingCorrection = nil
	if correction == nil {
		return
	}
	if correction.restatement != nil {
		s.finishRestating(correction)
		return
	}

	s.Corrected = append(slices.Clip(s.Corrected), *correction)
	if correction.InNotebook { // another rule makes it an outcome that was written down later, with that rule's roles
		s.finishLateChange(correction.Was)
		return
	}

	if was := correction.Was; was.Kind() != s.Kind() || was.MatterClaim() != s.MatterClaim() {
		s.voidConfirmations()
	}
	if ruleChanged, votesChanged := correction.Changed(s); ruleChanged || votesChanged {
		s.Rewrites = append(slices.Clip(s.Rewrites), *correction)
	}
}

// Changed reports whether the correction r changed the decision's voting rule, and whether it changed the votes. It
// compares the state before the correction (r.Was) with the state after it (next). The rule is part of the Charter.
func (r *Rewrite) Changed(next *State) (ruleChanged, votesChanged bool) {
	return !givesSameInfluence(r.Was.Charter, next.Charter), !r.Was.sameVotes(next)
}

// givesSameInfluence compares only the voting rule, whether managers may overrule the decision's content, and whether
// they promised to accept the result.
func givesSameInfluence(a, b *eventv1.Charter) bool {
	const reviewsContent = eventv1.Ratification_RATIFICATION_MERIT
	managersCanOverrule := func(c *eventv1.Charter) bool { return c.GetRatification() == reviewsContent }
	resultIsPreaccepted := func(c *eventv1.Charter) bool { return c.GetPrecommittedBy() != "" }
	return managersCanOverrule(a) == managersCanOverrule(b) && resultIsPreaccepted(a) == resultIsPreaccepted(b) &&
		a.GetOnlyAdvises() == b.GetOnlyAdvises() && proto.Equal(a.GetRule(), b.GetRule())
}

func (s *State) sameVotes(other *State) bool {
	sameBallots := maps.EqualFunc(s.Ballots, other.Ballots, Ballot.Same)
	sameConsensus := s.DeclaredConsensus() == other.DeclaredConsensus()
	return sameBallots && sameConsensus && proto.Equal(s.ReportedTotals(), other.ReportedTotals())
}

// SettledCharter returns the terms of the vote (the charter) from before a correction that replaced the voting rule too
// late. If there was no such correction, it returns nil and false. s.Rewrites is the history of corrections.
//
// For a live vote, any correction after the close is too late, even if the vote had no rule. An imported vote can get
// its first rule at any time, and that rule can then be corrected during a grace period (SettledAfter).
func (s *State) SettledCharter() (charter *eventv1.Charter, late bool) {
	var firstRuleAt time.Time
	for _, correction := range s.Rewrites {
		oldCharter := correction.Was.Charter
		hadRule := oldCharter.GetRule() != nil
		if hadRule && firstRuleAt.IsZero() {
			firstRuleAt = correction.Was.RuleRecordedAt
		}

		ruleWasFinal := hadRule && correction.At.Sub(firstRuleAt) > SettledAfter
		tooLateToChangeRule := s.heldInTavolo || ruleWasFinal // a live vote allows no such period
		if tooLateToChangeRule && !givesSameInfluence(oldCharter, s.Charter) {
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
	recounted.Rewrites = nil
	recounted.Charter = cmp.Or(proto.CloneOf(s.Charter), &eventv1.Charter{})
	recounted.Charter.Rule, recounted.Charter.Ratification = rule, charter.GetRatification()
	recounted.Charter.PrecommittedBy = charter.GetPrecommittedBy()
	recounted.Charter.OnlyAdvises = charter.GetOnlyAdvises()
	recounted.updateOpeningQuorum()

	isSecret := s.ReportedTotals() != nil || s.hasSecretBallotBox()
	if isSecret && hasOptions { // the ballots of a secret choice among options are not available for a recount
		return recounted
	}

	recounted.setResult(recounted.outcome(recounted.StatedOutcome))
	return recounted
}

func (s *State) setResult(r Result) {
	s.Outcome, s.OutcomeReason, s.Tally = r.Outcome, r.Reason, s.withUnknownAbstentions(r.Tally.message())
	if WithoutVote(s.Charter.GetRule()) {
		s.Tally = nil
	}
}
