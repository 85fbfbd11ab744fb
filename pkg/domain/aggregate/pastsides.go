package aggregate

import (
	"strings"

	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// withSidesThen gives people the sides that a corrected minutes file states for them.
func withSidesThen(today decision.Roll, cmd *commandv1.Command) decision.Roll {
	if !isImport(cmd) || len(cmd.SidesThen) == 0 {
		return today
	}

	stated := map[string]decision.Capacity{}
	for _, side := range cmd.SidesThen {
		stated[side.Participant] = decision.Capacity{
			Constituency: side.Constituency, EmployedByDepartment: side.EmployedByDepartment,
			SpeaksFor: strings.Join(side.SpeaksFor, " "),
		}
	}

	return func(participant string) (decision.Capacity, bool) {
		capacity, isKnown := today(participant)
		if then, isStated := stated[participant]; isStated && isKnown {
			then.Guest = capacity.Guest
			return then, true
		}
		return capacity, isKnown
	}
}
