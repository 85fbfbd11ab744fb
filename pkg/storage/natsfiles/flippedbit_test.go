package natsfiles

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/domain/decider"
)

const logFolder = "jetstream/LOG/streams/LOG_w"

// writeFiles creates the files of a stream or consumer in folder.
func writeFiles(t *testing.T, folder string, files map[string]string) {
	t.Helper()

	for name, content := range files {
		path := filepath.Join(folder, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(content), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
}

// logReaders are the functions that pass on the commits of a store. Each reports whether it found damage.
var logReaders = map[string]func(dir string, each Each) (isDamaged bool, err error){
	"Survey": func(dir string, each Each) (bool, error) {
		streams, err := Survey(dir, each)
		return err == nil && streams[0].Fault != "", err
	},
	"SurveyStreams": func(dir string, each Each) (bool, error) {
		streams, err := SurveyStreams(dir, func(string) Each { return each })
		return err == nil && streams[0].Fault != "", err
	},
	"SurveyStream": func(dir string, each Each) (bool, error) {
		stream, err := SurveyStream(filepath.Join(dir, logFolder), each)
		return err == nil && stream.Fault != "", err
	},
	"Tail": func(dir string, each Each) (bool, error) {
		tail := Tail{Dir: dir, Workspace: "w"}
		_, err := tail.Read(func(seq uint64, commit []byte) error { each("w", seq, commit); return nil })
		return asDamage(err)
	},
	"CopyLogs": func(dir string, each Each) (bool, error) {
		var reader CopyReader
		_, err := CopyLogs(dir, func(path string, content []byte) error { reader.Read(path, content, each); return nil })
		return asDamage(err)
	},
	"CopyReader": func(dir string, each Each) (bool, error) {
		path := filepath.Join(dir, logFolder, blockFile(1))
		content, err := os.ReadFile(path)
		new(CopyReader).Read(path, content, each)
		return false, err
	},
}

func asDamage(err error) (isDamaged bool, other error) {
	if decider.CodeOf(err) == "folder/log-damaged" {
		return true, nil
	}
	return false, err
}

// flippedBit is a log of the commits a to d, of which b and c are one batch, with one wrong bit.
type flippedBit struct {
	name, block string
	// before has the commits before the damaged one, and complete those of them that are in no unfinished batch.
	before, complete  string
	isInHeadersLength bool
}

func everyFlippedBit() (flips []flippedBit) {
	const batch = batchIDHeader + " x" + batchSequenceHeader
	records := [][]byte{
		storedRecord(1, 1, "", "a"),
		storedRecord(1, 2, batch+"1", "b"),
		storedRecord(1, 3, batch+"2"+batchCommitHeader+" 1", "c"),
		storedRecord(1, 4, "", "d"),
	}

	for i, stored := range records {
		for bit := range 8 * len(stored) {
			offset := bit / 8
			stored[offset] ^= 1 << (bit % 8)
			flips = append(flips, flippedBit{
				name: fmt.Sprintf("record %d, byte %d, bit %d", i+1, offset, bit%8), block: string(slices.Concat(records...)),
				before: "abcd"[:i], complete: []string{"", "a", "a", "abc"}[i],
				isInHeadersLength: offset >= recordHeadSize && offset < recordHeadSize+headersLengthSize,
			})
			stored[offset] ^= 1 << (bit % 8)
		}
	}
	return flips
}

func (f flippedBit) write(t *testing.T, folder string) {
	t.Helper()

	const meta = "{}"
	writeFiles(t, folder, map[string]string{
		"meta.inf": meta, "meta.sum": metaChecksum(filepath.Base(folder), []byte(meta)), blockFile(1): f.block,
	})
}

func TestFlippedBit_NoReaderPassesItOn(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	for _, flip := range everyFlippedBit() {
		flip.write(t, filepath.Join(dir, logFolder))

		for name, read := range logReaders {
			// The last record can look like an interrupted write.
			want, wantsDamage := flip.before, flip.isInHeadersLength || flip.before != "abc"
			switch name {
			case "Tail":
				want = flip.complete
			case "CopyLogs":
				want = flip.complete
				if wantsDamage {
					want = ""
				}
			case "CopyReader":
				wantsDamage = false
			}

			var got strings.Builder
			isDamaged, err := read(dir, func(_ string, _ uint64, commit []byte) { got.Write(commit) })
			if err != nil || got.String() != want || isDamaged != wantsDamage {
				t.Fatalf("%s: %s = %q, damaged %t, %v; want %q, damaged %t",
					flip.name, name, got.String(), isDamaged, err, want, wantsDamage)
			}
		}
	}
}

func TestFlippedBit_RepairsKeepTheEarlierCommits(t *testing.T) {
	t.Parallel()

	dir, lostDir := t.TempDir(), t.TempDir()
	folder := filepath.Join(dir, logFolder)
	for _, flip := range everyFlippedBit() {
		flip.write(t, folder)

		if err := errors.Join(DropDamaged(dir), RepeatLastWrites(dir)); err != nil {
			t.Fatalf("%s: %v", flip.name, err)
		}
		if block, err := os.ReadFile(filepath.Join(folder, blockFile(1))); string(block) != flip.block {
			t.Fatalf("%s: the repairs of a start have changed the log (%v), want it untouched", flip.name, err)
		}
		if workspaces, err := StoredLogs(dir); len(workspaces) != 1 {
			t.Fatalf("%s: StoredLogs = %v, %v; want the log", flip.name, workspaces, err)
		}

		stream, err := SurveyStream(folder, nil)
		if err != nil {
			t.Fatal(err)
		}
		if wasDamaged, err := stream.CutOff(lostDir); !wasDamaged || err != nil {
			t.Fatalf("%s: CutOff = %t, %v; want true", flip.name, wasDamaged, err)
		}

		stream, err = SurveyStream(folder, nil)
		if err != nil || stream.Fault != "" || stream.Last != uint64(len(flip.before)) {
			t.Fatalf("%s: log after CutOff = %+v, %v; want the commits %q", flip.name, stream, err, flip.before)
		}
	}
}
