package feed

import (
	"bytes"
	"encoding/json"
	"strconv"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// The JSON form of an entry, which all other formats contain. Its bytes are always the same.

var plain = protojson.MarshalOptions{UseProtoNames: false, EmitDefaultValues: true}

// JSON encodes a message deterministically, unlike protojson, which varies its spaces.
func JSON(m proto.Message) ([]byte, error) {
	data, err := plain.Marshal(m)
	if err != nil {
		return nil, err
	}

	var b bytes.Buffer
	if err := json.Compact(&b, data); err != nil {
		return nil, err
	}

	return b.Bytes(), nil
}

// Entries writes a page of entries:
// {"subscription":"…","entries":[{"n":"1","entry":{…}}],"completeTo":"1","more":false,"next":"…"}. next is the
// address of the following page. It is present even if there are no more entries yet, so that a reader can
// continue there. subscription tells the holder of a token which id its subjects on NATS contain.
func Entries(s Site, p *feedv1.PullResponse, limit uint32) ([]byte, error) {
	entries := []json.RawMessage{}
	for _, e := range p.Entries {
		data, err := JSON(e)
		if err != nil {
			return nil, err
		}
		entries = append(entries, data)
	}

	return write(struct {
		Subscription string            `json:"subscription"`
		Entries      []json.RawMessage `json:"entries"`
		CompleteTo   string            `json:"completeTo"`
		More         bool              `json:"more"`
		Next         string            `json:"next"`
	}{p.Subscription, entries, count(p.CompleteTo), p.More, s.Query("/v1/feeds/entries", "after", count(p.CompleteTo), "limit", number(uint64(limit)))})
}

// write encodes v as JSON without escaping < and &.
func write(v any) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		return nil, err
	}
	return bytes.TrimRight(b.Bytes(), "\n"), nil
}

// number formats a number; 0 becomes "".
func number(n uint64) string {
	if n == 0 {
		return ""
	}
	return strconv.FormatUint(n, 10)
}
