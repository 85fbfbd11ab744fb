package evaluation

import (
	"cmp"
	"context"
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

func (q *Queries) listPersonRoles(
	ctx context.Context, reader *store.Reader, req *apiv1.ListPersonRolesRequest,
) (*apiv1.ListPersonRolesResponse, error) {
	if req.Workspace == "" {
		return nil, decider.Refuse("evidence/workspace-missing")
	}

	s, err := q.selectForUsers(ctx, reader, toLedgerRequest(req))
	if err != nil {
		return nil, err
	}

	resp := &apiv1.ListPersonRolesResponse{
		Rules: role.Version, AsOf: timestamppb.New(s.asOf), KnownAt: reader.KnownAt(), Workspace: req.Workspace,
	}
	if len(s.departments) == 0 || !reader.Store.Has(req.Workspace) {
		return resp, nil
	}

	d := s.departments[0]

	counts, err := q.roles.CountByPerson(ctx, d.Workspace, s.rolesRequest(), s.asOf)
	if err != nil {
		return nil, err
	}

	resp.People, resp.DecisionsWithheld = counts.People, counts.Withheld
	return resp, d.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		for _, row := range resp.People {
			members := counts.Groups[row.Initiative].Members
			i := slices.IndexFunc(members, func(m initiative.Member) bool { return m.Participant == row.Participant })
			row.Who = cmp.Or(decrypt(members[i].Ref), row.Participant)
		}
	})
}
