package natsfiles

import (
	"bytes"
	"encoding/binary"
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
	folders, err := filepath.Glob(filepath.Join(dir, "jetstream", LogAccount, "streams", logStreamPrefix+"*"))
	if err != nil {
		return nil, err
	}

	lasts = map[string]uint64{}
	for _, folder := range folders {
		name := filepath.Base(folder)
		relative, err := filepath.Rel(dir, folder)
		if err == nil {
			putRelative := func(path string, content []byte) error { return put(filepath.Join(relative, path), content) }
			lasts[strings.TrimPrefix(name, logStreamPrefix)], err = copyLog(name, folder, putRelative)
		}
		if err != nil {
			return nil, fmt.Errorf("natsfiles: copy %s: %w", name, err)
		}
	}

	return lasts, nil
}

func copyLog(name, folder string, put func(path string, content []byte) error) (lastSeq uint64, err error) {
	blocks, err := listBlocks(folder)
	if err != nil || len(blocks) == 0 { // just created: still empty
		return 0, err
	}

	if err := copyDescription(folder, put); err != nil {
		return 0, err
	}

	var heldBack [][]byte            // files whose last commits may belong to a batch that is not complete yet
	var firstHeld, completeBytes int // index in blocks of heldBack[0], and where its last complete commit ends

	flush := func() error {
		for i, content := range heldBack {
			if err := put(blockFile(blocks[firstHeld+i]), content); err != nil {
				return err
			}
		}
		heldBack = nil
		return nil
	}

	lastRead := uint64(0)
	for i, number := range blocks {
		path := filepath.Join(folder, blockFile(number))
		data, err := os.ReadFile(path)
		if err != nil {
			return 0, err
		}

		var intactBytes, readEnd int
		lastRead, intactBytes, readEnd = readRecords(blockKey(name, number), data, lastRead, func(uint64, []byte) {})
		isLastBlock := i == len(blocks)-1
		if readEnd == endGap || (readEnd == endTorn && !isLastBlock) {
			return 0, decider.Refuse("folder/log-damaged", "file", path)
		}

		if seq, offset := lastCompleteCommit(data[:intactBytes]); seq > 0 {
			if err := flush(); err != nil {
				return 0, err
			}
			lastSeq, firstHeld, completeBytes = seq, i, offset
		}

		heldBack = append(heldBack, data[:intactBytes])
	}

	if lastSeq == 0 {
		return 0, nil
	}

	return lastSeq, put(blockFile(blocks[firstHeld]), heldBack[0][:completeBytes])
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

		if string(sum) == descriptionSum(filepath.Base(folder), description) {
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

// lastCompleteCommit returns the sequence of the last commit after which no batch is open and the offset at which it
// ends, or 0 when data has none. data must consist of whole records.
func lastCompleteCommit(data []byte) (last uint64, end int) {
	le := binary.LittleEndian
	for offset := 0; offset < len(data); {
		record := data[offset:]
		length := int(le.Uint32(record) &^ hasHeadersFlag)
		offset += length
		if inOpenBatch(record[:length]) {
			continue
		}
		if seq := le.Uint64(record[sequenceOffset:]); seq&(tombstoneFlag|erasedFlag) == 0 {
			last, end = seq, offset
		}
	}

	return last, end
}

// inOpenBatch reports whether a whole record belongs to a batch without being its last.
func inOpenBatch(record []byte) bool {
	le := binary.LittleEndian
	if le.Uint32(record)&hasHeadersFlag == 0 {
		return false
	}

	offset := recordHeadSize + int(le.Uint16(record[subjectSizeOffset:]))
	headerSize := int(le.Uint32(record[offset:]))
	headers := record[offset+4 : offset+4+headerSize]
	return bytes.Contains(headers, []byte(headerBatch)) && !bytes.Contains(headers, []byte(headerBatchCommit))
}
