package ballots

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/domain/decider"
)

// A stream that has lost its end looks like one that got fewer ballots. So a file beside the keys notes the sequence of
// each box's last confirmed ballot. It is never synced, because a value that a power cut sets back is still a true
// lower bound.

const (
	lastConfirmedSuffix = ".last"
	sequenceBytes       = 8
)

// lastConfirmed is the folder of those files. Each has the sequence and its complement, which shows damage.
type lastConfirmed string

func (dir lastConfirmed) path(boxID string) string {
	return filepath.Join(string(dir), boxID+lastConfirmedSuffix)
}

// note must not fail a ballot that is stored. It does not truncate the file, which would make ext4 write it at once.
func (dir lastConfirmed) note(boxID string, sequence uint64) {
	file, err := os.OpenFile(dir.path(boxID), os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return
	}
	_, _ = file.Write(binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, sequence), ^sequence))
	_ = file.Close()
}

// read returns 0 if the file is missing or damaged.
func (dir lastConfirmed) read(boxID string) uint64 {
	data, err := os.ReadFile(dir.path(boxID))
	if err != nil || len(data) != 2*sequenceBytes {
		return 0
	}

	sequence := binary.BigEndian.Uint64(data)
	if binary.BigEndian.Uint64(data[sequenceBytes:]) != ^sequence {
		return 0
	}
	return sequence
}

func (dir lastConfirmed) remove(boxID string) error {
	if err := os.Remove(dir.path(boxID)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// checkConfirmedBallots refuses the start if a box lacks its last confirmed ballot. If the operator accepts that loss,
// it destroys the key of that box, so that its vote is annulled and never counted in part.
func (s *Service) checkConfirmedBallots(ctx context.Context, acceptsLoss bool) error {
	files, err := os.ReadDir(string(s.lastConfirmed))
	if err != nil {
		return err
	}

	for _, file := range files {
		boxID, isOfBox := strings.CutSuffix(file.Name(), lastConfirmedSuffix)
		if !isOfBox {
			continue
		}

		key, err := s.keys.find(ctx, boxID)
		if err != nil {
			return err
		}
		if key == nil {
			err = s.lastConfirmed.remove(boxID)
		} else {
			err = s.checkBox(ctx, key, acceptsLoss)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *Service) checkBox(ctx context.Context, key *ballotBoxKey, acceptsLoss bool) error {
	sequence := s.lastConfirmed.read(key.boxID)
	if sequence == 0 {
		return nil
	}

	// Only a later ballot replaces one, so a whole box has this ballot or a later one.
	_, err := s.stream.next(ctx, ballotSubject(key.boxID, ">"), sequence)
	switch {
	case err == nil:
		return nil
	case !errors.Is(err, jetstream.ErrMsgNotFound):
		return fmt.Errorf("ballots: read the last confirmed ballot: %w", err)
	case !acceptsLoss:
		return decider.Refuse("folder/ballots-missing", "workspace", key.workspace)
	}
	return s.destroyBox(ctx, key.boxID)
}
