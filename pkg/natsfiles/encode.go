package natsfiles

import (
	"encoding/binary"
	"fmt"
	"iter"
	"math"
	"path/filepath"
	"time"
)

// Message is a stored message of a log, as a client reads it from a server.
type Message struct {
	Seq     uint64
	Time    time.Time
	Subject string
	// Header is the encoded header with its final empty line, nil without one.
	Header []byte
	Data   []byte
}

// fullBlockBytes is the size in bytes at which EncodeLog starts a new file. A log always gives the same files, so
// that a backup stores only the last of them again.
const fullBlockBytes = 4 << 20

// EncodeLog writes the messages of a log in the files of a server's store, like CopyLogs does for a log on this
// machine. The copy never ends inside a batch. last is the sequence of its last message. description is the content of
// meta.inf.
func EncodeLog(
	stream string, description []byte, messages iter.Seq2[Message, error], put func(path string, content []byte) error,
) (last uint64, err error) {
	folder := filepath.Join("jetstream", LogAccount, "streams", stream)
	var data []byte
	blockNumber := 1
	for msg, err := range messages {
		if err != nil {
			return 0, err
		}

		start := len(data)
		if data, err = appendRecord(data, blockKey(stream, blockNumber), msg); err != nil {
			return 0, err
		}

		if len(data) >= fullBlockBytes && !inOpenBatch(data[start:]) {
			if err := put(filepath.Join(folder, blockFile(blockNumber)), data); err != nil {
				return 0, err
			}
			last = msg.Seq
			data = nil
			blockNumber++
		}
	}

	if seq, end := lastCompleteCommit(data); seq > 0 {
		if err := put(filepath.Join(folder, blockFile(blockNumber)), data[:end]); err != nil {
			return 0, err
		}
		last = seq
	}

	if last == 0 {
		return 0, nil
	}
	if err := put(filepath.Join(folder, "meta.inf"), description); err != nil {
		return 0, err
	}

	return last, put(filepath.Join(folder, "meta.sum"), []byte(descriptionSum(stream, description)))
}

// appendRecord appends a message in the format of readRecords. key is the file's checksum key.
func appendRecord(data []byte, key string, msg Message) ([]byte, error) {
	if len(msg.Subject) > math.MaxUint16 {
		return nil, fmt.Errorf("natsfiles: subject of message %d is too long", msg.Seq)
	}

	length := recordHeadSize + len(msg.Subject) + len(msg.Data) + checksumSize
	flag := uint32(0)
	if len(msg.Header) > 0 {
		length += 4 + len(msg.Header)
		flag = hasHeadersFlag
	}

	le := binary.LittleEndian
	start := len(data)
	data = le.AppendUint32(data, uint32(length)|flag)
	data = le.AppendUint64(data, msg.Seq)
	data = le.AppendUint64(data, uint64(msg.Time.UnixNano()))
	data = le.AppendUint16(data, uint16(len(msg.Subject)))
	data = append(data, msg.Subject...)

	if len(msg.Header) > 0 {
		data = le.AppendUint32(data, uint32(len(msg.Header)))
		data = append(data, msg.Header...)
	}

	data = append(data, msg.Data...)
	sequenceAndTime := data[start+sequenceOffset : start+subjectSizeOffset]

	return append(data, checksum(key, sequenceAndTime, []byte(msg.Subject), msg.Header, msg.Data)...), nil
}
