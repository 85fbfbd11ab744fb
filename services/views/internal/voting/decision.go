package voting

import (
	"cmp"
	"encoding/hex"
	"math"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/wording/rulenotes"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
)

// Detail is the level of detail of a decision's view.
type Detail int

const (
	// Complete includes every part of a decision's view, even the lists of electors and ballots.
	Complete Detail = iota
	// WithoutLists omits the lists of electors and ballots, which grow with the number of people.
	WithoutLists
	// Brief omits the lists of electors and ballots, the history, the voters by constituency and the current quorums.
	Brief
)

// ViewInput holds everything that the view of a decision needs, except the decrypted texts. Prepare creates it.
type ViewInput struct {
	*aggregate.Aggregate
	group       *initiative.State
	meeting     *session.State
	documents   []*aggregate.Aggregate // includes every joint document that is discussed under the agenda item
	countResult *apiv1.CountView       // nil if the vote was not counted
	now         time.Time
}

// Prepare counts the votes of a decision, and returns the input for its view. Counting is a separate step because
// it is expensive, and View runs twice: once to collect the encrypted texts, and once with the decrypted ones.
func Prepare(
	vote *aggregate.Aggregate, group *initiative.State, meeting *session.State, documents []*aggregate.Aggregate,
	now time.Time,
) ViewInput {
	input := ViewInput{Aggregate: vote, group: group, meeting: meeting, documents: documents, now: now}
	isUncounted := decision.WithoutVote(vote.Decision.Charter.GetRule()) || vote.Decision.CountsHiddenSides()
	if !vote.HidesSides() || !isUncounted {
		input.countResult = countResultView(vote.Decision)
	}

	return input
}

// View returns the API view of the decision. seq is the log sequence that the view reflects. For a secret vote, the
// caller must then call AddBallotBoxes, which adds data such as the number of ballots so far.
func (d ViewInput) View(detail Detail, seq uint64, decrypt present.Decrypt) *apiv1.DecisionView {
	vote := d.Decision
	view := &apiv1.DecisionView{
		Id: d.ID, Item: vote.Item, Sequence: seq, Shortened: detail != Complete, Phase: apiv1.DecisionPhase(vote.Phase),
		Question: decrypt(vote.Question), Proposal: d.votedText(decrypt), Options: present.Options(vote, decrypt),
		Reworded: vote.Phase == decision.Open && vote.Reworded, AmendedInRound: vote.AmendedInRound(), Repeats: vote.Repeats,
		RecordedBy: vote.RecordedBy, Answers: vote.AnswersCounted.GetAnswers(),
		Summary: present.WithTally(present.Summary(vote, d.now, decrypt), vote),
		Removed: vote.RemovedMembers, WordingFixed: vote.IsAdopted() && vote.IsWordingFixed(),
		ShowOfHands: vote.ShowOfHands, CorrectedTotals: vote.CorrectedTotals, FromPastMinutes: vote.IsFromPastMinutes(),
		Request: present.Request(vote, d.group, decrypt), AskedBy: d.group.CanonicalID(vote.AskedBy),
		Tasks: present.TasksOfDecision(d.group, d.ID, decrypt),

		// The terms of the vote (Charter), the privacy thresholds (SmallCells), and the group's default voting rule.
		Charter: vote.Charter, Ratifier: decrypt(vote.Ratifier), SmallCells: vote.SmallCells.Numbers(),
		StandingRule: present.StandingRule(present.StandingRuleOf(vote, d.group, d.now), decrypt),

		OpenedAt: present.Time(vote.OpenedAt), ClosesAt: present.Time(vote.ClosesAt), ClosedAt: present.Time(vote.ClosedAt),
		Round: vote.Round, ConsentRound: uint32(vote.ConsentRound), Stopped: vote.Stopped,
		CancelledAt: present.Time(vote.CancelledAt), CancelledBecause: decrypt(vote.CancelledBecause),

		Outcome: vote.Final(), OutcomeReason: vote.OutcomeReason, StatedOutcome: vote.StatedOutcome, Tally: vote.Tally,
		Undecided: vote.NoDecisionReason(), Count: d.countResult, Corrections: uint32(vote.Corrections),
		Unnamed: vote.Unnamed(), CountedTwice: vote.CountedTwice(), SidesChanged: vote.SidesChanged,
		Lot: lotView(vote),
		Box: ballotBoxView(vote, d.group), KeyLost: vote.KeyLost,
		// Whether someone disputes how the decision was recorded, who does, and their objection.
		Contested: vote.Disputed, ContestedBy: vote.DisputedBy, Contest: decrypt(vote.Dispute),
	}

	view.RuleNotes = rulenotes.Of(cmp.Or(vote.Charter.GetRule(), view.StandingRule.GetRule()), vote, d.meeting)
	if vote.IsRecordedWhole() && vote.Proposal.Sealed == nil {
		view.Passages, view.PassagesChosen = present.PassagesOf(vote, d.documents, d.group, decrypt), vote.Passages != nil
	}
	if vote.Confirmation() != nil {
		view.Confirmation = present.Request(vote, d.group, decrypt)
	}

	for _, proxy := range vote.LapsedProxies(d.group.Former()) {
		view.LapsedProxies = append(view.LapsedProxies, &apiv1.LapsedProxy{
			Participant: proxy.Participant, Holder: proxy.Holder, At: present.Time(proxy.At),
			HolderLeftGroup: proxy.HolderLeftGroup,
		})
	}

	if detail != Brief {
		if vote.Phase == decision.Open {
			view.ReplacedBallots = vote.ReplacedBallots
		}
		view.Sides, view.QuorumsNow = d.votersBySide(), d.quorumViews()
		addHistory(view, vote, decrypt)
		h := decision.HistoryOf(vote)
		view.NextSteps = h.Next()
		view.LastTask, view.RemindedAt = present.LastTask(d.group, d.ID, vote), present.Reminders(d.group, d.ID)
		view.FewCanDoubt = h.Stage == followup.Done && decision.FewCanDoubt(vote, d.group.SignedInMembers(), d.group.CanonicalID)
	}

	if view.VotersWithheld = vote.HidesVoters(); view.VotersWithheld {
		return view
	}
	if detail != Complete && vote.ShowOfHands { // the notebook needs them to correct a tap, also without a connection
		view.Ballots, _ = ballotViews(vote, vote.Electors)
	}
	if detail == Complete {
		view.Electors, view.Arrived = d.electorsAsCounted(), vote.Arrived()
		view.Ballots, view.Advice = ballotViews(vote, vote.Electors)
		if vote.Phase == decision.Posed {
			view.PlannedElectors = vote.Planned
		}
	}

	return view
}

// electorsAsCounted gives members only the sides that the vote counted, so that the totals by side on their pages are those
// of the count.
func (d ViewInput) electorsAsCounted() []*eventv1.Elector {
	if !d.HidesSides() {
		return d.Decision.Electors
	}

	electors := slices.Clone(d.Decision.Electors)
	for i, elector := range electors {
		if elector.Constituency != decision.CountedSide(elector) {
			electors[i] = proto.CloneOf(elector)
			electors[i].Constituency = ""
		}
	}
	return electors
}

// votedText returns the text that people vote on. Usually that is the decision's proposal. A yes/no vote may have no
// proposal. The text then consists of the document passages that are discussed under the vote's agenda item. Words of
// people whose data was erased are omitted.
func (d ViewInput) votedText(decrypt present.Decrypt) string {
	if d.Decision.Proposal.Sealed != nil {
		return decrypt(d.Decision.Proposal)
	}
	return present.VotedPassages(d.Decision, d.documents, d.group, decrypt)
}

// bytesPerEntry is the assumed maximum encoded size of one ballot or one entry of a decision's history, not counting
// its texts.
const bytesPerEntry = 100

// Size estimates how many bytes this level of detail adds to the decision's Brief view. The estimate is an upper bound.
func (d ViewInput) Size(detail Detail) (size int) {
	vote := d.Decision
	encryptedSize := func(text decider.Words) int { return len(text.Sealed.GetCiphertext()) }

	for _, amendment := range vote.Amendments {
		size += encryptedSize(amendment.Text) + bytesPerEntry
	}
	for _, act := range slices.Concat(vote.Acts, vote.CorrectedActs) {
		size += proto.Size(act.ActRecorded) + bytesPerEntry
	}
	for _, dispute := range slices.Concat(vote.Disputes, vote.Settled) {
		size += encryptedSize(dispute.Proposal) + encryptedSize(dispute.Answer)
		size += encryptedSize(dispute.Text) + encryptedSize(dispute.How) + bytesPerEntry
	}

	if detail == Complete {
		for _, elector := range slices.Concat(vote.Electors, vote.Planned) {
			size += proto.Size(elector) + bytesPerEntry
		}
	}

	return size
}

func isVoter(elector *eventv1.Elector) bool {
	return decision.CanVote(elector.Standing) && !elector.Recused
}

// Turnout returns how many people can vote and how many have voted so far. It returns nil once the vote is over,
// because the result of the count then has these numbers.
func Turnout(vote *decision.State) *apiv1.TurnoutView {
	isUpcomingOrOpen := vote.Phase == decision.Posed || vote.Phase == decision.Open
	if !isUpcomingOrOpen {
		return nil
	}

	turnout := &apiv1.TurnoutView{Advised: uint32(len(vote.Advice)), Voted: uint32(len(vote.Ballots))}
	for _, elector := range present.Electors(vote) {
		if elector.Standing == eventv1.Standing_STANDING_CONSULTED {
			turnout.Consulted++
		}
		if !isVoter(elector) {
			continue
		}

		turnout.Voters++
		ballot, voted := vote.Ballots[elector.Participant]
		if voted && ballot.Origin == eventv1.BallotOrigin_BALLOT_ORIGIN_ENTERED {
			turnout.Entered++
		}
		if (elector.Present || elector.Proxy != nil) && !voted {
			turnout.Awaited++
		}
		if elector.Proxy != nil {
			turnout.Proxies++
		}
	}

	return turnout
}

// votersBySide counts the voters of each side, before the opening the planned ones, if the reader may know that.
func (d ViewInput) votersBySide() []*apiv1.SideView {
	if d.HidesSides() && !d.Decision.ReleasesFiguresBySide() {
		return nil
	}

	var constituencies []string
	for _, elector := range present.Electors(d.Decision) {
		switch {
		case !isVoter(elector):
		case d.HidesSides():
			constituencies = append(constituencies, decision.CountedSide(elector))
		default:
			constituencies = append(constituencies, elector.Constituency)
		}
	}

	return present.CountByConstituency(d.Aggregate, constituencies)
}

// A vote that counts hidden sides gives a member no attendance of a side.
func (d ViewInput) quorumViews() (views []*apiv1.QuorumNowView) {
	for _, quorum := range d.Decision.QuorumsNow() {
		view := &apiv1.QuorumNowView{Constituency: quorum.Constituency, Needed: clampToUint32(quorum.Needed)}
		if d.Decision.Phase == decision.Open && (quorum.Constituency == "" || !d.Decision.CountsHiddenSides()) {
			view.Present = new(uint32(quorum.Present))
		}
		views = append(views, view)
	}

	return views
}

func countResultView(vote *decision.State) *apiv1.CountView {
	count := vote.Count()
	if count == nil {
		return nil
	}

	view := &apiv1.CountView{
		QuorumNeeded: clampToUint32(count.Needed), QuorumPresent: clampToUint32(count.Present),
		Quorate: count.Quorate, Tie: count.Tie, AtOpening: count.AtOpening,
	}
	for _, quorum := range count.Quorums {
		view.Quorums = append(view.Quorums, &apiv1.QuorumView{
			Constituency: quorum.Constituency, Needed: uint32(quorum.Needed), Present: uint32(quorum.Present),
		})
	}

	for _, condition := range count.Conditions {
		view.Conditions = append(view.Conditions, &apiv1.ConditionView{
			Of: condition.Of, Passed: condition.Passed, Base: condition.Base, Needed: condition.Needed,
			For: condition.For, Against: condition.Against, Abstain: condition.Abstain,
		})
	}

	return view
}

func clampToUint32(n int) uint32 { return uint32(min(n, math.MaxUint32)) }

// The hash of the seed is public from the start. The seed itself is shown only after the draw.
func lotView(vote *decision.State) *apiv1.LotView {
	if vote.Charter.GetRule().GetTie() != eventv1.Tie_TIE_LOT {
		return nil
	}

	tieBreakDraw := vote.Lot
	return &apiv1.LotView{
		Hash: hex.EncodeToString(tieBreakDraw.Hash), Seed: tieBreakDraw.Shown, Awaited: vote.AwaitsLot(),
		Among: tieBreakDraw.Among,
	}
}
