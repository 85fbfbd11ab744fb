package reply

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
)

// EncodeJSON encodes a message as compact JSON. It strips the whitespace that protojson randomly adds, so that equal
// messages give equal bytes.
func EncodeJSON(message proto.Message) ([]byte, error) {
	data, err := protojson.MarshalOptions{EmitDefaultValues: true}.Marshal(message)
	if err != nil {
		return nil, fmt.Errorf("encode response: %w", err)
	}

	var compact bytes.Buffer
	err = json.Compact(&compact, data)
	return compact.Bytes(), err
}

// WriteMessage writes a protobuf message as a JSON response. If encoding fails, it writes nothing and returns the
// error.
func WriteMessage(w http.ResponseWriter, message proto.Message) error {
	data, err := EncodeJSON(message)
	if err != nil {
		return err
	}

	WriteBytes(w, http.StatusOK, "application/json", data)

	return nil
}

// WriteJSON writes a value as JSON.
func WriteJSON(w http.ResponseWriter, status int, value any) {
	data, err := json.Marshal(value)
	if err != nil { // unreachable: callers pass only values that JSON can encode
		status, data = http.StatusInternalServerError, []byte(`{"code":"internal"}`)
	}
	WriteBytes(w, status, "application/json", data)
}

// Compressor is a response writer that can compress a whole body.
type Compressor interface {
	// Compress returns the body to send, and sets the headers that describe its encoding.
	Compress(body []byte) []byte
}

// WriteBytes writes a response. It ignores errors, because they mean that the client has disconnected.
func WriteBytes(w http.ResponseWriter, status int, contentType string, data []byte) {
	w.Header().Set("Content-Type", contentType)
	if compressor, ok := w.(Compressor); ok && status == http.StatusOK {
		data = compressor.Compress(data)
	}

	w.Header().Set("Content-Length", strconv.Itoa(len(data))) // an early refusal is then complete once it is flushed
	w.WriteHeader(status)
	_, _ = w.Write(data)
}

// WriteWithETag writes a response with an ETag of its content, or 304 if the client has it already.
func WriteWithETag(w http.ResponseWriter, r *http.Request, contentType string, data []byte) {
	hash := sha256.Sum256(data)
	tag := `"` + base64.RawURLEncoding.EncodeToString(hash[:16]) + `"` // 128 bits are enough
	header := w.Header()
	header.Set("ETag", "W/"+tag) // weak, because it is the same in every encoding
	header.Set("Cache-Control", "private, no-cache")
	header.Set("Vary", "Authorization, Cookie, Accept-Language, Accept-Encoding")

	for item := range strings.SplitSeq(r.Header.Get("If-None-Match"), ",") {
		clientTag := strings.TrimPrefix(strings.TrimSpace(item), "W/")
		if clientTag == tag || clientTag == "*" {
			w.WriteHeader(http.StatusNotModified)
			return
		}
	}

	WriteBytes(w, http.StatusOK, contentType, data)
}

// SetAttachment makes the browser save the response as id.extension. Characters unsafe in file names become hyphens.
func SetAttachment(w http.ResponseWriter, id, extension string) {
	name := strings.Map(func(r rune) rune {
		isPrintableASCII := ' ' <= r && r <= '~'
		if !isPrintableASCII || strings.ContainsRune(`:"\`, r) {
			return '-'
		}
		return r
	}, id)
	w.Header().Set("Content-Disposition", `attachment; filename="`+name+"."+extension+`"`)
}

// MinBytesToCompress is the size of the smallest response body that is worth compressing.
const MinBytesToCompress = 1 << 10
