package natsfiles

import (
	"bytes"
	"strconv"
	"strings"

	"tavolo/pkg/domain/decider"
)

// This file distinguishes a corrupted message from a write that a power cut interrupted. The server syncs each message
// or batch before it writes the next. So if an intact message follows a damaged one, the damaged message had been
// acknowledged.

// batchSequenceHeader is the header in which the server stores a message's sequence within its batch.
var batchSequenceHeader = []byte("\r\nNats-Batch-Sequence: ")

// damageWasAcknowledged reports whether a damaged message is real data loss, and not just a write that a crash
// interrupted. It searches data, which starts at the damaged message, for an intact message from a later write. The
// server starts a later write only after it has acknowledged the previous one. lastSeq is the sequence before the
// damage.
func damageWasAcknowledged(checksumKey string, data []byte, lastSeq uint64) bool {
	damagedSeq, maxPlausibleSeq := lastSeq+1, lastSeq+uint64(len(data))
	for offset := 1; offset+minRecordSize <= len(data); offset++ { // try every byte as the start of a record
		seq := recordSequence(data[offset:])
		if seq <= damagedSeq || seq > maxPlausibleSeq {
			continue
		}

		size := recordSize(data[offset:])
		if size > len(data)-offset || size < minRecordSize {
			continue
		}

		record := data[offset : offset+size]
		_, intactBytes, stopReason := readRecords(checksumKey, record, seq-1, ignoreMessage)
		if stopReason != stoppedAtEOF || intactBytes != size {
			continue
		}

		// A batch is a single write. Only messages with headers can be part of a batch.
		inDamagedBatch := recordHasHeaders(record) && batchStart(record, seq) <= damagedSeq
		if !inDamagedBatch {
			return true
		}
		offset += size - 1 // skip this record; the loop adds the last byte
	}

	return false
}

func damagedLogError(stream, file string) error {
	return decider.Refuse("folder/log-damaged", "file", file,
		"command", "tavolo restore --department "+strings.TrimPrefix(stream, logStreamPrefix))
}

// batchStart returns the sequence of the first message in the record's atomic batch. seq is the record's own sequence.
// If the record is not in a batch, batchStart returns seq.
func batchStart(record []byte, seq uint64) uint64 {
	_, afterHeaderName, _ := bytes.Cut(record, batchSequenceHeader)
	digits, _, _ := bytes.Cut(afterHeaderName, []byte("\r\n"))
	positionInBatch, err := strconv.ParseUint(string(digits), 10, 32)
	if err != nil || positionInBatch > seq {
		return seq
	}
	return seq - positionInBatch + 1 // positions start at 1
}
