package feeds_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/feed"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// No reader gets entries of an initiative that is no longer public, on any channel. Their numbers stay reserved,
// and they are readable again when the initiative is public again.
func TestEntriesOfAClosedInitiativeAreWithheld(t *testing.T) {
	t.Parallel()

	h := open(t)
	s := h.subscribe("t", nil)
	h.release("a", 1, 2, 3)
	eventually(t, "the entries of a", func() bool { return len(h.pull("t", 0, 50).Entries) == 3 })
	h.release("b", 1)
	eventually(t, "the entry of b", func() bool { return len(h.pull("t", 0, 50).Entries) == 4 })
	h.setClosed("a", true)

	newest := func(before uint64, limit uint32) *feedv1.PullResponse {
		q := &feedv1.PullRequest{Token: hash("t"), After: before, Limit: limit, NewestFirst: true}
		return must[*feedv1.PullResponse](t)(request[feedv1.PullResponse](h, "pull", q))
	}

	if p := h.pull("t", 0, 50); !slices.Equal(ids(p.Entries), []string{"4=b:1"}) || p.CompleteTo != 4 || p.More {
		t.Errorf("in order: %v up to %d, more %v", ids(p.Entries), p.CompleteTo, p.More)
	}
	if p := h.pull("t", 0, 2); len(p.Entries) != 0 || p.CompleteTo != 2 || !p.More {
		t.Errorf("a page of which all are withheld: %v up to %d, more %v", ids(p.Entries), p.CompleteTo, p.More)
	}
	if p := newest(0, 50); !slices.Equal(ids(p.Entries), []string{"4=b:1"}) {
		t.Errorf("the newest: %v", ids(p.Entries))
	}
	if p := newest(4, 1); len(p.Entries) != 0 || p.More {
		t.Errorf("below the entry of b: %v, more %v", ids(p.Entries), p.More)
	}

	listed := must[*feedv1.PullResponse](t)(request[feedv1.PullResponse](h, "entries", &feedv1.EntriesRequest{}))
	if !slices.Equal(ids(listed.Entries), []string{"4=b:1"}) {
		t.Errorf("without a token: %v", ids(listed.Entries))
	}
	if got, last := readEntries(t, h.connectReader("t", s.Id), s.Id, 0, 1); last != 4 ||
		!strings.HasSuffix(got[0], feed.ID("b", 1)) {
		t.Errorf("on NATS %v", got)
	}

	r := receive(t, func(string) int { return http.StatusNoContent })
	must[*feedv1.WebhookAdded](t)(request[feedv1.WebhookAdded](
		h, "add_webhook", &feedv1.WebhookRequest{Subscription: s.Id, Url: r.URL},
	))
	eventually(t, "the webhook is up to date", func() bool { return h.webhook(s.Id).Cursor == 4 })

	if got := r.arrived(); !slices.Equal(got, []string{feed.ID("b", 1)}) {
		t.Errorf("the webhook got %v", got)
	}

	h.setClosed("a", false)
	h.release("a", 9)

	eventually(t, "what comes later", func() bool {
		return slices.Equal(ids(h.pull("t", 4, 50).Entries), []string{"5=a:9"})
	})

	if got := ids(h.pull("t", 0, 50).Entries); !slices.Equal(got, []string{"1=a:1", "2=a:2", "3=a:3", "4=b:1", "5=a:9"}) {
		t.Errorf("public again: %v", got)
	}
}

// A dead letter that is resent while its initiative is closed stays a dead letter and does not delay others.
func TestDeadLettersOfAClosedInitiativeStayAside(t *testing.T) {
	t.Parallel()

	h := open(t)
	r := receive(t, func(string) int { return http.StatusBadRequest })
	s := h.subscribe("t", nil)
	w := must[*feedv1.WebhookAdded](t)(request[feedv1.WebhookAdded](
		h, "add_webhook", &feedv1.WebhookRequest{Subscription: s.Id, Url: r.URL},
	)).Webhook
	h.release("a", 1)
	eventually(t, "the first letter", func() bool { return h.webhook(s.Id).DeadLetters == 1 })
	h.release("b", 1)
	eventually(t, "both letters", func() bool { return h.webhook(s.Id).DeadLetters == 2 })
	h.setClosed("a", true)
	r.set(func(string) int { return http.StatusNoContent })
	must[*feedv1.ReplayResponse](t)(request[feedv1.ReplayResponse](h, "replay", &feedv1.WebhookActRequest{Webhook: w.Id}))
	eventually(t, "the letter of b arrives", func() bool { return h.webhook(s.Id).DeadLetters == 1 })

	if got := r.arrived(); !slices.Equal(got, []string{feed.ID("b", 1)}) {
		t.Errorf("arrived: %v", got)
	}
}
