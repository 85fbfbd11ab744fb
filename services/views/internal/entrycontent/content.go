// Package entrycontent builds what a feed entry says about an outcome. An entry must not reveal anything about a person,
// nor any figure about a few people, even in combination with other entries or the public page. Once readers have an
// entry, it cannot be taken back.
package entrycontent

import (
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/formats/feed"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/views/internal/present"
)

// Outcome is a decision with its agenda item and its meeting, all without hidden sides.
type Outcome struct {
	Vote    *decision.State
	Item    *item.State
	Meeting *session.State
	// At is the time with which deadlines are compared.
	At time.Time
	// WithFigures is only for the first entry about a decision, because comparing the counts of two entries could reveal
	// someone's ballot.
	WithFigures bool

	computedRoles []role.Judgement // nil until addRoles runs
}

// Fill adds the outcome to an entry. It adds nothing for a decision that has no outcome.
func (o *Outcome) Fill(entry *feedv1.Entry, decrypt present.Decrypt) {
	o.addTexts(entry, decrypt)

	switch o.Vote.Phase {
	case decision.Closed:
		o.addResult(entry)
		o.addRoles(entry)
	case decision.Asked: // the room was not asked, so there is no rule, role or figure
		entry.ClosedAt = present.Time(o.Vote.ClosedAt)
		entry.Proof = append(entry.Proof, o.Vote.ClosedSeq)
		o.addFollowUps(entry)
	}
}

// ShowsText reports whether an entry about the decision has a text that matches.
func ShowsText(vote *decision.State, matches func(decider.Words) bool) bool {
	outcome := Outcome{Vote: vote}
	withMatches, withoutTexts := &feedv1.Entry{}, &feedv1.Entry{}
	outcome.addTexts(withoutTexts, func(decider.Words) string { return "" })
	outcome.addTexts(withMatches, func(text decider.Words) string {
		if matches(text) {
			return "match"
		}
		return ""
	})
	return !proto.Equal(withMatches, withoutTexts)
}

func (o *Outcome) addTexts(entry *feedv1.Entry, decrypt present.Decrypt) {
	if o.Vote.Phase != decision.Closed && o.Vote.Phase != decision.Asked {
		return
	}

	entry.Summary = present.Summary(o.Vote, o.At, decrypt)
	entry.Question = decrypt(o.Vote.Question)
	for _, option := range present.Options(o.Vote, decrypt) {
		if option.Place > 0 {
			entry.Chosen = append(entry.Chosen, option.Title)
		}
	}
}

func (o *Outcome) addResult(entry *feedv1.Entry) {
	vote := o.Vote
	entry.OutcomeReason, entry.Undecided = vote.OutcomeReason, vote.NoDecisionReason()
	entry.ClosedAt, entry.Contested = present.Time(vote.ClosedAt), vote.Disputed

	if entry.Rule = o.publishedRule(); entry.Rule != nil {
		o.addRuleNotes(entry.Rule)
		entry.RuleInWords = feed.RuleInWords(entry.Rule)
	}

	// Proof lists the log sequences of the commits that the entry is based on. 0 means that a step did not happen.
	for _, seq := range []uint64{vote.PosedSeq, vote.CharterSeq, vote.OpenedSeq, vote.ClosedSeq, vote.DisputedSeq} {
		if seq > 0 {
			entry.Proof = append(entry.Proof, seq)
		}
	}

	o.addFollowUps(entry)
}

func (o *Outcome) addFollowUps(entry *feedv1.Entry) {
	for _, followUp := range decision.StandingActs(o.Vote) {
		isPostponedVote := followUp.Kind == eventv1.ActKind_ACT_KIND_DEFERRED && !followUp.Late
		isPublishedKind := ActKind(followUp.ActRecorded) != feedv1.EntryKind_ENTRY_KIND_UNSPECIFIED
		if isPostponedVote || !isPublishedKind {
			continue
		}

		entry.Proof = append(entry.Proof, followUp.Seq)
		entry.Became = append(entry.Became, &feedv1.Became{
			Kind: followUp.Kind, At: timestamppb.New(followUp.At), Due: followUp.Due, ByElectorate: followUp.ByElectorate,
			SameAsOutcome: followUp.SameAsOutcome, InPart: followUp.InPart,
		})
	}
}

// addRoles adds the roles by standing, and the figures.
func (o *Outcome) addRoles(entry *feedv1.Entry) {
	if o.WithFigures {
		entry.Figures = publishableFigures(o.Vote)
		entry.Summary.Tally = entry.Figures.GetTally()
	}

	if o.computedRoles == nil {
		decided := role.NewCase(o.Vote, o.Item, o.Meeting, o.At)
		decided.OnlyRoles = true
		o.computedRoles = role.JudgeWhere(decided, role.IsByStanding)
	}

	entry.RoleRules = role.Version
	for _, computed := range o.computedRoles {
		entry.Roles = append(entry.Roles, &feedv1.GroupRole{
			Who: computed.Who, Role: string(computed.Role), Rule: uint32(computed.Rule), Reason: string(computed.Reason),
			RoleAtDecision: string(computed.RoleAtDecision), Flags: computed.Flags,
		})
	}
}

// publishedRule returns the decision's voting rule for publication, or nil if it has none. It says nothing about a
// person whom the rule names, such as the chair, because members know who that is.
func (o *Outcome) publishedRule() *feedv1.DecisionRule {
	charter, rule := o.Vote.Charter, o.Vote.Charter.GetRule()
	if rule == nil {
		return nil
	}

	return &feedv1.DecisionRule{
		Method: rule.Method, Threshold: rule.Threshold, Base: rule.Base, Tie: rule.Tie, Quorum: rule.Quorum,
		Constituencies: rule.Constituencies, MinMembersFor: rule.MinMembersFor,
		Call:   rule.Call, // 2 if the vote is a second attempt, with a lower quorum
		Secret: charter.Secret, Ratification: charter.Ratification, Precommitted: charter.PrecommittedBy != "",
		RolePromised: charter.RolePromised, RoleAsked: charter.RoleAsked,
		ByManagement: rule.ByManagement, OnlyAdvises: charter.OnlyAdvises,
	}
}
