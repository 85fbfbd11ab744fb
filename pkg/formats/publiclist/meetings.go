package publiclist

import (
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Meeting is a public meeting with its department.
type Meeting struct {
	*apiv1.PublicMeeting
	Workspace string
}

// Group returns the id of the group that meets.
func (m Meeting) Group() string {
	group, _, _ := strings.Cut(m.Session, ":")
	return group
}

// SelectsDecisions reports whether a filter selects single decisions, and not only whole groups.
func SelectsDecisions(filter *feedv1.PublicFilter) bool {
	return filter.GetWords() != "" || filter.GetState() != "" || filter.GetLabel() != "" || filter.GetPart() != ""
}

// Meetings returns the meetings that accompany a list, by their start. departments is the result of Departments. If
// the filter selects single decisions, only the groups that took one of listed count.
func Meetings(
	filter *feedv1.PublicFilter, departments []*apiv1.WorkspaceView, listed []*apiv1.GroupDecision,
	load func(*apiv1.WorkspaceView) ([]*apiv1.PublicMeeting, error),
) (meetings []Meeting, err error) {
	for _, department := range departments {
		candidates, err := load(department)
		if err != nil {
			return nil, err
		}

		for _, candidate := range candidates {
			meeting := Meeting{PublicMeeting: candidate, Workspace: department.Id}
			group := meeting.Group()
			tookListedDecision := slices.ContainsFunc(listed, func(row *apiv1.GroupDecision) bool {
				return row.Workspace == department.Id && strings.HasPrefix(row.Decision.GetId(), group+":")
			})
			if GroupTitle(department, group) != "" && (tookListedDecision || !SelectsDecisions(filter)) {
				meetings = append(meetings, meeting)
			}
		}
	}

	slices.SortStableFunc(meetings, func(a, b Meeting) int { return a.StartsAt.AsTime().Compare(b.StartsAt.AsTime()) })
	return meetings, nil
}
