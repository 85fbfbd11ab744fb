package natsfiles

import (
	"bytes"
	"encoding/binary"

	"github.com/minio/highwayhash"
)

// This file verifies single records. With an intact index, the server reads a record's sequence before its checksum, and
// fills the gap to a damaged sequence until the machine has no memory left. So it must never get such a record.

// intactRecord is a record whose checksum matches.
type intactRecord struct {
	size          int
	headers, body []byte
}

// parseRecord returns the record at the start of data, or false if it is damaged or incomplete.
func parseRecord(hash *highwayhash.Digest64, data []byte) (record intactRecord, isIntact bool) {
	if len(data) < minRecordSize {
		return record, false
	}

	size := recordSize(data)
	subjectEnd := recordHeadSize + int(binary.LittleEndian.Uint16(data[subjectSizeOffset:]))
	contentStart := subjectEnd
	if recordHasHeaders(data) {
		contentStart += headersLengthSize
	}
	if size > len(data) || contentStart+checksumSize > size {
		return record, false
	}

	seqAndTime, subject := data[sequenceOffset:subjectSizeOffset], data[recordHeadSize:subjectEnd]
	content, storedSum := data[contentStart:size-checksumSize], data[size-checksumSize:size]
	hash.Reset()
	for _, part := range [...][]byte{seqAndTime, subject, content} {
		_, _ = hash.Write(part) // a hash accepts every write
	}
	if hash.Sum64() != binary.LittleEndian.Uint64(storedSum) {
		return record, false
	}

	headersSize := 0
	if recordHasHeaders(data) {
		headersSize = min(int(binary.LittleEndian.Uint32(data[subjectEnd:])), len(content))
	}
	return intactRecord{size: size, headers: content[:headersSize], body: content[headersSize:]}, true
}

// intactPrefix returns the length of the intact records at the start of a message file, whatever their sequences.
func intactPrefix(hash *highwayhash.Digest64, data []byte) (length int) {
	for {
		record, isIntact := parseRecord(hash, data[length:])
		// The checksum does not cover the length of the headers.
		if !isIntact || recordHasHeaders(data[length:]) && !bytes.HasSuffix(record.headers, []byte("\r\n\r\n")) {
			return length
		}
		length += record.size
	}
}

// hasIntactMessage tries every byte of data as the start of a record. Tombstones do not count, because the server writes
// many at once, and a power cut can keep only the later ones.
func hasIntactMessage(hash *highwayhash.Digest64, data []byte) bool {
	for offset := range data {
		_, isIntact := parseRecord(hash, data[offset:])
		if isIntact && recordSequence(data[offset:])&tombstoneFlag == 0 {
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
		intactBytes := intactPrefix(hash, data)
		if intactBytes == len(data) {
			continue
		}

		s.firstDamaged, s.intactBytes = i, int64(intactBytes)
		if isLastBlock := i == len(s.blockNumbers)-1; !isLastBlock || hasIntactMessage(hash, data[intactBytes:]) {
			s.Fault = s.blockPath(i)
		}
		return nil
	}

	return nil
}
