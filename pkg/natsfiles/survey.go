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

	folder string
	blocks []int // numbers of the message files, in order
	damage int   // index in blocks of the first damaged file, or len(blocks); upTo is where its whole messages end
	upTo   int64
}

// Format of the server's message files (nats-server 2.15): length with the highest bit for "has headers",
// sequence, time, length of the subject, subject, length of the headers and headers if any, body, checksum.
const (
	recordHead      = 22
	recordSum       = 8
	recordHeaders   = 1 << 31
	recordTombstone = 1 << 62 // in the sequence: reserves a number, contains no message
	recordErased    = 1 << 63
)

// Accounts of the server. Each has a folder of streams.
const (
	LogAccount      = "LOG"
	ServicesAccount = "SERVICES"
)

// logStream is the name prefix of log streams. Other streams of the account may delete messages and so have gaps.
const logStream = "LOG_"

// Each receives a whole message of a log: the stream, the message's sequence and its body, which is valid only
// until Each returns.
type Each func(stream string, seq uint64, body []byte)

// Survey reads the streams of a store directory without changing them and passes each message of the logs to each,
// unless each is nil. It reads only logs completely; for other streams it checks the description. A missing
// directory has no streams.
func Survey(dir string, each Each) ([]Stored, error) {
	return survey(dir, 1, func(string) Each { return each })
}

// SurveyStreams is Survey for several streams at a time, one on each processor. eachOf returns the function that gets the
// messages of a stream, in order; the functions of different streams run concurrently.
func SurveyStreams(dir string, eachOf func(stream string) Each) ([]Stored, error) {
	return survey(dir, runtime.GOMAXPROCS(0), eachOf)
}

func survey(dir string, atOnce int, eachOf func(stream string) Each) ([]Stored, error) {
	folders, err := filepath.Glob(filepath.Join(dir, "jetstream", "*", "streams", "*"))
	if err != nil {
		return nil, err
	}

	found, failed := make([]*Stored, len(folders)), make([]error, len(folders))
	var reading sync.WaitGroup
	buffers := make(chan []byte, atOnce) // one for each stream that is read at a time
	for range atOnce {
		buffers <- nil
	}

	for i, folder := range folders {
		name := filepath.Base(folder)
		// a stream that is being deleted
		if info, err := os.Stat(folder); err != nil || !info.IsDir() || strings.HasPrefix(name, ".") {
			continue
		}

		each := eachOf(name)
		buffer := <-buffers

		reading.Go(func() {
			defer func() { buffers <- buffer }()
			found[i], failed[i] = surveyStream(folder, each, &buffer)
		})
	}

	reading.Wait()
	if err := errors.Join(failed...); err != nil {
		return nil, err
	}

	var all []Stored
	for _, s := range found {
		if s != nil {
			all = append(all, *s)
		}
	}

	return all, nil
}

// surveyStream reads each file of the stream into buffer, which it enlarges as needed.
func surveyStream(folder string, each Each, buffer *[]byte) (s *Stored, err error) {
	name, account := filepath.Base(folder), filepath.Base(filepath.Dir(filepath.Dir(folder)))
	s = &Stored{Name: name, Log: strings.HasPrefix(name, logStream) && account == LogAccount, folder: folder}
	if s.blocks, err = blocksOf(folder); err != nil {
		return nil, err
	}

	s.damage = len(s.blocks)
	if account == ServicesAccount { // dropDamaged removes damaged streams of services at startup
		return s, nil
	}
	if s.Fault, err = checkDescription(folder, len(s.blocks) > 0); err != nil {
		return nil, err
	}
	if s.Log && s.Fault == "" {
		err = s.read(each, buffer)
	}

	return s, err
}

// blocksOf returns the numbers of the non-empty message files, in order.
func blocksOf(folder string) (numbers []int, err error) {
	entries, err := os.ReadDir(filepath.Join(folder, "msgs"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}

	for _, e := range entries {
		number, isBlock := strings.CutSuffix(e.Name(), ".blk")
		info, gone := e.Info()
		if n, unreadable := strconv.Atoi(number); isBlock && unreadable == nil && gone == nil && info.Size() > 0 {
			numbers = append(numbers, n)
		}
	}

	slices.Sort(numbers)
	return numbers, err
}

// checkDescription checks a stream's description against its checksum. Both may be missing in a stream without messages,
// after a crash during its creation.
func checkDescription(folder string, messages bool) (fault string, err error) {
	description, err := os.ReadFile(filepath.Join(folder, "meta.inf"))
	if errors.Is(err, fs.ErrNotExist) || err == nil && len(description) == 0 {
		if messages {
			return filepath.Join(folder, "meta.inf"), nil
		}
		return "", nil
	}

	if err != nil {
		return "", err
	}

	sum, err := os.ReadFile(filepath.Join(folder, "meta.sum"))
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil // writeMissingChecksums writes it
	}

	if err == nil && messages && string(sum) != hex.EncodeToString(hashOf(filepath.Base(folder), description)) {
		return filepath.Join(folder, "meta.inf"), nil
	}

	return "", err
}

// read checks all messages. Their sequences must have no gap, because a log never deletes messages.
func (s *Stored) read(each Each, buffer *[]byte) error {
	take := func(seq uint64, body []byte) {
		if each != nil {
			each(s.Name, seq, body)
		}
	}

	for i, n := range s.blocks {
		data, err := readInto(buffer, s.block(i))
		if err != nil {
			return err
		}

		key := fmt.Sprintf("%s-%d", s.Name, n)
		last, upTo, end := records(key, data, s.Last, take)
		s.Last = last
		if end != whole {
			s.damage, s.upTo = i, int64(upTo)
			if end == gap || i < len(s.blocks)-1 || damageWasAcknowledged(key, data[upTo:], last) {
				s.Fault = s.block(i)
			}
			return nil
		}
	}

	return nil
}

// readInto is os.ReadFile into a buffer that the caller uses again. New memory for each file costs as much as reading it.
func readInto(buffer *[]byte, path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()

	info, err := f.Stat()
	if err != nil {
		return nil, err
	}

	if size := int(info.Size()); cap(*buffer) < size {
		*buffer = make([]byte, size)
	}

	data := (*buffer)[:info.Size()]
	_, err = io.ReadFull(f, data)
	return data, err
}

func (s *Stored) block(i int) string {
	return filepath.Join(s.folder, "msgs", strconv.Itoa(s.blocks[i])+".blk")
}

// CutOff truncates a log after its last whole message, for an operator who accepts the loss: with a gap in the
// log, the server would lose more than the damaged part. It first moves the affected files into a folder below
// aside; moved is false when nothing was damaged. A log with a damaged description is moved as a whole.
func (s *Stored) CutOff(aside string) (moved bool, err error) {
	aside = filepath.Join(aside, s.Name)
	if s.Fault != "" && s.damage == len(s.blocks) {
		if err := os.MkdirAll(filepath.Dir(aside), 0o700); err != nil {
			return false, err
		}
		return true, os.Rename(s.folder, aside)
	}

	if s.damage == len(s.blocks) {
		return false, nil
	}
	if err := os.MkdirAll(aside, 0o700); err != nil {
		return false, err
	}

	for i := len(s.blocks) - 1; i >= s.damage; i-- { // backwards, so that an interruption creates no new gap
		path := s.block(i)
		if i > s.damage || s.upTo == 0 {
			if err := os.Rename(path, filepath.Join(aside, filepath.Base(path))); err != nil {
				return true, err
			}
			continue
		}

		data, err := os.ReadFile(path)
		if err == nil {
			err = os.WriteFile(filepath.Join(aside, filepath.Base(path)), data, 0o600)
		}

		if err == nil {
			err = os.Truncate(path, s.upTo)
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
	whole = iota
	torn  // stopped at a damaged or incomplete message
	gap   // stopped at a whole message whose predecessor is missing
)

// records reads the messages of a file and passes each to take. last is the sequence before the first one. It
// returns the sequence of the last message, the offset up to which the file is whole, and how the reading ended.
func records(key string, data []byte, last uint64, take func(seq uint64, body []byte)) (_ uint64, upTo, end int) {
	le := binary.LittleEndian
	hash, found := newHash(key), [recordSum]byte{}
	for len(data) > 0 {
		if len(data) < recordHead+recordSum {
			return last, upTo, torn
		}

		length := uint64(le.Uint32(data))
		headers := length&recordHeaders != 0
		length &^= recordHeaders
		subject := uint64(le.Uint16(data[20:]))
		body := recordHead + subject

		if headers {
			body += 4
		}
		if length > uint64(len(data)) || body+recordSum > length {
			return last, upTo, torn
		}

		hash.Reset()
		for _, part := range [...][]byte{data[4:20], data[recordHead : recordHead+subject], data[body : length-recordSum]} {
			_, _ = hash.Write(part) // a hash accepts every write
		}

		if !bytes.Equal(hash.Sum(found[:0]), data[length-recordSum:length]) {
			return last, upTo, torn
		}

		switch seq := le.Uint64(data[4:]); {
		case seq&(recordTombstone|recordErased) != 0:
		case seq != last+1:
			return last, upTo, gap
		default:
			last = seq
			message := data[body : length-recordSum]
			if headers {
				message = message[min(int(le.Uint32(data[body-4:])), len(message)):]
			}
			take(seq, message)
		}

		data, upTo = data[length:], upTo+int(length)
	}

	return last, upTo, whole
}

// hashOf computes the server's checksum, which is keyed with a name.
func hashOf(name string, parts ...[]byte) []byte {
	hash := newHash(name)
	for _, p := range parts {
		_, _ = hash.Write(p) // a hash accepts every write
	}
	return hash.Sum(nil)
}

// newHash returns the hash for the server's checksums that are keyed with a name.
func newHash(name string) *highwayhash.Digest64 {
	key := sha256.Sum256([]byte(name))
	hash, err := highwayhash.NewDigest64(key[:])
	if err != nil {
		panic("bus: " + err.Error()) // only for a key of the wrong length
	}
	return hash
}
