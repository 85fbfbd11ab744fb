// Package natsfiles checks, copies and repairs the files of JetStream without a server. Package bus locks and repairs a
// store with it before the embedded server opens it.
package natsfiles

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/minio/highwayhash"
)

// Survey reads a store that no server has open. The server silently drops data that it cannot read: it skips a
// stream whose description does not match its checksum and truncates a file at the first damaged message, with
// only a log line. So startup checks the files before the server opens them.

// Stored describes a stream as its files contain it.
type Stored struct {
	// Name is the name of the stream; Log is true for the log of a workspace.
	Name string
	Log  bool
	// Last is the sequence of the last whole message, 0 without one.
	Last uint64
	// Fault is the file with missing or damaged data that no crash can explain, or "". A message that a power cut
	// interrupted is not a fault: it was never acknowledged.
	Fault string

	folder       string
	blocks       []int // numbers of the message files, in order
	firstDamaged int   // index in blocks of the first damaged file, or len(blocks)
	intactBytes  int64 // where the whole messages of that file end
}

// Format of the server's message files (nats-server 2.15): length with the highest bit for "has headers",
// sequence, time, length of the subject, subject, length of the headers and headers if any, body, checksum.
const (
	sequenceOffset    = 4
	subjectSizeOffset = 20
	recordHeadSize    = 22
	checksumSize      = 8
	hasHeadersFlag    = 1 << 31
	tombstoneFlag     = 1 << 62 // in the sequence: reserves a number, contains no message
	erasedFlag        = 1 << 63
)

// Accounts of the server. Each has a folder of streams.
const (
	LogAccount      = "LOG"
	ServicesAccount = "SERVICES"
)

// logStreamPrefix is the name prefix of log streams. Other streams of the account may delete messages and so have gaps.
const logStreamPrefix = "LOG_"

// Each receives a whole message of a log: the stream, the message's sequence and its body, which is valid only
// until Each returns.
type Each func(stream string, seq uint64, body []byte)

// Survey reads the streams of a store directory without changing them and passes each message of the logs to each,
// unless each is nil. It reads only logs completely; for other streams it checks the description. A missing
// directory has no streams.
func Survey(dir string, each Each) ([]Stored, error) {
	return survey(dir, 1, func(string) Each { return each })
}

// SurveyStreams is Survey for several streams at a time, one on each processor. newEach returns the function that gets
// the messages of a stream, in order; the functions of different streams run concurrently.
func SurveyStreams(dir string, newEach func(stream string) Each) ([]Stored, error) {
	return survey(dir, runtime.GOMAXPROCS(0), newEach)
}

func survey(dir string, concurrency int, newEach func(stream string) Each) ([]Stored, error) {
	folders, err := filepath.Glob(filepath.Join(dir, "jetstream", "*", "streams", "*"))
	if err != nil {
		return nil, err
	}

	found := make([]*Stored, len(folders))
	errs := make([]error, len(folders))
	var readers sync.WaitGroup
	buffers := make(chan []byte, concurrency) // one for each stream that is read at a time
	for range concurrency {
		buffers <- nil
	}

	for i, folder := range folders {
		name := filepath.Base(folder)
		if info, err := os.Stat(folder); err != nil || !info.IsDir() || strings.HasPrefix(name, ".") {
			continue // the stream is being deleted
		}

		each := newEach(name)
		buffer := <-buffers
		readers.Go(func() {
			defer func() { buffers <- buffer }()
			found[i], errs[i] = surveyStream(folder, each, &buffer)
		})
	}

	readers.Wait()
	if err := errors.Join(errs...); err != nil {
		return nil, fmt.Errorf("natsfiles: survey streams: %w", err)
	}

	var streams []Stored
	for _, stream := range found {
		if stream != nil {
			streams = append(streams, *stream)
		}
	}

	return streams, nil
}

// surveyStream reads each file of the stream into buffer, which it enlarges as needed.
func surveyStream(folder string, each Each, buffer *[]byte) (stream *Stored, err error) {
	name := filepath.Base(folder)
	account := filepath.Base(filepath.Dir(filepath.Dir(folder))) // folder is <account>/streams/<name>
	stream = &Stored{Name: name, Log: strings.HasPrefix(name, logStreamPrefix) && account == LogAccount, folder: folder}
	if stream.blocks, err = listBlocks(folder); err != nil {
		return nil, err
	}

	stream.firstDamaged = len(stream.blocks)
	if account == ServicesAccount { // DropDamaged removes damaged streams of services at startup
		return stream, nil
	}
	if stream.Fault, err = checkDescription(folder, len(stream.blocks) > 0); err != nil {
		return nil, err
	}
	if stream.Log && stream.Fault == "" {
		err = stream.checkMessages(each, buffer)
	}

	return stream, err
}

// listBlocks returns the numbers of the non-empty message files, in order.
func listBlocks(folder string) (numbers []int, err error) {
	entries, err := os.ReadDir(filepath.Join(folder, "msgs"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}

	for _, entry := range entries {
		number, isBlock := strings.CutSuffix(entry.Name(), ".blk")
		info, infoErr := entry.Info()
		n, parseErr := strconv.Atoi(number)
		if isBlock && parseErr == nil && infoErr == nil && info.Size() > 0 {
			numbers = append(numbers, n)
		}
	}

	slices.Sort(numbers)
	return numbers, err
}

// checkDescription checks a stream's description against its checksum. Both may be missing in a stream without
// messages, after a crash during its creation.
func checkDescription(folder string, hasMessages bool) (fault string, err error) {
	description, err := os.ReadFile(filepath.Join(folder, "meta.inf"))
	if errors.Is(err, fs.ErrNotExist) || (err == nil && len(description) == 0) {
		if hasMessages {
			return filepath.Join(folder, "meta.inf"), nil
		}
		return "", nil
	}
	if err != nil {
		return "", err
	}

	sum, err := os.ReadFile(filepath.Join(folder, "meta.sum"))
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil // WriteMissingChecksums writes it
	}

	if err == nil && hasMessages && string(sum) != descriptionSum(filepath.Base(folder), description) {
		return filepath.Join(folder, "meta.inf"), nil
	}

	return "", err
}

// checkMessages checks all messages. Their sequences must have no gap, because a log never deletes messages.
func (s *Stored) checkMessages(each Each, buffer *[]byte) error {
	handle := func(seq uint64, body []byte) {
		if each != nil {
			each(s.Name, seq, body)
		}
	}

	for i, number := range s.blocks {
		data, err := readInto(buffer, s.blockPath(i))
		if err != nil {
			return err
		}

		key := blockKey(s.Name, number)
		last, intactBytes, end := readRecords(key, data, s.Last, handle)
		s.Last = last
		if end != endIntact {
			s.firstDamaged, s.intactBytes = i, int64(intactBytes)
			isLastBlock := i == len(s.blocks)-1
			if end == endGap || !isLastBlock || damageWasAcknowledged(key, data[intactBytes:], last) {
				s.Fault = s.blockPath(i)
			}
			return nil
		}
	}

	return nil
}

// readInto is os.ReadFile into a reusable buffer. New memory for each file costs as much as reading it.
func readInto(buffer *[]byte, path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()

	info, err := file.Stat()
	if err != nil {
		return nil, err
	}

	if size := int(info.Size()); cap(*buffer) < size {
		*buffer = make([]byte, size)
	}

	data := (*buffer)[:info.Size()]
	_, err = io.ReadFull(file, data)
	return data, err
}

func (s *Stored) blockPath(i int) string { return filepath.Join(s.folder, blockFile(s.blocks[i])) }

// CutOff truncates a log after its last whole message, for an operator who accepts the loss: with a gap in the
// log, the server would lose more than the damaged part. It first moves the affected files into a folder below
// lostDir; moved is false when nothing was damaged. A log with a damaged description is moved as a whole.
func (s *Stored) CutOff(lostDir string) (moved bool, err error) {
	lostDir = filepath.Join(lostDir, s.Name)
	if s.Fault != "" && s.firstDamaged == len(s.blocks) {
		if err := os.MkdirAll(filepath.Dir(lostDir), 0o700); err != nil {
			return false, err
		}
		return true, os.Rename(s.folder, lostDir)
	}

	if s.firstDamaged == len(s.blocks) {
		return false, nil
	}
	if err := os.MkdirAll(lostDir, 0o700); err != nil {
		return false, err
	}

	for i := len(s.blocks) - 1; i >= s.firstDamaged; i-- { // backwards, so that an interruption creates no new gap
		path := s.blockPath(i)
		if i > s.firstDamaged || s.intactBytes == 0 {
			if err := os.Rename(path, filepath.Join(lostDir, filepath.Base(path))); err != nil {
				return true, err
			}
			continue
		}

		data, err := os.ReadFile(path)
		if err == nil {
			err = os.WriteFile(filepath.Join(lostDir, filepath.Base(path)), data, 0o600)
		}
		if err == nil {
			err = os.Truncate(path, s.intactBytes)
		}
		if err != nil {
			return true, err
		}
	}

	// the index still lists the removed messages
	if err := os.Remove(filepath.Join(s.folder, "msgs", "index.db")); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return true, err
	}

	return true, nil
}

// Results of reading a message file.
const (
	endIntact = iota
	endTorn   // stopped at a damaged or incomplete message
	endGap    // stopped at a whole message whose predecessor is missing
)

// readRecords reads the messages of a file and passes each to handle. lastSeq is the sequence before the first one. It
// returns the sequence of the last message, the offset up to which the file is whole, and how the reading ended.
func readRecords(
	key string, data []byte, lastSeq uint64, handle func(seq uint64, body []byte),
) (_ uint64, intactBytes, end int) {
	le := binary.LittleEndian
	hash := newHash(key)
	var sum [checksumSize]byte
	for len(data) > 0 {
		if len(data) < recordHeadSize+checksumSize {
			return lastSeq, intactBytes, endTorn
		}

		length := uint64(le.Uint32(data))
		hasHeaders := length&hasHeadersFlag != 0
		length &^= hasHeadersFlag
		subjectSize := uint64(le.Uint16(data[subjectSizeOffset:]))
		bodyStart := recordHeadSize + subjectSize
		if hasHeaders {
			bodyStart += 4 // the length of the headers
		}
		if length > uint64(len(data)) || bodyStart+checksumSize > length {
			return lastSeq, intactBytes, endTorn
		}

		hash.Reset()
		subject := data[recordHeadSize : recordHeadSize+subjectSize]
		for _, part := range [...][]byte{
			data[sequenceOffset:subjectSizeOffset], subject, data[bodyStart : length-checksumSize],
		} {
			_, _ = hash.Write(part) // a hash accepts every write
		}
		if !bytes.Equal(hash.Sum(sum[:0]), data[length-checksumSize:length]) {
			return lastSeq, intactBytes, endTorn
		}

		seq := le.Uint64(data[sequenceOffset:])
		switch {
		case seq&(tombstoneFlag|erasedFlag) != 0: // the record contains no message
		case seq != lastSeq+1:
			return lastSeq, intactBytes, endGap
		default:
			lastSeq = seq
			message := data[bodyStart : length-checksumSize]
			if hasHeaders {
				headerSize := int(le.Uint32(data[bodyStart-4:]))
				message = message[min(headerSize, len(message)):]
			}
			handle(seq, message)
		}

		data, intactBytes = data[length:], intactBytes+int(length)
	}

	return lastSeq, intactBytes, endIntact
}

// blockKey returns the key of the checksums in a message file.
func blockKey(stream string, number int) string { return fmt.Sprintf("%s-%d", stream, number) }

// descriptionSum returns the checksum (meta.sum) of a stream's description (meta.inf).
func descriptionSum(name string, description []byte) string {
	return hex.EncodeToString(checksum(name, description))
}

// checksum computes the server's checksum, which is keyed with a name.
func checksum(name string, parts ...[]byte) []byte {
	hash := newHash(name)
	for _, part := range parts {
		_, _ = hash.Write(part) // a hash accepts every write
	}
	return hash.Sum(nil)
}

// newHash returns the hash for the server's checksums that are keyed with a name.
func newHash(name string) *highwayhash.Digest64 {
	key := sha256.Sum256([]byte(name))
	hash, err := highwayhash.NewDigest64(key[:])
	if err != nil {
		panic("natsfiles: " + err.Error()) // only for a key of the wrong length
	}
	return hash
}
