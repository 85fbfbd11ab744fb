package feed

import (
	_ "embed"

	"google.golang.org/protobuf/encoding/protojson"

	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// SampleAuthority is the host name in the tag URIs of the entries that Sample returns.
const SampleAuthority = "example.org"

//go:embed sample.json
var sampleJSON []byte

// Sample returns a page with two entries about a fictional decision, newest first. Developers can use it to test a feed
// reader before they have a token.
func Sample() *feedv1.PullResponse {
	page := &feedv1.PullResponse{}
	if err := protojson.Unmarshal(sampleJSON, page); err != nil {
		panic("feed: decode sample.json: " + err.Error())
	}

	for _, numbered := range page.Entries {
		numbered.Entry.RuleInWords = RuleInWords(numbered.Entry.Rule)
	}
	return page
}
