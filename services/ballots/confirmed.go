package ballots

import (
	"context"
	"encoding/binary"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/failedwrites"
)

// A stream that has lost messages looks like one that got fewer ballots. So a file beside the keys notes how many each
// box has confirmed, including those that were replaced. It is never synced, because a count that a power cut sets
// back is still a true lower bound.

const (
	confirmedSuffix = ".count"
	confirmedBytes  = 8
)

// errMissing is for those who vote or count. The operator gets failedwrites.CodeLostBallots, from the checks or the start.
var errMissing error = decider.Refuse("ballots/missing")

// confirmedCounts is the folder of those files. Each has the count and its complement, which shows damage.
type confirmedCounts string

func (dir confirmedCounts) path(boxID string) string {
	return filepath.Join(string(dir), boxID+confirmedSuffix)
}

// note must not fail a ballot that is stored. It does not truncate the file, which would make ext4 write it at once.
func (dir confirmedCounts) note(boxID string, count uint64) {
	file, err := os.OpenFile(dir.path(boxID), os.O_WRONLY|os.O_CREATE, 0o600)
	if err == nil {
		_, err = file.Write(binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, count), ^count))
		err = errors.Join(err, file.Close())
	}
	failedwrites.NoteFile(dir.path(boxID), 0, err)
}

// read returns 0 if the file is missing or damaged.
func (dir confirmedCounts) read(boxID string) uint64 {
	data, err := os.ReadFile(dir.path(boxID))
	if err != nil || len(data) != 2*confirmedBytes {
		return 0
	}

	count := binary.BigEndian.Uint64(data)
	if binary.BigEndian.Uint64(data[confirmedBytes:]) != ^count {
		return 0
	}
	return count
}

func (dir confirmedCounts) remove(boxID string) error {
	if err := os.Remove(dir.path(boxID)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

func (dir confirmedCounts) removeExcept(keys []*ballotBoxKey) error {
	hasKey := map[string]bool{}
	for _, key := range keys {
		hasKey[key.boxID] = true
	}

	files, err := os.ReadDir(string(dir))
	for _, file := range files {
		if boxID, isCount := strings.CutSuffix(file.Name(), confirmedSuffix); isCount && !hasKey[boxID] {
			err = errors.Join(err, dir.remove(boxID))
		}
	}
	return err
}

// confirmedCount counts each participant's ballot and those that it replaced. The caller must hold b.mu.
func (b *ballotBox) confirmedCount() uint64 { return uint64(len(b.ballots) + b.replacedCount) }

// checkComplete takes the count that was noted before the box was read, because another process may have added to both
// since. If the file has gone meanwhile, the box was purged. The caller must hold b.mu.
func (b *ballotBox) checkComplete(noted uint64) error {
	counts, boxID, lacksBallots := b.confirmed, b.key.boxID, b.lacksBallots // the retest must not keep the key in memory
	lacksBallots.Store(b.confirmedCount() < noted && counts.read(boxID) > 0)
	if !lacksBallots.Load() {
		return nil
	}

	failedwrites.NoteLostBallots(b.stream.serviceConn, b.key.workspace, boxID, func(context.Context) error {
		if lacksBallots.Load() && counts.read(boxID) > 0 {
			return errMissing
		}
		return nil
	})
	return errMissing
}

// noteLostStream reports that the server no longer has the stream of all boxes. Only a start creates it again.
func (b *ballotBox) noteLostStream() error {
	stream := b.stream
	failedwrites.NoteLostBallots(stream.serviceConn, b.key.workspace, streamName, func(ctx context.Context) error {
		_, err := stream.js.Stream(ctx, streamName)
		return err
	})
	return errMissing
}

// checkBoxes refuses the start if a box lacks a confirmed ballot. If the operator accepts that loss, it destroys the key
// of that box, so that its vote is annulled. It leaves other errors to the requests that they concern.
func (s *Service) checkBoxes(ctx context.Context, acceptsLoss bool) error {
	keys, err := s.keys.list(ctx)
	if err != nil {
		s.logger.Warn("ballots: failed to check the open votes for missing ballots", "error", err)
		return nil
	}

	for _, key := range keys {
		box := s.newBox(key)
		switch err := box.load(ctx); {
		case err == nil:
			s.confirmed.note(key.boxID, box.confirmedCount()) // a power cut or an earlier version has left a lower count
			s.boxes[key.boxID] = box
		case !errors.Is(err, errMissing):
		case !acceptsLoss:
			return decider.Refuse(failedwrites.CodeLostBallots, "workspace", key.workspace)
		default:
			if err := s.destroyBox(ctx, key.boxID); err != nil {
				return err
			}
		}
	}
	return s.confirmed.removeExcept(keys)
}
