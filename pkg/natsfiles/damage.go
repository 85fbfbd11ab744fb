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

// damageWasAcknowledged reports whether data, which begins with a damaged message, also contains a message that was
// written after that one had been acknowledged. last is the sequence of the last whole message before the damage.
func damageWasAcknowledged(key string, data []byte, last uint64) bool {
	le := binary.LittleEndian
	for offset := 1; offset+recordHeadSize+checksumSize <= len(data); offset++ {
		seq := le.Uint64(data[offset+sequenceOffset:])
		if seq <= last+1 || seq > last+uint64(len(data)) { // most offsets are not the start of a message
			continue
		}

		lengthField := le.Uint32(data[offset:])
		size := int(lengthField &^ hasHeadersFlag)
		if size > len(data)-offset || size < recordHeadSize+checksumSize {
			continue
		}

		record := data[offset : offset+size]
		_, intactBytes, end := readRecords(key, record, seq-1, func(uint64, []byte) {})
		if end != endIntact || intactBytes != size {
			continue
		}

		inLaterWrite := lengthField&hasHeadersFlag == 0 || batchStart(record, seq) > last+1 // not in the damaged batch
		if inLaterWrite {
			return true
		}
		offset += size - 1
	}

	return false
}

// batchStart returns the sequence of the first message in a record's batch, or seq if it belongs to none.
func batchStart(record []byte, seq uint64) uint64 {
	_, value, _ := bytes.Cut(record, batchSequenceHeader)
	digits, _, _ := bytes.Cut(value, []byte("\r\n"))
	position, err := strconv.ParseUint(string(digits), 10, 32)
	if err != nil || position > seq {
		return seq
	}
	return seq - position + 1
}
