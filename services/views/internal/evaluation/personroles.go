package evaluation

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/figures/personroles"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/roles"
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

	facts, err := s.departmentFacts(ctx, d)
	if err != nil {
		return nil, err
	}

	data := facts.PeriodData(s.stakeholders, s.from, s.to, s.asOf)
	users := serviceUsers(&data, counts)
	resp.DecisionsWithheld = counts.Withheld

	resp.People, resp.Users = counts.People, rolesByMatter(users, &data, counts)
	return resp, d.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		for _, row := range resp.People {
			members := counts.Groups[row.Initiative].Members
			i := slices.IndexFunc(members, func(m initiative.Member) bool { return m.Participant == row.Participant })
			row.Who = cmp.Or(decrypt(members[i].Ref), row.Participant)
		}
	})
}

// person is a group's id and a pseudonym in that group.
type person [2]string

// usersAt returns the service users of a meeting once each, even if they joined twice.
func usersAt(sessionID string, data *evidence.PeriodData, counts roles.PersonCounts) map[person]bool {
	users := map[person]bool{}
	groupID, _, _ := strings.Cut(sessionID, ":")
	if group := counts.Groups[groupID]; group != nil {
		for _, user := range data.AttendanceBySession[sessionID].Users {
			users[person{groupID, group.CanonicalID(user)}] = true
		}
	}
	return users
}

// serviceUsers returns the yearly rows of those who sat as service users at a meeting that decided something.
func serviceUsers(data *evidence.PeriodData, counts roles.PersonCounts) []*apiv1.PersonRoles {
	isUser := map[person]bool{}
	for _, vote := range data.Votes {
		maps.Copy(isUser, usersAt(vote.Session, data, counts))
	}

	return slices.DeleteFunc(slices.Clone(counts.People), func(row *apiv1.PersonRoles) bool {
		return !isUser[person{row.Initiative, row.Participant}]
	})
}

func rolesByMatter(users []*apiv1.PersonRoles, data *evidence.PeriodData, counts roles.PersonCounts) (rows []*apiv1.UserRoles) {
	meetings := map[person]uint32{}
	for id, attendance := range data.AttendanceBySession {
		if attendance.InPeriod {
			for user := range usersAt(id, data, counts) {
				meetings[user]++
			}
		}
	}

	votesByGroup := map[string][]*evidence.Vote{}
	for i := range data.Votes {
		vote := &data.Votes[i]
		votesByGroup[vote.Initiative] = append(votesByGroup[vote.Initiative], vote)
	}

	for _, user := range personroles.OnePerPerson(users) {
		rows = append(rows, &apiv1.UserRoles{
			Initiative: user.Initiative, Number: user.Number, Meetings: meetings[person{user.Initiative, user.Participant}],
			Matters: personroles.ByMatter(user.Participant, votesByGroup[user.Initiative], counts.Roles),
		})
	}
	return rows
}
