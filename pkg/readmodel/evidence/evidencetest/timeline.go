package evidencetest

import (
	"cmp"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/readmodel/evidence"
)

// Timeline keeps the history of a workspace's voting rules and memberships. Aggregates hold only the current state.
type Timeline struct {
	ruleHistories       map[string]*evidence.Charters // the versions of each voting rule, by decision id
	changesByInitiative map[string][]evidence.MembershipChange
	changesByPerson     map[[2]string][]evidence.MembershipChange // the same changes, by initiative id and participant id
	firstVoteTimes      map[string]time.Time                      // when the first vote opened, by initiative id
}

// Note folds one event into the history of voting rules and memberships. key identifies the event's aggregate. The
// events of each aggregate must be passed in order.
func (t *Timeline) Note(key aggregate.Key, fact decider.Fact) {
	if t.ruleHistories == nil {
		t.ruleHistories, t.firstVoteTimes = map[string]*evidence.Charters{}, map[string]time.Time{}
		t.changesByInitiative, t.changesByPerson = map[string][]evidence.MembershipChange{}, map[[2]string][]evidence.MembershipChange{}
	}

	initiativeKey, _ := key.InitiativeKey()
	t.recordMembership(initiativeKey.ID, fact)
	if key.Kind != aggregate.Decision {
		return
	}

	if t.ruleHistories[key.ID] == nil {
		t.ruleHistories[key.ID] = &evidence.Charters{}
	}
	t.ruleHistories[key.ID].Note(fact.Seq, fact.Event)

	occurredAt, firstVoteAt := fact.Event.OccurredAt.AsTime(), t.firstVoteTimes[initiativeKey.ID]
	isEarliest := firstVoteAt.IsZero() || occurredAt.Before(firstVoteAt)
	if fact.Event.GetVotingOpened() != nil && isEarliest {
		t.firstVoteTimes[initiativeKey.ID] = occurredAt
	}
}

func (t *Timeline) recordMembership(initiativeID string, fact decider.Fact) {
	change, isChange := evidence.MembershipChangeOf(fact.Seq, fact.Event)
	if !isChange {
		// The event may be an entry on an attendance list. That counts only if the person's fingerprint (change.For),
		// which joins their constituency and employment, is new.
		var isAttendanceEntry bool
		change, isAttendanceEntry = evidence.MembershipChangeOfSeating(fact.Seq, fact.Event)
		if !isAttendanceEntry || t.knownConstituency(initiativeID, change) == change.For {
			return
		}
	}

	person := [2]string{initiativeID, change.Participant}
	t.changesByInitiative[initiativeID] = append(t.changesByInitiative[initiativeID], change)
	t.changesByPerson[person] = append(t.changesByPerson[person], change)
}

func (t *Timeline) knownConstituency(initiativeID string, change evidence.MembershipChange) string {
	var latest evidence.MembershipChange
	person := [2]string{initiativeID, change.Participant}
	for _, entry := range t.changesByPerson[person] {
		isLater := cmp.Or(entry.At.Compare(latest.At), cmp.Compare(entry.Seq, latest.Seq)) >= 0
		if isLater && !entry.At.After(change.At) {
			latest = entry
		}
	}
	return latest.For
}

// changesBefore returns the changes to the voting rule and to the group's membership in the 48 hours before the vote on
// d opened. It returns no changes if t is nil.
func (t *Timeline) changesBefore(d *aggregate.Aggregate) (changes evidence.RecentChanges) {
	if t == nil {
		return changes
	}

	initiativeKey, _ := d.InitiativeKey()
	if ruleHistory := t.ruleHistories[d.ID]; ruleHistory != nil {
		changes.Rule = ruleHistory.Changed(d.Decision.OpenedAt)
	}

	membershipHistory, firstVoteAt := t.changesByInitiative[initiativeKey.ID], t.firstVoteTimes[initiativeKey.ID]
	changes.Came = evidence.Newcomers(membershipHistory, d.Decision.OpenedAt, firstVoteAt)
	changes.Sides = evidence.SideChanges(membershipHistory, d.Decision.OpenedAt)
	return changes
}
