package publishing

import (
	"os"
	"path/filepath"
	"testing"

	"tavolo/cmd/tavolo/node"
	. "tavolo/tests/systemtest"
)

// The guide's command runs in a module that has nothing of Tavolo's source.
func TestAssociationsGuide_GeneratesTypesForGo(t *testing.T) {
	t.Parallel()

	server := StartServer(t, node.Options{})
	publishGuideMinutes(t, server)

	// The tools need this machine's caches and proxies.
	shell := guideShell{t, t.TempDir(), append(os.Environ(), "TAVOLO="+server.URL, "GOWORK=off")}
	if err := os.WriteFile(filepath.Join(shell.dir, "main.go"), ReadFile(t, "testdata/subscriber/main.go"), 0o600); err != nil {
		t.Fatal(err)
	}
	shell.run(guideBlock{code: "go mod init example.org/follow\n"}, guideBlocks(t, "associations.md", "sh")[1])

	printed := shell.run(guideBlock{code: `go run -buildvcs=false . "$TAVOLO/public/entries.json?after=0"` + "\n"})
	ExpectTexts(t, "what the subscriber printed", printed, "1 ENTRY_KIND_RECORDED decided", "/public/entries.json?after=1&")
}
