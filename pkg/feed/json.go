package feed

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	feedv1 "tavolo/proto/tavolo/feed/v1"
)

var jsonOptions = protojson.MarshalOptions{UseProtoNames: false, EmitDefaultValues: true}

// JSON encodes a message as compact JSON. The output is deterministic, unlike that of protojson, which varies its
// whitespace.
func JSON(m proto.Message) ([]byte, error) {
	data, err := jsonOptions.Marshal(m)
	if err != nil {
		return nil, fmt.Errorf("feed: encode message: %w", err)
	}

	var compact bytes.Buffer
	err = json.Compact(&compact, data)
	return compact.Bytes(), err
}

// Entries encodes a page of feed entries as JSON:
//
//	{"subscription":"…","entries":[{"n":"1","entry":{…}}],"completeTo":"1","more":false,"next":"…"}
//
// next is the URL of the following page. It is present even if there are no more entries yet, so that a reader can poll
// it. subscription is the id that the reader needs for its NATS subjects.
func Entries(site Site, page *feedv1.PullResponse, limit uint32) ([]byte, error) {
	entries := []json.RawMessage{}
	for _, e := range page.Entries {
		data, err := JSON(e)
		if err != nil {
			return nil, err
		}
		entries = append(entries, data)
	}

	cursor := formatUint(page.CompleteTo)
	next := site.Query("/v1/feeds/entries", "after", cursor, "limit", formatNonZero(uint64(limit)))

	return encodeJSON(struct {
		Subscription string            `json:"subscription"`
		Entries      []json.RawMessage `json:"entries"`
		CompleteTo   string            `json:"completeTo"`
		More         bool              `json:"more"`
		Next         string            `json:"next"`
	}{page.Subscription, entries, cursor, page.More, next})
}

func encodeJSON(v any) ([]byte, error) {
	var encoded bytes.Buffer
	encoder := json.NewEncoder(&encoded)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(v); err != nil {
		return nil, err
	}
	return bytes.TrimRight(encoded.Bytes(), "\n"), nil
}

func formatNonZero(n uint64) string {
	if n == 0 {
		return ""
	}
	return strconv.FormatUint(n, 10)
}
