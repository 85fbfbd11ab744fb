package natsfiles

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
)

// ErrReplaced means that a log no longer has the last commit that a reader got from it, as after a restore.
var ErrReplaced = errors.New("natsfiles: the log was replaced while it was read")

// Tail reads a workspace's log from a JetStream store directory, also while the server writes to it.
type Tail struct {
	Dir, Workspace string

	end tailPosition
}

// tailPosition is the end of a complete commit.
type tailPosition struct {
	block, offset int
	seq           uint64
	checksum      string // the bytes before offset
}

// Read calls each for every commit that it has not passed on before, and returns the last sequence. Like CopyLogs, it
// leaves out an unfinished atomic batch, and fails with folder/log-damaged. A Tail is unusable after an error.
func (t *Tail) Read(each func(seq uint64, commit []byte) error) (lastSeq uint64, err error) {
	stream := logStreamPrefix + t.Workspace
	folder := filepath.Join(t.Dir, "jetstream", LogAccount, "streams", stream)
	blocks, err := listBlocks(folder)
	if err != nil {
		return 0, fmt.Errorf("natsfiles: list the files of %s: %w", stream, err)
	}
	if t.end.seq > 0 && !slices.Contains(blocks, t.end.block) {
		return 0, ErrReplaced
	}
	blocks = slices.DeleteFunc(blocks, func(number int) bool { return number < t.end.block })

	var pending [][]byte // the commits after t.end; a batch can span several files
	for i, number := range blocks {
		var start tailPosition
		if number == t.end.block {
			start = t.end
		}
		path, key := filepath.Join(folder, blockFile(number)), blockChecksumKey(stream, number)
		data, err := readAfter(path, start)
		if err != nil {
			return 0, err
		}

		var lastComplete record // stands alone, or ends a batch
		readSeq, intactBytes, rest := readRecords(key, data, t.end.seq+uint64(len(pending)), func(r record) {
			pending = append(pending, r.body)
			if !r.inOpenBatch() {
				lastComplete = r
			}
		})
		isBeingWritten := rest == torn && i == len(blocks)-1 && !damageWasAcknowledged(key, data[intactBytes:], readSeq)

		if seq, size := lastComplete.seq, lastComplete.end; seq > 0 {
			for next := t.end.seq + 1; next <= seq; next, pending = next+1, pending[1:] {
				if err := each(next, pending[0]); err != nil {
					return 0, err
				}
			}
			t.end = tailPosition{number, start.offset + size, seq, string(data[size-checksumSize : size])}
		}
		if rest != intact && !isBeingWritten {
			return 0, damagedLogError(stream, path)
		}
	}

	return t.end.seq, nil
}

func readAfter(path string, position tailPosition) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()

	if _, err := file.Seek(int64(position.offset-len(position.checksum)), io.SeekStart); err != nil {
		return nil, err
	}
	data, err := io.ReadAll(file)
	if err != nil {
		return nil, err
	}

	data, continues := bytes.CutPrefix(data, []byte(position.checksum))
	if !continues {
		return nil, ErrReplaced
	}
	return data, nil
}
