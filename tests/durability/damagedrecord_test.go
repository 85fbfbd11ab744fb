package durability

import (
	"bytes"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/bus"
	"tavolo/pkg/eventlog"
	. "tavolo/tests/systemtest"
)

func TestCommandThatMeetsDamageFailsACheck(t *testing.T) {
	t.Parallel()

	server, log := startTwoDepartments(t, node.Options{})
	server.Stop() // the ledger forgets what it has folded
	server.Start()

	block := filepath.Join(server.Options.Dir, "log/jetstream/LOG/streams", eventlog.Stream(faultyDSM), "msgs/1.blk")
	const intoCommit = 200
	offset := bytes.Index(ReadFile(t, block), []byte("log."+faultyDSM+".initiative.")) + intoCommit
	flipInPlace(t, block, offset)
	Until(t, "the server reads the damaged file", func() bool { return !isReadable(t, server) })

	if proposeIn(server, faultyDSM, "dopo") || !proposeIn(server, DSM, "dopo") {
		t.Fatal("want commands to fail in the damaged department, and only there")
	}
	const failing = `code="upkeep/record-damaged"} 1`
	ExpectTexts(t, "metrics", scrape(t, server.URL, server.Options.Dir), failing)
	ExpectCommand(t, 1, "The record of "+faultyDSM+" is damaged", "doctor", "--data", server.Options.Dir, "--server", server.URL)
	ExpectTexts(t, "/readyz", readAsOperator(server, "/readyz"), "200 {", "a department is damaged", "!"+faultyDSM)
	ExpectTexts(t, "log", log.String(), `is damaged" workspace=`+faultyDSM)

	flipInPlace(t, block, offset)
	Until(t, "the check recovers", func() bool {
		return isReadable(t, server) && !strings.Contains(scrape(t, server.URL, server.Options.Dir), failing)
	})
}

// flipInPlace keeps the file, which the NATS server has open.
func flipInPlace(t *testing.T, path string, offset int) {
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()

	if _, err := file.WriteAt([]byte{ReadFile(t, path)[offset] ^ 1}, int64(offset)); err != nil {
		t.Fatal(err)
	}
}

func isReadable(t *testing.T, server *NodeServer) bool {
	conn, err := server.Node.Dial(bus.Ledger)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	records, err := eventlog.New(conn)
	if err != nil {
		t.Fatal(err)
	}

	runtime.GC() // the NATS server holds its copy of the file only weakly
	for _, err := range records.ReadBytes(t.Context(), faultyDSM, 0, 0) {
		if err != nil {
			return false
		}
	}
	return true
}
