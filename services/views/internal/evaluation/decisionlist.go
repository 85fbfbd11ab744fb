package evaluation

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/search"
	"tavolo/services/views/internal/store"
)

const (
	decisionsPerPage = 50
	// These limit as_one_page, so that the response comes in time and fits one message of the bus.
	maxOnOnePage, maxBytesOnOnePage = 10_000, bus.MaxPayload - 1<<20
)

type listedDecision struct {
	*evidence.ListedVote
	ws          *store.Workspace
	publication *publication
}

func (q *Queries) listEvaluatedDecisions(
	ctx context.Context, reader *store.Reader, req *apiv1.ListEvaluatedDecisionsRequest,
) (*apiv1.ListEvaluatedDecisionsResponse, error) {
	filter := toLedgerRequest(req)
	filter.Session = req.Session
	s, err := q.selectForUsers(ctx, reader, filter)
	if err != nil {
		return nil, err
	}
	s.skipOtherYears()
	s.withDeciders, s.withPublicReasons = req.WithDeciders && !req.Period.GetForOutsiders(), req.WithPublicReasons
	if _, err := s.addReceived(needs{decisions: true}); err != nil {
		return nil, err
	}

	return s.listDecisions(ctx, req)
}

func (s *selection) listDecisions(
	ctx context.Context, req *apiv1.ListEvaluatedDecisionsRequest,
) (*apiv1.ListEvaluatedDecisionsResponse, error) {
	resp := &apiv1.ListEvaluatedDecisionsResponse{ReceivedLeftOut: uint32(len(s.leftOut))}
	byDepartment, err := mapDepartments(ctx, s, func(ctx context.Context, d department) ([]listedDecision, error) {
		return s.matchingDecisions(ctx, d, req)
	})
	if err != nil {
		return nil, err
	}

	all := slices.Concat(byDepartment...)
	slices.SortFunc(all, func(a, b listedDecision) int {
		return cmp.Or(b.ClosedAt.Compare(a.ClosedAt), cmp.Compare(a.ws.ID, b.ws.ID), cmp.Compare(b.Decision, a.Decision))
	})
	for _, d := range all {
		if d.Effect == evidence.EffectDone {
			resp.Done++
		}
		if d.IsWaiting {
			resp.Waiting++
		}
	}

	resp.Total = uint32(len(all))
	if req.AsOnePage && len(all) <= maxOnOnePage {
		resp.Page, resp.Pages = 1, 1
		if resp.Decisions, err = s.describeDecisions(ctx, all); err != nil || proto.Size(resp) <= maxBytesOnOnePage {
			return resp, err
		}
	}

	resp.Pages = max(1, (resp.Total+decisionsPerPage-1)/decisionsPerPage)
	resp.Page = min(max(req.Page, 1), resp.Pages)
	resp.Decisions, err = s.describeDecisions(ctx, paginate(all, (resp.Page-1)*decisionsPerPage, decisionsPerPage))
	return resp, err
}

func (s *selection) matchingDecisions(
	ctx context.Context, d department, req *apiv1.ListEvaluatedDecisionsRequest,
) (matching []listedDecision, err error) {
	facts, err := s.departmentFacts(ctx, d)
	if err != nil {
		return nil, err
	}

	publication, err := s.publicationOf(ctx, d)
	if err != nil {
		return nil, err
	}

	votes := facts.List(s.stakeholders, s.from, s.to, s.asOf)
	for i := range votes {
		v := &votes[i]
		if passesFilter(req.Matter, v.Row()) && passesFilter(s.Session, v.Session) &&
			passesFilter(req.OnlyRequests, v.IsRequest) && passesRoleFilter(req.Role, v) {
			matching = append(matching, listedDecision{v, d.Workspace, publication})
		}
	}
	if strings.TrimSpace(req.Words) == "" || len(matching) == 0 {
		return matching, nil
	}

	hasWords, err := s.findWords(ctx, d, req.Words)
	return slices.DeleteFunc(matching, func(d listedDecision) bool { return !hasWords[d.Decision] }), err
}

func passesRoleFilter(filter string, v *evidence.ListedVote) bool {
	switch isCounted := v.CountsInRoleStats(); filter {
	case "":
		return true
	case "counted":
		return isCounted
	case "left_out":
		return !isCounted
	default:
		return isCounted && string(v.Role) == filter
	}
}

// findWords searches the wordings as the reader gets them, so that no search finds a name that is hidden from her.
func (s *selection) findWords(ctx context.Context, d department, words string) (map[string]bool, error) {
	list, err := s.queries.roles.List(ctx, s.reader, &apiv1.ListRolesRequest{
		Workspace: d.ID, Initiative: s.Initiative, Who: s.stakeholders,
		From: s.Period.GetFrom(), To: s.Period.GetTo(), AsOf: timestamppb.New(s.asOf),
	})

	hasWords, matches := map[string]bool{}, search.Matcher(words)
	for _, d := range list.GetDecisions() {
		text := d.Summary.GetWording() + "\n" + strings.Join(d.WinnerTitles, "\n")
		hasWords[d.Initiative+":"+d.Session+":"+d.Id] = matches(text)
	}
	return hasWords, err
}

func (s *selection) describeDecisions(ctx context.Context, page []listedDecision) ([]*apiv1.EvaluatedDecision, error) {
	idsByDepartment := map[*store.Workspace][]string{}
	for _, d := range page {
		idsByDepartment[d.ws] = append(idsByDepartment[d.ws], d.Decision)
	}

	described := make([]*apiv1.EvaluatedDecision, len(page))
	for ws, ids := range idsByDepartment {
		states, err := s.decisionStates(ctx, ws, ids)
		if err != nil {
			return nil, err
		}
		today, err := ws.Current().FindAll(ctx, aggregate.Decision, ids...)
		if err != nil {
			return nil, err
		}

		ofDepartment := map[string]*apiv1.EvaluatedDecision{}
		err = ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
			for i, d := range page {
				if d.ws == ws && states[d.Decision] != nil {
					described[i] = s.describeDecision(ctx, d, states[d.Decision].Decision, decrypt)
					ofDepartment[d.Decision] = described[i]
				}
			}
		})
		if err != nil {
			return nil, err
		}

		for _, state := range today { // a correction also withholds the totals before it
			if d := ofDepartment[state.ID]; d != nil && present.ReadableTally(ctx, ws.ID, state) != nil {
				d.Decision.Summary.Tally = present.ReadableTally(ctx, ws.ID, states[state.ID])
			}
		}
		if s.withPublicReasons {
			if err := addPublicReasons(ctx, ws.Current(), today, ofDepartment); err != nil {
				return nil, err
			}
		}
	}
	return slices.DeleteFunc(described, func(d *apiv1.EvaluatedDecision) bool { return d == nil }), nil
}

// decisionStates returns decisions as they stood at s.asOf, by id.
func (s *selection) decisionStates(
	ctx context.Context, ws *store.Workspace, ids []string,
) (states map[string]*aggregate.Aggregate, err error) {
	states = map[string]*aggregate.Aggregate{}
	if s.Period.GetAsOf() == nil {
		current, err := ws.FindAll(ctx, aggregate.Decision, ids...)
		for _, state := range current {
			states[state.ID] = state
		}
		return states, err
	}

	history := ws.AsOf(s.asOf)
	for _, id := range ids {
		if states[id], err = history.Find(ctx, aggregate.Decision, id); err != nil {
			return nil, err
		}
	}
	return states, nil
}

func (s *selection) describeDecision(
	ctx context.Context, d listedDecision, vote *decision.State, decrypt present.Decrypt,
) *apiv1.EvaluatedDecision {
	// Evaluators get no reasons, and an earlier state can have one that was corrected since.
	summarize := present.SummaryWithoutSteps
	isInside := audience.From(ctx).IsInside(audience.Group{Workspace: d.ws.ID, Initiative: d.Initiative})
	if isInside && s.Period.GetAsOf() == nil && s.Period.GetKnownAt() == nil {
		summarize = present.Summary
	}

	message := &apiv1.DecisionRoles{
		Workspace: d.ws.ID, Initiative: d.Initiative, Session: strings.TrimPrefix(d.Session, d.Initiative+":"),
		Id: strings.TrimPrefix(d.Decision, d.Session+":"), ClosedAt: timestamppb.New(d.ClosedAt), Matter: d.Matter,
		Outcome: vote.Final(), Options: uint32(len(vote.Options)), Winners: present.Winners(vote), Tied: vote.Tied,
		Summary: summarize(vote, s.asOf, decrypt), Origin: present.Origin(d.HeldLive),
		State: string(vote.Summary().At(s.asOf).Status),
		Roles: []*apiv1.Judgement{{Who: s.stakeholders, Role: string(d.Role), Reason: string(d.Reason)}},
	}
	message.WinnerTitles, message.TiedTitles = present.SealedTitles(vote).Decrypt(len(message.Winners), decrypt)
	evaluated := &apiv1.EvaluatedDecision{
		Decision: message, Kind: string(d.Kind), Rule: uint32(d.Rule), Result: d.Result,
		Added: howAdded(vote), Changes: changesOf(vote),
	}
	if s.withDeciders && d.Kind == evidence.WordDecisive {
		evaluated.Deciders = countDeciders(vote, s.stakeholders)
	}
	d.publication.limitDecision(evaluated)
	return evaluated
}
