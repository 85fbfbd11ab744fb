package views

import (
	"context"
	"encoding/hex"
	"slices"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
)

// Secret votes held here. Before the count, the log has no ballots, so the views request their number from the
// ballots service.

// boxView returns the published state of the box, or nil if there is none.
func boxView(d *decision.State) *apiv1.BoxView {
	if d.Box == nil || d.Phase != decision.Open && d.Opened == nil {
		return nil
	}

	view := &apiv1.BoxView{Ballots: uint32(len(d.Opened.GetReceipts())), Telling: d.Opened.GetTelling(), TookPart: d.Opened.GetTookPart()}
	view.Blind = blindView(d)
	for _, r := range d.Opened.GetReceipts() {
		view.Receipts = append(view.Receipts, hex.EncodeToString(r))
	}

	return view
}

// boxes adds details to secret votes that their own log does not have: the number of ballots while voting is open,
// and the earlier votes they can be compared with. The decisions are shown even if the requests fail.
func (v *Views) boxes(ctx context.Context, ws string, decisions ...*apiv1.DecisionView) {
	for _, d := range decisions {
		if d.GetBox() != nil && d.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN {
			d.Box.Ballots = v.boxTurnout(ctx, ws, d.Id).GetBallots()
		}
		if d.GetCharter().GetBoxed() {
			d.Comparable = v.comparable(ctx, ws, d)
		}
	}
}

// comparable lists the earlier secret votes on the same item that had nearly the same voters.
func (v *Views) comparable(ctx context.Context, ws string, d *apiv1.DecisionView) (ids []string) {
	initiative, _, _ := decision.Split(d.Id)
	lines, err := v.listDecisions(ctx, ws, initiative)
	if err != nil {
		return nil
	}

	lines = slices.DeleteFunc(lines, func(l listedDecision) bool {
		return l.summary.Item != d.Item || l.summary.Phase != apiv1.DecisionPhase_DECISION_PHASE_CLOSED || l.summary.Id == d.Id
	})

	if len(lines) == 0 {
		return nil
	}

	this, err := v.mustFold(ctx, ws, aggregate.Decision, d.Id)
	for _, l := range lines {
		if err != nil {
			return nil
		}
		var earlier *aggregate.Aggregate
		if earlier, err = v.mustFold(ctx, ws, aggregate.Decision, l.summary.Id); err == nil &&
			this.Decision.Comparable(earlier.Decision) {
			ids = append(ids, l.summary.Id)
		}
	}

	return ids
}

func (v *Views) boxTurnout(ctx context.Context, ws, id string, participants ...string) *ballotsv1.TurnoutResponse {
	answer := &ballotsv1.TurnoutResponse{}
	if err := bus.Request(ctx, v.conn, "ballots.turnout", &ballotsv1.TurnoutRequest{Workspace: ws, Decision: id, Participants: participants}, answer); err != nil {
		return nil
	}
	return answer
}

// receipts adds to a person's lines whether the box has a ballot, never its content. It returns false if a request
// failed.
func (v *Views) receipts(ctx context.Context, ws string, lines []*apiv1.OwnBallot) (known bool) {
	known = true
	at := map[string][]*apiv1.OwnBallot{}
	var order []string
	for _, l := range lines {
		if at[l.Decision] == nil {
			order = append(order, l.Decision)
		}
		at[l.Decision] = append(at[l.Decision], l)
	}

	for _, id := range order {
		var who []string
		for _, l := range at[id] {
			who = append(who, l.Participant)
		}
		answer := v.boxTurnout(ctx, ws, id, who...)
		known = known && answer != nil
		for i, receipt := range answer.GetReceipts() {
			at[id][i].Receipt = receipt
		}
	}

	return known
}
