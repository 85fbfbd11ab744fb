package roles

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/readmodel/personroles"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/store"
)

// PersonCounts has the roles of the people who take part in research.
type PersonCounts struct {
	// People is sorted by initiative, number and year. It has no short ids.
	People []*apiv1.PersonRoles
	// Groups has the current state of each initiative with a decision, by id.
	Groups map[string]*initiative.State
	// Withheld is the number of decisions that would show whose objection was set aside.
	Withheld uint32
}

type groupYear struct {
	initiative string
	year       uint32
}

type personYear struct {
	groupYear
	participant string
}

// CountByPerson counts each person's roles in the decisions that match a request, by calendar year in zone.
func (q *Queries) CountByPerson(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListRolesRequest, asOf time.Time,
) (PersonCounts, error) {
	counts := PersonCounts{Groups: map[string]*initiative.State{}}
	var withoutWaitingForPower time.Time
	decisions, err := q.readDecisions(ctx, ws, req, asOf, withoutWaitingForPower)
	if err != nil {
		return counts, err
	}

	decided := map[groupYear]uint32{}
	rows := map[personYear]*apiv1.PersonRoles{}
	for _, d := range decisions {
		if d.Outcome == eventv1.Outcome_OUTCOME_NO_DECISION {
			continue
		}
		if slices.ContainsFunc(d.Roles, isDismissedObjector) {
			counts.Withheld++
			continue
		}

		if counts.Groups[d.Initiative] == nil {
			group, err := ws.Current().Get(ctx, aggregate.Initiative, d.Initiative) // a refusal also covers the past
			if err != nil {
				return counts, err
			}
			counts.Groups[d.Initiative] = group.Initiative
		}

		period := groupYear{d.Initiative, uint32(d.ClosedAt.AsTime().In(italy.Zone).Year())}
		decided[period]++
		for participant, r := range rolesByPerson(d.Roles, counts.Groups[d.Initiative]) {
			key := personYear{period, participant}
			if rows[key] == nil {
				rows[key] = &apiv1.PersonRoles{Initiative: d.Initiative, Year: period.year, Participant: participant}
			}
			personroles.Add(rows[key], r)
		}
	}

	numbers := researchNumbers(counts.Groups)
	for key, row := range rows {
		row.Number = numbers[row.Initiative][row.Participant]
		row.Missed = decided[key.groupYear] - row.Decisive - row.Consultative - row.None - row.Other
		if row.Number == 0 {
			delete(rows, key)
		}
	}

	counts.People = slices.SortedFunc(maps.Values(rows), func(a, b *apiv1.PersonRoles) int {
		return cmp.Or(cmp.Compare(a.Initiative, b.Initiative), cmp.Compare(a.Number, b.Number), cmp.Compare(a.Year, b.Year))
	})
	return counts, nil
}

func isDismissedObjector(j *apiv1.Judgement) bool {
	return !role.IsGroup(j.Who) && j.Reason == string(role.ObjectionDismissed)
}

func rolesByPerson(judgements []*apiv1.Judgement, group *initiative.State) map[string]role.Role {
	roles := map[string]role.Role{}
	for _, j := range judgements {
		if !role.IsGroup(j.Who) && personroles.TookPart(j) {
			person := group.CanonicalID(j.Who)
			roles[person] = personroles.Stronger(roles[person], role.Role(j.Role))
		}
	}
	return roles
}

func researchNumbers(groups map[string]*initiative.State) map[string]map[string]uint32 {
	numbers := map[string]map[string]uint32{}
	for id, group := range groups {
		numbers[id] = audience.ResearchNumbers(group)
	}
	return numbers
}
