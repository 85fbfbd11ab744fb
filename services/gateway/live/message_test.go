package live

import (
	"cmp"
	"encoding/json"
	reflect "reflect"
	"strconv"
	"testing"
	"unicode/utf8"

	"tavolo/pkg/domain/decider"
)

// parseClientMessage accepts only messages with ids of limited length, and a message
// that is encoded again must parse to the same one.
func FuzzWebSocketFrame(f *testing.F) {
	for _, s := range []string{
		`{"subscribe":{"workspace":"dsm","topic":"session:orari:2026-03-05","since":"123"}}`,
		`{"unsubscribe":{"workspace":"dsm","topic":"roles:orari"}}`,
		`{"subscribe":{"workspace":"dsm","topic":"roles:orari"},"unsubscribe":null}`,
		`{"Subscribe":{"WORKSPACE":"dsm","topic":"x"}}`, `{"subscribe":{}}`, `{}`, `null`, `[`, "\xff",
		`{"subscribe":{"workspace":"\ud800","topic":"a"}}`,
		`{"subscribe":{"workspace":"a","topic":"b","since":"18446744073709551615"}}x`,
	} {
		f.Add([]byte(s))
	}

	f.Fuzz(func(t *testing.T, data []byte) {
		message, since, err := parseClientMessage(data)
		if err != nil && decider.CodeOf(err) != "gateway/message" {
			t.Fatalf("parseClientMessage: %v, want the refusal gateway/message", err)
		}

		target := cmp.Or(message.Subscribe, message.Unsubscribe)
		if target == nil { // refused, or a ping
			return
		}

		for _, id := range []string{target.Workspace, target.Topic} {
			if id == "" || len(id) > 256 || !utf8.ValidString(id) {
				t.Fatalf("parseClientMessage accepted the id %q, want 1 to 256 bytes of UTF-8", id)
			}
		}

		target.Since = strconv.FormatUint(since, 10)
		encoded, err := json.Marshal(message)
		if err != nil {
			t.Fatal(err)
		}

		again, sinceAgain, err := parseClientMessage(encoded)
		if err != nil || !reflect.DeepEqual(again, message) || sinceAgain != since {
			t.Fatalf("parseClientMessage(%s) = %+v, %d, %v; want the same message and %d",
				encoded, again, sinceAgain, err, since)
		}
	})
}
