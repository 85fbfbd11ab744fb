package bus

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"log/slog"
	"strconv"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/micro"

	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
)

// This file sends the response to a query in parts if it exceeds one message. The caller repeats the query for each
// part, so that any instance can answer and none keeps decrypted texts. A digest shows that the parts belong together.

const (
	// MaxResponse is the size limit of the response to a query, in bytes.
	MaxResponse = 32 << 20
	// partBytes leaves room for the headers.
	partBytes = MaxPayload - 256
	// maxRestarts is how often a caller begins again because the response changed between two parts.
	maxRestarts = 3

	// headerOffset asks for the part of the response that begins at this byte.
	headerOffset = "Tavolo-Offset"
	// headerSize and headerDigest describe the whole response. They are set only on a part.
	headerSize, headerDigest = "Tavolo-Size", "Tavolo-Digest"
)

// fit reduces a response that exceeds one message to the requested part, or to a refusal.
func (s *dispatcher) fit(request micro.Request, response *nats.Msg) {
	whole := response.Data
	if len(whole) <= partBytes {
		return
	}

	limit := partBytes
	if query.Service.Owns(request.Subject()) {
		limit = MaxResponse
	}
	if len(whole) > limit {
		slog.Error("bus: response is too large", "service", s.name, "subject", request.Subject(),
			"correlation", request.Headers().Get(headerCorrelation), "bytes", len(whole), "limit", limit)
		response.Data = nil
		writeRefusal(response.Header, decider.Refuse(CodeResponseTooLarge, "service", s.name,
			"size", kibibytes(len(whole)), "most", kibibytes(limit)))
		return
	}

	offset, _ := strconv.Atoi(request.Headers().Get(headerOffset)) // the first request names none
	offset = min(max(offset, 0), len(whole))
	digest := sha256.Sum256(whole)
	response.Data = whole[offset:min(offset+partBytes, len(whole))]
	response.Header.Set(headerSize, strconv.Itoa(len(whole)))
	response.Header.Set(headerDigest, hex.EncodeToString(digest[:]))
}

// sendFunc sends one message and returns the response to it.
type sendFunc func(context.Context, *nats.Conn, *nats.Msg) (*nats.Msg, error)

// requestWhole returns the body of the response to msg, which it joins from parts if necessary.
func requestWhole(ctx context.Context, nc *nats.Conn, msg *nats.Msg, send sendFunc) ([]byte, error) {
	var whole []byte
	var digest string
	for request, restarts := msg, 0; restarts <= maxRestarts; {
		part, err := send(ctx, nc, request)
		if err != nil {
			return nil, err
		}
		size, _ := strconv.Atoi(part.Header.Get(headerSize))
		if size == 0 {
			return part.Data, nil
		}

		switch {
		case whole == nil:
			whole, digest = append(make([]byte, 0, size), part.Data...), part.Header.Get(headerDigest)
		case part.Header.Get(headerDigest) == digest:
			whole = append(whole, part.Data...)
		default:
			whole = nil
			restarts++
		}
		if len(whole) == size {
			return whole, nil
		}

		request = withHeader(msg, headerOffset, strconv.Itoa(len(whole)))
	}

	return nil, fmt.Errorf("%w: the response on subject %s kept changing between its parts",
		decider.Refuse(CodeUnavailable, "service", serviceForSubject(msg.Subject)), msg.Subject)
}

func kibibytes(bytes int) string {
	const kiB = 1 << 10
	return strconv.Itoa((bytes + kiB - 1) / kiB)
}
