package meeting

import (
	"context"
	"errors"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestExport_WaitsForItsTurnUntilTheCallerHasGone(t *testing.T) {
	t.Parallel()

	turns := make(exportTurns, 1)
	turns <- struct{}{}
	gone, cancel := context.WithCancel(t.Context())
	cancel()

	if _, err := turns.export(gone, nil, &apiv1.ExportMinutesRequest{}); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want %v", err, context.Canceled)
	}
}
