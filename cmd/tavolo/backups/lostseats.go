package backups

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"google.golang.org/protobuf/proto"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/storage/natsfiles"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/people"
)

// The accounts are newer than a restored record. A person who joined in between would read her group without being on
// its list, and no facilitator could remove her.

// endLostSeats ends the seats in keysDir that the staged record lacks. The restore of one department spares the others.
func (r Restore) endLostSeats(ctx context.Context, staged *filler, keysDir string) error {
	type seat struct{ stream, participant string }
	enrolled := map[seat]bool{}
	var decodeErr error
	_, err := natsfiles.Survey(filepath.Join(staged.dir, datadir.LogFolder), func(stream string, _ uint64, encoded []byte) {
		commit := &eventv1.Commit{}
		decodeErr = errors.Join(decodeErr, proto.Unmarshal(encoded, commit))
		for _, event := range commit.Events {
			if enrolment := event.GetParticipantEnrolled(); enrolment != nil {
				enrolled[seat{stream, enrolment.Participant}] = true
			}
		}
	})
	if err := errors.Join(err, decodeErr); err != nil {
		return fmt.Errorf("%s: %w", terminal.Text("cli/record-not-opened"), err)
	}

	staged.endedSeats, err = people.EndLostSeats(ctx, keysDir, func(workspace, participant string) bool {
		return (r.workspace == "" || workspace == r.workspace) && !enrolled[seat{eventlog.Stream(workspace), participant}]
	})
	return err
}

func (f *filler) reportEndedSeats(t *terminal.Terminal) {
	if f.endedSeats > 0 {
		_ = t.Say("cli/restore-seats-ended", "n", f.endedSeats)
	}
}
