package natsfiles

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"tavolo/pkg/decider"
)

// CopyLogs can run while the server writes, because log files only grow and never change. A copy ends where a
// crash could have ended the log, but never inside a batch: the server would complete the batch from files that
// are not copied.

const (
	headerBatch       = "\r\nNats-Batch-Id:"
	headerBatchCommit = "\r\nNats-Batch-Commit:"
	// The server writes a description and its checksum in two files. A reader that falls between the two writes
	// sees a mismatch and has to retry.
	descriptionTries      = 20
	descriptionRetryDelay = 50 * time.Millisecond
)

// CopyLogs passes the files of every log in a store directory to put, each with its path relative to the
// directory. lasts holds the sequence of the last commit copied, by workspace. A damaged log is refused
// (folder/log-damaged), because its copy would replace a good one.
func CopyLogs(dir string, put func(path string, content []byte) error) (lasts map[string]uint64, err error) {
	folders, err := filepath.Glob(filepath.Join(dir, "jetstream", LogAccount, "streams", logStream+"*"))
	if err != nil {
		return nil, err
	}

	lasts = map[string]uint64{}
	for _, folder := range folders {
		name := filepath.Base(folder)
		below, err := filepath.Rel(dir, folder)
		if err == nil {
			lasts[strings.TrimPrefix(name, logStream)], err = copyLog(name, folder, func(path string, content []byte) error {
				return put(filepath.Join(below, path), content)
			})
		}
		if err != nil {
			return nil, fmt.Errorf("bus: copy of %s: %w", name, err)
		}
	}

	return lasts, nil
}

func copyLog(name, folder string, put func(path string, content []byte) error) (last uint64, err error) {
	blocks, err := blocksOf(folder)
	if err != nil || len(blocks) == 0 { // just created: still empty
		return 0, err
	}

	if err := copyDescription(folder, put); err != nil {
		return 0, err
	}

	var held [][]byte // files whose last commits may belong to a batch that is not complete yet
	var first, end int

	flush := func() error {
		for i, content := range held {
			if err := put(blockFile(blocks[first+i]), content); err != nil {
				return err
			}
		}
		held = nil
		return nil
	}

	read := uint64(0)
	for i, n := range blocks {
		path := filepath.Join(folder, blockFile(n))
		data, err := os.ReadFile(path)
		if err != nil {
			return 0, err
		}

		var upTo, how int
		read, upTo, how = records(fmt.Sprintf("%s-%d", name, n), data, read, func(uint64, []byte) {})
		if how == gap || how == torn && i < len(blocks)-1 {
			return 0, decider.Refuse("folder/log-damaged", "file", path)
		}

		if at, settledEnd := lastCompleteCommit(data[:upTo]); at > 0 {
			if err := flush(); err != nil {
				return 0, err
			}
			last, first, end = at, i, settledEnd
		}

		held = append(held, data[:upTo])
	}

	if last == 0 {
		return 0, nil
	}

	return last, put(blockFile(blocks[first]), held[0][:end])
}

func blockFile(n int) string { return filepath.Join("msgs", strconv.Itoa(n)+".blk") }

func copyDescription(folder string, put func(path string, content []byte) error) error {
	for try := 1; ; try++ {
		description, err := os.ReadFile(filepath.Join(folder, "meta.inf"))
		if err != nil {
			return err
		}

		sum, err := os.ReadFile(filepath.Join(folder, "meta.sum"))
		if err != nil {
			return err
		}

		if string(sum) == hex.EncodeToString(hashOf(filepath.Base(folder), description)) {
			if err := put("meta.inf", description); err != nil {
				return err
			}
			return put("meta.sum", sum)
		}

		if try == descriptionTries {
			return decider.Refuse("folder/log-damaged", "file", filepath.Join(folder, "meta.inf"))
		}

		time.Sleep(descriptionRetryDelay)
	}
}

// lastCompleteCommit returns the sequence of the last commit after which no batch is open and the offset at which it ends, or
// 0 when data has none. data must consist of whole records.
func lastCompleteCommit(data []byte) (last uint64, end int) {
	le := binary.LittleEndian
	for at := 0; at < len(data); {
		record := data[at:]
		length := int(le.Uint32(record) &^ recordHeaders)
		at += length
		if inOpenBatch(record[:length]) {
			continue
		}
		if seq := le.Uint64(record[4:]); seq&(recordTombstone|recordErased) == 0 {
			last, end = seq, at
		}
	}

	return last, end
}

// inOpenBatch reports whether a whole record belongs to a batch without being its last.
func inOpenBatch(record []byte) bool {
	le := binary.LittleEndian
	if le.Uint32(record)&recordHeaders == 0 {
		return false
	}
	at := recordHead + int(le.Uint16(record[20:]))
	headers := record[at+4 : at+4+int(le.Uint32(record[at:]))]
	return bytes.Contains(headers, []byte(headerBatch)) && !bytes.Contains(headers, []byte(headerBatchCommit))
}
