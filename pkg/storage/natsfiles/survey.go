// Package natsfiles checks, copies and repairs the files of JetStream without a server. Package natsserver locks and
// repairs a store with it before the embedded server opens it.
package natsfiles

import (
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

// This file scans a store that no server has open. The server drops data that it cannot read, with only a log line: it
// skips a stream whose metadata does not match its checksum, and truncates a file at the first damaged message. Startup
// therefore checks the files before the server opens them.

// Stored is the result of scanning one JetStream stream's files on disk for damage.
type Stored struct {
	// Name is the name of the stream.
	Name string
	// Log is a flag: it is true if this JetStream stream holds the event log of a workspace.
	Log bool
	// Last is the last sequence number in the stream that belongs to an intact message, or 0 if there is none.
	Last uint64
	// Fault is the path of a corrupted file, or "" if there is none. A last message that a crash left incomplete is not
	// a fault, because it was never acknowledged.
	Fault string

	folder       string
	blockNumbers []int // numbers of the message files, in order
	firstDamaged int   // index in blockNumbers of the first damaged file; len(blockNumbers) if there is none
	intactBytes  int64 // length of the intact part of the first damaged file
}

// HasBallots reports whether this is the stream of secret ballots and anonymous answers.
func (s *Stored) HasBallots() bool { return s.Name == "BOX" }

// Remove deletes the whole stream.
func (s *Stored) Remove() error { return os.RemoveAll(s.folder) }

// The layout of a record in the server's message files (nats-server 2.15). A record consists of its length (whose
// highest bit means "has headers"), the sequence, the time, the subject's length, the subject, optionally the headers'
// length and the headers, the body, and a checksum.
const (
	sequenceOffset    = 4
	subjectSizeOffset = 20
	recordHeadSize    = 22 // bytes before the subject
	headersLengthSize = 4
	checksumSize      = 8
	minRecordSize     = recordHeadSize + checksumSize
	hasHeadersFlag    = 1 << 31 // flag in the length field
	tombstoneFlag     = 1 << 62 // flag in the sequence field: the record marks a message as deleted
	erasedFlag        = 1 << 63 // flag in the sequence field: the message was erased
)

func recordSequence(data []byte) uint64 { return binary.LittleEndian.Uint64(data[sequenceOffset:]) }

// The names of the NATS accounts (isolated namespaces) on the server. Each account has a folder of streams.
const (
	LogAccount      = "LOG"
	ServicesAccount = "SERVICES"
)

// accountOf takes the folder of a stream, which ends in <account>/streams/<name>.
func accountOf(folder string) string { return filepath.Base(filepath.Dir(filepath.Dir(folder))) }

// logStreamPrefix is the name prefix of log streams. Other streams of the account may delete messages and so have gaps.
const logStreamPrefix = "LOG_"

// Each is the "for each message" callback of a scan: it is called with every intact message of an event log. body is
// valid only until the call returns.
type Each func(stream string, seq uint64, body []byte)

// Survey scans the streams in a JetStream store directory for damage, without changing them, and returns one result
// (Stored) per stream. It checks the streams' metadata, and every message of the event logs and the ballots. onMessage,
// if not nil, gets each intact message of an event log. A missing directory has no streams.
func Survey(dir string, onMessage Each) ([]Stored, error) {
	const concurrency = 1
	return scanForDamage(dir, concurrency, func(string) Each { return onMessage })
}

// SurveyStreams scans the streams in a JetStream store directory for damage, in parallel, and returns one result
// (Stored) per stream. newCallback returns the function (Each) that receives a stream's intact messages. The callbacks
// of different streams run concurrently.
func SurveyStreams(dir string, newCallback func(stream string) Each) ([]Stored, error) {
	return scanForDamage(dir, runtime.GOMAXPROCS(0), newCallback)
}

// SurveyStream is Survey for the folder of one stream. A missing folder has no messages.
func SurveyStream(folder string, onMessage Each) (*Stored, error) {
	return scanStreamForDamage(folder, onMessage, new([]byte))
}

// scanForDamage checks every stream in a JetStream store directory, up to concurrency at a time. newCallback returns
// the function that receives a stream's intact messages.
func scanForDamage(dir string, concurrency int, newCallback func(stream string) Each) ([]Stored, error) {
	folders, err := filepath.Glob(filepath.Join(dir, "jetstream", "*", "streams", "*"))
	if err != nil {
		return nil, err
	}

	results := make([]*Stored, len(folders))
	errs := make([]error, len(folders))
	var readers sync.WaitGroup
	idleBuffers := make(chan []byte, concurrency) // a pool of read buffers that also acts as a semaphore
	for range concurrency {
		idleBuffers <- nil
	}

	for i, folder := range folders {
		name := filepath.Base(folder)
		if info, err := os.Stat(folder); err != nil || !info.IsDir() || strings.HasPrefix(name, ".") {
			continue // the stream is being deleted
		}

		onMessage := newCallback(name)
		buffer := <-idleBuffers
		readers.Go(func() {
			defer func() { idleBuffers <- buffer }()
			results[i], errs[i] = scanStreamForDamage(folder, onMessage, &buffer)
		})
	}

	readers.Wait()
	if err := errors.Join(errs...); err != nil {
		return nil, fmt.Errorf("natsfiles: check streams for damage: %w", err)
	}

	var streams []Stored
	for _, stream := range results {
		if stream != nil {
			streams = append(streams, *stream)
		}
	}

	return streams, nil
}

func scanStreamForDamage(folder string, onMessage Each, buffer *[]byte) (stream *Stored, err error) {
	name := filepath.Base(folder)
	isEventLog := strings.HasPrefix(name, logStreamPrefix) && accountOf(folder) == LogAccount
	stream = &Stored{Name: name, Log: isEventLog, folder: folder}
	if stream.blockNumbers, err = listBlocks(folder); err != nil {
		return nil, err
	}

	stream.firstDamaged = len(stream.blockNumbers)
	if isRebuilt(folder) {
		return stream, nil // needs no check: DropDamaged deletes it if it is damaged
	}
	hasMessages := len(stream.blockNumbers) > 0
	if stream.Fault, err = checkMetaFiles(folder, hasMessages); err != nil {
		return nil, err
	}

	switch {
	case stream.Fault == "" && stream.Log:
		err = stream.checkMessages(onMessage, buffer)
	case stream.Fault == "" && stream.HasBallots():
		err = stream.checkRecords(buffer)
	}
	return stream, err
}

func listBlocks(folder string) (numbers []int, err error) {
	entries, err := os.ReadDir(filepath.Join(folder, "msgs"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}

	for _, entry := range entries {
		digits, isBlock := strings.CutSuffix(entry.Name(), ".blk")
		number, parseErr := strconv.Atoi(digits)
		if !isBlock || parseErr != nil {
			continue
		}
		if info, err := entry.Info(); err == nil && info.Size() > 0 {
			numbers = append(numbers, number)
		}
	}

	slices.Sort(numbers)
	return numbers, err
}

// checkMetaFiles returns the path of a stream's meta.inf if that file or its checksum is missing or wrong, and otherwise
// "". A stream without messages always passes, because a crash may have interrupted its creation. The server then skips
// it, and writes both files when it is created again.
func checkMetaFiles(folder string, hasMessages bool) (damagedPath string, err error) {
	_, isIntact, err := readMeta(folder, filepath.Base(folder))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}

	if hasMessages && !isIntact {
		return filepath.Join(folder, "meta.inf"), nil
	}
	return "", nil
}

// readMeta returns the metadata of a stream or consumer that matches meta.sum. The server writes meta.inf.new, then
// meta.sum, and then renames the first to meta.inf. After a crash it finishes that if the checksum was written.
func readMeta(folder, name string) (meta []byte, isIntact bool, err error) {
	sum, err := os.ReadFile(filepath.Join(folder, "meta.sum"))
	if err != nil {
		return nil, false, err
	}

	for _, file := range []string{"meta.inf.new", "meta.inf"} {
		meta, err = os.ReadFile(filepath.Join(folder, file))
		if err == nil && metaChecksum(name, meta) == string(sum) {
			return meta, true, nil
		}
	}
	return nil, false, err
}

// checkMessages verifies the messages of an event log, and passes each intact message to the callback onMessage. It
// sets stream.Last to the last intact sequence, and stream.Fault to the path of a corrupted file. A gap in the
// sequences counts as damage, because a log never deletes messages.
func (stream *Stored) checkMessages(onMessage Each, buffer *[]byte) error {
	handle := func(r record) {
		if onMessage != nil {
			onMessage(stream.Name, r.seq, r.body)
		}
	}

	for i, number := range stream.blockNumbers {
		data, err := readInto(buffer, stream.blockPath(i))
		if err != nil {
			return err
		}

		checksumKey := blockChecksumKey(stream.Name, number)
		lastSeq, intactBytes, rest := readRecords(checksumKey, data, stream.Last, handle)
		stream.Last = lastSeq
		if rest != intact {
			stream.firstDamaged, stream.intactBytes = i, int64(intactBytes)
			isLastBlock := i == len(stream.blockNumbers)-1
			if isLoss(rest, isLastBlock, checksumKey, data[intactBytes:], lastSeq) {
				stream.Fault = stream.blockPath(i)
			}
			return nil
		}
	}

	return nil
}

// readInto is like os.ReadFile, but reuses *buffer, because allocating memory for each file would cost as much as
// reading it.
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

func (s *Stored) blockPath(i int) string {
	return filepath.Join(s.folder, blockFile(s.blockNumbers[i]))
}

// CutOff truncates a damaged event log after its last intact message, and saves the affected files below lostDir.
// Without this repair, the NATS server would discard intact messages too. An undamaged stream is left unchanged.
func (s *Stored) CutOff(lostDir string) (wasDamaged bool, err error) {
	lostDir = filepath.Join(lostDir, s.Name)
	allMessageFilesIntact := s.firstDamaged == len(s.blockNumbers)
	if s.Fault != "" && allMessageFilesIntact { // move the whole stream: its metadata is damaged
		if err := os.MkdirAll(filepath.Dir(lostDir), 0o700); err != nil {
			return false, err
		}
		return true, os.Rename(s.folder, lostDir)
	}

	if allMessageFilesIntact {
		return false, nil
	}
	if err := os.MkdirAll(lostDir, 0o700); err != nil {
		return false, err
	}

	for i := len(s.blockNumbers) - 1; i >= s.firstDamaged; i-- { // backwards, so that an interruption creates no new gap
		path := s.blockPath(i)
		savedPath := filepath.Join(lostDir, filepath.Base(path))
		dropsWholeFile := i > s.firstDamaged || s.intactBytes == 0
		if dropsWholeFile {
			if err := os.Rename(path, savedPath); err != nil {
				return true, err
			}
			continue
		}

		data, err := os.ReadFile(path)
		if err == nil {
			err = os.WriteFile(savedPath, data, 0o600)
		}
		if err == nil {
			err = os.Truncate(path, s.intactBytes)
		}
		if err != nil {
			return true, err
		}
	}

	return true, removeIndex(s.folder) // it still lists the removed messages
}

// removeIndex makes the server verify a stream's message files at its next start.
func removeIndex(folder string) error {
	return removeIfPresent(filepath.Join(folder, "msgs", "index.db"))
}

// readRecords verifies the records of a log's message file, and calls handle for each message. lastSeq is the sequence
// of the message before this file. It returns the sequence of the last intact message, the length of the intact part of
// data, and the condition of the rest. The rest is corrupt also if a message is missing before it.
func readRecords(
	checksumKey string, data []byte, lastSeq uint64, handle func(record),
) (lastIntactSeq uint64, intactBytes int, rest condition) {
	hash := newHash(checksumKey)
	for intactBytes < len(data) {
		r, state := parseRecord(hash, data, intactBytes)
		switch {
		case state != intact:
			return lastSeq, intactBytes, state
		case r.seq&(tombstoneFlag|erasedFlag) != 0: // the record contains no message
		case r.seq != lastSeq+1:
			return lastSeq, intactBytes, corrupt
		default:
			lastSeq = r.seq
			handle(r)
		}

		intactBytes = r.end
	}

	return lastSeq, intactBytes, intact
}

// blockChecksumKey returns the string from which the NATS server derives the hash key for the checksums in one message
// file of a stream.
func blockChecksumKey(stream string, number int) string { return fmt.Sprintf("%s-%d", stream, number) }

func metaChecksum(name string, meta []byte) string {
	hash := newHash(name)
	_, _ = hash.Write(meta) // a hash accepts every write
	return hex.EncodeToString(hash.Sum(nil))
}

func newHash(name string) *highwayhash.Digest64 {
	key := sha256.Sum256([]byte(name))
	hash, err := highwayhash.NewDigest64(key[:])
	if err != nil {
		panic("natsfiles: create checksum hash: " + err.Error()) // only for a key of the wrong length
	}
	return hash
}
