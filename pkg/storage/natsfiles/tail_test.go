package natsfiles

import (
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"tavolo/pkg/domain/decider"
)

// storedRecord encodes a message of LOG_w without a subject, as the server does.
func storedRecord(block int, seq uint64, headers, body string) []byte {
	headers = "NATS/1.0" + headers + endOfHeaders
	record := make([]byte, recordHeadSize)
	binary.LittleEndian.PutUint32(record, uint32(minRecordSize+headersLengthSize+len(headers+body))|hasHeadersFlag)
	binary.LittleEndian.PutUint64(record[sequenceOffset:], seq)
	record = append(binary.LittleEndian.AppendUint32(record, uint32(len(headers))), headers+body...)

	hash := newHash(blockChecksumKey("LOG_w", block))
	_, _ = hash.Write(slices.Concat(record[sequenceOffset:subjectSizeOffset], []byte(headers+body)))
	return hash.Sum(record)
}

func TestTail_PassesOnEachCompleteCommitOnce(t *testing.T) {
	tail := Tail{Dir: t.TempDir(), Workspace: "w"}
	read := func(block int, records ...[]byte) (bodies string, err error) {
		path := filepath.Join(tail.Dir, "jetstream/LOG/streams/LOG_w", blockFile(block))
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, slices.Concat(records...), 0o600)); err != nil {
			t.Fatal(err)
		}
		_, err = tail.Read(func(_ uint64, commit []byte) error { bodies += string(commit); return nil })
		return bodies, err
	}

	a, b := storedRecord(1, 1, "", "a"), storedRecord(1, 2, batchIDHeader, "b")
	c, d := storedRecord(2, 3, batchIDHeader+batchCommitHeader, "c"), storedRecord(2, 4, "", "d")
	for _, step := range []struct {
		name, want string
		block      int
		records    [][]byte
	}{
		{"a batch begins", "a", 1, [][]byte{a, b}},
		{"its end is half written", "", 2, [][]byte{c[:40]}},
		{"it ends in the next file", "bc", 2, [][]byte{c}},
		{"nothing is new", "", 2, [][]byte{c}},
		{"a commit follows", "d", 2, [][]byte{c, d}},
	} {
		if got, err := read(step.block, step.records...); got != step.want || err != nil {
			t.Fatalf("%s: Read = %q, %v; want %q", step.name, got, err, step.want)
		}
	}

	if _, err := read(2, c, storedRecord(2, 4, "", "x")); !errors.Is(err, ErrReplaced) {
		t.Errorf("another last commit: Read = %v, want ErrReplaced", err)
	}
	if _, err := read(2, c, d, make([]byte, len(d)), storedRecord(2, 6, "", "f")); decider.CodeOf(err) != "folder/log-damaged" {
		t.Errorf("damage before an intact commit: Read = %v, want folder/log-damaged", err)
	}
}
