package voting

import (
	"cmp"
	"context"
	"encoding/hex"
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/store"
)

// While voting is open visibleBallot clears the choice, so that early ballots do not influence later voters.
func visibleBallot(vote *decision.State, ballot decision.Ballot) decision.Ballot {
	if vote.Phase == decision.Open {
		ballot.Choice, ballot.Selection = eventv1.Choice_CHOICE_UNSPECIFIED, nil
	}

	return ballot
}

// While voting is open, the choices are hidden.
func ballotViews(
	vote *decision.State, electors []*eventv1.Elector,
) (ballots []*eventv1.BallotCast, advice []*eventv1.AdviceGiven) {
	for _, elector := range electors {
		id := elector.Participant
		if ballot, voted := vote.Ballots[id]; voted {
			ballot = visibleBallot(vote, ballot)
			ballots = append(ballots, &eventv1.BallotCast{
				Participant: id, Choice: ballot.Choice, Selection: ballot.Selection, EnteredBy: ballot.EnteredBy,
				Origin: ballot.Origin,
			})
		}

		if ballot, advised := vote.Advice[id]; advised {
			ballot = visibleBallot(vote, ballot)
			advice = append(advice, &eventv1.AdviceGiven{Participant: id, Advice: ballot.Choice, Selection: ballot.Selection})
		}
	}

	return ballots, advice
}

// For a secret vote, getOwnBallots reveals only whether a ballot was cast, and only while voting is open.
func getOwnBallots(
	ctx context.Context, ws *store.Workspace, req *apiv1.GetOwnBallotsRequest,
) (*apiv1.GetOwnBallotsResponse, error) {
	resp := &apiv1.GetOwnBallotsResponse{Sequence: ws.Sequence()}
	meeting, group, err := ws.GetWithInitiative(ctx, aggregate.Session, req.Session)
	if err != nil {
		return nil, err
	}

	decisions, err := ws.List(ctx, aggregate.Decision, meeting.ID)
	if err != nil {
		return nil, err
	}

	now, attendance := ws.Now(), aggregate.VoteContext(group, meeting)
	for _, agg := range decisions {
		vote := agg.WithRoom(attendance).Decision
		electors := representedElectors(vote, req.Participant)
		if vote.Phase == decision.Open {
			// A "line" is a voter's entry in the electorate. Own lines are the participant's and those held by proxy.
			ownLines := &apiv1.OwnLines{Decision: agg.ID, Electors: electors}
			ownLines.Ballots, ownLines.Advice = ballotViews(vote, electors)
			resp.Lines = append(resp.Lines, ownLines)
		}

		isOpenSecretVote := vote.Box != nil && vote.Phase == decision.Open
		if vote.Charter.GetSecret() && !isOpenSecretVote {
			continue
		}

		var secretBallots []*apiv1.OwnBallot
		for _, elector := range electors {
			if ballot := ownOrProxyBallot(vote, elector, req.Participant, now); ballot != nil {
				ballot.Decision = agg.ID
				resp.Ballots = append(resp.Ballots, ballot)
				if vote.Box != nil && decision.CanVote(elector.Standing) {
					secretBallots = append(secretBallots, ballot)
				}
			}
		}
		if len(secretBallots) == 0 {
			continue
		}
		if ok := addReceipts(ctx, ws, agg.ID, secretBallots); !ok {
			resp.ReceiptsUnknown = true
		}
	}

	return resp, nil
}

func representedElectors(vote *decision.State, participant string) (electors []*eventv1.Elector) {
	if participant == "" { // "" would match every elector without a proxy
		return nil
	}

	for _, elector := range vote.Electors {
		if elector.Participant == participant || elector.Proxy.GetTo() == participant {
			electors = append(electors, elector)
		}
	}

	return electors
}

// ownOrProxyBallot requires that the caller is the elector or holds their proxy. For a caller with only an advisory
// vote, it returns the advisory ballot. It returns nil for any other elector without a vote.
func ownOrProxyBallot(vote *decision.State, elector *eventv1.Elector, caller string, now time.Time) *apiv1.OwnBallot {
	id := elector.Participant
	isCaller := id == caller
	if isCaller && elector.Standing == eventv1.Standing_STANDING_CONSULTED {
		return &apiv1.OwnBallot{Participant: id, Choice: vote.Advice[id].Choice, Selection: vote.Advice[id].Selection}
	}
	if !isVoter(elector) {
		return nil
	}

	ballot := vote.Ballots[id]
	if !isCaller && ballot.Origin != eventv1.BallotOrigin_BALLOT_ORIGIN_PROXY {
		ballot = visibleBallot(vote, ballot) // the member cast it themselves, so the holder sees only what others see
	}

	view := &apiv1.OwnBallot{
		Participant: id, Choice: ballot.Choice, Selection: ballot.Selection, EnteredBy: ballot.EnteredBy,
		Origin: ballot.Origin, Open: vote.MayVote(id, now),
		CastAs:     ballot.As,
		PaperTaken: vote.HasPaper(id),
	}
	if isCaller {
		// If the caller voted under two ids that were later merged, also show the ballot that does not count.
		if uncounted, exists := vote.OtherBallot(id); exists {
			view.OtherChoice, view.OtherSelection = uncounted.Choice, uncounted.Selection
		}
		hasSecretBallotBox := vote.Box != nil
		mergedIntoCaller := func(m decision.Merged) bool { return m.Into == id }
		view.WasMerged = hasSecretBallotBox && slices.ContainsFunc(vote.Merged, mergedIntoCaller)
	}

	return view
}

// addReceipts returns false if the request failed. A receipt shows only that a ballot exists, never the choice.
func addReceipts(ctx context.Context, ws *store.Workspace, decisionID string, ballots []*apiv1.OwnBallot) bool {
	var participants []string
	for _, ballot := range ballots {
		participants = append(participants, ballot.Participant)
	}

	turnout := ws.Turnout(ctx, decisionID, participants...)
	for i, receipt := range turnout.GetReceipts() { // in the order of participants
		ballots[i].Receipt = receipt
	}

	return turnout != nil
}

func ballotBoxView(vote *decision.State, group *initiative.State) *apiv1.BoxView {
	countResult := vote.SecretResult()
	takesBallots := vote.Box != nil && vote.Phase == decision.Open
	if !takesBallots && countResult == nil {
		if vote.TotalsPublished() {
			return nil
		}
		tookPart := vote.ReportedTotals().GetTookPart() // the totals were counted elsewhere
		return &apiv1.BoxView{Ballots: uint32(len(tookPart)), TookPart: tookPart, Telling: vote.Telling()}
	}

	receipts := countResult.GetReceipts()
	view := &apiv1.BoxView{
		Ballots: uint32(len(receipts)) + countResult.GetSlips(), TookPart: countResult.GetTookPart(),
		Telling: countResult.Disclosure(),
	}
	if vote.Phase == decision.Open {
		view.FewCanVote = vote.FewCanVote(group.SignedInMembers(), group.CanonicalID)
	}
	for _, receipt := range receipts {
		view.Receipts = append(view.Receipts, hex.EncodeToString(receipt))
	}
	if vote.Blind() {
		view.Blind = &apiv1.BlindView{Papers: uint32(len(vote.Papers)), Unlocked: vote.Unlocked}
	}

	return view
}

// AddBallotBoxes completes the views of secret votes. It adds the number of ballots cast so far, and the ids of similar
// votes that pose a privacy risk (Comparable). It omits data that cannot be read.
func AddBallotBoxes(ctx context.Context, ws *store.Workspace, views ...*apiv1.DecisionView) {
	for _, view := range views {
		// While a secret vote is open, only the ballots service knows how many ballots were cast.
		if view.GetBox() != nil && view.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN {
			view.Box.Ballots = ws.Turnout(ctx, view.Id).GetBallots()
		}

		if charter := view.GetCharter(); charter.GetBoxed() || charter.GetOnSlips() {
			// List secret votes with nearly the same voters. Comparing their results could reveal individual choices.
			view.Comparable, _ = comparableVotes(ctx, ws, view)
		}
	}
}

// comparableVotes returns the ids of the other closed secret votes on the same agenda item that had nearly the same
// voters. Comparing their results with this vote's could reveal individual choices.
func comparableVotes(ctx context.Context, ws *store.Workspace, view *apiv1.DecisionView) (ids []string, err error) {
	vote, voteErr := ws.Get(ctx, aggregate.Decision, view.Id)
	votesOnItem, listErr := ws.DecisionsOn(ctx, view.Item)
	if err := cmp.Or(voteErr, listErr); err != nil {
		return nil, err
	}

	slices.SortStableFunc(votesOnItem, func(a, b *aggregate.Aggregate) int {
		return a.Decision.PosedAt.Compare(b.Decision.PosedAt)
	})
	for _, other := range votesOnItem {
		isOtherClosedVote := other.ID != view.Id && other.Decision.Phase == decision.Closed
		if isOtherClosedVote && vote.Decision.Comparable(other.Decision) {
			ids = append(ids, other.ID)
		}
	}

	return ids, nil
}
