package publishing

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	. "tavolo/tests/systemtest"
)

// citedFolder has a data folder of b7d9d42e and the citations that this version made of it, without their server. A
// party committee was relabelled "strategic planning" before them. citations3.json and citations4.json have later ones
// of the same folder, under versions 3 and 4. Never regenerate it.
const citedFolder = "testdata/cited"

func TestReleasedCitationsKeepTheirChecksums(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	Unpack(t, filepath.Join(citedFolder, "data.tar.gz"), dir)
	data := filepath.Join(dir, "data")
	_, base := Serve(t, "--data", data, "--listen", "127.0.0.1:0", ClockAt(afterReleasedFolders))
	operator := OperatorClient(t, data)

	download := func(url string) (body []byte, checksum string) {
		response, body, err := Send(t.Context(), operator, http.MethodGet, url, "")
		if err != nil || response.StatusCode != http.StatusOK {
			t.Fatalf("GET %s = %s, %v; want status 200", url, body, err)
		}
		sum := sha256.Sum256(body)
		return body, hex.EncodeToString(sum[:])
	}

	type citation struct{ Request, File, SHA256 string }
	read := func(name string) (released []citation) {
		if err := json.Unmarshal(ReadFile(t, filepath.Join(citedFolder, name)), &released); err != nil || len(released) == 0 {
			t.Fatalf("read %s: %d, %v", name, len(released), err)
		}
		return released
	}

	for _, old := range append(read("citations3.json"), read("citations4.json")...) {
		if body, got := download(base + old.File); got != old.SHA256 {
			t.Errorf("checksum of %s = %s, want %s:\n%s", old.File, got, old.SHA256, body)
		}

		_, parameters, _ := strings.Cut(old.File, "?")
		version := regexp.MustCompile(`figures=\d`).FindString(parameters)
		if body, _ := download(base + old.Request + "?" + parameters); !strings.Contains(string(body), version) {
			t.Errorf("citing %s again = %s, want an address with %s", old.File, body, version)
		}
	}

	for _, old := range read("citations.json") {
		if body, got := download(base + old.File); got != old.SHA256 {
			t.Errorf("checksum of %s = %s, want %s:\n%s", old.File, got, old.SHA256, body)
		}

		// A citation of the same instant under today's rules has the labels of each decision's day, and keeps them.
		_, parameters, _ := strings.Cut(old.File, "?")
		body, _ := download(base + old.Request + "?" + parameters + "&figures=2")
		var current citation
		if err := json.Unmarshal(body, &current); err != nil {
			t.Fatalf("decode citation: %v", err)
		}
		if _, got := download(current.File); got != current.SHA256 || got == old.SHA256 {
			t.Errorf("checksum of %s = %s, want %s, which differs from the released one", current.File, got, current.SHA256)
		}
	}
}
