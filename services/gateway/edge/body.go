package edge

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"strconv"
	"strings"
	"time"

	"tavolo/pkg/decider"
)

// BodyLimit limits the body of an API request.
type BodyLimit struct {
	// Bytes also applies after decompression.
	Bytes   int
	Timeout time.Duration
	// FileMiB is the limit of the file that the request carries, or 0. A refusal names this instead of Bytes.
	FileMiB int
}

// RequireValidBody returns a handler that checks the method and the content type of an API request, reads its body
// within its limit, and then calls next. If allowGet is set, GET requests are passed on unchanged.
func (e *Edge) RequireValidBody(allowGet bool, limit BodyLimit, next http.Handler) http.Handler {
	return e.Replies.Serve(func(w http.ResponseWriter, r *http.Request) error {
		switch {
		case r.Method == http.MethodGet && allowGet:
			next.ServeHTTP(w, r)
			return nil
		case r.Method != http.MethodPost:
			w.Header().Set("Allow", http.MethodPost)
			return decider.Refuse("gateway/method-not-allowed")
		case !acceptedType(r.Header.Get("Content-Type")):
			return decider.Refuse("gateway/content-type")
		}

		data, err := e.Read(w, r, int64(limit.Bytes), limit.Timeout)
		if err == nil && r.Header.Get("Content-Encoding") == "gzip" && unpacksBeyond(data, int64(limit.Bytes)) {
			err = tooLarge(int64(limit.Bytes)+1, int64(limit.Bytes))
		}
		if limit.FileMiB > 0 && decider.CodeOf(err) == "gateway/too-large" {
			// Base64 takes four bytes for three.
			sizeMiB := max(limit.FileMiB+1, int(r.ContentLength/4*3>>20))
			err = decider.Refuse("gateway/file-too-large", "most", strconv.Itoa(limit.FileMiB), "size", strconv.Itoa(sizeMiB))
		}
		if err != nil {
			w.Header().Set("Connection", "close") // do not wait for the rest of the body
			return err
		}

		r.Body = io.NopCloser(bytes.NewReader(data))
		next.ServeHTTP(w, r)
		return nil
	})
}

// Read reads the whole body of a request. It refuses a body of more than limit bytes with gateway/too-large, and a body
// that is not complete within timeout with gateway/too-slow.
func (e *Edge) Read(w http.ResponseWriter, r *http.Request, limit int64, timeout time.Duration) ([]byte, error) {
	if r.ContentLength > limit {
		return nil, tooLarge(r.ContentLength, limit)
	}
	if err := http.NewResponseController(w).SetReadDeadline(time.Now().Add(timeout)); err != nil {
		return nil, fmt.Errorf("set read deadline: %w", err)
	}

	data, err := io.ReadAll(http.MaxBytesReader(w, r.Body, limit))
	var tooLargeErr *http.MaxBytesError
	switch {
	case errors.As(err, &tooLargeErr):
		return nil, tooLarge(limit+1, limit) // the size of a chunked body is unknown, but it exceeds the limit
	case err != nil: // too slow, cut off or malformed
		return nil, decider.Refuse("gateway/too-slow")
	}

	return data, nil // net/http removes the deadline at the end of the body
}

// unpacksBeyond anticipates Connect, whose own refusal has no code and the status 429, which asks for a retry.
func unpacksBeyond(compressed []byte, limit int64) bool {
	reader, err := gzip.NewReader(bytes.NewReader(compressed))
	if err != nil {
		return false
	}
	size, _ := io.CopyN(io.Discard, reader, limit+1)
	return size > limit
}

// tooLarge returns the refusal for a body that exceeds a limit. Both sizes are in bytes.
func tooLarge(size, limit int64) error {
	const kib = 1 << 10
	limitKiB := limit / kib
	return decider.Refuse("gateway/too-large",
		"bytes", fmt.Sprint(limit), "most", fmt.Sprint(limitKiB), "size", fmt.Sprint((size+kib-1)/kib))
}

// acceptedType reports whether the API accepts a content type. Connect also supports gRPC, which Tavolo does not serve.
func acceptedType(contentType string) bool {
	if contentType == "application/json" {
		return true
	}
	mediaType, params, err := mime.ParseMediaType(contentType)
	if err != nil {
		return false
	}
	charset := strings.ToLower(params["charset"])
	isUTF8JSON := mediaType == "application/json" && (charset == "" || charset == "utf-8")
	return isUTF8JSON || mediaType == "application/proto"
}
