package natsfiles

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// CopyLogs can run while the server is writing, because the files of a log are append-only. A copy looks like the log
// after a crash, except that it never ends inside an atomic batch. The server would need its staging files, which are
// not copied, to complete such a batch.

const (
	// metadataReadAttempts limits the attempts to read a stream's metadata (meta.inf) with a matching checksum
	// (meta.sum). The server can replace both between two reads.
	metadataReadAttempts = 20
	metadataRetryDelay   = 50 * time.Millisecond
)

// CopyLogs backs up every event log in a JetStream store directory. It calls put with the relative path and the content
// of each file, and returns the sequence of the last copied commit of each workspace. It fails with the code
// folder/log-damaged if a log is damaged, so that a bad backup does not replace a good one.
func CopyLogs(dir string, put func(path string, content []byte) error) (lastSeqs map[string]uint64, err error) {
	folders, err := filepath.Glob(filepath.Join(dir, "jetstream", LogAccount, "streams", logStreamPrefix+"*"))
	if err != nil {
		return nil, err
	}

	lastSeqs = map[string]uint64{}
	for _, folder := range folders {
		name := filepath.Base(folder)
		if lastSeqs[strings.TrimPrefix(name, logStreamPrefix)], err = CopyLog(folder, put); err != nil {
			return nil, fmt.Errorf("natsfiles: copy %s: %w", name, err)
		}
	}

	return lastSeqs, nil
}

// StoredLogs returns the workspaces whose event log has files with commits in a JetStream store directory.
func StoredLogs(dir string) (workspaces []string, err error) {
	streamsDir := filepath.Join(dir, "jetstream", LogAccount, "streams")
	streams, err := os.ReadDir(streamsDir) // unlike Glob, it tells an error from an empty folder
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}

	for _, stream := range streams {
		workspace, isLog := strings.CutPrefix(stream.Name(), logStreamPrefix)
		if !isLog {
			continue
		}
		blocks, err := listBlocks(filepath.Join(streamsDir, stream.Name()))
		if err != nil {
			return nil, err
		}
		if len(blocks) > 0 {
			workspaces = append(workspaces, workspace)
		}
	}
	return workspaces, nil
}

// CopyReader reads the commits in the files that CopyLogs and CopyLog pass on. The zero value is ready to use.
type CopyReader struct{ lastSeqs map[string]uint64 }

// Read calls each for every commit in a file. The files of a log must come in their order, and others are ignored.
func (r *CopyReader) Read(path string, content []byte, each func(workspace string, seq uint64, commit []byte)) {
	stream := filepath.Base(filepath.Dir(filepath.Dir(path)))
	workspace, isLog := strings.CutPrefix(stream, logStreamPrefix)
	number, err := strconv.Atoi(strings.TrimSuffix(filepath.Base(path), ".blk"))
	if !isLog || err != nil {
		return
	}

	if r.lastSeqs == nil {
		r.lastSeqs = map[string]uint64{}
	}
	r.lastSeqs[stream], _, _ = readRecords(blockChecksumKey(stream, number), content, r.lastSeqs[stream],
		func(commit record) { each(workspace, commit.seq, commit.body) })
}

// CopyLog is CopyLogs for the folder of one stream, which may belong to any account. It omits an unfinished atomic batch
// at the end of the stream.
func CopyLog(folder string, put func(path string, content []byte) error) (lastSeq uint64, err error) {
	name := filepath.Base(folder)
	putFile := func(file string, content []byte) error {
		return put(filepath.Join("jetstream", LogAccount, "streams", name, file), content)
	}

	blocks, err := listBlocks(folder)
	if err != nil || len(blocks) == 0 {
		return 0, err
	}

	if err := copyMetaFiles(folder, putFile); err != nil {
		return 0, err
	}

	// pendingFiles holds the contents of the message files that are read but not yet copied. An unfinished batch can
	// span several files, so a file is copied in full only when a later file contains a complete commit.
	var pendingFiles [][]byte
	var firstPendingIndex int
	var completeBytes int // offset in the first pending file at which its last complete commit ends

	flush := func() error {
		for i, content := range pendingFiles {
			if err := putFile(blockFile(blocks[firstPendingIndex+i]), content); err != nil {
				return err
			}
		}
		pendingFiles = nil
		return nil
	}

	lastReadSeq := uint64(0)
	for i, number := range blocks {
		path := filepath.Join(folder, blockFile(number))
		data, err := os.ReadFile(path)
		if err != nil {
			return 0, err
		}

		var lastComplete record // stands alone, or ends a batch
		checksumKey := blockChecksumKey(name, number)
		readSeq, intactBytes, rest := readRecords(checksumKey, data, lastReadSeq, func(r record) {
			if !r.inOpenBatch() {
				lastComplete = r
			}
		})
		lastReadSeq = readSeq
		isLastBlock := i == len(blocks)-1
		if isLoss(rest, isLastBlock, checksumKey, data[intactBytes:], readSeq) {
			return 0, damagedLogError(name, path)
		}

		if lastComplete.seq > 0 {
			if err := flush(); err != nil {
				return 0, err
			}
			lastSeq, firstPendingIndex, completeBytes = lastComplete.seq, i, lastComplete.end
		}

		pendingFiles = append(pendingFiles, data[:intactBytes])
	}

	if lastSeq == 0 {
		return 0, nil
	}

	return lastSeq, putFile(blockFile(blocks[firstPendingIndex]), pendingFiles[0][:completeBytes])
}

func blockFile(n int) string { return filepath.Join("msgs", strconv.Itoa(n)+".blk") }

// copyMetaFiles passes a stream's metadata (meta.inf) and its checksum (meta.sum) to put. It retries while they do not
// match, because the server may be rewriting them.
func copyMetaFiles(folder string, put func(path string, content []byte) error) error {
	name := filepath.Base(folder)
	for attempt := 1; ; attempt++ {
		meta, isIntact, err := readMeta(folder, name)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}

		if isIntact {
			if err := put("meta.inf", meta); err != nil {
				return err
			}
			return put("meta.sum", []byte(metaChecksum(name, meta)))
		}

		if attempt == metadataReadAttempts {
			return damagedLogError(name, filepath.Join(folder, "meta.inf"))
		}

		time.Sleep(metadataRetryDelay)
	}
}
