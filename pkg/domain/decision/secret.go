package decision

import (
	"bytes"
	"slices"
	"strconv"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/multichoice"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles secret votes that are held in Tavolo (docs/rules/secret.md). The encrypted ballots are stored in a
// ballot box outside the event log. At the close, the ballots are "drawn": decrypted and separated from their voters.
// This package counts them, and records only as much of the result as reveals no individual's vote.
//
//	WriteCharter (boxed) ──► OpenVoting (with a box) ──► CastSecretBallot (no event) ──► CloseVoting (drawn ballots)
//
// For slips of paper see slips.go, and for other totals that were counted elsewhere see reportedtally.go.

// FewestInSecret is the fewest voters that a secret vote may have. With fewer, the outcome could reveal their votes.
const FewestInSecret = 5

func (s *State) hasSecretBallotBox() bool { return s.Box != nil }

func requiresSecretBallotBox(c *eventv1.Charter) bool { return c.GetBoxed() }

// protectsVoters is false for a secret vote whose totals ReportTally records as they are.
func protectsVoters(c *eventv1.Charter) bool { return c.GetBoxed() || c.GetOnSlips() }

// checkBallotBoxRule returns an error if the rule of a secret vote would reveal how individuals voted. Unanimity,
// consent and a chair's casting vote are such rules.
func checkBallotBoxRule(c *eventv1.Charter) error {
	rule := c.GetRule()
	if !protectsVoters(c) || rule == nil {
		return nil
	}

	switch rule.Method {
	case eventv1.Method_METHOD_UNANIMITY, eventv1.Method_METHOD_CONSENT, eventv1.Method_METHOD_CONSENSUS:
		return decider.Refuse("decision/secret-needs-everyone")
	}

	if rule.Tie == eventv1.Tie_TIE_CHAIR {
		return decider.Refuse("decision/secret-needs-no-names")
	}

	return nil
}

// checkVotersStayAnonymous requires that all weights are 1, and that no threshold needs every vote. The electorate,
// and each constituency that is counted separately, must have at least FewestInSecret voters.
func checkVotersStayAnonymous(charter *eventv1.Charter, rule *eventv1.Rule, electors []*eventv1.Elector) error {
	if !protectsVoters(charter) {
		return nil
	}
	if rule == nil {
		return decider.Refuse("decision/secret-without-rule")
	}

	// The rule may be the group's default, which has not been checked yet.
	if err := checkBallotBoxRule(&eventv1.Charter{Rule: rule, Secret: true, Boxed: true}); err != nil {
		return err
	}
	if err := checkSlipsRule(charter, rule); err != nil {
		return err
	}

	poll := NewPoll(rule, electors)
	if len(poll.Voters) < FewestInSecret {
		return decider.Refuse("decision/secret-too-few",
			"there_are", strconv.Itoa(len(poll.Voters)), "needs", strconv.Itoa(FewestInSecret))
	}
	if slices.ContainsFunc(poll.Voters, func(v Voter) bool { return v.Weight != 1 }) {
		return decider.Refuse("decision/secret-weights")
	}

	for _, code := range rule.Requires {
		if voterCount := poll.countVoters(code); voterCount < FewestInSecret {
			return refuseSmallConstituency(code, voterCount)
		}
	}

	for _, threshold := range poll.thresholds {
		if threshold.constituencies != nil && threshold.voterCount < FewestInSecret {
			return refuseSmallConstituency(threshold.constituencies[0], threshold.voterCount)
		}
		if needsEveryVote := threshold.neededWeight(threshold.totalWeight) >= threshold.totalWeight; needsEveryVote {
			return decider.Refuse("decision/secret-needs-everyone")
		}
	}

	if int(rule.MinMembersFor) >= len(poll.Voters) {
		return decider.Refuse("decision/secret-needs-everyone")
	}

	return nil
}

func refuseSmallConstituency(code string, voters int) error {
	return decider.Refuse("decision/secret-small-side",
		"constituency", code, "there_are", strconv.Itoa(voters), "needs", strconv.Itoa(FewestInSecret))
}

// castSecretBallot emits no event, because the ballots service stores the ballot outside the event log. Only the voter
// or their proxy holder can cast the ballot; a facilitator cannot enter it for them.
func castSecretBallot(s *State, c *commandv1.CastSecretBallot, actor *eventv1.Actor, at *timestamppb.Timestamp) error {
	switch {
	case s.Phase != Open:
		return decider.Refuse("decision/not-open")
	case !s.hasSecretBallotBox():
		return decider.Refuse("decision/no-box")
	case s.isPastDeadline(at.AsTime()):
		return decider.Refuse("decision/too-late")
	case !isParticipantOrFacilitator(actor) || !s.mayCastFor(actor.GetParticipant(), c.Participant):
		return decider.Refuse("decision/not-your-ballot")
	}

	if err := s.checkIdentifiedBallot(c.Participant); err != nil {
		return err
	}

	selection := c.Selection
	if err := s.checkChoice(c.Participant, c.Choice, &selection); err != nil {
		return err
	}

	castsOwnBallot := actor.Participant == c.Participant
	return s.checkMayVote(c.Participant, castsOwnBallot)
}

// SecretBallot is a decrypted ballot of a secret vote, as read from the ballot box.
type SecretBallot struct {
	Participant string // the voter; AnonymizeBallots separates this id from the choice before the count
	Choice      eventv1.Choice
	Selection   *eventv1.Selection
	// InPerson is true if the voter cast the ballot, and false if their proxy holder did.
	InPerson bool
	// WithCode is true if the ballot was cast with a code on paper, under version 1.
	WithCode bool
	// Receipt is published at the close, so that the voter can check that the ballot was counted.
	Receipt []byte
	// Paper is the anonymous voting token that was sent in place of a voter id, or nil. If it is set, ignore
	// Participant.
	Paper *eventv1.BallotPaper
}

// NormalizeSelection returns the form in which a ballot's marked options are kept (stored). It validates and normalizes
// them. It returns nil for a nil selection.
func (s *State) NormalizeSelection(selection *eventv1.Selection) (*eventv1.Selection, error) {
	if selection == nil {
		return nil, nil
	}
	return s.checkSelection(selection)
}

// AnonymizeBallots prepares the ballots of a secret vote for counting, as if they were drawn from a box. It returns the
// ballots, the voters and the receipts as separately sorted lists, so that their entries cannot be matched up. It omits
// the ballots of people who are not entitled to vote, and those cast under a proxy that was later revoked.
func (s *State) AnonymizeBallots(ballots []SecretBallot) *commandv1.Drawn {
	toCount := &commandv1.Drawn{Box: s.Box.GetId()}
	identifiedBallots := s.separateBlindBallots(toCount, ballots)
	withCode := map[string]uint32{}
	for _, b := range s.oneBallotPerPerson(identifiedBallots) {
		elector := s.electorByID(b.Participant)
		isByRevokedProxy := !b.InPerson && s.hasRevokedProxy[b.Participant]
		if !isEligibleVoter(elector) || isByRevokedProxy {
			continue
		}
		toCount.Ballots = append(toCount.Ballots, &commandv1.DrawnBallot{
			Constituency: CountedSide(elector), Choice: b.Choice, Selection: b.Selection,
		})
		toCount.TookPart = append(toCount.TookPart, b.Participant)
		toCount.Receipts = append(toCount.Receipts, b.Receipt)
		if b.WithCode {
			withCode[CountedSide(elector)]++
		}
		if b.InPerson && (elector.Proxy != nil || !elector.Present) {
			toCount.CameForward = append(toCount.CameForward, b.Participant)
		}
	}

	encode := func(b *commandv1.DrawnBallot) []byte {
		data, _ := proto.MarshalOptions{Deterministic: true}.Marshal(b) // cannot fail: no field is required
		return data
	}
	slices.SortFunc(toCount.Ballots, func(a, b *commandv1.DrawnBallot) int {
		return bytes.Compare(encode(a), encode(b))
	})
	slices.SortFunc(toCount.Receipts, bytes.Compare)
	slices.Sort(toCount.TookPart)
	slices.Sort(toCount.CameForward)
	toCount.WithCode = withCode

	return toCount
}

// countSecretBallots counts the anonymized ballots of a secret vote. published holds what can be made public without
// revealing individual votes; its field Telling is the level of detail.
//
// presenceEvents mark the people who voted in person as present. The count relies on these events, so the caller must
// record them before the close.
func (s *State) countSecretBallots(
	anonymized *commandv1.Drawn, at *timestamppb.Timestamp,
) (presenceEvents []*eventv1.Event, result Result, published *eventv1.BoxOpened) {
	countedVote := s.Clone()
	published = &eventv1.BoxOpened{
		Receipts: anonymized.Receipts, Papers: anonymized.Papers, Telling: eventv1.Telling_TELLING_OUTCOME,
	}
	enoughForAnonymity := len(anonymized.Ballots) >= FewestInSecret // the minimum size of a secret vote
	if enoughForAnonymity {
		published.TookPart = anonymized.TookPart
		for _, participant := range anonymized.CameForward {
			presenceEvents = append(presenceEvents, s.inPersonEvents(participant, at)...)
		}
		for _, e := range presenceEvents {
			Evolve(countedVote, decider.Fact{Event: e})
		}
	}

	totals := tallyBallots(anonymized.Ballots)
	totals.TookPart = published.TookPart
	countedVote.Secret = totals
	if len(s.Options) > 0 {
		countedVote.secretOptionResult = s.countOptions(anonymized.Ballots)
	}

	result = countedVote.outcome(eventv1.Outcome_OUTCOME_UNSPECIFIED)
	if !enoughForAnonymity || exposedByCodes(anonymized) {
		if result.Outcome != eventv1.Outcome_OUTCOME_NO_DECISION {
			result.Reason = eventv1.OutcomeReason_OUTCOME_REASON_UNSPECIFIED // the reason "tie" would reveal the totals
		}
		return presenceEvents, result, published
	}

	published.Telling = s.leadInBallots(anonymized.Ballots, result).telling()
	if published.Telling == eventv1.Telling_TELLING_TOTALS {
		published.Options = s.optionTotals(countedVote.secretOptionResult)
	}

	return presenceEvents, result, published
}

// exposedByCodes reports whether one to four ballots without a code are counted together with ballots cast with one.
// The person who gave out the codes may have used them, and could subtract those ballots.
func exposedByCodes(anonymized *commandv1.Drawn) bool {
	withCode := 0
	for _, ofSide := range anonymized.WithCode {
		withCode += int(ofSide)
	}

	withoutCode := len(anonymized.Ballots) - withCode
	return withCode > 0 && withoutCode > 0 && withoutCode < FewestInSecret
}

func tallyBallots(ballots []*commandv1.DrawnBallot) *eventv1.TallyReported {
	totals := &eventv1.TallyReported{Total: &eventv1.Tally{}, ByConstituency: map[string]*eventv1.Tally{}}
	for _, b := range ballots {
		if totals.ByConstituency[b.Constituency] == nil {
			totals.ByConstituency[b.Constituency] = &eventv1.Tally{}
		}

		for _, tally := range []*eventv1.Tally{totals.Total, totals.ByConstituency[b.Constituency]} {
			switch b.Choice {
			case eventv1.Choice_CHOICE_FOR:
				tally.For++
			case eventv1.Choice_CHOICE_AGAINST:
				tally.Against++
			case eventv1.Choice_CHOICE_ABSTAIN:
				tally.Abstain++
			}
		}
	}

	return totals
}

func (s *State) countOptions(ballots []*commandv1.DrawnBallot) *multichoice.Result {
	rule := OptionsRule(s.Charter.GetRule(), len(s.Options))
	var optionBallots []multichoice.Ballot
	for _, b := range ballots {
		ballot := s.countableBallot(b.Selection, rule.Method)
		ballot.Side = b.Constituency
		optionBallots = append(optionBallots, ballot)
	}

	return multichoice.Count(rule, optionBallots)
}

func (s *State) optionTotals(result *multichoice.Result) (votesPerOption []*eventv1.OptionFigure) {
	if result == nil {
		return nil
	}
	for i, id := range append(s.OptionIDs(), NoneOfThese) {
		votesPerOption = append(votesPerOption, &eventv1.OptionFigure{Option: id, Votes: result.Figure(i)})
	}
	return votesPerOption
}

// Totals that are withheld to protect the voters are not in the state.
func (s *State) foldSecretResult(stored *eventv1.VotingClosed, f decider.Fact) {
	e := s.publishedClose(stored)
	publicResult := e.Box
	s.Opened, s.secretClosingEvent = publicResult, e
	if len(publicResult.TookPart) > 0 { // empty if there were too few ballots to publish who voted
		s.Secret, s.SecretSeq = &eventv1.TallyReported{Total: e.Tally, TookPart: publicResult.TookPart}, f.Seq
	}
	if len(s.Options) > 0 {
		s.secretOptionResult = s.resultFromOptionTotals(publicResult.Options, e, len(publicResult.Receipts))
	}
}

// resultFromOptionTotals rebuilds the result of a secret vote among options, whose ballots are not available.
func (s *State) resultFromOptionTotals(
	votesPerOption []*eventv1.OptionFigure, e *eventv1.VotingClosed, ballotCount int,
) *multichoice.Result {
	result := &multichoice.Result{Scores: make([]int64, len(s.Options)), Cast: int64(ballotCount)}
	for _, entry := range votesPerOption {
		if i := s.optionIndex(entry.Option); i >= 0 {
			result.Scores[i] = int64(entry.Votes)
		} else {
			result.NoneScore = int64(entry.Votes)
		}
	}

	for i, option := range s.Options {
		if slices.Contains(e.Winners, option.ID) {
			result.Winners = append(result.Winners, i)
		}
		if slices.Contains(e.Tied, option.ID) {
			result.Tied = append(result.Tied, i)
		}
	}

	return result
}

// importedOptionResult takes the outcome (c.Stated) and the winners from the command and only checks that they are
// consistent, because there are no ballots to count.
func (s *State) importedOptionResult(c *commandv1.CloseVoting) (Result, error) {
	result := Result{
		Outcome: c.Stated, Reason: eventv1.OutcomeReason_OUTCOME_REASON_STATED, Among: &Among{Winners: c.Winners},
	}
	for _, id := range c.Winners {
		if s.optionIndex(id) < 0 {
			return result, decider.Refuse("decision/option-unknown", "option", id)
		}
	}

	if c.Stated == eventv1.Outcome_OUTCOME_UNSPECIFIED {
		result.Outcome, result.Reason = eventv1.Outcome_OUTCOME_NO_DECISION, eventv1.OutcomeReason_OUTCOME_REASON_NOT_ANSWERED
	}
	isAdopted, hasWinners := result.Outcome == eventv1.Outcome_OUTCOME_ADOPTED, len(c.Winners) > 0
	if isAdopted != hasWinners {
		return result, decider.Refuse("decision/winners-and-outcome")
	}

	return result, nil
}

// checkSecretResultUnchanged returns an error if a correction would change the result of a secret vote. The ballots no
// longer exist, so nobody could check a different result. corrected is the state after the correction. It also returns
// an error for any correction of a secret vote that is still open.
func (s *State) checkSecretResultUnchanged(corrected *State) error {
	originalResult := s.secretClosingEvent
	if s.Phase == Open && s.hasSecretBallotBox() {
		return decider.Refuse("decision/secret-open")
	}
	if originalResult == nil {
		return nil
	}

	isSameResult := corrected.Outcome == originalResult.Outcome && slices.Equal(corrected.Winners, originalResult.Winners)
	if originalResult.Tally != nil {
		isSameResult = isSameResult && proto.Equal(corrected.Tally, originalResult.Tally)
	}
	if !isSameResult {
		return decider.Refuse("decision/secret-as-counted")
	}

	return nil
}

// Comparable reports a privacy risk: comparing this secret vote with an earlier one on the same agenda item could
// reveal individual votes. The risk exists if the two electorates differ by only a few voters (fewer than
// FewestInSecret).
func (s *State) Comparable(earlier *State) bool {
	closedAfterThisOpened := s.OpenedSeq > 0 && earlier.ClosedSeq > s.OpenedSeq
	bothSecret := protectsVoters(s.Charter) && earlier.SecretResult() != nil
	if !bothSecret || earlier.Item != s.Item || closedAfterThisOpened {
		return false
	}

	electors := s.Electors
	if s.isBeforeVoting() {
		electors = s.Planned
	}

	voters, earlierVoters := voterSet(electors), voterSet(earlier.Electors)
	differingVoters := len(voters) + len(earlierVoters)
	for participant := range voters {
		if earlierVoters[participant] {
			differingVoters -= 2 // counted in both sets
		}
	}

	return len(voters) > 0 && differingVoters < FewestInSecret
}

func voterSet(electors []*eventv1.Elector) map[string]bool {
	voters := map[string]bool{}
	for _, e := range electors {
		if isEligibleVoter(e) {
			voters[e.Participant] = true
		}
	}
	return voters
}

func (s *State) votedSecretly(participant string) bool {
	return (s.hasSecretBallotBox() || s.isOnSlips()) && slices.Contains(s.ReportedTotals().GetTookPart(), participant)
}

func countedBallots(published *eventv1.BoxOpened) int {
	return len(published.Receipts) + int(published.Slips)
}
