package export

import (
	"archive/zip"
	"bytes"
	"compress/flate"
	"errors"
	"hash"
	"hash/crc32"
	"io"
	"io/fs"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"
)

// archive is a ZIP file whose members are written and compressed at the same time, one on each processor. They are in
// the order of their names, so that the same content gives the same bytes. It implements excelize.ZipWriter.
type archive struct {
	w       io.Writer
	at      time.Time // date of the members
	members []*member
}

type member struct {
	name       string
	write      func(w io.Writer) error
	compressed bytes.Buffer
	done       bool
	sum        uint32
	digest     hash.Hash // SHA-256, or nil if it is not needed
	size       uint64
}

// add adds a member. compress or Close calls write.
func (a *archive) add(name string, write func(w io.Writer) error) *member {
	m := &member{name: name, write: write}
	a.members = append(a.members, m)
	return m
}

// Create adds a member with the content that the caller writes until Close.
func (a *archive) Create(name string) (io.Writer, error) {
	content := new(bytes.Buffer)
	a.add(name, func(w io.Writer) error {
		_, err := w.Write(content.Bytes())
		return err
	})
	return content, nil
}

// AddFS is part of excelize.ZipWriter, which does not call it.
func (a *archive) AddFS(fs.FS) error { return errors.ErrUnsupported }

// compress writes and compresses the members that were added since the last call.
func (a *archive) compress() error {
	failed := make([]error, len(a.members))
	slots := make(chan struct{}, runtime.GOMAXPROCS(0))
	var wg sync.WaitGroup
	for n, m := range a.members {
		if m.done {
			continue
		}
		slots <- struct{}{}
		wg.Go(func() {
			defer func() { <-slots }()
			failed[n] = m.compress()
		})
	}

	wg.Wait()
	return errors.Join(failed...)
}

// bytesPerHeader is the approximate size of the two headers of a member.
const bytesPerHeader = 256

// Close compresses the remaining members and writes the file.
func (a *archive) Close() error {
	if err := a.compress(); err != nil {
		return err
	}

	slices.SortFunc(a.members, func(a, b *member) int { return strings.Compare(a.name, b.name) })
	if b, is := a.w.(*bytes.Buffer); is { // growing step by step would copy the file several times
		size := 0
		for _, m := range a.members {
			size += m.compressed.Len() + bytesPerHeader
		}
		b.Grow(size)
	}

	out := zip.NewWriter(a.w)
	for _, m := range a.members {
		h := &zip.FileHeader{
			Name: m.name, Method: zip.Deflate, CRC32: m.sum, CompressedSize64: uint64(m.compressed.Len()),
			UncompressedSize64: m.size,
		}

		if !a.at.IsZero() {
			//lint:ignore SA1019 CreateRaw writes these fields, and not Modified
			h.ModifiedDate, h.ModifiedTime = dosTime(a.at.UTC())
		}

		f, err := out.CreateRaw(h)
		if err != nil {
			return err
		}

		if _, err := m.compressed.WriteTo(f); err != nil {
			return err
		}
	}

	return out.Close()
}

// compress uses the lowest level, because readers wait for files of many departments.
func (m *member) compress() error {
	out, err := flate.NewWriter(&m.compressed, flate.BestSpeed)
	if err != nil {
		return err
	}

	if err := m.write(io.MultiWriter(out, m)); err != nil {
		return err
	}

	m.done = true
	return out.Close()
}

// Write counts and sums the uncompressed content.
func (m *member) Write(p []byte) (int, error) {
	if m.digest != nil {
		_, _ = m.digest.Write(p) // a hash never fails
	}
	m.sum, m.size = crc32.Update(m.sum, crc32.IEEETable, p), m.size+uint64(len(p))
	return len(p), nil
}

// dosTime returns a time as ZIP files store it, in steps of two seconds.
func dosTime(t time.Time) (date, clock uint16) {
	return uint16(t.Day() | int(t.Month())<<5 | (t.Year()-1980)<<9), uint16(t.Second()/2 | t.Minute()<<5 | t.Hour()<<11)
}
