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

// Entries encodes a page of feed entries as an EntryPage in JSON. path is the URL path at which the pages are served.
func Entries(site Site, path string, page *feedv1.PullResponse, limit uint32) ([]byte, error) {
	return JSON(&feedv1.EntryPage{
		Subscription: page.Subscription, Entries: page.Entries, CompleteTo: page.CompleteTo, More: page.More,
		Next: site.Query(path, "after", formatUint(page.CompleteTo), "limit", formatNonZero(uint64(limit))),
	})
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
