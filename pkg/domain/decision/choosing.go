package decision

import (
	"cmp"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/multichoice"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles decisions among several options (docs/rules/choices.md). The options are fixed together with the
// charter. A ballot has a selection of options instead of a yes/no choice, and the rules about voters and deadlines are
// unchanged. Package multichoice counts the selections.

// NoneOfThese is the id of the implicit option "none of these", which voters can select in every choice among options.
const NoneOfThese = "none"

// Option is one alternative that voters can choose.
type Option struct {
	ID    string
	Title decider.Words
}

// AmongOptions reports whether m is a method for a multi-option vote, such as ranking, rather than for a yes/no vote.
func AmongOptions(m eventv1.Method) bool { return optionMethods[m] != 0 }

// optionMethods maps each voting method that chooses among options to its equivalent in package multichoice.
var optionMethods = map[eventv1.Method]multichoice.Method{
	eventv1.Method_METHOD_ONE:      multichoice.One,
	eventv1.Method_METHOD_APPROVAL: multichoice.Approval,
	eventv1.Method_METHOD_DOTS:     multichoice.Dots,
	eventv1.Method_METHOD_RANKED:   multichoice.Ranked,
}

// OptionsRule converts the rule of a multi-option vote to the type that package multichoice uses for counting. If r is nil,
// as in imported minutes without a rule, it assumes approval voting.
func OptionsRule(r *eventv1.Rule, optionCount int) multichoice.Rule {
	rule := multichoice.Rule{
		Method:    cmp.Or(optionMethods[r.GetMethod()], multichoice.Approval),
		Options:   optionCount,
		Places:    int(r.GetPlaces()),
		Dots:      int(r.GetDots()),
		DotsOnOne: int(r.GetMost()),
		RunOff:    r.GetCounting() == eventv1.Counting_COUNTING_IRV,
		Consent:   r.GetRequires(),
	}
	if f := r.GetMinSupport(); f != nil {
		rule.MinSupport = multichoice.Fraction{Num: int64(f.Numerator), Of: int64(f.Denominator)}
	}

	return rule
}

// checkOptions also stores the number of options in c.Rule.
func checkOptions(c *eventv1.Charter, offered []*commandv1.Option, imported bool) error {
	rule := c.GetRule()
	if len(offered) == 0 {
		if AmongOptions(rule.GetMethod()) {
			return decider.Refuse("decision/options-missing")
		}
		return nil
	}

	usedIDs := map[string]bool{"": true, NoneOfThese: true}
	for _, option := range offered {
		if usedIDs[option.Id] {
			return decider.Refuse("decision/option-id", "option", option.Id)
		}
		if option.Title == nil {
			return decider.Refuse("decision/option-without-title", "option", option.Id)
		}
		usedIDs[option.Id] = true
	}

	isSecretWithoutBallotBox := c.GetSecret() && !requiresSecretBallotBox(c)
	switch {
	case rule != nil && !AmongOptions(rule.Method):
		return decider.Refuse("decision/options-need-their-method")
	case isSecretWithoutBallotBox && !imported: // a live vote needs Tavolo's ballot box to keep selections secret
		return decider.Refuse("decision/options-in-the-open")
	case rule != nil:
		rule.Options = uint32(len(offered))
	}

	return OptionsRule(rule, len(offered)).Validate()
}

func checkOptionRule(r *eventv1.Rule) error {
	hasCountingMethod := r.Counting != eventv1.Counting_COUNTING_UNSPECIFIED
	if !AmongOptions(r.Method) {
		hasOptionLimits := r.Options+r.Dots+r.Most+r.Places > 0
		hasSupportRequirement := len(r.Requires) > 0 || r.MinSupport != nil
		hasOptionSetting := hasOptionLimits || hasSupportRequirement || hasCountingMethod
		if hasOptionSetting || r.Tie == eventv1.Tie_TIE_RUNOFF {
			return decider.Refuse("decision/only-among-options")
		}
		return nil
	}

	hasThresholdSetting := r.Threshold != nil || r.Base != eventv1.Base_BASE_UNSPECIFIED ||
		len(r.Constituencies) > 0 || r.MinMembersFor > 0
	givesIndividualsPowers := len(r.Veto) > 0 || len(r.RequiresFor) > 0 || r.Chair != "" || r.Holder != ""
	hasYesNoTieBreak := r.Tie == eventv1.Tie_TIE_CHAIR || r.Tie == eventv1.Tie_TIE_STATUS_QUO
	if hasThresholdSetting || givesIndividualsPowers || hasYesNoTieBreak {
		return decider.Refuse("decision/not-among-options")
	}

	// Only a ranked vote has a counting method, and only STV (single transferable vote) can elect several winners.
	supportsWinnerCount := r.Counting == eventv1.Counting_COUNTING_STV || r.Places <= 1
	allowsCountingMethod := r.Method == eventv1.Method_METHOD_RANKED && supportsWinnerCount
	if hasCountingMethod && !allowsCountingMethod {
		return decider.Refuse("decision/counting")
	}

	return nil
}

// checkOptionVoters validates the electorate of a choice among options. No elector may have a veto or a right to
// object, because such a vote has no ballot against. Each constituency whose approval the rule requires must have a
// voter.
func checkOptionVoters(r *eventv1.Rule, electors []*eventv1.Elector) error {
	poll := NewPoll(r, electors)
	for _, e := range electors {
		if e.Standing == eventv1.Standing_STANDING_VETO || e.Standing == eventv1.Standing_STANDING_CONSENT {
			return decider.Refuse("decision/no-objection-among-options", "participant", e.Participant)
		}
	}

	for _, code := range r.Requires {
		if poll.countVoters(code) == 0 {
			return decider.Refuse("decision/constituency-without-voters", "constituency", code)
		}
	}

	return nil
}

// checkSelection validates the options marked on a ballot and returns them in normalized form: in the order of the
// options and, in a ranked vote, with consecutive ranks.
func (s *State) checkSelection(selection *eventv1.Selection) (*eventv1.Selection, error) {
	if len(s.Options) == 0 {
		return nil, decider.Refuse("decision/nothing-to-select")
	}

	markValueByOption := map[string]uint32{}
	for _, mark := range selection.GetMarks() {
		if mark.Option != NoneOfThese && s.optionIndex(mark.Option) < 0 {
			return nil, decider.Refuse("decision/option-unknown", "option", mark.Option)
		}
		const maxRank = multichoice.Most + 1 // the maximum number of options, plus NoneOfThese
		isInRange := 1 <= mark.Number && mark.Number <= maxRank
		if _, isRepeated := markValueByOption[mark.Option]; isRepeated || !isInRange {
			return nil, decider.Refuse("decision/mark", "option", mark.Option)
		}
		markValueByOption[mark.Option] = mark.Number
	}

	rule := OptionsRule(s.Charter.GetRule(), len(s.Options))
	noneOfTheseNumber := markValueByOption[NoneOfThese]
	switch {
	case len(markValueByOption) == 0:
		return nil, decider.Refuse("decision/nothing-selected")
	case rule.Method == multichoice.Ranked:
		// Close the gaps between ranks: 1, 3, 3 becomes 1, 2, 2.
		ranks := slices.Compact(slices.Sorted(maps.Values(markValueByOption)))
		for id, rank := range markValueByOption {
			markValueByOption[id] = uint32(slices.Index(ranks, rank) + 1)
		}
	// Outside a ranking, NoneOfThese must be a single tick and the only mark.
	case noneOfTheseNumber > 1, noneOfTheseNumber == 1 && len(markValueByOption) > 1:
		return nil, decider.Refuse("decision/none-and-another")
	}

	normalized := &eventv1.Selection{}
	for _, id := range append(s.OptionIDs(), NoneOfThese) {
		if markValueByOption[id] > 0 {
			normalized.Marks = append(normalized.Marks, &eventv1.Mark{Option: id, Number: markValueByOption[id]})
		}
	}

	return normalized, rule.Check(s.countableBallot(normalized, rule.Method))
}

func (s *State) countableBallot(selection *eventv1.Selection, method multichoice.Method) multichoice.Ballot {
	ballot := multichoice.Ballot{Marks: make([]int, len(s.Options)), Weight: 1}
	for _, mark := range selection.GetMarks() {
		if i := s.optionIndex(mark.Option); i >= 0 {
			ballot.Marks[i] = int(mark.Number)
		} else if method == multichoice.Ranked {
			ballot.None = int(mark.Number)
		}
	}

	return ballot
}

func (s *State) optionIndex(id string) int {
	return slices.IndexFunc(s.Options, func(o Option) bool { return o.ID == id })
}

// OptionIDs lists the option ids in order, without NoneOfThese.
func (s *State) OptionIDs() []string {
	ids := make([]string, len(s.Options))
	for i, o := range s.Options {
		ids[i] = o.ID
	}
	return ids
}

// OptionBallots returns the rule and the cast ballots of a choice among options, in the form that package multichoice
// counts. ballots[i] was cast by p.Voters[voterIndexes[i]].
func (s *State) OptionBallots(p *Poll) (rule multichoice.Rule, ballots []multichoice.Ballot, voterIndexes []int) {
	rule = OptionsRule(s.Charter.GetRule(), len(s.Options))
	for i, voter := range p.Voters {
		if castBallot, hasBallot := s.Ballots[voter.Participant]; hasBallot {
			ballot := s.countableBallot(castBallot.Selection, rule.Method)
			ballot.Weight, ballot.Side = int64(voter.Weight), voter.CountsFor
			ballots = append(ballots, ballot)
			voterIndexes = append(voterIndexes, i)
		}
	}

	return rule, ballots, voterIndexes
}

// OptionResult returns the scores and winners of a multi-option vote. It returns nil for a yes/no question. For a
// secret vote it returns the stored result, because the ballots are not available.
func (s *State) OptionResult() *multichoice.Result {
	if len(s.Options) == 0 || s.secretOptionResult != nil {
		return s.secretOptionResult
	}
	rule, ballots, _ := s.OptionBallots(s.Poll())
	return multichoice.Count(rule, ballots)
}

// AdviceResult counts the non-binding advice on a choice among options as if it were a vote, with one ballot per
// adviser. It includes only the advisers for whom isIncluded returns true.
func (s *State) AdviceResult(isIncluded func(participant string) bool) *multichoice.Result {
	rule := OptionsRule(s.Charter.GetRule(), len(s.Options))
	rule.Consent = nil // Consent lists the stakeholder groups that must approve a winner; advice needs no approval
	var ballots []multichoice.Ballot
	for _, e := range s.Electors {
		advice, gaveAdvice := s.Advice[e.Participant]
		if gaveAdvice && advice.Selection != nil && isIncluded(e.Participant) {
			ballots = append(ballots, s.countableBallot(advice.Selection, rule.Method))
		}
	}

	return multichoice.Count(rule, ballots)
}

// OptionIDsAt returns the ids of the options at the given indexes in s.Options.
func (s *State) OptionIDsAt(indexes []int) []string {
	var ids []string
	for _, i := range indexes {
		ids = append(ids, s.Options[i].ID)
	}
	return ids
}

// optionOutcome computes the outcome of a multi-option vote, and stores the winning and tied options in Result.Among.
// If imported minutes give no rule, an option is adopted only if it was chosen unanimously.
func (s *State) optionOutcome(p *Poll) Result {
	result := Result{Outcome: eventv1.Outcome_OUTCOME_NO_DECISION, Among: &Among{}}
	scoring := s.OptionResult()
	rule := s.Charter.GetRule()
	switch {
	case rule == nil:
		result.Reason = eventv1.OutcomeReason_OUTCOME_REASON_NO_RULE
		if hasUnanimousWinner(scoring) && s.isImported {
			result.Outcome, result.Reason = eventv1.Outcome_OUTCOME_ADOPTED, eventv1.OutcomeReason_OUTCOME_REASON_UNSPECIFIED
			result.Among.Winners = s.OptionIDsAt(scoring.Winners)
		}
	case !p.quorate:
		result.Reason = eventv1.OutcomeReason_OUTCOME_REASON_NO_QUORUM
	case scoring.Cast == 0:
		result.Reason = eventv1.OutcomeReason_OUTCOME_REASON_NOT_ANSWERED
	case len(scoring.Tied) > 0:
		result.Reason = eventv1.OutcomeReason_OUTCOME_REASON_TIE_DEFERRED
		result.Among.Tied = s.OptionIDsAt(scoring.Tied)
		// If a random draw will break the tie of a secret vote, record the options that won outright. The draw picks
		// only the missing winners, and cannot recount secret ballots to find the others.
		if s.hasSecretBallotBox() && rule.Tie == eventv1.Tie_TIE_LOT {
			result.Among.Winners = s.OptionIDsAt(scoring.Winners)
		}
	case scoring.Adopted():
		result.Outcome = eventv1.Outcome_OUTCOME_ADOPTED
		result.Among.Winners = s.OptionIDsAt(scoring.Elected())
	default:
		result.Outcome = eventv1.Outcome_OUTCOME_REJECTED
	}

	return result
}

func hasUnanimousWinner(count *multichoice.Result) bool {
	if !count.Adopted() || len(count.Winners) != 1 {
		return false
	}

	var totalScore int64
	for _, score := range count.Scores {
		totalScore += score
	}

	winnerScore := count.Scores[count.Winners[0]]
	return winnerScore == count.Cast && totalScore == count.Cast
}

// Same reports whether two ballots have the same choice and selection.
func (b Ballot) Same(other Ballot) bool {
	return b.Choice == other.Choice && proto.Equal(b.Selection, other.Selection)
}
