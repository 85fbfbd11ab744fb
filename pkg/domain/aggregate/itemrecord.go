package aggregate

import (
	"slices"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// ItemRecord is what one meeting has recorded under an item. It decides whether the item is finished, and whether it
// can leave the agenda (docs/rules/notes.md).
type ItemRecord struct {
	item                                    *item.State
	hasNotes, hasOutcome, hasTask, isPutOff bool
	hasUndecidedVote, cameUp, wasDiscussed  bool
}

// RecordOfItem takes the decisions of the meeting, on any item.
func RecordOfItem(agendaItem, meeting *Aggregate, decisions []*Aggregate, group *initiative.State) ItemRecord {
	said := agendaItem.Item.ContributionsIn(meeting.ID)
	_, wasReached := meeting.Session.ReachedAt(agendaItem.ID)
	record := ItemRecord{
		item: agendaItem.Item, hasNotes: meeting.Session.HasNotes(agendaItem.ID), cameUp: wasReached || len(said) > 0,
		isPutOff:     slices.Contains(meeting.Session.Postponed, agendaItem.ID),
		wasDiscussed: slices.ContainsFunc(said, func(c item.Contribution) bool { return !c.Beforehand && !c.Withdrawn }),
		hasTask: slices.ContainsFunc(group.Tasks, func(task initiative.Task) bool {
			if group.IsErased(task.Participant) { // the erasure has dropped it, but does not reopen the item
				task = task.AsAgreed()
			}
			return task.Session == meeting.ID && task.Item == agendaItem.ID && task.End != eventv1.TaskEnd_TASK_END_DROPPED
		}),
	}

	isDecidedAfter := func(seq uint64) bool {
		return slices.ContainsFunc(decisions, func(later *Aggregate) bool {
			return later.Decision.Item == agendaItem.ID && hasResult(later.Decision) && later.Decision.ClosedSeq > seq
		})
	}
	for _, agg := range decisions {
		vote := agg.Decision
		for _, removal := range vote.Removed {
			if removal.Miscounted && removal.Item == agendaItem.ID {
				record.hasOutcome = true
				record.hasUndecidedVote = record.hasUndecidedVote || !isDecidedAfter(removal.OpenedSeq)
			}
		}
		if vote.Item != agendaItem.ID {
			continue
		}

		wasRepeated := slices.ContainsFunc(decisions, func(later *Aggregate) bool { return later.Decision.Repeats == agg.ID })
		isSettled := hasResult(vote) || wasRepeated || vote.Phase == decision.Cancelled && isDecidedAfter(vote.OpenedSeq)
		record.hasUndecidedVote = record.hasUndecidedVote || !isSettled
		record.hasOutcome = record.hasOutcome || hasResult(vote) || vote.Phase == decision.Open || vote.Phase == decision.Closed
	}
	return record
}

func hasResult(vote *decision.State) bool {
	return vote.Phase == decision.Asked || vote.Phase == decision.Closed && vote.Final() != eventv1.Outcome_OUTCOME_NO_DECISION
}

// IsUnfinished reports whether the item goes on to the next meeting.
func (r ItemRecord) IsUnfinished() bool {
	switch {
	case r.item.Phase == item.Withdrawn || r.item.Phase == item.Refused:
		return false
	case r.isPutOff || r.hasUndecidedVote:
		return true
	}

	wasTold := r.item.Purpose == eventv1.ItemPurpose_ITEM_PURPOSE_TELL && r.cameUp
	return !r.hasNotes && !r.hasOutcome && !r.hasTask && !wasTold
}

func (r ItemRecord) checkMayLeave() error {
	switch {
	case r.hasOutcome:
		return decider.Refuse("session/item-has-outcome")
	case r.hasTask || r.isPutOff || r.wasDiscussed:
		return decider.Refuse("session/item-has-record")
	case r.hasNotes:
		return decider.Refuse("session/item-has-notes")
	}
	return nil
}

// checkRecordsStay refuses an agenda that drops an item with a record. The minutes follow the agenda, and would lose it.
func checkRecordsStay(meeting *Aggregate, agenda []string, group *initiative.State, load Load) error {
	dropped := slices.DeleteFunc(slices.Clone(meeting.Session.Items), func(id string) bool {
		return slices.Contains(agenda, id)
	})

	var decisions []*Aggregate
	for _, key := range voteKeys(meeting) {
		vote, err := load(key)
		if err != nil {
			return err
		}
		decisions = append(decisions, vote)
	}

	for _, key := range keysWithin(meeting.Key, Item, dropped) {
		agendaItem, err := load(key)
		if err != nil {
			return err
		}
		if err := RecordOfItem(agendaItem, meeting, decisions, group).checkMayLeave(); err != nil {
			return err
		}
	}
	return nil
}
