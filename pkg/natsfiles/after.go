package natsfiles

import (
	"bytes"
	"encoding/binary"
	"strconv"
)

// This file distinguishes a corrupted message from a write that a power cut interrupted. The server syncs each
// message before it writes the next, and each batch before what follows it. So if a whole message follows a
// damaged one, the damaged one had been acknowledged.

// batchSequenceHeader is the header in which the server stores a message's sequence within its batch.
var batchSequenceHeader = []byte("\r\nNats-Batch-Sequence: ")

// damageWasAcknowledged reports whether data, which begins with a damaged message, also contains a message that was written
// after that one had been acknowledged. last is the sequence of the last whole message before the damage.
func damageWasAcknowledged(key string, data []byte, last uint64) bool {
	le := binary.LittleEndian
	for at := 1; at+recordHead+recordSum <= len(data); at++ {
		seq := le.Uint64(data[at+4:])
		if seq <= last+1 || seq > last+uint64(len(data)) { // most offsets are not the start of a message
			continue
		}

		var headers []byte
		rest := data[at:]
		length := le.Uint32(rest)
		if size := int(length &^ recordHeaders); size > len(rest) || size < recordHead+recordSum {
			continue
		} else if rest = rest[:size]; length&recordHeaders != 0 {
			headers = rest
		}

		if _, upTo, end := records(key, rest, seq-1, func(uint64, []byte) {}); end != whole || upTo != len(rest) {
			continue
		}

		first := seq
		if _, place, batched := bytes.Cut(headers, batchSequenceHeader); batched {
			digits, _, _ := bytes.Cut(place, []byte("\r\n"))
			if n, err := strconv.ParseUint(string(digits), 10, 32); err == nil && n <= seq {
				first = seq - n + 1
			}
		}

		if first > last+1 {
			return true
		}

		at += len(rest) - 1
	}

	return false
}
