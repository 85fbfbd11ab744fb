package evidence

import (
	"slices"
	"time"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Replacement is how the rule or the votes of a closed decision were replaced.
type Replacement struct {
	// RecordedAt is the time of recording, which can be later than the date of the meeting.
	RecordedAt time.Time
	// By is the pseudonym of the person who did it; empty for an operator or an import that names none.
	By       string
	Capacity eventv1.Capacity
	// Because holds the reason given, without words when there is none.
	Because decider.Words
	// Rule and Votes say what was replaced.
	Rule, Votes bool
	// Roles of both views of users, as the record before and after gives them.
	Roles []RoleChange
}

// RoleChange is the role of a group before and after a replacement.
type RoleChange struct {
	Who           string
	Before, After role.Role
}

// rewriteFindings lists the replacements of rule or votes after a vote, each with the roles before and after it.
func rewriteFindings(
	d *aggregate.Aggregate, i *item.State, s *session.State, asOf time.Time, judged []role.Judgement,
) (found []Finding) {
	for n, r := range d.Decision.Rewrites {
		after := judged
		if n+1 < len(d.Decision.Rewrites) {
			after = role.Judge(role.NewCase(d.Decision.Rewrites[n+1].Was, i, s, asOf))
		}

		f, next := newFinding(Rewritten, d), d.Decision
		if n+1 < len(d.Decision.Rewrites) {
			next = d.Decision.Rewrites[n+1].Was
		}

		x := &Replacement{RecordedAt: r.At, By: r.Actor.GetParticipant(), Capacity: r.Actor.GetCapacity(), Because: r.Because}
		x.Rule, x.Votes = r.Changed(next)
		before := role.Judge(role.NewCase(r.Was, i, s, asOf))
		for _, who := range userViews {
			x.Roles = append(x.Roles, RoleChange{who, roleIn(before, who), roleIn(after, who)})
		}

		f.Rewrite, f.Evidence = x, []uint64{r.Was.ClosedSeq, r.Seq}
		found = append(found, f)
	}

	return found
}

func roleIn(judged []role.Judgement, who string) role.Role {
	if n := slices.IndexFunc(judged, func(j role.Judgement) bool { return j.Who == who }); n >= 0 {
		return judged[n].Role
	}
	return role.Other
}
