package documents_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"image"
	"image/color"
	"image/jpeg"
	"image/png"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tavolo/pkg/decider"
	"tavolo/pkg/documents"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// picture returns a picture with varied content.
func picture() image.Image {
	p := image.NewRGBA(image.Rect(0, 0, 60, 40))
	for x := range 60 {
		for y := range 40 {
			p.Set(x, y, color.RGBA{uint8(4 * x), uint8(6 * y), uint8(x * y), 255})
		}
	}
	return p
}

func asJPEG(t *testing.T) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := jpeg.Encode(&b, picture(), nil); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// segment returns a JPEG segment.
func segment(marker byte, content string) string {
	return string([]byte{0xff, marker}) + string(binary.BigEndian.AppendUint16(nil, uint16(len(content)+2))) + content
}

// exif returns Exif data with an orientation and a location, in either byte order.
func exif(order binary.AppendByteOrder, begins string, side uint16) string {
	b := order.AppendUint32(append([]byte(begins), order.AppendUint16(nil, 42)...), 8)
	b = order.AppendUint16(b, 2)
	b = order.AppendUint32(order.AppendUint32(order.AppendUint16(order.AppendUint16(b, 0x8825), 4), 1), 38) // GPS
	b = order.AppendUint16(order.AppendUint16(order.AppendUint32(order.AppendUint16(order.AppendUint16(b, 0x0112), 3), 1), side), 0)
	return "Exif\x00\x00" + string(order.AppendUint32(b, 0)) + "N 45.65 E 13.77 SECRET"
}

// Look removes the metadata of a photo and keeps every pixel.
func TestLook_RemovesPhotoMetadata(t *testing.T) {
	t.Parallel()

	plain := asJPEG(t)
	for name, more := range map[string]string{
		"motorola order": segment(0xe1, exif(binary.BigEndian, "MM", 6)), "intel order": segment(0xe1, exif(binary.LittleEndian, "II", 6)),
	} {
		data := "\xff\xd8" + more + segment(0xe1, "http://ns.adobe.com/xap/1.0/\x00SECRET") + segment(0xed, "SECRET") + segment(0xe2, "MPF\x00SECRET") + segment(0xfe, "SECRET") + string(plain[2:]) + "a film with a SECRET"
		kind, kept, err := documents.Look([]byte(data))
		if err != nil || kind != eventv1.DocumentKind_DOCUMENT_KIND_JPEG {
			t.Fatalf("%s: %v %v", name, kind, err)
		}

		if bytes.Contains(kept, []byte("SECRET")) {
			t.Errorf("%s: the photo still says what the phone wrote into it", name)
		}
		if !bytes.Contains(kept, []byte("\x01\x12\x00\x03\x00\x00\x00\x01\x00\x06")) {
			t.Errorf("%s: it is not said any more which side is up", name)
		}

		want, _ := jpeg.Decode(bytes.NewReader(plain))
		got, err := jpeg.Decode(bytes.NewReader(kept))
		if err != nil || !same(want, got) {
			t.Errorf("%s: the photo shows something else: %v", name, err)
		}
	}
}

func same(a, b image.Image) bool {
	for x := range a.Bounds().Dx() {
		for y := range a.Bounds().Dy() {
			if a.At(x, y) != b.At(x, y) {
				return false
			}
		}
	}

	return a.Bounds() == b.Bounds()
}

func TestLook_RemovesPNGTexts(t *testing.T) {
	t.Parallel()
	var b bytes.Buffer
	if err := png.Encode(&b, picture()); err != nil {
		t.Fatal(err)
	}

	plain, said := b.Bytes(), []byte("tEXtAuthor\x00SECRET")
	chunk := append(binary.BigEndian.AppendUint32(nil, uint32(len(said)-4)), said...)
	chunk = binary.BigEndian.AppendUint32(chunk, crc32.ChecksumIEEE(said))
	data := append(append(append(bytes.Clone(plain[:33]), chunk...), plain[33:]...), "SECRET"...)

	kind, kept, err := documents.Look(data)
	if err != nil || kind != eventv1.DocumentKind_DOCUMENT_KIND_PNG || !bytes.Equal(kept, plain) {
		t.Errorf("%v %v, %d bytes instead of %d", kind, err, len(kept), len(plain))
	}
}

func TestLook_AcceptsOnlyPicturesAndPDFs(t *testing.T) {
	t.Parallel()

	photo := asJPEG(t)
	for name, c := range map[string]struct{ data, code string }{
		"a page":                      {"<!doctype html><script>alert(1)</script>", "session/document-kind"},
		"a drawing with a script":     {`<svg xmlns="http://www.w3.org/2000/svg"><script/></svg>`, "session/document-kind"},
		"an animation":                {"GIF89a", "session/document-kind"},
		"nothing":                     {"", "session/document-kind"},
		"a page before a PDF":         {"<script/>%PDF-1.7\n%%EOF", "session/document-kind"},
		"half a PDF":                  {"%PDF-1.7\n1 0 obj", "session/document-damaged"},
		"half a photo":                {string(photo[:len(photo)/2]), "session/document-damaged"},
		"the beginning of a photo":    {"\xff\xd8\xff", "session/document-damaged"},
		"a page that begins as photo": {"\xff\xd8\xff<script>alert(1)</script>", "session/document-damaged"},
		"half a picture":              {"\x89PNG\r\n\x1a\n\xff\xff\xff\xffIHDR1234", "session/document-damaged"},
	} {
		if _, kept, err := documents.Look([]byte(c.data)); decider.CodeOf(err) != c.code || kept != nil {
			t.Errorf("%s: %v", name, err)
		}
	}

	if kind, kept, err := documents.Look([]byte("%PDF-1.7\n%%EOF\n")); err != nil || kind != eventv1.DocumentKind_DOCUMENT_KIND_PDF || len(kept) == 0 {
		t.Errorf("a PDF is refused: %v", err)
	}
}

// A picture with a huge width and height needs only a few bytes but exhausts the memory of a phone.
func TestLook_RefusesHugePictures(t *testing.T) {
	t.Parallel()
	photo := asJPEG(t)
	at := bytes.Index(photo, []byte{0xff, 0xc0})
	binary.BigEndian.PutUint16(photo[at+5:], 60000)
	binary.BigEndian.PutUint16(photo[at+7:], 60000)

	if _, _, err := documents.Look(photo); decider.CodeOf(err) != "session/document-damaged" {
		t.Errorf("it is taken: %v", err)
	}
}

func FuzzLook(f *testing.F) {
	var b bytes.Buffer
	_ = jpeg.Encode(&b, picture(), nil)
	f.Add(b.Bytes())
	f.Add([]byte("\xff\xd8" + segment(0xe1, exif(binary.BigEndian, "MM", 6)) + "\xff\xd9"))
	f.Add([]byte("\x89PNG\r\n\x1a\n\x00\x00\x00\x00IEND1234"))

	f.Fuzz(func(t *testing.T, data []byte) {
		kind, kept, err := documents.Look(data)
		if err != nil {
			return
		}
		again, twice, err := documents.Look(kept)
		if err != nil || again != kind || !bytes.Equal(kept, twice) {
			t.Errorf("what was cleaned is not clean: %v", err)
		}
	})
}

func TestStore_OpensFileOnlyWithItsKey(t *testing.T) {
	t.Parallel()

	dir := filepath.Join(t.TempDir(), "files")
	s, photo := documents.Open(dir, nil), asJPEG(t)
	name, key, err := s.Put("dsm", "csm:s1", photo)
	if err != nil {
		t.Fatal(err)
	}

	other, otherKey, err := s.Put("dsm", "csm:s1", photo)
	if err != nil || other == name || otherKey == key {
		t.Fatalf("%s %s, %v", other, name, err)
	}

	if got, err := s.Get("dsm", "csm:s1", name, key); err != nil || !bytes.Equal(got, photo) {
		t.Errorf("it does not come back: %v", err)
	}

	for _, wrong := range []string{"", otherKey, "?"} {
		if _, err := s.Get("dsm", "csm:s1", name, wrong); decider.CodeOf(err) != "vault/does-not-open" {
			t.Errorf("with the key %q: %v", wrong, err)
		}
	}

	sealed, err := os.ReadFile(filepath.Join(dir, "dsm", "csm.s1", name))
	if err != nil || bytes.Contains(sealed, photo[100:120]) {
		t.Errorf("the photo lies in clear: %v", err)
	}

	if err := os.WriteFile(filepath.Join(dir, "dsm", "csm.s1", other), sealed, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Get("dsm", "csm:s1", other, key); decider.CodeOf(err) != "vault/does-not-open" {
		t.Errorf("under the name of another it opens: %v", err)
	}
	if all, err := s.Sessions(); err != nil || len(all) != 1 || strings.Join(all["dsm"], " ") != "csm:s1" {
		t.Errorf("%v %v", all, err)
	}

	for range 2 {
		if err := s.Remove("dsm", "csm:s1", name); err != nil {
			t.Error(err)
		}
	}

	if _, err := s.Get("dsm", "csm:s1", name, key); decider.CodeOf(err) != "session/document-lost" {
		t.Errorf("removed it is still there: %v", err)
	}
}

func TestPut_RefusesWhenDiskIsFull(t *testing.T) {
	t.Parallel()
	full := errors.New("full")

	dir := filepath.Join(t.TempDir(), "files")
	if _, _, err := documents.Open(dir, func() error { return full }).Put("dsm", "csm:s1", nil); !errors.Is(err, full) {
		t.Error(err)
	}
	if _, err := os.Stat(dir); err == nil {
		t.Error("there is a folder all the same")
	}
}
