// Package documents checks the pictures and PDFs that people attach to a meeting and stores them encrypted beside
// the log.
//
//	bytes ──Look──► type, and content without camera metadata ──Store.Put──► an encrypted file and its key
//	                                                                          the log has its name and its encrypted key
//
// Invariants:
//   - the type of a file follows from its content, never from its name or from the sender's claim;
//   - stored pictures do not reveal where, when and with which phone they were taken;
//   - a file is on the disk before the log names it, and can only be decrypted with the key in the log;
//     without the key only its length is known.
//
// The gateway authorizes access; pkg/domain/session defines what a document means for a meeting.
package documents

import (
	"bytes"
	"encoding/binary"
	"image"
	_ "image/jpeg" // decodes the size of a picture
	_ "image/png"

	"tavolo/pkg/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// maxPixels limits the pixels of a picture to 100 million, more than phone cameras produce. A small file can
// contain a picture that is too large for any phone to show.
const maxPixels = 100_000_000

// Look returns the type of a file and the content to store. It removes the metadata from pictures.
//
// Refusals: session/document-kind for anything but JPEG, PNG and PDF, session/document-damaged for an incomplete
// file.
func Look(data []byte) (eventv1.DocumentKind, []byte, error) {
	var kind eventv1.DocumentKind
	var stripMetadata func([]byte) []byte
	switch {
	case bytes.HasPrefix(data, []byte("\xff\xd8\xff")):
		kind, stripMetadata = eventv1.DocumentKind_DOCUMENT_KIND_JPEG, cleanJPEG
	case bytes.HasPrefix(data, []byte(pngSignature)):
		kind, stripMetadata = eventv1.DocumentKind_DOCUMENT_KIND_PNG, cleanPNG
	case bytes.HasPrefix(data, []byte("%PDF-")):
		const trailerBytes = 2048 // some programs append a few bytes after the end marker
		if !bytes.Contains(data[max(0, len(data)-trailerBytes):], []byte("%%EOF")) {
			return kind, nil, decider.Refuse("session/document-damaged")
		}
		return eventv1.DocumentKind_DOCUMENT_KIND_PDF, data, nil
	default:
		return kind, nil, decider.Refuse("session/document-kind")
	}

	data = stripMetadata(data)
	size, _, err := image.DecodeConfig(bytes.NewReader(data))
	if err != nil || size.Width <= 0 || size.Height <= 0 || size.Width > maxPixels/size.Height {
		return 0, nil, decider.Refuse("session/document-damaged")
	}

	return kind, data, nil
}

// Markers of JPEG (ITU-T T.81, table B.1).
const (
	markerBegin, markerEnd, markerScan = 0xd8, 0xd9, 0xda
	markerJFIF, markerExif, markerICC  = 0xe0, 0xe1, 0xe2
	markerAdobe, markerLastApp         = 0xee, 0xef
	markerComment                      = 0xfe
)

// cleanJPEG keeps only what is needed to show a picture: image data, colours and orientation. It removes
// everything else, including the location (Exif, XMP), thumbnails that show the picture before it was cropped, and
// data after the end, where some phones store a video. It returns nil for an incomplete picture.
func cleanJPEG(data []byte) []byte {
	cleaned := make([]byte, 0, len(data))
	cleaned = append(cleaned, 0xff, markerBegin)
	for pos := 2; ; {
		for bytes.HasPrefix(data[pos:], []byte{0xff, 0xff}) { // padding
			pos++
		}
		if pos+2 > len(data) || data[pos] != 0xff {
			return nil
		}

		marker := data[pos+1]
		if marker == markerEnd {
			return append(cleaned, 0xff, markerEnd)
		}
		if pos+4 > len(data) {
			return nil
		}

		end := pos + 2 + int(binary.BigEndian.Uint16(data[pos+2:]))
		if end > len(data) || end < pos+4 {
			return nil
		}

		segment, content := data[pos:end], data[pos+4:end]
		const jfifBytesWithoutThumbnail = 14
		isPlainJFIF := marker == markerJFIF && bytes.HasPrefix(content, []byte("JFIF\x00")) &&
			len(content) == jfifBytesWithoutThumbnail
		isColourProfile := marker == markerICC && bytes.HasPrefix(content, []byte("ICC_PROFILE\x00"))

		switch {
		case isPlainJFIF, isColourProfile, marker == markerAdobe:
			cleaned = append(cleaned, segment...)
		case marker == markerExif:
			cleaned = append(cleaned, orientationSegment(content)...)
		case marker >= markerJFIF && marker <= markerLastApp, marker == markerComment: // metadata is dropped
		default:
			cleaned = append(cleaned, segment...)
		}

		pos = end
		if marker == markerScan {
			pos += scanLength(data[pos:])
			cleaned = append(cleaned, data[end:pos]...)
		}
	}
}

// scanLength returns the length of the image data up to the next marker that does not belong to it, or of all data.
func scanLength(data []byte) int {
	for pos := 0; ; pos += 2 {
		next := bytes.IndexByte(data[pos:], 0xff)
		if next < 0 {
			return len(data)
		}
		pos += next
		if pos+1 == len(data) {
			return len(data)
		}

		marker := data[pos+1]
		isEscape := marker == 0
		isRestart := marker >= 0xd0 && marker <= 0xd7
		if !isEscape && !isRestart {
			return pos
		}
	}
}

// orientationSegment returns an Exif segment that contains only the orientation of the given one, or nil for the normal
// orientation.
func orientationSegment(exif []byte) []byte {
	body, ok := bytes.CutPrefix(exif, []byte("Exif\x00\x00"))
	if !ok || len(body) < 8 {
		return nil
	}

	var order binary.ByteOrder = binary.BigEndian
	if bytes.HasPrefix(body, []byte("II")) {
		order = binary.LittleEndian
	}

	const entryBytes, orientationTag = 12, 0x0112
	pos := int(order.Uint32(body[4:]))
	if pos < 8 || pos+2 > len(body) {
		return nil
	}

	entryCount := int(order.Uint16(body[pos:]))
	for i := range entryCount {
		entryStart := pos + 2 + i*entryBytes
		if entryStart+entryBytes > len(body) {
			return nil
		}
		if order.Uint16(body[entryStart:]) != orientationTag {
			continue
		}

		orientation := order.Uint16(body[entryStart+8:])
		if orientation < 2 || orientation > 8 { // 1 is the normal orientation, and Exif defines none above 8
			return nil
		}

		const headers = "\xff\xe1\x00\x22" + "Exif\x00\x00" + "MM\x00\x2a\x00\x00\x00\x08" // JPEG segment, Exif, TIFF
		const oneEntry = "\x00\x01" + "\x01\x12\x00\x03\x00\x00\x00\x01\x00"               // up to the low byte of its value
		return append([]byte(headers+oneEntry), byte(orientation), 0, 0, 0, 0, 0, 0)
	}

	return nil
}

const pngSignature = "\x89PNG\r\n\x1a\n"

// visibleChunks lists the PNG chunks that affect how a picture looks. The others contain texts, times, locations or
// private data.
var visibleChunks = map[string]bool{
	"IHDR": true, "PLTE": true, "IDAT": true, "IEND": true, "tRNS": true, "gAMA": true, "cHRM": true, "sRGB": true,
	"iCCP": true, "sBIT": true, "pHYs": true,
}

// cleanPNG keeps only the chunks that are needed to show a picture. It returns nil for an incomplete picture.
func cleanPNG(data []byte) []byte {
	cleaned := append(make([]byte, 0, len(data)), pngSignature...)
	const frameBytes = 12 // length, name and checksum
	for pos := len(pngSignature); pos+frameBytes <= len(data); {
		length := int(binary.BigEndian.Uint32(data[pos:]))
		if length > len(data)-pos-frameBytes {
			return nil
		}

		name, end := string(data[pos+4:pos+8]), pos+frameBytes+length
		if visibleChunks[name] {
			cleaned = append(cleaned, data[pos:end]...)
		}
		if name == "IEND" {
			return cleaned
		}

		pos = end
	}

	return nil
}
