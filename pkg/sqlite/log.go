package sqlite

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"tavolo/pkg/decider"
)

// Check of a write-ahead log before SQLite opens it. After a crash SQLite reads the log up to the first page with
// a wrong checksum and treats that as the end. This is right for an interrupted transaction, but after a flipped
// bit it silently loses all later ones. In a Durable store the cases can be told apart: each transaction was on
// the disk before the next one began, so if whole transactions follow a damaged page, that page had been written.
//
// A flipped bit in the very last transaction cannot be distinguished from an interrupted write.

// Format of the file (sqlite.org/fileformat2.html#the_write_ahead_log): a header of 32 bytes, then pages, each
// with a header of 24 bytes.
const (
	logMagic      = 0x377f0682 // the lowest bit selects the byte order of the checksums
	logHead       = 32
	frameHead     = 24
	logCheckTries = 3 // attempts, because another process may be writing
	logCheckDelay = 20 * time.Millisecond
)

// checkLog refuses a write-ahead log of which SQLite would silently drop committed transactions
// (sqlite/log-damaged).
func checkLog(path string) error {
	for range logCheckTries {
		data, err := os.ReadFile(path)
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}

		if err != nil {
			return err
		}
		if !losesCommitted(data) {
			return nil
		}

		time.Sleep(logCheckDelay)
	}

	return decider.Refuse("sqlite/log-damaged", "file", filepath.Base(path))
}

// losesCommitted reports whether committed data follows the point where SQLite would stop reading.
func losesCommitted(data []byte) bool {
	if len(data) < logHead+frameHead || bytes.HasPrefix(data, []byte(erasingBegun)) {
		return false
	}

	be := binary.BigEndian
	var order binary.ByteOrder = binary.LittleEndian
	if be.Uint32(data)&1 == 1 {
		order = be
	}

	size := int(be.Uint32(data[8:]))
	salts := string(data[16:24])
	sum := logSum{}
	sum.add(order, data[:24])

	whole := be.Uint32(data)&^1 == logMagic && sum == sumAt(data[24:])
	if !whole { // the header is damaged, so take page size and salts from the first page
		if size < 512 || size > 1<<16 || size&(size-1) != 0 {
			size = defaultPageSize
		}
		salts = string(data[logHead+8 : logHead+16])
	}

	ended := false // passed the end of a transaction that SQLite would not read
	for at := logHead; at+frameHead+size <= len(data); at += frameHead + size {
		head, content := data[at:at+frameHead], data[at+frameHead:at+frameHead+size]
		ours := string(head[8:16]) == salts // other pages are left over from an earlier use of the file
		if ended && ours {
			return true
		}

		if whole {
			sum.add(order, head[:8])
			sum.add(order, content)
			whole = ours && sum == sumAt(head[16:])
		}

		ended = ended || !whole && ours && be.Uint32(head[4:]) > 0
	}

	return false
}

// defaultPageSize is the page size assumed when the header is damaged.
const defaultPageSize = 4096

// logSum is the checksum of a write-ahead log, which continues from page to page.
type logSum [2]uint32

func sumAt(data []byte) logSum {
	return logSum{binary.BigEndian.Uint32(data), binary.BigEndian.Uint32(data[4:])}
}

func (s *logSum) add(order binary.ByteOrder, data []byte) {
	for ; len(data) >= 8; data = data[8:] {
		s[0] += order.Uint32(data) + s[1]
		s[1] += order.Uint32(data[4:]) + s[0]
	}
}
