package durability

import (
	"bytes"
	"errors"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/storage/sqlite"
	"tavolo/pkg/storage/sqlq"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const faultyDSM = "dsm-guasto"

// startTwoDepartments gives DSM and faultyDSM the same public group.
func startTwoDepartments(t *testing.T, options node.Options) (*NodeServer, *LogBuffer) {
	log := &LogBuffer{}
	options.Logger, options.Limits = DebugLogger(log), WithoutRateLimits()
	server := StartServer(t, options)

	minutes := ReadFile(t, "../../examples/1-apertura-del-sabato.yaml")
	for _, workspace := range []string{DSM, faultyDSM} {
		server.ImportMinutes(bytes.ReplaceAll(minutes, []byte(DSM), []byte(workspace)))
		server.Operator().SendAll(&commandv1.SetPublication{Workspace: workspace, Initiative: Orari, Public: true, WithPast: true})
	}
	Until(t, "the feed has both departments", func() bool {
		feed := readAsOperator(server, "/public/feed.json")
		return strings.Contains(feed, DSM) && strings.Contains(feed, faultyDSM)
	})
	return server, log
}

func readAsOperator(server *NodeServer, path string) string {
	return server.Read(server.Operator().Client, "en", http.MethodGet, path, "")
}

func proposeIn(server *NodeServer, workspace, item string) (ok bool) {
	command := &commandv1.ProposeItem{Workspace: workspace, Item: Orari + ":" + item, Title: ClearText("Il cortile")}
	_, ok = Call(server.Operator().Client, server.URL, command, &commandv1.Receipt{})
	return ok
}

// Each table is first read at another moment: by the start, by a query, or by the next commit.
func TestCorruptViewsAreRebuiltByThemselves(t *testing.T) {
	t.Parallel()

	damages := map[string]func(t *testing.T, path string){}
	for _, table := range []string{"projection_position", "aggregate", "record", "decision"} {
		damages[table] = func(t *testing.T, path string) { damageFirstPages(t, path, table, flipPageType) }
	}
	for field, offset := range map[string]int{"write version": 18, "schema format": 47} {
		damages[field] = func(t *testing.T, path string) {
			content := ReadFile(t, path)
			content[offset] ^= 8
			WriteFile(t, path, content)
		}
	}

	// SQLite skips the rows beyond a page's count, and reports no error.
	damages["count of feed entries"] = func(t *testing.T, path string) {
		damageFirstPages(t, path, "entry", func(page []byte) { page[4] &= page[4] - 1 })
	}

	// SQLite finds nothing wrong with a value that only its reader cannot decode.
	for name, statement := range map[string]string{
		"commit of the department": `UPDATE record SET body = substr(body, 1, 9) WHERE seq = 1`,
		"commit of the group": `UPDATE record SET body = substr(body, 1, 9)
			WHERE aggregate IN (SELECT id FROM aggregate WHERE kind = 'initiative')`,
		"roles of a decision": `UPDATE judged SET roles = substr(roles, 1, 9)`,
	} {
		damages[name] = func(t *testing.T, path string) {
			db, err := sqlite.Open(path, sqlite.Options{})
			if err != nil {
				t.Fatal(err)
			}
			err = sqlq.Write(t.Context(), db, func(tx sqlq.Conn) error { return tx.Exec(statement) })
			if err := errors.Join(err, db.Close()); err != nil {
				t.Fatal(err)
			}
		}
	}

	for name, damage := range damages {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			server, log := startTwoDepartments(t, node.Options{})
			server.Stop()
			damage(t, filepath.Join(server.Options.Dir, "views", faultyDSM+".db"))
			server.Start()

			ExpectTexts(t, "departments", readAsOperator(server, "/v1/workspaces"), "200 {", DSM)
			Until(t, "a command is recorded", func() bool { return proposeIn(server, faultyDSM, "dopo") })
			for path, want := range map[string]string{
				"/v1/workspaces/" + faultyDSM + "/roles?caught_up=true": "consultative",
				"/v1/workspaces/" + faultyDSM + "/initiatives/" + Orari: Orari + ":dopo",
				"/public/feed.json": faultyDSM,
			} {
				Until(t, path+" has "+want, func() bool {
					page := readAsOperator(server, path)
					if strings.HasPrefix(page, "500") {
						t.Fatalf("%s = %s, want the content or a refusal", path, page)
					}
					return strings.HasPrefix(page, "200") && strings.Contains(page, want)
				})
			}

			Until(t, "the log names the department", func() bool { return log.Has(faultyDSM + " because=sqlite/damaged") })
			Until(t, "the checks pass", func() bool {
				return strings.Contains(scrape(t, server.URL, server.Options.Dir), "tavolo_views_behind_seconds 0") &&
					!strings.Contains(readAsOperator(server, "/v1/status"), faultyDSM)
			})
			if log.Has(DSM + " because=") {
				t.Error("the intact views were rebuilt too")
			}
		})
	}
}

func flipPageType(page []byte) { page[0] ^= 0x40 }

// damageFirstPages damages the first page of a table, and of each of its indexes.
func damageFirstPages(t *testing.T, path, table string, damage func(page []byte)) {
	db, err := sqlite.Open(path, sqlite.Options{})
	if err != nil {
		t.Fatal(err)
	}

	const query = `SELECT rootpage FROM sqlite_schema WHERE rootpage > 0 AND tbl_name = ?`
	pages, err := sqlq.Read(t.Context(), db).Query(query, table).Column[int]()
	if err := errors.Join(err, db.Checkpoint(t.Context()), db.Close()); err != nil {
		t.Fatal(err)
	}

	const pageSize = 4096
	content := ReadFile(t, path)
	for _, page := range pages {
		damage(content[(page-1)*pageSize:])
	}
	WriteFile(t, path, content)
}

func TestStoppedViewSparesOtherDepartments(t *testing.T) {
	t.Parallel()

	t.Run("embedded NATS", func(t *testing.T) { testStoppedView(t, node.Options{}) })
	t.Run("outside NATS", func(t *testing.T) {
		outside, err := natsserver.Start(natsserver.Options{StoreDir: t.TempDir(), Listen: "127.0.0.1:0", Temporary: true})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(outside.Shutdown)

		secrets, _ := WriteSecrets(t, outside)
		testStoppedView(t, node.Options{NATS: outside.URL(), Secrets: secrets})
	})
}

func testStoppedView(t *testing.T, options node.Options) {
	server, log := startTwoDepartments(t, options)
	appendUnknownEvent(server)
	stoppedAt := time.Now()

	for _, round := range []string{"running", "restarted"} {
		if round == "restarted" {
			server.Stop()
			log.Take()
			server.Start()
		}

		Until(t, "the check fails", func() bool {
			const failing = `tavolo_check_failing{check="views",code="upkeep/view-needs-update"} 1`
			return strings.Contains(scrape(t, server.URL, server.Options.Dir), failing)
		})
		ExpectCommand(t, 1, faultyDSM+" have stopped (eventlog/unknown-event)",
			"doctor", "--data", server.Options.Dir, "--server", server.URL)
		ExpectTexts(t, "log", log.String(), faultyDSM+" code=eventlog/unknown-event")
		ExpectTexts(t, "/readyz", readAsOperator(server, "/readyz"), "200 {", "a department have stopped")
		ExpectTexts(t, "departments", readAsOperator(server, "/v1/workspaces"), "200 {", DSM, "eventlog/unknown-event")

		for _, path := range []string{
			"/public/feed.json", "/public/calendar.ics", "/v1/report.docx", "/v1/workspaces/" + faultyDSM + "/roles",
		} {
			ExpectTexts(t, path, readAsOperator(server, path), "503 ", "projection/stopped")
		}
		const notice = "pages have stopped"
		decisionsOf := func(workspace string) string { return readAsOperator(server, "/w/"+workspace+"/i/"+Orari+"/decisions") }
		Until(t, "the group's page says so", func() bool { return strings.Contains(decisionsOf(faultyDSM), notice) })
		ExpectTexts(t, "the other department's page", decisionsOf(DSM), "200 ", "!"+notice)

		response, _ := server.Get(server.OperatorToken(), "/v1/workspaces/"+faultyDSM+"/initiatives/"+Orari)
		if until, err := time.Parse(time.RFC3339, response.Header.Get("Tavolo-Current-Until")); err != nil || until.After(stoppedAt) {
			t.Errorf("%s: current until %v (%v), want no later than %v", round, until, err, stoppedAt)
		}

		if !proposeIn(server, DSM, round) {
			t.Errorf("%s: the other department cannot record", round)
		}
	}

	other := map[string][]string{"workspace": {DSM}, "initiative": {Orari}, "session": {Orari + ":2026-03-05"}}
	for request, response := range server.ReadEverything(server.Operator().Client, "en", other) {
		if strings.HasPrefix(response, "500") || (strings.HasPrefix(response, "50") && strings.Contains(request, DSM)) {
			t.Errorf("%s = %.200s, want no failure in the other department", request, response)
		}
	}
}

// appendUnknownEvent stores what a later version might.
func appendUnknownEvent(server *NodeServer) {
	event := &eventv1.Event{}
	event.ProtoReflect().SetUnknown(protowire.AppendBytes(protowire.AppendTag(nil, 99999, protowire.BytesType), nil))
	commit, err := proto.Marshal(&eventv1.Commit{
		Id: NewID(), Aggregate: "item", AggregateId: Orari + ":futuro", Version: 1, Schema: 1,
		RecordedAt: timestamppb.Now(), Events: []*eventv1.Event{event},
	})
	if err != nil {
		server.T.Fatal(err)
	}

	ledger, err := server.Node.Dial(bus.Ledger)
	if err == nil {
		_, err = ledger.Request("log."+faultyDSM+".item."+Orari+":futuro", commit, TestTimeout)
	}
	if err != nil {
		server.T.Fatalf("append an unknown event: %v", err)
	}
}
