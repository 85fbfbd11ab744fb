package evaluation

import (
	"cmp"
	"context"
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// publicMeetings does not load meetings that were opened before req.From, so its cost does not grow with the age of the
// event log.
func publicMeetings(
	ctx context.Context, ws *store.Workspace, req *apiv1.PublicMeetingsRequest,
) (*apiv1.PublicMeetingsResponse, error) {
	if err := ws.RequireFollowing(); err != nil {
		return nil, err
	}

	from := req.From.AsTime()
	// The table "facet" has a row for each meeting, whose opened_at is 0 until the meeting begins. The last condition
	// skips the table's other rows, which describe the groups (initiatives) themselves.
	query := sqlq.On(ctx, ws.DB).Query(`SELECT key FROM facet
		WHERE (opened_at = 0 OR opened_at >= ?) AND key <> initiative`, from.UnixMilli())
	sessionIDs, err := query.Strings()
	if err != nil {
		return nil, err
	}

	resp := &apiv1.PublicMeetingsResponse{}
	encryptedPlaces := map[*apiv1.PublicMeeting]decider.Words{}
	for _, id := range sessionIDs {
		group, err := ws.Find(ctx, aggregate.Initiative, tables.InitiativeID(id))
		if err != nil {
			return nil, err
		}
		if !group.Initiative.Public {
			continue
		}

		agg, err := ws.Find(ctx, aggregate.Session, id)
		if err != nil {
			return nil, err
		}
		state := agg.Session
		if state.StartsAt.IsZero() || state.StartsAt.Before(from) {
			continue
		}

		meeting := &apiv1.PublicMeeting{
			Session: id, StartsAt: timestamppb.New(state.StartsAt), Minutes: state.Minutes,
			CalledOff: state.Phase == session.CalledOff, Over: state.PhaseAt(ws.Now()) == session.Closed,
			Sequence: ws.Sequence(),
		}
		if group.Initiative.PublicPlaces {
			encryptedPlaces[meeting] = state.Place
		}
		resp.Meetings = append(resp.Meetings, meeting)
	}

	slices.SortFunc(resp.Meetings, func(a, b *apiv1.PublicMeeting) int {
		return cmp.Or(a.StartsAt.AsTime().Compare(b.StartsAt.AsTime()), cmp.Compare(a.Session, b.Session))
	})

	return resp, ws.Decrypter().Build(audience.ForOutsiders(ctx), func(decrypt present.Decrypt) {
		for meeting, place := range encryptedPlaces {
			meeting.Place = decrypt(place)
		}
	})
}
