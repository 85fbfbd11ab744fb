package public_test

import (
	"encoding/json"
	"strings"
	"testing"

	. "tavolo/tests/gatewaytest"
)

func TestManifest_SignsInOnlyOnIOS(t *testing.T) {
	server := StartVoting(t)
	const (
		iPhone = "Mozilla/5.0 (iPhone; CPU iPhone OS 18_5 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) " +
			"Version/18.5 Mobile/15E148 Safari/604.1"
		android = "Mozilla/5.0 (Linux; Android 15) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Mobile Safari/537.36"
	)

	for name, c := range map[string]struct {
		agent    string
		who      []string
		personal bool
	}{
		"an iPhone":                       {iPhone, Ada, true},
		"an iPhone that is signed out":    {iPhone, Anonymous, false},
		"Android, which keeps the cookie": {android, Ada, false},
	} {
		response := server.Get("/app.webmanifest", append([]string{"User-Agent", c.agent}, c.who...)...).For(name)
		response.WantOK().WantHeader("Cache-Control", "no-store").WantBodyWithout("Ada", "rari")

		var manifest struct {
			Name  string
			Start string `json:"start_url"`
			Icons []struct{ Src string }
		}
		if err := json.Unmarshal([]byte(response.Body), &manifest); err != nil || manifest.Name != "Tavolo" {
			t.Fatalf("%s: got %s (%v), want a manifest with the name Tavolo", name, response.Body, err)
		}

		if signsIn := strings.HasPrefix(manifest.Start, "/enter#icon-"); signsIn != c.personal ||
			!signsIn && manifest.Start != "/" {
			t.Errorf("%s: the icon opens %s, want a link that signs in: %v", name, manifest.Start, c.personal)
		}
		server.Get(manifest.Icons[0].Src, Anonymous...).WantHeader("Content-Type", "image/png")
	}
}
