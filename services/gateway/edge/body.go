package edge

import (
	"bytes"
	"cmp"
	"compress/flate"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/domain/decider"
)

// Limits of a body. Sizes apply before and after decompression.
const (
	// SmallBodyBytes limits an API request of a caller who is not signed in. A body of this size arrives outside the
	// budget, as headers do.
	SmallBodyBytes = 16 << 10
	// BodyBytes limits an API request without lists or files.
	BodyBytes = 64 << 10
	// ListBodyBytes limits an API request that lists people. An assembly of 2,000 needs up to 400 KiB.
	ListBodyBytes = 1 << 20
	// MaxBodyValues limits the fields and list entries of a request or a form.
	MaxBodyValues = 100_000
)

// These estimate the memory that a request takes in all services together.
const (
	defaultGrowth = 8 // for each byte of the body
	bytesPerValue = 1 << 10
	// freeWorkBytes is what a request may take outside the budget, so that ballots never wait for it. Limits.InFlight
	// bounds the sum.
	freeWorkBytes = 512 << 10
)

const protoType = "application/proto"

// BodyLimit limits the body of a request, and says what handling it costs.
type BodyLimit struct {
	Bytes   int64
	Timeout time.Duration
	// Message is the type of a body in JSON or binary protobuf. It is nil for a form.
	Message protoreflect.MessageDescriptor
	// Growth is the memory that each byte can take, if the handler parses it further. 0 means defaultGrowth.
	Growth int64
	// ValueBytes is the memory that each value can take, if the response grows with them. 0 means bytesPerValue.
	ValueBytes int64
	// FileBytes is the limit of the file that the request carries, or 0. A refusal names this instead of Bytes.
	FileBytes int64
	// AnyValues lifts MaxBodyValues.
	AnyValues bool
	// Patient lets the body wait for the budget as long as Timeout, because a person would have to send it again.
	Patient bool
}

// CheckAPIRequest checks the HTTP method and the content type of a request to the API.
func CheckAPIRequest(w http.ResponseWriter, r *http.Request, allowGet bool) error {
	switch {
	case r.Method == http.MethodGet && allowGet:
		return nil
	case r.Method != http.MethodPost:
		w.Header().Set("Allow", http.MethodPost)
		return decider.Refuse("gateway/method-not-allowed")
	case !acceptedType(r.Header.Get("Content-Type")):
		return decider.Refuse("gateway/content-type")
	}
	return nil
}

// Read returns the whole body of a request, decompressed, and reserves the memory for handling it until the response is
// written. Every body is read here.
//
// Refusals: gateway/too-large, gateway/file-too-large, gateway/too-many-values, gateway/too-slow and gateway/unreadable;
// gateway/too-fast and gateway/busy if the budget has no room within Limits.WaitTimeout, unless the limit is patient.
func (e *Edge) Read(w http.ResponseWriter, r *http.Request, limit BodyLimit) ([]byte, error) {
	if r.ContentLength > limit.Bytes {
		return nil, limit.tooLarge(r.ContentLength)
	}
	if err := allowReading(w, limit.Timeout); err != nil {
		return nil, err
	}

	var retryUntil time.Time
	if limit.Patient {
		retryUntil = time.Now().Add(limit.Timeout)
	}

	held := holdingsFrom(r.Context())
	defer e.lendSlot(held)()

	source, maxSize, err := decompressed(r, limit.Bytes)
	if err != nil {
		return nil, unreadable(err)
	}

	var body bytes.Buffer
	_, err = body.ReadFrom(io.LimitReader(source, SmallBodyBytes+1))
	if size := int64(body.Len()); err == nil && size > SmallBodyBytes && size <= limit.Bytes {
		release, refusal := reserve(w, r, e.arrivals, maxSize, retryUntil)
		if refusal == nil {
			defer release()
		}
		if limit.Patient { // the wait must not use up the time for reading the body, or for discarding it
			refusal = cmp.Or(refusal, allowReading(w, limit.Timeout))
		}
		if refusal != nil {
			return nil, refusal
		}

		body.Grow(int(maxSize-size) + bytes.MinRead)
		_, err = body.ReadFrom(source)
	}

	switch size := int64(body.Len()); {
	case size > limit.Bytes:
		return nil, limit.tooLarge(size)
	case err != nil:
		return nil, unreadable(err)
	}
	held.hasUnreadBody = false // net/http removes the deadline at the end of the body

	values := countValues(body.Bytes(), r.Header.Get("Content-Type"), limit.Message)
	if values > MaxBodyValues && !limit.AnyValues {
		return nil, decider.Refuse("gateway/too-many-values", "found", strconv.Itoa(values), "most", strconv.Itoa(MaxBodyValues))
	}

	cost := int64(body.Cap()) + int64(body.Len())*cmp.Or(limit.Growth, defaultGrowth) +
		int64(values)*cmp.Or(limit.ValueBytes, bytesPerValue)
	if err := e.hold(w, r, cost, retryUntil); err != nil {
		return nil, err
	}
	return body.Bytes(), nil
}

// HoldMost reserves the memory for a request whose content the edge cannot measure.
func (e *Edge) HoldMost(w http.ResponseWriter, r *http.Request) error {
	defer e.lendSlot(holdingsFrom(r.Context()))()
	return e.hold(w, r, workShare, time.Time{})
}

func (e *Edge) hold(w http.ResponseWriter, r *http.Request, cost int64, retryUntil time.Time) error {
	if cost <= freeWorkBytes {
		return nil
	}

	release, err := reserve(w, r, e.work, cost, retryUntil)
	if err != nil {
		return err
	}

	held := holdingsFrom(r.Context())
	held.releases = append(held.releases, release)
	if cost >= workShare {
		held.releases = append(held.releases, collectEarly())
	}
	return nil
}

// reserve joins the end of the queue with each retry, so that a long wait keeps no smaller request from the room left.
func reserve(w http.ResponseWriter, r *http.Request, part *budgetPart, bytes int64, retryUntil time.Time) (func(), error) {
	for {
		release, err := part.reserve(r.Context(), bytes)
		if err == nil {
			return release, nil
		}
		if r.Context().Err() != nil || !time.Now().Before(retryUntil) {
			w.Header().Set("Retry-After", "1")
			return nil, err
		}
	}
}

func allowReading(w http.ResponseWriter, timeout time.Duration) error {
	if err := http.NewResponseController(w).SetReadDeadline(time.Now().Add(timeout)); err != nil {
		return fmt.Errorf("set read deadline: %w", err)
	}
	return nil
}

// decompressed returns the body up to one byte beyond the limit, and the most bytes that it can give.
func decompressed(r *http.Request, limit int64) (source io.Reader, maxSize int64, err error) {
	source, maxSize = io.LimitReader(r.Body, limit+1), limit+1
	switch {
	case r.Header.Get("Content-Encoding") == "gzip" && r.ContentLength != 0:
		r.Header.Del("Content-Encoding") // or Connect would decompress it again
		source, err = gzip.NewReader(source)
		source = io.LimitReader(source, limit+1)
	case r.ContentLength >= 0:
		maxSize = r.ContentLength
	}
	return source, maxSize, err
}

func unreadable(err error) error {
	_, isCorrupt := errors.AsType[flate.CorruptInputError](err)
	if isCorrupt || errors.Is(err, gzip.ErrHeader) || errors.Is(err, gzip.ErrChecksum) {
		return decider.Refuse("gateway/unreadable", "encoding", "gzip")
	}
	return decider.Refuse("gateway/too-slow") // or cut off
}

// TooLarge returns the refusal for input of at least size bytes.
func TooLarge(size, limit int64) error {
	const kib = 1 << 10
	return decider.Refuse("gateway/too-large",
		"bytes", fmt.Sprint(limit), "most", fmt.Sprint(limit/kib), "size", fmt.Sprint((size+kib-1)/kib))
}

func (l BodyLimit) tooLarge(size int64) error {
	if l.FileBytes == 0 {
		return TooLarge(size, l.Bytes)
	}

	mostMiB := l.FileBytes >> 20
	sizeMiB := max(mostMiB+1, size/4*3>>20) // base64 takes four bytes for three
	return decider.Refuse("gateway/file-too-large", "most", fmt.Sprint(mostMiB), "size", fmt.Sprint(sizeMiB))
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
	return isUTF8JSON || mediaType == protoType
}
