package gateway_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	. "tavolo/services/gateway/internal/gatewaytest"
)

func TestManifest_SignsInOnlyOnIOS(t *testing.T) {
	h := StartVoting(t)
	const iPhone = "Mozilla/5.0 (iPhone; CPU iPhone OS 18_5 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/18.5 Mobile/15E148 Safari/604.1"
	const android = "Mozilla/5.0 (Linux; Android 15) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Mobile Safari/537.36"
	for name, c := range map[string]struct {
		agent    string
		who      []string
		personal bool
	}{
		"an iPhone":                       {iPhone, Ada, true},
		"an iPhone on which nobody is":    {iPhone, Anonymous, false},
		"Android, which keeps the cookie": {android, Ada, false},
	} {
		r := h.Get("/app.webmanifest", append([]string{"User-Agent", c.agent}, c.who...)...)
		var m struct {
			Name  string
			Start string `json:"start_url"`
			Icons []struct{ Src string }
		}
		if err := json.Unmarshal([]byte(r.Body), &m); err != nil || r.Status != http.StatusOK ||
			r.Header.Get("Cache-Control") != "no-store" {
			t.Fatalf("%s: %d %v %v", name, r.Status, err, r.Header)
		}
		if m.Name != "Tavolo" || strings.Contains(r.Body, "Ada") || strings.Contains(r.Body, "rari") {
			t.Errorf("%s: %s", name, r.Body)
		}

		if got := strings.HasPrefix(m.Start, "/enter#icon-"); got != c.personal || !got && m.Start != "/" {
			t.Errorf("%s opens %s", name, m.Start)
		}
		if icon := h.Get(m.Icons[0].Src, Anonymous...); icon.Header.Get("Content-Type") != "image/png" {
			t.Errorf("there is no icon: %d", icon.Status)
		}
	}
}
