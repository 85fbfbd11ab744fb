package publishing

import (
	"net/http"
	"strings"
	"testing"

	. "tavolo/tests/systemtest"
)

func TestFeedsPageShowsAddressOfEmbeddedNATS(t *testing.T) {
	t.Parallel()
	server := StartWithRoom(t)
	response, body := server.Get("", "/feeds")
	if want := "nats --server " + server.Node.Server.URL() + " --user association"; response.StatusCode != http.StatusOK || strings.Count(string(body), want) != 1 {
		t.Errorf("/feeds = %s, want 200 with %q once: %s", response.Status, want, body)
	}
}
