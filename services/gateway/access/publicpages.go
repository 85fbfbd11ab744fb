package access

import (
	"slices"
	"strings"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Thresholds returns how many conditions of a count are thresholds; they come first.
func Thresholds(rule *eventv1.Rule) int {
	if rule.GetMethod() != eventv1.Method_METHOD_CONSTITUENCIES {
		return 1
	}
	if rule.Threshold != nil {
		return len(rule.Constituencies) + 1
	}
	return len(rule.Constituencies)
}

// PublicRoles keeps the roles of groups that cannot identify a person: users from two
// people, because their role is the purpose of publication, and constituencies from the threshold for small counts on.
// It removes the flags, because some reveal how a group voted.
func PublicRoles(d *apiv1.DecisionView, roles []*apiv1.Judgement) (shown []*apiv1.Judgement) {
	for _, j := range roles {
		if j.Participant != "" {
			continue
		}

		least := export.Thresholds(d).Current()
		of, one := strings.CutPrefix(j.Who, "constituency:")
		size := 0
		for _, e := range d.Electors {
			user := e.Constituency == "user" && !e.EmployedByDepartment
			broad := slices.Contains([]string{"user", "family", "psw"}, e.Constituency)
			if one && e.Constituency == of || j.Who == evidence.Strict && user || j.Who == evidence.Broad && broad {
				size++
			}
		}

		if !one {
			least = 2
		}
		if size >= least {
			shown = append(shown, &apiv1.Judgement{Who: j.Who, Role: j.Role, Rule: j.Rule, Reason: j.Reason})
		}
	}

	return shown
}
