package publiclist

import (
	"slices"

	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// RequireReadable fails if the views could not list the groups of a needed department, which would otherwise pass for
// one without public groups. An empty id, or none, means all departments.
func RequireReadable(all []*apiv1.WorkspaceView, needed ...string) error {
	needsAll := len(needed) == 0 || slices.Contains(needed, "")
	for _, department := range all {
		isUnreadable := department.Unverified != "" && department.Sequence == 0
		if isUnreadable && (needsAll || slices.Contains(needed, department.Id)) {
			return decider.Refuse("projection/not-followed")
		}
	}
	return nil
}
