package apiclient

import (
	"strconv"
	"testing"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog/projection"
)

func TestAwaitViews_WaitsOnlyWhileTheyAdvance(t *testing.T) {
	const logEnd = 3 * maxWaitsWithoutProgress
	for stallsAt, want := range map[int]string{logEnd: "", 5: projection.CodeNotYet} {
		position := 0
		err := repeatWhileViewsAdvance(func() error {
			if position = min(position+1, stallsAt); position == logEnd {
				return nil
			}
			return decider.Refuse(projection.CodeNotYet, "position", strconv.Itoa(position))
		})
		if got := decider.CodeOf(err); got != want {
			t.Errorf("views that stop at %d of %d: code %q, want %q", stallsAt, logEnd, got, want)
		}
	}
}
