package views

import (
	"context"
	"math"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Views of decisions: one with all details, or one line for each in a list. While voting is open, they show who has
// voted but not how; getOwnBallots returns a person's own ballots.

// decisionView returns a decision with all details. The caller computes count with countView, the most expensive part,
// because a response is built twice (words.go).
func decisionView(a *aggregate.Aggregate, open opener, upTo uint64, count *apiv1.CountView) *apiv1.DecisionView {
	d, view := a.Decision, historyView(a, open, upTo, count)
	view.Shortened = false
	view.Electors, view.Arrived = d.Electors, d.Arrived()
	if d.Phase == decision.Posed {
		view.PlannedElectors = d.Planned
	}

	view.Ballots, view.Advice = ballotViews(d, d.Electors)
	return view
}

// ballotViews lists the ballots and the advice of these electors as others see them.
func ballotViews(
	d *decision.State, electors []*eventv1.Elector,
) (ballots []*eventv1.BallotCast, advice []*eventv1.AdviceGiven) {
	for _, e := range electors {
		if b, ok := d.Ballots[e.Participant]; ok {
			ballots = append(ballots, &eventv1.BallotCast{
				Participant: e.Participant, Choice: visibleChoice(d, b), Selection: visibleSelection(d, b), EnteredBy: b.EnteredBy,
				Origin: b.Origin,
			})
		}

		if b, ok := d.Advice[e.Participant]; ok {
			advice = append(advice, &eventv1.AdviceGiven{
				Participant: e.Participant, Advice: visibleChoice(d, b), Selection: visibleSelection(d, b),
			})
		}
	}

	return ballots, advice
}

// turnoutView counts the voters and the ballots cast. It returns nil after the close, because the count then has the
// details.
func turnoutView(d *decision.State) *apiv1.TurnoutView {
	electors := d.Electors
	switch d.Phase {
	case decision.Posed:
		electors = d.Planned
	case decision.Open:
	default:
		return nil
	}

	t := &apiv1.TurnoutView{Advised: uint32(len(d.Advice)), Voted: uint32(len(d.Ballots))}
	for _, e := range electors {
		switch b, voted := d.Ballots[e.Participant]; {
		case e.Standing == eventv1.Standing_STANDING_CONSULTED:
			t.Consulted++
		case !decision.Binding(e.Standing) || e.Recused:
		default:
			if t.Voters++; voted && b.Origin == eventv1.BallotOrigin_BALLOT_ORIGIN_ENTERED {
				t.Entered++
			} else if !voted && (e.Present || e.Proxy != nil) {
				t.Awaited++
			}
			if e.Proxy != nil {
				t.Proxies++
			}
		}
	}

	return t
}

// ownEntries returns the electors for whom a participant votes in an open vote: themselves, and members whose proxy
// they hold.
func ownEntries(id, participant string, d *decision.State) *apiv1.OwnLines {
	own := &apiv1.OwnLines{Decision: id}
	for _, e := range d.Electors {
		if participant != "" && (e.Participant == participant || e.Proxy.GetTo() == participant) {
			own.Electors = append(own.Electors, e)
		}
	}

	own.Ballots, own.Advice = ballotViews(d, own.Electors)
	return own
}

// historyView returns a decision with its history, but without the lists of people.
func historyView(a *aggregate.Aggregate, open opener, upTo uint64, count *apiv1.CountView) *apiv1.DecisionView {
	d, view := a.Decision, briefView(a, open, upTo, count)
	view.Sides = sidesOfVoters(d)
	for _, q := range d.QuorumsNow() {
		now := &apiv1.QuorumNowView{Constituency: q.Constituency, Needed: bounded(q.Needed)}
		if d.Phase == decision.Open { // before the opening, the attendance is unknown
			now.Present = proto.Uint32(uint32(q.Present))
		}
		view.QuorumsNow = append(view.QuorumsNow, now)
	}

	for _, x := range d.Amendments {
		view.Amendments = append(view.Amendments, &apiv1.AmendmentView{Text: open(x.Text), TakesUp: x.TakesUp, Objector: x.Objector, At: timestamp(x.At), Sequence: x.Seq})
	}

	for _, x := range d.Settled {
		view.Disputes = append(view.Disputes, &apiv1.DisputeView{By: x.By, Text: open(x.Text), SettledBy: x.SettledBy, How: open(x.How), At: timestamp(x.At), End: x.End})
	}

	for _, x := range d.Disputes {
		view.OpenDisputes = append(view.OpenDisputes, &apiv1.OpenDisputeView{By: x.By, Text: open(x.Text), At: timestamp(x.Since), ProposedBy: x.ProposedBy, Proposal: open(x.Proposal),
			ProposedAt: timestamp(x.ProposedAt), LapsesAt: timestamp(x.LapsesAt()), Declined: x.Declined, Answer: open(x.Answer),
			Ballot: claimView(d, x)})
	}

	view.CorrectedBallots, view.AskedAgain = correctedBallots(d), askedAgain(d, open)
	view.Inquiries, view.RecordCorrections = inquiryViews(d, open), correctionViews(d, open)
	for _, c := range d.PaperCodes {
		view.PaperCodes = append(view.PaperCodes, &apiv1.PaperCodeView{Participant: c.Participant, GivenBy: c.GivenBy, At: timestamp(c.At), Ended: c.Ended})
	}

	for _, act := range d.Acts {
		view.Acts = append(view.Acts, &apiv1.ActView{Act: act.ActRecorded, At: timestamp(act.At), Reason: open(act.Words), Sequence: act.Seq})
	}

	return view
}

// briefView returns a decision without its history and without the parts that grow with the number of people.
func briefView(a *aggregate.Aggregate, open opener, upTo uint64, count *apiv1.CountView) *apiv1.DecisionView {
	d := a.Decision
	return &apiv1.DecisionView{
		Id: a.ID, Item: d.Item, Question: open(d.Question), Phase: apiv1.DecisionPhase(d.Phase), Charter: d.Charter, Ratifier: open(d.Ratifier),
		Outcome: d.Final(), OutcomeReason: d.OutcomeReason, Undecided: d.Undecided(), Tally: d.Tally,
		OpenedAt: timestamp(d.OpenedAt), ClosesAt: timestamp(d.ClosesAt), ClosedAt: timestamp(d.ClosedAt),
		Contested: d.Disputed, ContestedBy: d.DisputedBy, Contest: open(d.Dispute), Corrections: uint32(d.Corrections), Sequence: upTo,
		Round: d.Round, ConsentRound: uint32(d.ConsentRound), Proposal: open(d.Proposal), Count: count, Shortened: true,
		Stopped: d.Stopped, CancelledAt: timestamp(d.CancelledAt), CancelledBecause: open(d.CancelledBecause), Repeats: d.Repeats,
		StatedOutcome: d.StatedOutcome, Unnamed: d.Unnamed(), Options: optionViews(d, open), Lot: lotView(d), Box: boxView(d),
		KeyLost:  d.KeyLost,
		Reworded: d.Phase == decision.Open && d.Reworded, SmallCells: d.SmallCells.Numbers(),
	}
}

// sidesOfVoters counts the voters, or before the opening the planned ones, by constituency.
func sidesOfVoters(d *decision.State) []*apiv1.SideView {
	electors := d.Electors
	if d.Phase == decision.Posed {
		electors = d.Planned
	}

	var codes []string
	for _, e := range electors {
		if decision.Binding(e.Standing) && !e.Recused {
			codes = append(codes, e.Constituency)
		}
	}

	return sidesOf(codes)
}

// visibleChoice returns a ballot or advice as others see it. It hides the choice while voting is open, so that it does
// not influence other voters.
func visibleChoice(d *decision.State, b decision.Ballot) eventv1.Choice {
	if d.Phase == decision.Open {
		return eventv1.Choice_CHOICE_UNSPECIFIED
	}
	return b.Choice
}

// countView returns how a closed vote was counted. For a secret vote it hides the numbers by constituency if they
// could reveal individual votes. It still shows whether each threshold was passed, because the outcome implies that.
func countView(d *decision.State) *apiv1.CountView {
	c := d.Count()
	if c == nil {
		return nil
	}

	hide := d.Secret != nil && d.Charter.GetSecret() && !role.NewCase(d, nil, nil, d.ClosedAt).Publishable()
	view := &apiv1.CountView{
		QuorumNeeded: bounded(c.Needed), QuorumPresent: bounded(c.Present), Quorate: c.Quorate, Tie: c.Tie,
	}

	for _, q := range c.Quorums {
		view.Quorums = append(view.Quorums, &apiv1.QuorumView{Constituency: q.Constituency, Needed: uint32(q.Needed), Present: uint32(q.Present)})
	}

	for _, x := range c.Conditions {
		line := &apiv1.ConditionView{Of: x.Of, Passed: x.Passed}
		if !hide || len(x.Of) == 0 {
			line.For, line.Against, line.Abstain, line.Base, line.Needed = x.For, x.Against, x.Abstain, x.Base, x.Needed
		}
		view.Conditions = append(view.Conditions, line)
	}

	return view
}

// bounded converts a number of people, or the weight of their votes. Larger weights than fit are no real ones.
func bounded(n int) uint32 { return uint32(min(n, math.MaxUint32)) }

// summaryOfDecision returns a decision's line for lists, without the question. The projector stores it, so that a
// list does not have to fold each decision.
func summaryOfDecision(a *aggregate.Aggregate) *apiv1.DecisionSummary {
	d := a.Decision
	line := &apiv1.DecisionSummary{Id: a.ID, Item: d.Item, Phase: apiv1.DecisionPhase(d.Phase), Outcome: d.Final(),
		ClosesAt: timestamp(d.ClosesAt), ClosedAt: timestamp(d.ClosedAt), Awaited: d.Awaited(), FollowUp: followUp(d),
		Contested: d.Disputed, Stopped: d.Stopped,
		CancelledAt: timestamp(d.CancelledAt)}
	line.Options = uint32(len(d.Options))
	line.Winners, line.Tied = standingWinners(d)
	line.Implementer, line.Due = d.Implementation()

	if n := len(d.CorrectedBallots); n > 0 {
		line.BallotCorrectedAt = timestamp(d.CorrectedBallots[n-1].At)
	}

	line.RecordedProxies, line.InquiryOpen = recordedProxies(d), d.InquiryOpen()
	for _, x := range d.Disputes {
		line.ClaimAsks = append(line.ClaimAsks, unansweredBy(d, x)...)
		line.ContestedBy = append(line.ContestedBy, x.By)
		if !x.LapsesAt().IsZero() {
			line.AnswerAwaited = append(line.AnswerAwaited, x.By)
		}
	}

	return line
}

// recordedProxies lists the proxies that a leader recorded for members, until the vote is closed.
func recordedProxies(d *decision.State) (all []*apiv1.RecordedProxy) {
	lines := d.Electors
	switch {
	case d.Phase == decision.Posed:
		lines = d.Planned
	case d.Phase != decision.Open:
		return nil
	}

	for _, e := range lines {
		if e.Proxy.GetEnteredAt() != nil && e.Proxy.EnteredBy != e.Participant {
			all = append(all, &apiv1.RecordedProxy{Participant: e.Participant, At: e.Proxy.EnteredAt})
		}
	}

	return all
}

// listedDecision is the summary of a decision and its sealed texts.
type listedDecision struct {
	summary  *apiv1.DecisionSummary
	question decider.Words
	titles   optionTitles
}

// opened returns the summary with its texts decrypted.
func (l *listedDecision) opened(open opener) *apiv1.DecisionSummary {
	l.summary.Question = open(l.question)
	l.summary.WinnerTitles, l.summary.TiedTitles = l.titles.decrypted(len(l.summary.Winners), open)
	return l.summary
}

// listDecisions lists the decisions of an initiative in the order in which they were posed, without struck ones.
func (v *Views) listDecisions(ctx context.Context, ws, initiative string) (lines []listedDecision, err error) {
	rows, err := v.rows(ctx, ws).QueryContext(ctx, `SELECT question, question_commit, titles, summary FROM decision WHERE initiative = ? AND phase NOT IN (?, ?) ORDER BY posed_at, first_seq`,
		initiative, int(decision.Unknown), int(decision.Struck))
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }()

	for rows.Next() {
		var question, kept, summary []byte
		line := listedDecision{summary: &apiv1.DecisionSummary{}, question: decider.Words{Field: "question"}}
		if err := rows.Scan(&question, &line.question.Commit, &kept, &summary); err != nil {
			return nil, err
		}
		if err := proto.Unmarshal(summary, line.summary); err != nil {
			return nil, err
		}
		if line.titles, err = decodeTitles(kept); err != nil {
			return nil, err
		}

		if question != nil {
			line.question.Sealed = &eventv1.Sealed{}
			if err := proto.Unmarshal(question, line.question.Sealed); err != nil {
				return nil, err
			}
		}

		lines = append(lines, line)
	}

	return lines, rows.Err()
}

// followUp returns the most important follow-up of a decision: reversed before implemented, and implemented before
// due.
func followUp(d *decision.State) apiv1.FollowUp {
	weight := map[apiv1.FollowUp]int{apiv1.FollowUp_FOLLOW_UP_DUE: 1, apiv1.FollowUp_FOLLOW_UP_EXPLAINED: 2, apiv1.FollowUp_FOLLOW_UP_DONE: 3, apiv1.FollowUp_FOLLOW_UP_REFUSED: 4, apiv1.FollowUp_FOLLOW_UP_REVERSED: 5}
	became := apiv1.FollowUp_FOLLOW_UP_UNSPECIFIED
	for _, a := range d.Acts {
		x := apiv1.FollowUp_FOLLOW_UP_UNSPECIFIED
		switch a.Kind {
		case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE:
			// No longer due, because a recount rejected the decision.
			if len(d.CorrectedBallots) > 0 && d.Final() != eventv1.Outcome_OUTCOME_ADOPTED {
				continue
			}
			x = apiv1.FollowUp_FOLLOW_UP_DUE
		case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_EXPLAINED:
			x = apiv1.FollowUp_FOLLOW_UP_EXPLAINED
		case eventv1.ActKind_ACT_KIND_IMPLEMENTED:
			x = apiv1.FollowUp_FOLLOW_UP_DONE
		case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED:
			x = apiv1.FollowUp_FOLLOW_UP_REFUSED
		case eventv1.ActKind_ACT_KIND_REVERSED:
			x = apiv1.FollowUp_FOLLOW_UP_REVERSED
		case eventv1.ActKind_ACT_KIND_FINAL_ACT:
			if !a.SameAsOutcome {
				x = apiv1.FollowUp_FOLLOW_UP_REVERSED
			}
		}

		if weight[x] > weight[became] {
			became = x
		}
	}

	return became
}

// getOwnBallots answers GetOwnBallots with the ballots of a person and of members whose proxy they hold. The holder
// sees a ballot that the member cast themselves only after the close. For an open secret vote held here, the
// response says whether a ballot exists; other secret votes are left out.
func (v *Views) getOwnBallots(ctx context.Context, q *apiv1.GetOwnBallotsRequest) (*apiv1.GetOwnBallotsResponse, error) {
	if err := v.readyIn(ctx, q.Workspace, q.AtLeastSequence, false); err != nil {
		return nil, err
	}

	out := &apiv1.GetOwnBallotsResponse{Sequence: v.sequence(q.Workspace)}
	s, err := v.mustFold(ctx, q.Workspace, aggregate.Session, q.Session)
	if err != nil {
		return nil, err
	}

	homeKey, _ := s.InitiativeKey()
	home, err := v.mustFold(ctx, q.Workspace, aggregate.Initiative, homeKey.ID)
	if err != nil {
		return nil, err
	}

	decisions, err := v.folds(ctx, q.Workspace, aggregate.Decision, q.Session+":")
	if err != nil {
		return nil, err
	}

	now, room := v.clock(), aggregate.RoomOf(home, s)
	var secret []*apiv1.OwnBallot
	for _, a := range decisions {
		d := a.In(room).Decision
		if d.Phase == decision.Open {
			out.Lines = append(out.Lines, ownEntries(a.ID, q.Participant, d))
		}
		if d.Charter.GetSecret() && (d.Box == nil || d.Phase != decision.Open) {
			continue
		}

		for _, e := range d.Electors {
			own := e.Participant == q.Participant && q.Participant != ""
			line := &apiv1.OwnBallot{Decision: a.ID, Participant: e.Participant}
			switch {
			case !own && (e.Proxy == nil || e.Proxy.To != q.Participant):
				continue
			// Their own advice, which others cannot see yet.
			case own && e.Standing == eventv1.Standing_STANDING_CONSULTED:
				line.Choice, line.Selection = d.Advice[e.Participant].Choice, d.Advice[e.Participant].Selection
			case !decision.Binding(e.Standing) || e.Recused:
				continue
			default:
				b := d.Ballots[e.Participant]
				// The member cast it themselves, so the holder sees only what others see.
				if !own && b.Origin != eventv1.BallotOrigin_BALLOT_ORIGIN_PROXY {
					b.Choice, b.Selection = visibleChoice(d, b), visibleSelection(d, b)
				}
				if other, asked := d.OtherBallot(e.Participant); own && asked {
					line.OtherChoice, line.OtherSelection = other.Choice, other.Selection
				}

				line.WasMerged = own && d.Box != nil && slices.ContainsFunc(d.Merged, func(m decision.Merged) bool {
					return m.Into == e.Participant
				})

				line.CastAs, line.PaperTaken = b.As, d.HasPaper(e.Participant)
				line.Selection = b.Selection
				line.Choice, line.EnteredBy, line.Origin, line.Open = b.Choice, b.EnteredBy, b.Origin, d.MayVote(e.Participant, now)
			}

			if out.Ballots = append(out.Ballots, line); d.Box != nil && decision.Binding(e.Standing) {
				secret = append(secret, line)
			}
		}
	}

	out.ReceiptsUnknown = !v.receipts(ctx, q.Workspace, secret)
	return out, nil
}
