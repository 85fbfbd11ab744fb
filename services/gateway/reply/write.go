package reply

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"net/http"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
)

// EncodeJSON encodes a message and compacts it, because protojson varies its
// spaces on purpose and equal messages must be equal bytes.
func EncodeJSON(m proto.Message) ([]byte, error) {
	data, err := protojson.MarshalOptions{EmitDefaultValues: true}.Marshal(m)
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	err = json.Compact(&b, data)
	return b.Bytes(), err
}

// WriteMessage writes a message as JSON. After an error it has written nothing.
func WriteMessage(w http.ResponseWriter, message proto.Message) error {
	data, err := EncodeJSON(message)
	if err != nil {
		return err
	}

	WriteBytes(w, http.StatusOK, "application/json", data)

	return nil
}

// WriteJSON writes a value as JSON.
func WriteJSON(w http.ResponseWriter, status int, v any) {
	data, err := json.Marshal(v)
	if err != nil { // unreachable: callers pass only values that JSON can encode
		status, data = http.StatusInternalServerError, []byte(`{"code":"internal"}`)
	}
	WriteBytes(w, status, "application/json", data)
}

// WriteBytes writes a response. It ignores errors, because they mean that the client has disconnected.
func WriteBytes(w http.ResponseWriter, status int, contentType string, data []byte) {
	w.Header().Set("Content-Type", contentType)
	w.WriteHeader(status)
	_, _ = w.Write(data) // the client has disconnected
}

// WriteWithETag writes a response with an ETag of its content, or 304 if the client has it already.
func WriteWithETag(w http.ResponseWriter, r *http.Request, contentType string, data []byte) {
	sum := sha256.Sum256(data)
	tag := `"` + base64.RawURLEncoding.EncodeToString(sum[:16]) + `"`
	h := w.Header()
	h.Set("ETag", tag)
	h.Set("Cache-Control", "private, no-cache")
	h.Set("Vary", "Authorization, Cookie, Accept-Language")

	for _, known := range strings.Split(r.Header.Get("If-None-Match"), ",") {
		if known = strings.TrimPrefix(strings.TrimSpace(known), "W/"); known == tag || known == "*" {
			w.WriteHeader(http.StatusNotModified)
			return
		}
	}

	WriteBytes(w, http.StatusOK, contentType, data)
}

// SetAttachment makes the browser save a file under the id of the session. It replaces
// the colons of the id, which file names must not contain.
func SetAttachment(w http.ResponseWriter, session, end string) {
	name := strings.Map(func(r rune) rune {
		if r == ':' || r == '"' || r == '\\' || r < ' ' || r > '~' {
			return '-'
		}
		return r
	}, session)
	w.Header().Set("Content-Disposition", `attachment; filename="`+name+"."+end+`"`)
}

// CompressFrom is the size in bytes from which responses are compressed;
// for smaller ones the cost exceeds the benefit.
const CompressFrom = 1 << 10
