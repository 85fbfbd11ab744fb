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
// its list, and no facilitator could remove her. An organisation that was added to a survey in between would get the
// code of the next one, which takes its number.

type idInStream struct{ stream, id string }

// recordedSeats has the groups and participants that a record has ever had, and the number of each survey's outside
// recipients.
type recordedSeats struct {
	groups       map[idInStream]bool
	participants map[idInStream]bool
	recipients   map[idInStream]int
}

func (seats recordedSeats) add(stream string, commit *eventv1.Commit) {
	for _, event := range commit.Events {
		if event.GetInitiativeOpened() != nil {
			seats.groups[idInStream{stream, commit.AggregateId}] = true
		}
		if enrolment := event.GetParticipantEnrolled(); enrolment != nil {
			seats.participants[idInStream{stream, enrolment.Participant}] = true
		}
		if added := event.GetRecipientsAdded(); added != nil {
			seats.recipients[idInStream{stream, commit.AggregateId}] += int(added.People) + len(added.Organisations)
		}
	}
}

func (f *filler) readSeats() (recordedSeats, error) {
	seats := recordedSeats{
		groups: map[idInStream]bool{}, participants: map[idInStream]bool{}, recipients: map[idInStream]int{},
	}
	var decodeErr error
	_, err := natsfiles.Survey(filepath.Join(f.dir, datadir.LogFolder), func(stream string, _ uint64, encoded []byte) {
		commit := &eventv1.Commit{}
		decodeErr = errors.Join(decodeErr, proto.Unmarshal(encoded, commit))
		seats.add(stream, commit)
	})
	if err := errors.Join(err, decodeErr); err != nil {
		return seats, fmt.Errorf("%s: %w", terminal.Text("cli/record-not-opened"), err)
	}
	return seats, nil
}

// addLater adds the seats that an outside NATS server has kept beyond the end of the backup.
func (seats recordedSeats) addLater(ctx context.Context, server *eventlog.Log, backupEnds map[string]uint64) error {
	serverEnds, err := server.LastSeqsByName(ctx)
	if err != nil {
		return err
	}

	for workspace, end := range serverEnds {
		if end <= backupEnds[workspace] {
			continue
		}
		for recorded, err := range server.Read(ctx, workspace, backupEnds[workspace]+1, end) {
			if err != nil {
				return err
			}
			seats.add(eventlog.Stream(workspace), recorded.Commit)
		}
	}
	return nil
}

// endLostSeats ends the seats in keysDir that the record lacks. The restore of one department spares the others.
func (r Restore) endLostSeats(ctx context.Context, staged *filler, keysDir string, recorded recordedSeats) (err error) {
	isRestored := func(workspace string) bool { return r.workspace == "" || workspace == r.workspace }
	staged.endedSeats, err = people.EndLostSeats(ctx, keysDir, people.Lost{
		Workspace: r.workspace,
		Group: func(workspace, initiative string) bool {
			return isRestored(workspace) && !recorded.groups[idInStream{eventlog.Stream(workspace), initiative}]
		},
		Participant: func(workspace, participant string) bool {
			return isRestored(workspace) && !recorded.participants[idInStream{eventlog.Stream(workspace), participant}]
		},
		Recipient: func(workspace, survey string, number int) bool {
			return isRestored(workspace) && number > recorded.recipients[idInStream{eventlog.Stream(workspace), survey}]
		},
	})
	return err
}

func (f *filler) reportEndedSeats(t *terminal.Terminal) {
	if f.endedSeats > 0 {
		_ = t.Say("cli/restore-seats-ended", "n", f.endedSeats)
	}
}
