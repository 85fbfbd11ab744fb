package live

import (
	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// seatCache caches a meeting's participant list (its "seats") between reads, because decrypting the names is most of
// the cost of a read. After frequent changes such as ballots, the views service omits an unchanged list, and the hub
// restores it from this cache.
type seatCache struct {
	sequence    uint64             // the event log sequence of the cached response; 0 if the cache is empty
	partialView *apiv1.SessionView // only the participant list and the warnings about duplicate participants
}

// storeOrFill caches the participant list (Seats) of a SessionView. If the views service omitted the list, it fills the
// response from the cache instead. mayOmit says whether the request allowed the omission. Other response types are
// ignored.
func (c *seatCache) storeOrFill(response proto.Message, mayOmit bool) {
	view, ok := response.(*apiv1.SessionView)
	if !ok {
		return
	}

	isCacheUsable := c.sequence > 0 && view.Sequence >= c.sequence

	switch {
	case len(view.Seats) > 0:
		toCache := &apiv1.SessionView{Seats: view.Seats}
		// The warnings that someone may have joined twice are omitted together with the list, so cache them too.
		for _, notice := range view.Waiting {
			if notice.Kind == apiv1.WaitingKind_WAITING_KIND_TWICE {
				toCache.Waiting = append(toCache.Waiting, notice)
			}
		}
		// Store a copy, because the caller goes on to redact the response.
		*c = seatCache{sequence: view.Sequence, partialView: proto.CloneOf(toCache)}
	case mayOmit && isCacheUsable: // participant lists never shrink to zero, so the list was omitted
		proto.Merge(view, c.partialView)
	default:
		*c = seatCache{}
	}
}
