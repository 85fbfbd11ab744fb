package live

import (
	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// participantCache caches a meeting's participant list, because decrypting the names is most of the cost of a query.
// After frequent changes such as ballots, the response omits an unchanged list. The gateway then restores the list from
// this cache.
type participantCache struct {
	sequence    uint64             // the event log sequence of the cached response; 0 if the cache is empty
	partialView *apiv1.SessionView // only the participant list and the warnings about duplicate participants
}

// cacheOrRestore caches the participant list (the field Seats) of a SessionView. If the response omits the list,
// cacheOrRestore copies the cached list into the response instead. mayOmit says whether the request allowed the
// omission. Other response types are ignored.
func (c *participantCache) cacheOrRestore(response proto.Message, mayOmit bool) {
	view, ok := response.(*apiv1.SessionView)
	if !ok {
		return
	}

	isCacheUsable := c.sequence > 0 && view.Sequence >= c.sequence && !view.NoSeats
	view.NoSeats = false

	switch {
	case len(view.Seats) > 0:
		toCache := &apiv1.SessionView{Seats: view.Seats}
		// view.Waiting lists notices for the meeting. A notice of the kind TWICE warns that someone may have joined
		// twice. These notices are omitted together with the participant list, so cache them too.
		for _, notice := range view.Waiting {
			if notice.Kind == apiv1.WaitingKind_WAITING_KIND_TWICE {
				toCache.Waiting = append(toCache.Waiting, notice)
			}
		}
		// Store a copy, because the caller goes on to redact the response.
		*c = participantCache{sequence: view.Sequence, partialView: proto.CloneOf(toCache)}
	case mayOmit && isCacheUsable:
		proto.Merge(view, c.partialView)
	default:
		*c = participantCache{}
	}
}
