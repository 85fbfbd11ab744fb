package people

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
)

func TestJobWaitsQuietlyForStartingServices(t *testing.T) {
	noViews := decider.Refuse(bus.CodeUnavailable, "service", "views")
	for name, test := range map[string]struct {
		err       error
		failsFor  time.Duration
		wantWarns bool
	}{
		"the views start later": {noViews, 3 * time.Second, false},
		"the views never start": {noViews, time.Hour, true},
		"another error":         {errors.New("disk"), time.Second, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 2*startGrace)
			defer cancel()

			var log strings.Builder
			startedAt, succeeded := time.Now(), false
			job{logger: slog.New(slog.NewTextHandler(&log, nil)), work: func(context.Context) error {
				if succeeded = time.Since(startedAt) >= test.failsFor; succeeded {
					return nil
				}
				return test.err
			}}.run(ctx, time.Hour)

			if warns := log.Len() > 0; warns != test.wantWarns || succeeded == test.wantWarns {
				t.Errorf("%s: log %q, succeeded %v; want a warning: %v", name, log.String(), succeeded, test.wantWarns)
			}
		})
	}
}
