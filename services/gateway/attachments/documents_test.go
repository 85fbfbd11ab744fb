package attachments_test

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

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/attachments"
)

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

func segment(marker byte, content string) string {
	return string([]byte{0xff, marker}) + string(binary.BigEndian.AppendUint16(nil, uint16(len(content)+2))) + content
}

// exif returns Exif data with an orientation and a location, in either byte order.
func exif(order binary.ByteOrder, orderMark string, orientation uint16) string {
	type entry struct {
		Tag, Type uint16
		Count     uint32
		Value     [2]uint16
	}
	tiff, _ := binary.Append([]byte(orderMark), order, struct {
		Magic     uint16
		Offset    uint32
		Count     uint16
		Entries   [2]entry // GPS, orientation
		NextTable uint32
	}{42, 8, 2, [2]entry{{0x8825, 4, 1, [2]uint16{0, 38}}, {0x0112, 3, 1, [2]uint16{orientation}}}, 0})

	return "Exif\x00\x00" + string(tiff) + "N 45.65 E 13.77 SECRET"
}

// Look removes the metadata of a photo and keeps every pixel.
func TestLook_RemovesPhotoMetadata(t *testing.T) {
	t.Parallel()

	plain := asJPEG(t)
	for name, orientation := range map[string]string{
		"motorola order": segment(0xe1, exif(binary.BigEndian, "MM", 6)),
		"intel order":    segment(0xe1, exif(binary.LittleEndian, "II", 6)),
	} {
		data := "\xff\xd8" + orientation + segment(0xe1, "http://ns.adobe.com/xap/1.0/\x00SECRET") + segment(0xed, "SECRET") +
			segment(0xe2, "MPF\x00SECRET") + segment(0xfe, "SECRET") + string(plain[2:]) + "a film with a SECRET"
		kind, cleaned, err := attachments.Sanitize([]byte(data))
		if err != nil || kind != eventv1.DocumentKind_DOCUMENT_KIND_JPEG {
			t.Fatalf("%s: Look = %v, %v, want a JPEG", name, kind, err)
		}

		if bytes.Contains(cleaned, []byte("SECRET")) {
			t.Errorf("%s: the photo has the phone's metadata, want it removed", name)
		}
		if !bytes.Contains(cleaned, []byte("\x01\x12\x00\x03\x00\x00\x00\x01\x00\x06")) {
			t.Errorf("%s: the photo has no orientation, want 6", name)
		}

		want, _ := jpeg.Decode(bytes.NewReader(plain))
		got, err := jpeg.Decode(bytes.NewReader(cleaned))
		if err != nil || !samePixels(want, got) {
			t.Errorf("%s: the cleaned photo has other pixels (%v), want the same", name, err)
		}
	}
}

func samePixels(a, b image.Image) bool {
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

	plain, text := b.Bytes(), []byte("tEXtAuthor\x00SECRET")
	chunk := append(binary.BigEndian.AppendUint32(nil, uint32(len(text)-4)), text...)
	chunk = binary.BigEndian.AppendUint32(chunk, crc32.ChecksumIEEE(text))
	data := append(append(append(bytes.Clone(plain[:33]), chunk...), plain[33:]...), "SECRET"...)

	kind, cleaned, err := attachments.Sanitize(data)
	if err != nil || kind != eventv1.DocumentKind_DOCUMENT_KIND_PNG || !bytes.Equal(cleaned, plain) {
		t.Errorf("Look = %v, %v, %d bytes, want the plain PNG of %d bytes", kind, err, len(cleaned), len(plain))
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
		if _, cleaned, err := attachments.Sanitize([]byte(c.data)); decider.CodeOf(err) != c.code || cleaned != nil {
			t.Errorf("%s: Look = %d bytes, %v, want refusal %s", name, len(cleaned), err, c.code)
		}
	}

	kind, cleaned, err := attachments.Sanitize([]byte("%PDF-1.7\n%%EOF\n"))
	if err != nil || kind != eventv1.DocumentKind_DOCUMENT_KIND_PDF || len(cleaned) == 0 {
		t.Errorf("Look = %v, %d bytes, %v, want the PDF", kind, len(cleaned), err)
	}
}

// A picture with a huge width and height needs only a few bytes but exhausts the memory of a phone.
func TestLook_RefusesHugePictures(t *testing.T) {
	t.Parallel()
	photo := asJPEG(t)
	frame := bytes.Index(photo, []byte{0xff, 0xc0})
	binary.BigEndian.PutUint16(photo[frame+5:], 60000)
	binary.BigEndian.PutUint16(photo[frame+7:], 60000)

	_, _, err := attachments.Sanitize(photo)
	wantRefusal(t, "huge picture", err, "session/document-damaged")
}

func wantRefusal(t *testing.T, what string, err error, code string) {
	t.Helper()
	if decider.CodeOf(err) != code {
		t.Errorf("%s: got error %v, want refusal %s", what, err, code)
	}
}

func FuzzLook(f *testing.F) {
	var b bytes.Buffer
	_ = jpeg.Encode(&b, picture(), nil)
	f.Add(b.Bytes())
	f.Add([]byte("\xff\xd8" + segment(0xe1, exif(binary.BigEndian, "MM", 6)) + "\xff\xd9"))
	f.Add([]byte("\x89PNG\r\n\x1a\n\x00\x00\x00\x00IEND1234"))

	f.Fuzz(func(t *testing.T, data []byte) {
		kind, cleaned, err := attachments.Sanitize(data)
		if err != nil {
			return
		}
		again, twice, err := attachments.Sanitize(cleaned)
		if err != nil || again != kind || !bytes.Equal(cleaned, twice) {
			t.Errorf("second Look = %v, %d bytes, %v, want %v unchanged", again, len(twice), err, kind)
		}
	})
}

func TestStore_OpensFileOnlyWithItsKey(t *testing.T) {
	t.Parallel()

	dir := filepath.Join(t.TempDir(), "files")
	store, photo := attachments.Open(dir, nil), asJPEG(t)
	name, key, err := store.Put("dsm", "csm:s1", photo)
	if err != nil {
		t.Fatal(err)
	}

	other, otherKey, err := store.Put("dsm", "csm:s1", photo)
	if err != nil || other == name || otherKey == key {
		t.Fatalf("second Put = %s, %v, want another name than %s and another key", other, err, name)
	}

	if got, err := store.Get("dsm", "csm:s1", name, key); err != nil || !bytes.Equal(got, photo) {
		t.Errorf("Get = %d bytes, %v, want the photo", len(got), err)
	}

	for _, wrong := range []string{"", otherKey, "?"} {
		_, err := store.Get("dsm", "csm:s1", name, wrong)
		wantRefusal(t, "key "+wrong, err, "vault/does-not-open")
	}

	sealed, err := os.ReadFile(filepath.Join(dir, "dsm", "csm.s1", name))
	if err != nil || bytes.Contains(sealed, photo[100:120]) {
		t.Errorf("the stored file contains the photo (%v), want it encrypted", err)
	}

	if err := os.WriteFile(filepath.Join(dir, "dsm", "csm.s1", other), sealed, 0o600); err != nil {
		t.Fatal(err)
	}
	_, err = store.Get("dsm", "csm:s1", other, key)
	wantRefusal(t, "file under another name", err, "vault/does-not-open")

	sessions, err := store.Sessions()
	if err != nil || len(sessions) != 1 || strings.Join(sessions["dsm"], " ") != "csm:s1" {
		t.Errorf("Sessions = %v, %v, want csm:s1 in dsm", sessions, err)
	}

	for range 2 {
		if err := store.Remove("dsm", "csm:s1", name); err != nil {
			t.Fatal(err)
		}
	}

	_, err = store.Get("dsm", "csm:s1", name, key)
	wantRefusal(t, "removed file", err, "session/document-lost")
}

func TestPut_RefusesWhenDiskIsFull(t *testing.T) {
	t.Parallel()
	full := errors.New("full")

	dir := filepath.Join(t.TempDir(), "files")
	if _, _, err := attachments.Open(dir, func() error { return full }).Put("dsm", "csm:s1", nil); !errors.Is(err, full) {
		t.Errorf("Put: got error %v, want %v", err, full)
	}
	if _, err := os.Stat(dir); err == nil {
		t.Error("the refused Put created its folder, want none")
	}
}
