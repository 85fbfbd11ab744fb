package evidence

import (
	"slices"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/italy"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// resultFacts can be stored, because it does not depend on the current time.
type resultFacts struct {
	inTime followup.Result
	// lateFrom is when the answer or the work becomes overdue, or zero.
	lateFrom time.Time
}

func resultOf(vote *decision.State) resultFacts {
	h := decision.HistoryOf(vote)
	result := resultFacts{inTime: h.Result(vote.Followed())}
	deadlineOr := func(day string, fallback time.Time) time.Time {
		if deadline, err := decision.DueEnd(day); err == nil {
			return deadline
		}
		return fallback
	}

	switch {
	case result.inTime == followup.ResultWaiting:
		result.lateFrom = deadlineOr(vote.Request().Due, fateSince(vote).Add(decision.LongWait))
	case vote.IsAdopted() && h.Stage.IsToBeDone() && result.inTime != followup.ResultNotFollowed:
		result.lateFrom = deadlineOr(h.Due, h.NotYetAfterAYear(vote.ClosedAt))
	}
	return result
}

func (r resultFacts) at(asOf time.Time) followup.Result {
	switch {
	case r.lateFrom.IsZero(), asOf.Before(r.lateFrom):
		return r.inTime
	case r.inTime == followup.ResultWaiting:
		return followup.ResultAnswerOverdue
	}
	return followup.ResultOverdue
}

// countedResult gives a questioned agreement no result, which could tell which one it is.
func (v *Vote) countedResult() followup.Result {
	switch kind := v.partKind(); {
	case kind != WordDecisive && kind != WordConsultative:
		return ""
	case kind == WordDecisive && v.result == followup.ResultDecidedByOthers: // a service user decided alone
		return followup.ResultToDo
	}
	return v.result
}

func (p *RowPart) count(v *Vote) {
	p.Kind = v.partKind()
	p.Decisions++
	result := v.countedResult()
	if result == "" {
		return
	}

	if p.Results == nil {
		p.Results = map[string]int{}
	}
	p.Results[string(result)]++
}

// PartsByYear returns the parts that a matter's row has in each Italian calendar year with decisions. They lack
// confirmations and quotes, which makes them much cheaper than a first page for each year.
func (facts *Reading) PartsByYear(whoCountsAsUser string, matter eventv1.Matter, asOf time.Time) map[int][]RowPart {
	byYear, kinds := map[int][]RowPart{}, PartKinds()
	for i := range facts.decisions {
		d := &facts.decisions[i]
		if d.matter != matter {
			continue
		}
		v := d.asVote(whoCountsAsUser, nil, asOf)
		kind := slices.Index(kinds, v.partKind())
		if v.Role == "" || v.Row() != matter || kind < 0 {
			continue
		}

		year := v.ClosedAt.In(italy.Zone).Year()
		if byYear[year] == nil {
			byYear[year] = make([]RowPart, len(kinds))
		}
		byYear[year][kind].count(&v)
	}

	for year, parts := range byYear {
		byYear[year] = slices.DeleteFunc(parts, func(part RowPart) bool { return part.Decisions == 0 })
	}
	return byYear
}
