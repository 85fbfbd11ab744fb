// Package attachments validates the pictures and PDFs that people attach to a meeting, and stores them encrypted outside
// the event log.
//
//	bytes ──Sanitize──► type, and content without camera metadata ──Store.Put──► an encrypted file and its key
//	                                                                          the log has its name and its encrypted key
//
// The package guarantees that:
//
//   - The type of a file is determined from its content, never from its name or from what the sender claims.
//   - Stored pictures do not reveal where, when or with which phone they were taken.
//   - WithoutAuthor removes the author from the properties of a PDF.
//   - A file is on disk before the log refers to it. Without the key in the log, only its length can be learned.
//
// The gateway authorizes access, and pkg/domain/session defines how documents belong to a meeting.
package attachments

import (
	"bytes"
	"encoding/binary"
	"image"
	_ "image/jpeg" // decodes the size of a picture
	_ "image/png"

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// maxPixels is the number of pixels in the largest accepted picture, and is more than phone cameras produce. The limit
// is needed because a small file can decode to a picture that is too large for a phone to show.
const maxPixels = 100_000_000

// Sanitize inspects and cleans an uploaded file: it detects the type from the content, validates the file, and strips
// the metadata from a picture. It returns the type and the content to store.
//
// It fails with the code session/document-kind for anything other than JPEG, PNG or PDF, and with
// session/document-damaged for a truncated file or an oversized picture.
func Sanitize(data []byte) (eventv1.DocumentKind, []byte, error) {
	var kind eventv1.DocumentKind
	var stripMetadata func([]byte) []byte
	switch {
	case bytes.HasPrefix(data, []byte(jpegSignature)):
		kind, stripMetadata = eventv1.DocumentKind_DOCUMENT_KIND_JPEG, cleanJPEG
	case bytes.HasPrefix(data, []byte(pngSignature)):
		kind, stripMetadata = eventv1.DocumentKind_DOCUMENT_KIND_PNG, cleanPNG
	case bytes.HasPrefix(data, []byte("%PDF-")):
		const trailerBytes = 2048 // some programs append a few bytes after the end marker
		trailer := data[max(0, len(data)-trailerBytes):]
		if !bytes.Contains(trailer, []byte("%%EOF")) {
			return kind, nil, decider.Refuse("session/document-damaged")
		}
		return eventv1.DocumentKind_DOCUMENT_KIND_PDF, data, nil
	default:
		return kind, nil, decider.Refuse("session/document-kind")
	}

	data = stripMetadata(data) // nil if the picture is truncated, which makes decoding fail
	config, _, err := image.DecodeConfig(bytes.NewReader(data))
	isReadable := err == nil && config.Width > 0 && config.Height > 0
	if !isReadable || config.Width > maxPixels/config.Height { // divides, because width × height could overflow
		return 0, nil, decider.Refuse("session/document-damaged")
	}

	return kind, data, nil
}

const jpegSignature = "\xff\xd8\xff"

// Markers of JPEG (ITU-T T.81, table B.1).
const (
	markerBegin, markerEnd, markerScan = 0xd8, 0xd9, 0xda
	markerJFIF, markerExif, markerICC  = 0xe0, 0xe1, 0xe2
	markerAdobe, markerLastApp         = 0xee, 0xef
	markerComment                      = 0xfe
)

// cleanJPEG returns a JPEG with only what is needed to display it: image data, colour profile and orientation. It
// removes everything else, including the location (Exif, XMP), thumbnails that may show the uncropped picture, and
// trailing data, where some phones store a video. It returns nil if the JPEG is truncated.
func cleanJPEG(data []byte) []byte {
	cleaned := make([]byte, 0, len(data))
	cleaned = append(cleaned, 0xff, markerBegin)
	// Each segment has 0xff, a marker byte, and a two-byte length that counts itself and the content.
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

		length := int(binary.BigEndian.Uint16(data[pos+2:]))
		end := pos + 2 + length
		if length < 2 || end > len(data) {
			return nil
		}

		segment, content := data[pos:end], data[pos+4:end]
		const jfifBytesWithoutThumbnail = 14
		isPlainJFIF := marker == markerJFIF && bytes.HasPrefix(content, []byte("JFIF\x00")) &&
			len(content) == jfifBytesWithoutThumbnail
		isColourProfile := marker == markerICC && bytes.HasPrefix(content, []byte("ICC_PROFILE\x00"))
		isApplicationData := marker >= markerJFIF && marker <= markerLastApp

		switch {
		case isPlainJFIF, isColourProfile, marker == markerAdobe:
			cleaned = append(cleaned, segment...)
		case marker == markerExif:
			cleaned = append(cleaned, orientationSegment(content)...)
		case isApplicationData, marker == markerComment:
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
		isRestart := marker >= 0xd0 && marker <= 0xd7 // restart markers are part of the image data
		if !isEscape && !isRestart {
			return pos
		}
	}
}

// orientationSegment returns a new JPEG Exif segment that contains only the orientation tag from exif. It returns nil
// if the orientation is normal, missing or invalid.
func orientationSegment(exif []byte) []byte {
	tiff, ok := bytes.CutPrefix(exif, []byte("Exif\x00\x00"))
	const tiffHeaderBytes = 8 // byte order, magic number, and the offset of the directory of tags
	if !ok || len(tiff) < tiffHeaderBytes {
		return nil
	}

	var order binary.ByteOrder = binary.BigEndian
	if bytes.HasPrefix(tiff, []byte("II")) { // "Intel" byte order
		order = binary.LittleEndian
	}

	// The directory has a two-byte count and then the entries. An entry starts with its tag.
	const entryBytes, valueOffset, orientationTag = 12, 8, 0x0112
	directoryStart := int(order.Uint32(tiff[4:]))
	if directoryStart < tiffHeaderBytes || directoryStart+2 > len(tiff) {
		return nil
	}

	entryCount := int(order.Uint16(tiff[directoryStart:]))
	for i := range entryCount {
		entryStart := directoryStart + 2 + i*entryBytes
		if entryStart+entryBytes > len(tiff) {
			return nil
		}
		if order.Uint16(tiff[entryStart:]) != orientationTag {
			continue
		}

		orientation := order.Uint16(tiff[entryStart+valueOffset:])
		if orientation < 2 || orientation > 8 { // 1 is the normal orientation, and Exif defines none above 8
			return nil
		}

		const headers = "\xff\xe1\x00\x22" + "Exif\x00\x00" + "MM\x00\x2a\x00\x00\x00\x08" // JPEG segment, Exif, TIFF
		// The directory has one entry, with the orientation tag, the type uint16, and one value.
		const directory = "\x00\x01" + "\x01\x12" + "\x00\x03" + "\x00\x00\x00\x01"
		const ending = "\x00\x00" + "\x00\x00\x00\x00" // padding, no further directory
		return append(binary.BigEndian.AppendUint16([]byte(headers+directory), orientation), ending...)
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
	const frameBytes = 12 // a chunk has a length, a name, its data and a checksum; all but the data take 4 bytes each
	for pos := len(pngSignature); pos+frameBytes <= len(data); {
		dataLength := int(binary.BigEndian.Uint32(data[pos:]))
		if dataLength > len(data)-pos-frameBytes {
			return nil
		}

		name, end := string(data[pos+4:pos+8]), pos+frameBytes+dataLength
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
