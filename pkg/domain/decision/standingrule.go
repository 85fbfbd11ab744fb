package decision

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A decision without a rule of its own uses its group's standing rule (default voting rule). Normally the standing rule
// becomes part of the charter when voting opens, and is frozen with it. It can be applied after the close only to
// imported minutes, whose meetings took place before the group could record a rule. A live vote that opened without a
// rule never gets one, because a rule must not be chosen after the ballots are known.
//
// The standing rule is not applied if the electorate could never meet it, or if no voters are known. A live vote whose
// electorate is built from the attendance then refuses to open.

// StandingRule is a group's default voting rule, which applies to decisions that have no rule of their own.
type StandingRule struct {
	Rule *eventv1.Rule
	// Since is when the rule took effect. It is zero if the rule has always applied.
	Since time.Time
	// LastWord says who usually decides in the end.
	LastWord eventv1.LastWord
}

// VotingRule returns the rule under which a group with this standing rule votes. A group that talks until it agrees
// votes by simple majority.
func VotingRule(standing *eventv1.Rule) *eventv1.Rule {
	if standing.GetMethod() != eventv1.Method_METHOD_AGREEMENT {
		return standing
	}

	voting := simpleMajority()
	voting.Quorum, voting.SecondCall = standing.Quorum, standing.SecondCall
	return voting
}

func (r *StandingRule) forVotes() *StandingRule {
	if r == nil {
		return nil
	}

	voting := *r
	voting.Rule = VotingRule(r.Rule)
	return &voting
}

// usualElectorate includes the absent members if the rule has a quorum, which refers to all of them.
func usualElectorate(usual *eventv1.Rule) *eventv1.Electorate {
	if usual.GetQuorum() != nil {
		return &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_GROUP}
	}
	return &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE}
}

// usualRuleForMinutes returns the standing rule for an imported decision with the stated outcome. It is an agreement
// only if the minutes show no sign of a vote or an objection, and the last word is known.
func (s *State) usualRuleForMinutes(stated eventv1.Outcome, room Room) *StandingRule {
	usual := room.defaultRuleAt(s.OpenedAt)
	isObjection := func(a Act) bool { return IsObjection(a.Kind) }
	switch {
	case usual == nil:
		return nil
	case len(s.Ballots) > 0, s.ReportedTotals() != nil, s.WrittenCharter().GetSecret(),
		slices.ContainsFunc(s.Acts, isObjection),
		!s.hasDeclaredConsensus() && stated != eventv1.Outcome_OUTCOME_ADOPTED,
		usual.LastWord == eventv1.LastWord_LAST_WORD_DEPENDS && !s.statesLastWord():
		return usual.forVotes()
	}
	return usual
}

// usualAgreementEvent returns the event that makes an imported decision an agreement as it closes, or nil. At the
// opening it is not yet known that no ballots follow.
func (s *State) usualAgreementEvent(stated eventv1.Outcome, room Room) *eventv1.StandingRuleApplied {
	if !s.isImported || s.heldInTavolo || s.Phase != Open {
		return nil
	}

	// A rule that the electorate cannot meet is not applied.
	event, _ := s.newDefaultRuleEvent(s.usualRuleForMinutes(stated, room), s.withUnnamedVoters(s.Electors), room.Chair)
	if event.GetRule().GetMethod() != eventv1.Method_METHOD_AGREEMENT {
		return nil
	}
	return event
}

// CheckStandingRule returns an error if a rule cannot be a group's default ("standing") voting rule, because it is
// inconsistent or has settings that belong to a single vote. The rule may leave ties to the chair without naming one.
func CheckStandingRule(r *eventv1.Rule) error {
	if r == nil {
		return nil
	}
	if AmongOptions(r.Method) {
		return decider.Refuse("decision/options-missing")
	}
	if r.Method == eventv1.Method_METHOD_ELSEWHERE {
		return decider.Refuse("decision/not-a-vote")
	}
	if r.Call != 0 {
		return decider.Refuse("decision/no-second-call")
	}
	if r.Tie == eventv1.Tie_TIE_LOT {
		return decider.Refuse("decision/lot-in-usual-rule") // drawing lots in a tie needs a new seed for each vote
	}

	checkableRule := withVotingChair(r, "", nil) // no chair is known yet, so a chair's tie-break becomes a deferral
	return checkRule(checkableRule)
}

// withVotingChair returns a copy of the rule that names the meeting's chair as the tie-breaker, if the rule lets the
// chair break ties. If the chair is not a voter, a tie postpones the decision instead.
func withVotingChair(r *eventv1.Rule, chair string, electors []*eventv1.Elector) *eventv1.Rule {
	r = proto.CloneOf(r)
	if r.GetTie() != eventv1.Tie_TIE_CHAIR {
		return r
	}

	if isEligibleVoter(findElector(electors, chair)) {
		r.Chair = chair
	} else {
		r.Tie = eventv1.Tie_TIE_DEFER
	}
	return r
}

// newDefaultRuleEvent returns the event that applies the group's default ("standing") voting rule to the decision. It
// returns nil if the decision has its own rule or is a multi-option vote, or if the group has no default. It returns an
// error if the default rule does not suit this vote, for example because there are too few voters.
func (s *State) newDefaultRuleEvent(
	defaultRule *StandingRule, electors []*eventv1.Elector, chair string,
) (*eventv1.StandingRuleApplied, error) {
	originalTerms := s.WrittenCharter()
	if originalTerms.GetRule() != nil || defaultRule == nil || len(s.Options) > 0 {
		return nil, nil
	}

	charter := cmp.Or(proto.CloneOf(originalTerms), &eventv1.Charter{})
	charter.Rule = withVotingChair(defaultRule.Rule, chair, electors)
	err := cmp.Or(checkSecret(charter), checkRuleAchievable(charter.Rule, electors),
		checkSecretElectors(charter, electors))
	if err != nil {
		return nil, err
	}

	event := &eventv1.StandingRuleApplied{Rule: charter.Rule}
	if !s.statesLastWord() {
		event.LastWord = defaultRule.LastWord
	}
	if !defaultRule.Since.IsZero() {
		event.Since = timestamppb.New(defaultRule.Since)
	}

	return event, nil
}

// DefaultRuleEvent returns the event that applies the group's default voting rule retroactively to a closed, imported
// decision. It uses the default rule that was in force on the day of the vote. It returns nil if the decision has its
// own rule or nothing would change.
func (s *State) DefaultRuleEvent(room Room) *eventv1.StandingRuleApplied {
	if !s.isImported || s.Phase != Closed || s.WrittenCharter().GetRule() != nil {
		return nil
	}

	defaultRule := s.usualRuleForMinutes(s.StatedOutcome, room)
	if s.heldInTavolo {
		defaultRule = defaultRule.forVotes()
	}

	event, _ := s.newDefaultRuleEvent(defaultRule, s.withUnnamedVoters(s.Electors), room.Chair)
	switch {
	case event == nil && s.Charter.GetRule() == nil:
		return nil
	case event == nil:
		return &eventv1.StandingRuleApplied{}
	case proto.Equal(event.Rule, s.Charter.GetRule()) && proto.Equal(event.Since, s.StandingSince) &&
		event.LastWord == s.standingLastWord:
		return nil
	}

	return event
}

func (r *Room) defaultRuleAt(at time.Time) *StandingRule {
	if r.StandingRule == nil {
		return nil
	}
	return r.StandingRule(at)
}

// foldStandingRule applies the group's default rule, or removes it if the event has no rule. A closed vote is
// recounted, and the change is recorded as a correction.
func (s *State) foldStandingRule(e *eventv1.StandingRuleApplied, f decider.Fact) {
	if s.Phase == Closed {
		s.pendingCorrection = s.beginCorrection(f)
		defer s.finishCorrection()
	}

	s.RuleRecordedAt, s.standingLastWord = f.RecordedAt, e.LastWord
	if e.Rule == nil {
		s.Charter, s.StandingSince = s.WrittenCharter(), nil
	} else {
		s.Charter = &eventv1.Charter{}
		proto.Merge(s.Charter, s.WrittenCharter())
		s.Charter.Rule, s.Charter.StandingRule = e.Rule, true
		setLastWord(s.Charter, e.LastWord)
		if e.AwaitsAnswer {
			CompleteLastWord(s.Charter)
		}
		s.StandingSince = e.Since
	}

	s.CharterSeq = f.Seq
	if s.Phase == Closed {
		s.ShortAtOpening = !s.pollAtOpening().hasEnoughPresent()
		s.setResult(s.outcome(s.StatedOutcome))
	}
}
