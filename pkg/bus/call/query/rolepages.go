package query

import (
	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// rolesPerPage is the most that ListRoles gives at once.
const rolesPerPage = 1000

// AllRoles reads a list of roles of any length, by passing a request for each page to listPage.
func AllRoles(
	req *apiv1.ListRolesRequest, listPage func(*apiv1.ListRolesRequest) (*apiv1.ListRolesResponse, error),
) (*apiv1.ListRolesResponse, error) {
	// Each page gets a copy, because the gateway rewrites a request according to the reader's rights.
	first := proto.CloneOf(req)
	first.PageSize = rolesPerPage
	all, err := listPage(first)
	if err != nil {
		return nil, err
	}

	for all.NextPageToken != "" {
		next := proto.CloneOf(req)
		next.PageSize, next.PageToken = rolesPerPage, all.NextPageToken
		next.AsOf, next.CaughtUp = all.AsOf, false
		page, err := listPage(next)
		if err != nil {
			return nil, err
		}
		all.Decisions, all.NextPageToken = append(all.Decisions, page.Decisions...), page.NextPageToken
	}

	return all, nil
}
