package minutesfile

import (
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The record never says whether a side was pivotal in a secret vote, because that tells about the side's ballots. A
// person who audits a minutes file has the file's totals by side already, so her report can say it.

// EntryOf returns the file's entry for a decision of an audit, or nil.
func (f *File) EntryOf(audited *apiv1.DecisionRoles) *Decision {
	if f.Department.ID != audited.Workspace || f.Initiative.ID != audited.Initiative || f.Session.ID != audited.Session {
		return nil
	}

	for _, item := range f.Items {
		for i := range item.Decisions {
			if item.Decisions[i].ID == audited.Id {
				return &item.Decisions[i]
			}
		}
	}
	return nil
}

// HasSecretSubtotals reports whether the entry is a secret vote with totals by side.
func (d *Decision) HasSecretSubtotals() bool {
	return d.isSecret() && d.Tally != nil && len(d.TallyByConstituency) > 0
}

// AddPivotalSides states in the roles of a recorded vote whether each side was pivotal, by the totals of the file's entry.
func (d *Decision) AddPivotalSides(roles []*apiv1.Judgement, recorded *apiv1.DecisionView) {
	totals := &eventv1.TallyReported{
		Total:    tallyMessage(d.Tally),
		TookPart: recorded.GetBox().GetTookPart(),
		ByConstituency: convertByConstituency[string](d.TallyByConstituency,
			func(subtotal Tally) *eventv1.Tally { return tallyMessage(&subtotal) }),
	}
	poll := decision.NewPoll(recorded.GetCharter().GetRule(), recorded.Electors)
	voters := slices.DeleteFunc(slices.Clone(recorded.Electors), func(e *eventv1.Elector) bool { return poll.Index(e.Participant) < 0 })
	lacksSubtotal := func(side string) bool { return totals.ByConstituency[side] == nil }

	for _, judgement := range roles {
		sides := wholeSidesOf(judgement.Who, voters)
		if judgement.Pivotal != "" && len(sides) > 0 && !slices.ContainsFunc(sides, lacksSubtotal) {
			judgement.Pivotal = strconv.FormatBool(poll.PivotalOfTotals(totals, sides))
		}
	}
}

// wholeSidesOf returns the sides whose voters make up a party. It returns none for a person, and for a party that has
// only some of a side's voters, because the file has no totals for them.
func wholeSidesOf(who string, voters []*eventv1.Elector) []string {
	if side, isSide := strings.CutPrefix(who, "constituency:"); isSide {
		return []string{side}
	}

	view := decision.UserView(who)
	if view != decision.StrictUsers && view != decision.BroadUsers {
		return nil
	}

	var inside, outside []string
	for _, voter := range voters {
		if view.Includes(decision.StatedCapacity(voter)) {
			inside = append(inside, voter.Constituency)
		} else {
			outside = append(outside, voter.Constituency)
		}
	}
	if slices.ContainsFunc(inside, func(side string) bool { return slices.Contains(outside, side) }) {
		return nil
	}
	return inside
}
