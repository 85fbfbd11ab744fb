package evaluation

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/formats/signedfigures"
	"tavolo/pkg/formats/signedfigures/regioninbox"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// presentAmongOthers turns a department's headline into its row of a territory: it gains the name and the public
// wordings on plans, and keeps of its first page what a signed file would hold.
func (s *selection) presentAmongOthers(
	ctx context.Context, ws *store.Workspace, headline *apiv1.Headline, votes []evidence.Vote,
) error {
	today := ws.Current() // a group that has stopped publishing is not quoted for earlier years either
	settings, err := today.Get(ctx, aggregate.Workspace, ws.ID)
	if err != nil {
		return err
	}
	threshold := settings.Workspace.Threshold()
	if s.withSmallCounts {
		threshold = 0
	}
	regioninbox.LimitFirstPage(headline, threshold)

	plans, err := latestPublicPlans(ctx, today, votes)
	if err != nil {
		return err
	}

	ctx = audience.ForOutsiders(ctx)
	if err := errors.Join(addWordings(ctx, today, plans), addOutcomes(ctx, ws, plans, s.asOf)); err != nil {
		return err
	}

	headline.PublicPlans = signedfigures.PublicPlans(plans)
	return today.Decrypter().Build(ctx, func(decrypt present.Decrypt) { headline.Name = decrypt(settings.Workspace.Name) })
}

// latestPublicPlans returns the latest decisions on plans that the public list shows and no member has questioned.
func latestPublicPlans(ctx context.Context, ws *store.Workspace, votes []evidence.Vote) (plans []*apiv1.Quote, err error) {
	groups, err := ws.ListAll(ctx, aggregate.Initiative)
	if err != nil {
		return nil, err
	}
	isPublic := map[string]bool{}
	for _, group := range groups {
		isPublic[group.ID] = group.Initiative.Public
	}

	var candidates []*evidence.Vote
	for i := range votes {
		if v := &votes[i]; isPublic[v.Initiative] && v.Row() == eventv1.Matter_MATTER_PLANS && !v.Questioned {
			candidates = append(candidates, v)
		}
	}
	slices.SortFunc(candidates, func(a, b *evidence.Vote) int {
		return cmp.Or(b.ClosedAt.Compare(a.ClosedAt), cmp.Compare(b.Decision, a.Decision))
	})

	for _, vote := range candidates {
		isListed, err := isOnPublicList(ctx, ws, vote.Decision)
		if err != nil {
			return nil, err
		}
		if !isListed {
			continue
		}

		plans = append(plans, &apiv1.Quote{Decision: vote.Decision, At: timestamppb.New(vote.ClosedAt)})
		if len(plans) == signedfigures.MaxPublicPlans {
			break
		}
	}
	return plans, nil
}

// isOnPublicList reports whether a closed decision of a public group is published, and has not been struck.
func isOnPublicList(ctx context.Context, ws *store.Workspace, id string) (isListed bool, err error) {
	err = sqlq.On(ctx, ws.DB).Query(`SELECT EXISTS (SELECT 1 FROM aggregate a JOIN listed l ON l.aggregate = a.id
		WHERE a.kind = 'decision' AND a.key = ? AND l.state <> 'struck'
		AND a.id NOT IN (`+store.Unpublished+`))`, id).Scan(&isListed)
	return isListed, err
}
