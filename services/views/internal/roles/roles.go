// Package roles answers queries about the roles of people and groups in decisions: who had which role, why, and how
// much power a voting rule gives them. Current roles are read from the projected tables. Roles as of a past time are
// recomputed from the events up to that time.
package roles

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// Queries holds the state that this package's query handlers share.
type Queries struct {
	store             *store.Store
	votingPowerWorker *votingPowerWorker
	previews          *previews
}

// New returns the query handlers. It also starts a goroutine that computes expensive power figures, which runs until
// the store is closed.
func New(s *store.Store) *Queries {
	q := &Queries{store: s, votingPowerWorker: newPowerWorker(s), previews: newPreviews()}
	s.Go(q.votingPowerWorker.run)
	return q
}

// Endpoints returns the bus endpoints of this package's queries.
func (q *Queries) Endpoints() []bus.Endpoint {
	return []bus.Endpoint{
		bus.Handle(query.ListRoles, store.WithReader(q.store, q.listPage)),
		bus.Handle(query.SummariseRoles, store.WithReader(q.store, q.summarise)),
		bus.Handle(query.Why, store.AtSequence(q.store, q.explainRole)),
		bus.Handle(query.Power, store.WithReader(q.store, q.getPower)),
		bus.Handle(query.ListRevisions, q.listRevisions),
		bus.Handle(query.GetOwnYear, store.WithReader(q.store, q.getOwnYear)),
	}
}

// listPage handles the query ListRoles.
func (q *Queries) listPage(
	ctx context.Context, reader *store.Reader, req *apiv1.ListRolesRequest,
) (*apiv1.ListRolesResponse, error) {
	page, err := requestedPage(req)
	if err != nil {
		return nil, err
	}

	resp, err := q.list(ctx, reader, req, page)
	if err == nil && req.PageSize == 0 && resp.NextPageToken != "" {
		return nil, decider.Refuse("query/needs-pages",
			"found", strconv.Itoa(len(resp.Decisions)), "most", strconv.Itoa(bus.MaxPayload>>20))
	}
	return resp, err
}

// List returns all closed decisions that match the request. Each decision says how much say each person and group had
// in it: their role (none, consultative or decisive) and their voting power.
func (q *Queries) List(
	ctx context.Context, reader *store.Reader, req *apiv1.ListRolesRequest,
) (*apiv1.ListRolesResponse, error) {
	return q.list(ctx, reader, req, wholeList())
}

func (q *Queries) list(
	ctx context.Context, reader *store.Reader, req *apiv1.ListRolesRequest, page *page,
) (*apiv1.ListRolesResponse, error) {
	votingPowerDeadline := powerWaitDeadline(req) // set now, because waiting for the projection also takes time
	freshness := store.Freshness{AtLeast: req.AtLeastSequence, WaitForLogEnd: req.CaughtUp}
	workspaces, err := reader.Workspaces(ctx, req.Workspace, freshness)
	if err != nil {
		return nil, err
	}

	asOf := reader.AsOf(req.AsOf)
	resp := &apiv1.ListRolesResponse{Rules: role.Version, AsOf: timestamppb.New(asOf), KnownAt: reader.KnownAt()}

	for _, ws := range workspaces { // sorted by id
		if ws.ID < page.after.workspace {
			continue
		}
		if req.ForMinutes {
			if ws, err = ws.AsApproved(ctx, req.Session); err != nil {
				return nil, err
			}
			if ws.ApprovalSeq() > 0 {
				asOf = ws.Now()
			}
		}

		rows, err := selectDecisionRows(ctx, ws, req, asOf, page)
		if err != nil {
			return nil, err
		}
		decisions, err := q.addRoles(ctx, ws, req, rows, asOf, votingPowerDeadline)
		if err != nil {
			return nil, err
		}
		if decisions, err = keepRequested(ctx, ws, decisions, req); err != nil {
			return nil, err
		}

		for _, d := range decisions {
			resp.Decisions = append(resp.Decisions, d.DecisionRoles)
			if page.bytesLeft -= proto.Size(d.DecisionRoles); page.bytesLeft < 0 {
				resp.NextPageToken = d.position.token()
				return resp, nil
			}
		}
		if page.rowsLeft -= len(rows); page.rowsLeft == 0 {
			resp.NextPageToken = rows[len(rows)-1].position(ws.ID).token()
			return resp, nil
		}
	}

	return resp, nil
}

// keepRequested completes the decisions for the reader, and leaves out the roles that req does not ask for.
func keepRequested(
	ctx context.Context, ws *store.Workspace, decisions []*decisionWithRoles, req *apiv1.ListRolesRequest,
) ([]*decisionWithRoles, error) {
	if req.UsersOnly && req.Who == "" { // only the roles of service users as a group, which need no decryption
		for _, d := range decisions {
			d.Roles = slices.DeleteFunc(d.Roles, func(j *apiv1.Judgement) bool { return !isMainRole(j.Who) })
			present.SetLateness(d.Summary, d.rolesAsOf)
		}
	} else if err := decryptAndFilter(ctx, ws, decisions, req); err != nil {
		return nil, err
	}

	for _, d := range decisions {
		if d.Summary != nil {
			d.Summary.Tally = nil // evaluators read this list, and unanimous totals reveal ballots
		}
	}
	return slices.DeleteFunc(decisions, func(d *decisionWithRoles) bool { return len(d.Roles) == 0 }), nil
}

// decryptAndFilter decrypts the decisions' texts and their participants' short ids (such as "u1"), with one request to
// the people service. It then removes the roles that req does not ask for. In a request for research, it also removes
// the roles of people who have not said yes.
func decryptAndFilter(
	ctx context.Context, ws *store.Workspace, decisions []*decisionWithRoles, req *apiv1.ListRolesRequest,
) error {
	decrypter := ws.Decrypter()
	groupsByID := map[string]*initiative.State{} // in their current state, because opting out of research is retroactive
	for _, d := range decisions {
		if groupsByID[d.Initiative] == nil {
			group, err := ws.Current().Get(ctx, aggregate.Initiative, d.Initiative)
			if err != nil {
				return err
			}
			groupsByID[d.Initiative] = group.Initiative
			for _, member := range group.Initiative.Members {
				decrypter.Add(member.Ref)
			}
		}
		decrypter.Add(d.question, d.amendment)
		decrypter.Add(d.titles...)
	}
	if err := decrypter.Fetch(ctx); err != nil {
		return err
	}

	type memberKey struct{ initiative, participant string }
	shortIDs, memberNumbers := map[memberKey]string{}, map[memberKey]uint32{}
	for id, group := range groupsByID {
		numbers := audience.Numbers(group)
		for _, member := range group.Members {
			key := memberKey{initiative: id, participant: member.Participant}
			shortIDs[key], memberNumbers[key] = decrypter.Text(member.Ref), numbers[member.Participant]
		}
	}

	inResearch := researchNumbers(groupsByID)
	for _, d := range decisions {
		d.Question = decrypter.Text(d.question)
		present.CompleteSummary(d.Summary, d.question, d.amendment, d.rolesAsOf, decrypter.Text)
		d.WinnerTitles, d.TiedTitles = d.titles.Decrypt(len(d.Winners), decrypter.Text)

		for _, j := range d.Roles {
			if !role.IsGroup(j.Who) { // move the person's pseudonym to Participant, and put their short id in Who
				key := memberKey{initiative: d.Initiative, participant: j.Who}
				j.Participant, j.Number = j.Who, memberNumbers[key]
				j.Who = cmp.Or(shortIDs[key], j.Participant)
			}
		}

		d.Roles = slices.DeleteFunc(d.Roles, func(j *apiv1.Judgement) bool {
			isPerson := j.Participant != ""
			staysOut := req.ForResearch && isPerson && inResearch[d.Initiative][j.Participant] == 0
			isNotRequested := req.Who != "" && req.Who != j.Who && req.Who != j.Participant
			return staysOut || isNotRequested
		})
	}

	return nil
}

func (q *Queries) summarise(
	ctx context.Context, reader *store.Reader, req *apiv1.SummariseRolesRequest,
) (*apiv1.SummariseRolesResponse, error) {
	filter := cmp.Or(req.Decisions, &apiv1.ListRolesRequest{})
	filter.UsersOnly = true
	list, err := q.List(ctx, reader, filter)
	if err != nil {
		return nil, err
	}

	resp := &apiv1.SummariseRolesResponse{Rules: list.Rules, AsOf: list.AsOf, KnownAt: list.KnownAt}
	for _, usersDefinition := range []string{evidence.Strict, evidence.Broad} {
		summary := &apiv1.RoleSummary{Who: usersDefinition}
		var roles []role.Tally
		for _, d := range list.Decisions {
			for _, judgement := range d.Roles {
				if judgement.Who == usersDefinition {
					roles = append(roles, role.Tally{
						Role: role.Role(judgement.Role), Reason: role.Reason(judgement.Reason), N: 1,
					})
					summary.Decisions = append(summary.Decisions, d.Initiative+":"+d.Session+":"+d.Id)
				}
			}
		}

		counts := role.Median(roles, role.LeastIncluded)
		summary.Included = uint32(counts.Included)
		summary.Distribution = present.Counts(counts.Distribution)
		summary.Excluded = present.Counts(counts.Excluded)
		resp.Summaries = append(resp.Summaries, summary)
	}

	return resp, nil
}
