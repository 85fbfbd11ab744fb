// Package multichoice counts decisions among several options: "which of these three days?" (docs/rules/choices.md).
//
// A vote on a proposal has the choices yes and no. Here each ballot has two to twenty options, and always also none
// of these. If none of these wins, or is level with the best option, nothing is adopted. A tie is reported as a tie;
// the charter says what follows. All counts use integers and fractions, and all functions are pure.
//
//	count.go     one, approval, dots
//	ranked.go    ranked votes for one place: Schulze
//	transfer.go  ranked votes for several places, and for one place if the rule requires a run-off
//	power.go     before a vote: how often some voters can change the result
//	change.go    whether they can change it at all, and whether they could have changed a recorded vote
package multichoice

import (
	"slices"
	"strconv"

	"tavolo/pkg/domain/decider"
)

// Method is the way in which voters mark their ballots.
type Method int

// The voting methods, by what a voter marks on the ballot.
const (
	One      Method = iota + 1 // single choice: the voter picks one option
	Approval                   // all options that are acceptable
	Dots                       // a number of dots, distributed over the options
	Ranked                     // the voter ranks the options in order of preference
)

// The limits on the number of options. Twenty options already fill three screens of a phone.
const (
	// Most is the maximum number of options that a decision may offer to its voters.
	Most = 20
	// Fewest is the minimum number of options that a decision must offer to its voters.
	Fewest = 2
)

// Fraction is a required share, read as "Num out of Of", such as 2 out of 3. If Of is 0, there is no requirement.
type Fraction struct{ Num, Of int64 }

// Rule says how ballots are counted.
type Rule struct {
	Method Method
	// Options is the number of options, not counting "none of these".
	Options int
	// Places is how many options can win. 0 means 1.
	Places int
	// Dots is the number of dots (points) that a voter can distribute. DotsOnOne is the most that one option may get
	// from a voter.
	Dots, DotsOnOne int
	// RunOff selects instant run-off for a ranked vote with a single winner: each round removes the weakest option. If
	// RunOff is false, the options are compared in pairs (the Schulze method).
	RunOff bool
	// MinSupport is the share of the ballots cast that must support a winner.
	MinSupport Fraction
	// Consent lists the constituencies (stakeholder groups) whose consent is required. To win, an option needs the
	// approval of at least half of the ballots in each of them. Consent is allowed only with the method Approval.
	Consent []string
}

// Ballot is a filled-in ballot. Identical ballots may be combined into a single Ballot by adding their weights.
type Ballot struct {
	// Marks has one number for each option. For One and Approval, 1 means that the option is chosen. For Dots, it is
	// the number of dots on the option. For Ranked, it is the option's rank, 1 being the best; options may share a
	// rank, and ranks may be skipped. 0 means not chosen, or ranked below all others. If all marks are 0, the ballot is
	// a vote for "none of these".
	Marks []int
	// None is the rank that a ranked ballot gives to "none of these". 1 is best; 0 means below all ranked options.
	None   int
	Weight int64
	// Side is the code of the stakeholder group (constituency) that the voter represents, such as "family".
	Side string
}

// Result is the result of a count.
type Result struct {
	// Winners are the zero-based indexes of the options that have certainly won a place, in ascending order.
	Winners []int
	// Order has the winners in the order in which they won their places. It is nil if the count gives no such order.
	Order []int
	// Tied has the indexes of the options that may or may not win, because of a tie. If there are any, the vote has not
	// reached a decision.
	Tied []int
	// Scores has the weighted votes, approvals or dots of each option. A ranked vote has no scores.
	Scores []int64
	// NoneScore is the score of the choice "none of these".
	NoneScore int64
	// Cast is the weight of all ballots.
	Cast int64
	// Beats[i][j] is the weight of the ballots that prefer option i to option j. The last index stands for "none of
	// these". It is set only for a ranked vote that is counted by the Schulze method.
	Beats [][]int64
	// Rounds has the votes in each round of a run-off or single transferable vote. If a tie made the count explore
	// several branches, these are the rounds of the first branch.
	Rounds []Round
}

// Adopted reports whether an option was chosen and no tie is left.
func (r *Result) Adopted() bool { return len(r.Winners) > 0 && len(r.Tied) == 0 }

// Elected returns the winners in the order in which they won their places, or in ascending order if the count gives no
// such order.
func (r *Result) Elected() []int {
	if len(r.Order) == len(r.Winners) {
		return r.Order
	}
	return r.Winners
}

// Figure returns the number to display beside an option in the result. The index after the last option stands for "none
// of these". The number depends on the method:
//   - normally, the option's votes, approvals or dots;
//   - in a Schulze count, the number of options that it beats head to head;
//   - in a count with rounds, its votes in the last round that it reached, rounded down.
func (r *Result) Figure(option int) (votes uint64) {
	switch {
	case r.Scores != nil && option == len(r.Scores):
		return uint64(r.NoneScore)
	case r.Scores != nil:
		return uint64(r.Scores[option])
	case r.Beats != nil:
		for other := range r.Beats {
			if r.Beats[option][other] > r.Beats[other][option] {
				votes++
			}
		}
		return votes
	}

	for _, round := range slices.Backward(r.Rounds) {
		if v := round[option]; v != nil {
			value, _ := v.Float64()
			return uint64(value)
		}
	}

	return 0
}

func (r *Result) sameOutcome(other *Result) bool {
	return slices.Equal(r.Winners, other.Winners) && slices.Equal(r.Tied, other.Tied)
}

func itoa(n int) string { return strconv.Itoa(n) }

func (r Rule) places() int { return max(1, r.Places) }

// Validate returns an error if the rule is inconsistent or out of range. The error's code starts with "options/".
func (r Rule) Validate() error {
	invalidDots := r.Dots < 1 || r.DotsOnOne < 1 || r.DotsOnOne > r.Dots
	invalidSupport := r.MinSupport.Num < 0 || r.MinSupport.Of < 0 || r.MinSupport.Num > r.MinSupport.Of
	switch {
	case r.Options < Fewest || r.Options > Most:
		return decider.Refuse("options/how-many", "fewest", itoa(Fewest), "most", itoa(Most), "found", itoa(r.Options))
	case r.Method < One || r.Method > Ranked:
		return decider.Refuse("options/no-method")
	case r.places() > r.Options || r.Places < 0:
		return decider.Refuse("options/places", "options", itoa(r.Options), "places", itoa(r.Places))
	case r.Method == Dots && invalidDots:
		return decider.Refuse("options/dots", "dots", itoa(r.Dots), "on_one", itoa(r.DotsOnOne))
	case r.MinSupport.Of != 0 && invalidSupport: // a denominator of 0 means no minimum
		return decider.Refuse("options/support")
	case len(r.Consent) > 0 && r.Method != Approval: // only approval votes can require a group's consent
		return decider.Refuse("options/consent-by-approval")
	}

	return nil
}

// Check returns a refusal with a code options/ballot-… if the rule does not allow the ballot.
func (r Rule) Check(b Ballot) error {
	if len(b.Marks) != r.Options {
		return decider.Refuse("options/ballot-length", "options", itoa(r.Options), "found", itoa(len(b.Marks)))
	}

	markedOptions, markTotal := 0, 0
	for _, mark := range b.Marks {
		if mark < 0 || mark > r.maxMark() {
			return decider.Refuse("options/ballot-mark", "found", itoa(mark), "most", itoa(r.maxMark()))
		}
		if mark > 0 {
			markedOptions++
		}
		markTotal += mark
	}

	switch {
	case r.Method == One && markedOptions > 1:
		return decider.Refuse("options/ballot-one")
	case r.Method == Dots && markTotal > r.Dots:
		return decider.Refuse("options/ballot-dots", "dots", itoa(r.Dots), "found", itoa(markTotal))
	case b.None < 0, b.None > r.Options+1, b.None > 0 && r.Method != Ranked:
		return decider.Refuse("options/ballot-mark", "found", itoa(b.None), "most", itoa(r.maxMark()))
	}

	return nil
}

func (r Rule) maxMark() int {
	switch r.Method {
	case Dots:
		return r.DotsOnOne
	case Ranked:
		return r.Options + 1 // the last rank; "none of these" is ranked too
	default:
		return 1
	}
}

// Count returns the result of a vote. The rule must have passed Validate, and every ballot must have passed Check.
func Count(r Rule, ballots []Ballot) *Result {
	result, rounds := r.count(ballots)
	for _, round := range rounds {
		result.Rounds = append(result.Rounds, round.fractions())
	}

	return result
}

// outcome is like Count, but leaves Result.Rounds empty, because converting the rounds to fractions takes longer than
// the count itself.
func (r Rule) outcome(ballots []Ballot) *Result {
	result, _ := r.count(ballots)
	return result
}

func (r Rule) count(ballots []Ballot) (result *Result, rounds []roundTotals) {
	result = &Result{}
	for _, b := range ballots {
		result.Cast += b.Weight
	}

	switch {
	case result.Cast == 0:
		if r.Method != Ranked {
			result.Scores = make([]int64, r.Options)
		}
	case r.Method != Ranked:
		r.countScores(ballots, result)
	case r.places() == 1 && !r.RunOff: // a single winner, found by pairwise comparison
		r.countSchulze(ballots, result)
	default:
		rounds = r.countInRounds(ballots, result)
	}

	return result, rounds
}

func (r Rule) hasMinSupport(support, cast int64) bool {
	return r.MinSupport.Of == 0 || support*r.MinSupport.Of >= cast*r.MinSupport.Num
}
