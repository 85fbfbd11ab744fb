package export

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"hash"
	"hash/crc32"
	"io"
	"io/fs"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/klauspost/compress/flate"
)

// archive builds a ZIP file. It generates and compresses its files in parallel, and stores them sorted by name so that
// the same content always gives the same bytes. It implements excelize.ZipWriter.
type archive struct {
	w               io.Writer
	modified        time.Time
	files           []*archiveFile
	compressedCount int // number of leading entries of files that are already compressed
}

// archiveFile is one file in an archive.
type archiveFile struct {
	name string
	// write generates the uncompressed content.
	write      func(w io.Writer) error
	compressed bytes.Buffer
	crc        uint32
	digest     hash.Hash // SHA-256, or nil if it is not needed
	// size is the uncompressed size in bytes.
	size uint64
}

func compareNames(a, b *archiveFile) int { return strings.Compare(a.name, b.name) }

// add adds a file to the archive. write generates its content later, during compress or Close.
func (a *archive) add(name string, write func(w io.Writer) error) *archiveFile {
	file := &archiveFile{name: name, write: write}
	a.files = append(a.files, file)
	return file
}

// addBuffer adds a file whose content is in a buffer, and returns that buffer. The caller can keep writing to the
// buffer until the file is compressed.
func (a *archive) addBuffer(name string, content *bytes.Buffer) *bytes.Buffer {
	a.add(name, func(w io.Writer) error {
		_, err := content.WriteTo(w)
		return err
	})
	return content
}

// Create adds a file to the archive. The caller can write its content until Close.
func (a *archive) Create(name string) (io.Writer, error) {
	return a.addBuffer(name, new(bytes.Buffer)), nil
}

// AddFS is not supported. excelize.ZipWriter requires the method, but excelize never calls it.
func (a *archive) AddFS(fs.FS) error { return errors.ErrUnsupported }

func (a *archive) compress() error {
	pending := a.files[a.compressedCount:]
	a.compressedCount = len(a.files)
	return inParallel(len(pending), func(i int) error { return pending[i].compress() })
}

// bytesPerHeader is the approximate ZIP overhead per file: its local header plus its entry in the central directory.
const bytesPerHeader = 256

// Close compresses the remaining files and writes the ZIP archive to a.w.
func (a *archive) Close() error {
	if err := a.compress(); err != nil {
		return err
	}

	slices.SortFunc(a.files, compareNames)
	if buffer, ok := a.w.(*bytes.Buffer); ok { // allocate once, because growing in steps would copy the data repeatedly
		size := 0
		for _, file := range a.files {
			size += file.compressed.Len() + bytesPerHeader
		}
		buffer.Grow(size)
	}

	zipWriter := zip.NewWriter(a.w)
	for _, file := range a.files {
		header := &zip.FileHeader{
			Name: file.name, Method: zip.Deflate, CRC32: file.crc, CompressedSize64: uint64(file.compressed.Len()),
			UncompressedSize64: file.size,
		}
		if !a.modified.IsZero() {
			//lint:ignore SA1019 CreateRaw writes these fields, and not Modified
			header.ModifiedDate, header.ModifiedTime = dosTime(a.modified.UTC())
		}

		entry, err := zipWriter.CreateRaw(header)
		if err != nil {
			return fmt.Errorf("add %s to archive: %w", file.name, err)
		}
		if _, err := file.compressed.WriteTo(entry); err != nil {
			return fmt.Errorf("write %s to archive: %w", file.name, err)
		}
	}

	return zipWriter.Close()
}

// compressors reuses flate writers, because each allocates more than a megabyte and a workbook has a dozen files. They
// use the fastest level, because a user is waiting for the download.
var compressors = sync.Pool{New: func() any {
	compressor, _ := flate.NewWriter(nil, flate.BestSpeed) // fails only for an invalid level
	return compressor
}}

func (f *archiveFile) compress() error {
	compressor := compressors.Get().(*flate.Writer)
	defer compressors.Put(compressor)
	compressor.Reset(&f.compressed)

	if err := f.write(io.MultiWriter(compressor, f)); err != nil {
		return err
	}

	return compressor.Close()
}

// Write updates the size and the checksums with uncompressed content.
func (f *archiveFile) Write(p []byte) (int, error) {
	if f.digest != nil {
		_, _ = f.digest.Write(p) // a hash never fails
	}
	f.crc = crc32.Update(f.crc, crc32.IEEETable, p)
	f.size += uint64(len(p))
	return len(p), nil
}

// dosTime converts t to the MS-DOS date and time that ZIP headers store, which has a resolution of two seconds.
func dosTime(t time.Time) (date, clock uint16) {
	date = uint16(t.Day() | int(t.Month())<<5 | (t.Year()-1980)<<9)
	clock = uint16(t.Second()/2 | t.Minute()<<5 | t.Hour()<<11)
	return date, clock
}
