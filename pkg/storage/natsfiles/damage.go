package natsfiles

import (
	"strings"

	"tavolo/pkg/domain/decider"
)

// This file distinguishes a corrupted message from a write that a power cut interrupted. The server syncs each message
// or batch before it writes the next. So if an intact message follows a damaged one, the damaged message had been
// acknowledged.

// isLoss reports whether the rest of a block, after its intact records, had acknowledged messages. An unacknowledged
// write at the very end of the log is normal, after a crash or while the server writes. Anything else is corruption.
func isLoss(state condition, isLastBlock bool, checksumKey string, rest []byte, lastSeq uint64) bool {
	if state == intact {
		return false
	}
	return state == corrupt || !isLastBlock || damageWasAcknowledged(checksumKey, rest, lastSeq)
}

// damageWasAcknowledged reports whether a damaged message is real data loss, and not just a write that a crash
// interrupted. It searches data, which starts at the damaged message, for an intact message from a later write. The
// server starts a later write only after it has acknowledged the previous one. lastSeq is the sequence before the
// damage.
func damageWasAcknowledged(checksumKey string, data []byte, lastSeq uint64) bool {
	hash := newHash(checksumKey)
	damagedSeq, maxPlausibleSeq := lastSeq+1, lastSeq+uint64(len(data))
	for offset := 1; offset+minRecordSize <= len(data); offset++ { // try every byte as the start of a record
		seq := recordSequence(data[offset:])
		if seq <= damagedSeq || seq > maxPlausibleSeq {
			continue
		}

		r, state := parseRecord(hash, data, offset)
		if state != intact {
			continue
		}

		if r.batchStart() > damagedSeq { // a batch is a single write
			return true
		}
		offset = r.end - 1 // skip this record; the loop adds the last byte
	}

	return false
}

func damagedLogError(stream, file string) error {
	return decider.Refuse("folder/log-damaged", "file", file,
		"command", "tavolo restore --department "+strings.TrimPrefix(stream, logStreamPrefix))
}
