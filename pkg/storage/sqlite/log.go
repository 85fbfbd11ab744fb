package sqlite

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"tavolo/pkg/domain/decider"
)

// This file checks a write-ahead log before SQLite opens it. After a crash, SQLite reads the log up to the first page
// with a wrong checksum, and ignores the rest. That is correct for an interrupted transaction, but a flipped bit would
// silently discard all later transactions.
//
// In a Durable database the two cases can be told apart, because each transaction was on disk before the next began. If
// complete transactions follow a damaged page, that page had been written correctly. A flipped bit in the very last
// transaction remains indistinguishable from an interrupted write.

// Format of the file (sqlite.org/fileformat2.html#the_write_ahead_log): a header of 32 bytes, then frames, each a
// page with a header of 24 bytes.
const (
	walMagic        = 0x377f0682 // starts the file; its lowest bit is set if the checksums are big-endian
	walHeaderSize   = 32
	frameHeaderSize = 24
	walDamageChecks = 3 // how often to read a write-ahead log that looks damaged; another process may be writing it
	walCheckDelay   = 20 * time.Millisecond
)

// checkWAL fails with the code sqlite/log-damaged if SQLite would silently drop committed transactions from the
// write-ahead log at path.
func checkWAL(path string) error {
	for range walDamageChecks {
		data, err := os.ReadFile(path)
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("read write-ahead log: %w", err)
		}
		if !wouldLoseCommits(data) {
			return nil
		}

		time.Sleep(walCheckDelay) // the log may only look damaged because another process is writing it
	}

	return decider.Refuse("sqlite/log-damaged", "file", filepath.Base(path))
}

// wouldLoseCommits reports whether SQLite would drop committed transactions from a write-ahead log. SQLite stops
// reading at the first invalid checksum. That is harmless only if it affects just the last transaction, which a crash
// may have interrupted.
func wouldLoseCommits(data []byte) bool {
	wasBeingErased := bytes.HasPrefix(data, []byte(erasingMarker)) // its commits are already in the database
	if len(data) < walHeaderSize+frameHeaderSize || wasBeingErased {
		return false
	}

	header := walHeader(data[:walHeaderSize])
	order, pageSize, salts := header.byteOrder(), header.pageSize(), header.salts()
	sum := walChecksum{}
	sum.add(order, header.checksummedPart())
	intact := header.hasMagic() && sum == header.checksum() // true until the first invalid checksum

	// The salts mark the frames of the current log. If the header is damaged, take them from the first frame.
	if !intact {
		salts = walFrame(data[walHeaderSize:]).salts()
		isPowerOfTwo := pageSize&(pageSize-1) == 0
		if pageSize < minPageSize || pageSize > maxPageSize || !isPowerOfTwo {
			pageSize = defaultPageSize
		}
	}

	damagedCommitEnded := false
	frameSize := frameHeaderSize + pageSize
	for rest := data[walHeaderSize:]; len(rest) >= frameSize; rest = rest[frameSize:] {
		f := walFrame(rest[:frameSize])
		isCurrent := bytes.Equal(f.salts(), salts) // other frames are left over from an earlier use of the file
		if damagedCommitEnded && isCurrent {       // another transaction follows the damaged one
			return true
		}

		if intact {
			intact = isCurrent && sum.addFrame(order, f)
		}
		if !intact && isCurrent && f.endsCommit() {
			damagedCommitEnded = true
		}
	}

	return false
}

// SQLite's limits and default for the size of a page, in bytes.
const minPageSize, maxPageSize, defaultPageSize = 512, 65536, 4096

// walHeader is the header of a write-ahead log.
type walHeader []byte

// hasMagic ignores the lowest bit, the byte-order flag.
func (h walHeader) hasMagic() bool          { return binary.BigEndian.Uint32(h)&^1 == walMagic }
func (h walHeader) pageSize() int           { return int(binary.BigEndian.Uint32(h[8:])) }
func (h walHeader) salts() []byte           { return h[16:24] }
func (h walHeader) checksummedPart() []byte { return h[:24] }
func (h walHeader) checksum() walChecksum   { return readChecksum(h[24:]) }

func (h walHeader) byteOrder() binary.ByteOrder {
	if binary.BigEndian.Uint32(h)&1 == 1 {
		return binary.BigEndian
	}
	return binary.LittleEndian
}

// walFrame is one entry of a write-ahead log: a 24-byte header followed by a database page.
type walFrame []byte

// salts returns the two salt values in bytes 8-15 of the frame. They change whenever the write-ahead log restarts.
func (f walFrame) salts() []byte         { return f[8:16] }
func (f walFrame) checksum() walChecksum { return readChecksum(f[16:]) }

// endsCommit reports whether f is the last frame of a transaction. Only such a frame has a database size in bytes 4-7.
func (f walFrame) endsCommit() bool { return binary.BigEndian.Uint32(f[4:]) > 0 }

// walChecksum is the running checksum of a write-ahead log. The checksum of each frame continues from that of the
// previous frame.
type walChecksum [2]uint32

func readChecksum(data []byte) walChecksum {
	return walChecksum{binary.BigEndian.Uint32(data), binary.BigEndian.Uint32(data[4:])}
}

func (s *walChecksum) add(order binary.ByteOrder, data []byte) {
	for ; len(data) >= 8; data = data[8:] {
		s[0] += order.Uint32(data) + s[1]
		s[1] += order.Uint32(data[4:]) + s[0]
	}
}

func (s *walChecksum) addFrame(order binary.ByteOrder, f walFrame) bool {
	s.add(order, f[:8])               // the header before the salts
	s.add(order, f[frameHeaderSize:]) // the page
	return *s == f.checksum()
}
