package meeting

import (
	"cmp"
	"context"
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/item"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// maxEarlierItems is how many previously discussed items, and how many refused items, are offered for a new agenda.
const maxEarlierItems = 20

func listProposals(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListProposalsRequest,
) (*apiv1.ProposalsView, error) {
	ws, seq, endTransaction, err := ws.Begin(ctx)
	if err != nil {
		return nil, err
	}
	defer endTransaction()

	meeting, group, err := ws.GetWithInitiative(ctx, aggregate.Session, req.Session)
	if err != nil {
		return nil, err
	}

	var onAgenda, waiting, accepted, discussed, refused []*aggregate.Aggregate
	var unfinished []unfinishedItem
	var errs [6]error
	onAgenda, errs[0] = ws.FindAll(ctx, aggregate.Item, meeting.Session.Items...)
	waiting, errs[1] = ws.UndecidedProposals(ctx, group.ID)
	accepted, errs[2] = ws.AdmittedItems(ctx, group.ID)
	discussed, errs[3] = ws.DiscussedItems(ctx, group.ID, maxEarlierItems)
	refused, errs[4] = ws.RefusedItems(ctx, group.ID, maxEarlierItems)
	unfinished, errs[5] = unfinishedItems(ctx, ws, meeting, group)
	if err := cmp.Or(errs[:]...); err != nil {
		return nil, err
	}

	refused = slices.DeleteFunc(refused, func(agg *aggregate.Aggregate) bool { return agg.Item.Phase != item.Refused })

	onAgenda = slices.DeleteFunc(onAgenda, func(agg *aggregate.Aggregate) bool {
		return agg.Item.Phase == item.Withdrawn && meeting.Session.OpenedAt.IsZero()
	})

	view := &apiv1.ProposalsView{Sequence: seq}
	listed := slices.Concat(onAgenda, waiting, accepted, discussed, refused)
	for _, topic := range unfinished {
		listed = append(listed, topic.Aggregate)
	}
	authors := authorsOf(listed)
	return view, ws.Decrypter().In(group.Initiative).Truncating().Build(ctx, func(decrypt present.Decrypt) {
		viewsUnlessOnAgenda := func(items []*aggregate.Aggregate) (views []*apiv1.ItemView) {
			for _, agg := range items {
				if !slices.Contains(meeting.Session.Items, agg.ID) {
					views = append(views, itemView(agg.ID, agg.Item, decrypt))
				}
			}
			return views
		}

		view.Waiting, view.Accepted = viewsUnlessOnAgenda(waiting), viewsUnlessOnAgenda(accepted)
		view.Discussed, view.Refused = viewsUnlessOnAgenda(discussed), viewsUnlessOnAgenda(refused)
		view.Unfinished = unfinishedViews(unfinished, meeting.Session.Items, decrypt)
		if len(authors) > 0 { // an empty list would select all members
			view.Participants = membersWithNamesakes(group.Initiative, authors, decrypt)
		}
	})
}

// The result may contain duplicates.
func authorsOf(agendaItems []*aggregate.Aggregate) (authors []string) {
	for _, agg := range agendaItems {
		authors = append(authors, agg.Item.ProposedBy)
		for _, attachment := range agg.Item.Attachments {
			authors = append(authors, attachment.By)
		}
	}

	return slices.DeleteFunc(authors, func(id string) bool { return id == "" })
}
