package roles

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/peopletable"
	"tavolo/pkg/readmodel/personroles"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

const maxYear = 9999

func (q *Queries) getOwnYear(
	ctx context.Context, reader *store.Reader, req *apiv1.GetOwnYearRequest,
) (*apiv1.OwnYear, error) {
	if _, isMember := bus.Member(ctx); !isMember { // a facilitator prints it for her
		ctx = bus.ForMember(ctx, req.Participant)
	}

	ws, err := reader.Workspace(ctx, req.Workspace, store.Freshness{WaitForLogEnd: true})
	if err != nil {
		return nil, err
	}
	group, err := ws.Get(ctx, aggregate.Initiative, req.Initiative)
	if err != nil {
		return nil, err
	}
	if _, isEnrolled := group.Initiative.LookUpMember(req.Participant); !isEnrolled {
		return nil, decider.Refuse("initiative/not-enrolled", "participant", req.Participant)
	}

	year := cmp.Or(int(min(req.Year, maxYear)), ws.Now().In(italy.Zone).Year())
	from := time.Date(year, time.January, 1, 0, 0, 0, 0, italy.Zone)
	to := from.AddDate(1, 0, 0)
	ids := idsOfPerson(group.Initiative, req.Participant)

	resp := &apiv1.OwnYear{Year: uint32(year)}
	for _, id := range ids {
		roles, err := q.List(ctx, reader, &apiv1.ListRolesRequest{
			Workspace: req.Workspace, Initiative: req.Initiative, Who: id,
			From: timestamppb.New(from), To: timestamppb.New(to),
		})
		if err != nil {
			return nil, err
		}
		resp.Decisions = appendOwnDecisions(resp.Decisions, roles.Decisions)
	}
	slices.Reverse(resp.Decisions)
	slices.SortStableFunc(resp.Decisions, func(a, b *apiv1.OwnDecision) int { return newestFirst(a.At, b.At) })

	if err := addSummaries(ctx, ws, group.Initiative, resp.Decisions); err != nil {
		return nil, err
	}

	items, err := ws.Linked(ctx, tables.ItemToProposer, ids...)
	if err != nil {
		return nil, err
	}
	if resp.Table, err = q.ownTable(ctx, ws, req, idsOf(items), from, to); err != nil {
		return nil, err
	}

	resp.Proposals, err = ownProposals(ctx, ws, group, items, from, to)
	return resp, err
}

func (q *Queries) ownTable(
	ctx context.Context, ws *store.Workspace, req *apiv1.GetOwnYearRequest, proposed []string, from, to time.Time,
) (*apiv1.MarkTable, error) {
	records, err := q.Records(ctx, ws, &apiv1.ListRolesRequest{
		Initiative: req.Initiative, From: timestamppb.New(from), To: timestamppb.New(to),
	}, ws.Reader.AsOf(nil))
	if err != nil {
		return nil, err
	}

	record := records[0]
	isHers := func(j *apiv1.Judgement) bool { return j.Who == req.Participant }
	for i := range record.Decisions {
		d := &record.Decisions[i]
		d.IsQuestioned = d.Vote.AnswersCounted.GetAnswers().GetAnyDenied()
		d.IsWithheld = d.Vote.HidesVoters() && !slices.ContainsFunc(d.Judgements, isHers)
	}
	return peopletable.Own(record, req.Participant, proposed), nil
}

func idsOf(aggregates []*aggregate.Aggregate) (ids []string) {
	for _, a := range aggregates {
		ids = append(ids, a.ID)
	}
	return ids
}

func addSummaries(ctx context.Context, ws *store.Workspace, group *initiative.State, own []*apiv1.OwnDecision) error {
	byID := map[string]*apiv1.OwnDecision{}
	for _, d := range own {
		byID[d.Id] = d
	}
	decisions, err := ws.FindAll(ctx, aggregate.Decision, slices.Collect(maps.Keys(byID))...)
	if err != nil {
		return err
	}

	return ws.Decrypter().In(group).Truncating().Build(ctx, func(decrypt present.Decrypt) {
		for _, d := range decisions {
			byID[d.ID].Summary = present.Summary(d.Decision, ws.Now(), decrypt)
		}
	})
}

func idsOfPerson(group *initiative.State, participant string) (ids []string) {
	for _, member := range group.Members {
		if group.CanonicalID(member.Participant) == group.CanonicalID(participant) {
			ids = append(ids, member.Participant)
		}
	}
	return ids
}

func appendOwnDecisions(own []*apiv1.OwnDecision, decisions []*apiv1.DecisionRoles) []*apiv1.OwnDecision {
	for _, d := range decisions {
		id, judgement := strings.Join([]string{d.Initiative, d.Session, d.Id}, ":"), d.Roles[0]
		if d.Outcome == eventv1.Outcome_OUTCOME_NO_DECISION || !personroles.TookPart(judgement) {
			continue
		}

		if i := slices.IndexFunc(own, func(other *apiv1.OwnDecision) bool { return other.Id == id }); i >= 0 {
			own[i].Role = string(personroles.Stronger(role.Role(own[i].Role), role.Role(judgement.Role)))
		} else {
			own = append(own, &apiv1.OwnDecision{
				Id: id, Wording: d.Summary.GetWording(), Role: judgement.Role, At: d.Summary.GetDecidedAt(),
			})
		}
	}
	return own
}

// ownProposals also returns those of other years that still wait for a meeting or an answer.
func ownProposals(
	ctx context.Context, ws *store.Workspace, group *aggregate.Aggregate, items []*aggregate.Aggregate, from, to time.Time,
) (proposals []*apiv1.OwnProposal, err error) {
	decisions, decisionsErr := ws.DecisionsOn(ctx, idsOf(items)...)
	undecided, undecidedErr := ws.UndecidedProposals(ctx, group.ID)
	admitted, admittedErr := ws.AdmittedItems(ctx, group.ID)
	if err := cmp.Or(decisionsErr, undecidedErr, admittedErr); err != nil {
		return nil, err
	}
	waiting := idsOf(slices.Concat(undecided, admitted))

	inYear := func(t time.Time) bool { return !t.Before(from) && t.Before(to) }
	err = ws.Decrypter().In(group.Initiative).Truncating().Build(ctx, func(decrypt present.Decrypt) {
		proposals = nil // Build calls this function twice
		for _, proposed := range items {
			proposal := present.Proposal(proposed, decisions, ws.Now(), decrypt)
			label := decision.Label(proposal.Summary.GetLabel())
			isOpen := slices.Contains(waiting, proposed.ID) || label == decision.LabelUnsent || label == decision.LabelWaiting
			if isOpen || inYear(proposed.Item.ProposedAt) || inYear(proposal.At.AsTime()) {
				proposals = append(proposals, proposal)
			}
		}
	})

	slices.SortStableFunc(proposals, func(a, b *apiv1.OwnProposal) int { return newestFirst(a.At, b.At) })
	return proposals, err
}

func newestFirst(a, b *timestamppb.Timestamp) int { return b.AsTime().Compare(a.AsTime()) }
