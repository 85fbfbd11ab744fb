package natsfiles

import (
	"bytes"
	"encoding/binary"
	"iter"
	"strconv"

	"github.com/minio/highwayhash"
)

// This file verifies single records. With an intact index, the server reads a record's sequence before its checksum, and
// fills the gap to a damaged sequence until the machine has no memory left. So it must never get such a record.

// The headers with which the server marks the messages of an atomic batch.
const (
	batchIDHeader       = "\r\nNats-Batch-Id:"
	batchCommitHeader   = "\r\nNats-Batch-Commit:"
	batchSequenceHeader = "\r\nNats-Batch-Sequence: "
)

// endOfHeaders is the empty line that ends the headers of every message.
const endOfHeaders = "\r\n\r\n"

// record is an entry of a message file.
type record struct {
	seq           uint64
	start, end    int // offsets in the parsed data
	headers, body []byte
}

// condition says how far a record, or a series of records, can be trusted.
type condition int

const (
	intact  condition = iota
	torn              // incomplete or fails its checksum, as after an interrupted write
	corrupt           // damaged in a way that no interrupted write explains
)

// parseRecord returns the record at an offset of data. A torn record is empty, and a corrupt one has no content.
func parseRecord(hash *highwayhash.Digest64, data []byte, offset int) (record, condition) {
	data = data[offset:]
	if len(data) < minRecordSize {
		return record{}, torn
	}

	length := binary.LittleEndian.Uint32(data)
	size, hasHeaders := int(length&^hasHeadersFlag), length&hasHeadersFlag != 0
	subjectEnd := recordHeadSize + int(binary.LittleEndian.Uint16(data[subjectSizeOffset:]))
	contentStart := subjectEnd
	if hasHeaders {
		contentStart += headersLengthSize
	}
	if size > len(data) || contentStart+checksumSize > size {
		return record{}, torn
	}

	seqAndTime, subject := data[sequenceOffset:subjectSizeOffset], data[recordHeadSize:subjectEnd]
	content, storedSum := data[contentStart:size-checksumSize], data[size-checksumSize:size]
	hash.Reset()
	for _, part := range [...][]byte{seqAndTime, subject, content} {
		_, _ = hash.Write(part) // a hash accepts every write
	}
	if hash.Sum64() != binary.LittleEndian.Uint64(storedSum) {
		return record{}, torn
	}

	r := record{seq: recordSequence(data), start: offset, end: offset + size}
	var headersSize uint32
	if hasHeaders {
		// The checksum does not cover the length of the headers.
		headersSize = binary.LittleEndian.Uint32(data[subjectEnd:])
		if headersSize > uint32(len(content)) || !bytes.HasSuffix(content[:headersSize], []byte(endOfHeaders)) {
			return r, corrupt
		}
	}

	r.headers, r.body = content[:headersSize], content[headersSize:]
	return r, intact
}

func (r record) inOpenBatch() bool {
	return bytes.Contains(r.headers, []byte(batchIDHeader)) && !bytes.Contains(r.headers, []byte(batchCommitHeader))
}

// batchStart returns the sequence of the first message in the record's atomic batch, or its own if it is in none.
func (r record) batchStart() uint64 {
	_, afterHeaderName, _ := bytes.Cut(r.headers, []byte(batchSequenceHeader))
	digits, _, _ := bytes.Cut(afterHeaderName, []byte("\r\n"))
	positionInBatch, err := strconv.ParseUint(string(digits), 10, 32)
	if err != nil || positionInBatch > r.seq {
		return r.seq
	}
	return r.seq - positionInBatch + 1 // positions start at 1
}

// intactRecords yields the records of a message file up to the first damaged one, whatever their sequences.
func intactRecords(hash *highwayhash.Digest64, data []byte) iter.Seq[record] {
	return func(yield func(record) bool) {
		r, state := parseRecord(hash, data, 0)
		for state == intact && yield(r) {
			r, state = parseRecord(hash, data, r.end)
		}
	}
}

// hasWrittenMessage tries every byte of data as the start of a record that was written whole. Tombstones do not count,
// because the server writes many at once, and a power cut can keep only the later ones.
func hasWrittenMessage(hash *highwayhash.Digest64, data []byte) bool {
	for offset := range data {
		if r, state := parseRecord(hash, data, offset); state != torn && r.seq&tombstoneFlag == 0 {
			return true
		}
	}
	return false
}

// checkRecords is checkMessages for a stream that deletes messages, and so has gaps.
func (s *Stored) checkRecords(buffer *[]byte) error {
	for i, number := range s.blockNumbers {
		data, err := readInto(buffer, s.blockPath(i))
		if err != nil {
			return err
		}

		hash := newHash(blockChecksumKey(s.Name, number))
		intactBytes := 0
		for r := range intactRecords(hash, data) {
			intactBytes = r.end
		}
		if intactBytes == len(data) {
			continue
		}

		s.firstDamaged, s.intactBytes = i, int64(intactBytes)
		if isLastBlock := i == len(s.blockNumbers)-1; !isLastBlock || hasWrittenMessage(hash, data[intactBytes:]) {
			s.Fault = s.blockPath(i)
		}
		return nil
	}

	return nil
}
