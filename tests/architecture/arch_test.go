package architecture

import (
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
)

// pkg is the output of `go list` for a package.
type pkg struct {
	ImportPath string
	Imports    []string
	Deps       []string
	Doc        string
	Name       string
}

var listPackages = sync.OnceValues(func() ([]byte, error) {
	cmd := exec.Command("go", "list", "-json=ImportPath,Imports,Deps,Doc,Name", "tavolo/...")
	cmd.Dir = root
	return cmd.Output()
})

func packages(t *testing.T) []pkg {
	t.Helper()

	out, err := listPackages()
	if err != nil {
		t.Fatal(err)
	}

	var all []pkg
	for d := json.NewDecoder(strings.NewReader(string(out))); ; {
		var p pkg
		if err := d.Decode(&p); err == io.EOF {
			return all
		} else if err != nil {
			t.Fatal(err)
		}
		all = append(all, p)
	}
}

func sharedAnd(more ...string) []string {
	return append([]string{"tavolo/pkg/", "tavolo/proto/"}, more...)
}

// allowedImports lists which packages of this module a package may import. The longest matching path applies.
var allowedImports = []struct {
	prefix string
	only   []string
	reason string
}{
	{"tavolo/proto/", []string{"tavolo/proto/"}, "the contract depends on nothing of ours"},
	{"tavolo/pkg/domain/decider", []string{"tavolo/proto/tavolo/event/"}, "the shape of a decider knows events and nothing else"},
	{"tavolo/pkg/domain/decider/decidertest", []string{"tavolo/pkg/domain/decider", "tavolo/proto/"}, "given, when, then: events and commands"},
	{"tavolo/pkg/domain", []string{"tavolo/pkg/domain", "tavolo/proto/tavolo/event/", "tavolo/proto/tavolo/command/"}, "the rules are pure: they know events and commands, no storage and no transport"},
	{"tavolo/pkg/readmodel/evidence", []string{"tavolo/pkg/readmodel/evidence", "tavolo/pkg/domain", "tavolo/proto/tavolo/event/", "tavolo/proto/tavolo/command/"}, "the figures are as pure as the rules"},
	{"tavolo/pkg/bus/call", []string{"tavolo/pkg/bus/call", "tavolo/proto/"}, "declarations of requests send nothing"},
	{"tavolo/pkg/eventlog/messaging", []string{"tavolo/pkg/domain/decider", "tavolo/pkg/eventlog"}, "it delivers commits undecoded"},
	{"tavolo/pkg/", sharedAnd(), "a package that services share knows no service"},
	{
		"tavolo/pkg/storage/natsfiles", []string{"tavolo/pkg/domain/decider", "tavolo/pkg/storage/atomicfile", "tavolo/pkg/storage/filelock"},
		"files can be read without a server; package natsserver uses this one",
	},
	{"tavolo/cmd/tavolo", sharedAnd("tavolo/cmd/", "tavolo/web/", "tavolo/services/", "tavolo/examples"), "the program is the one place where the services meet"},
	{"tavolo/tests/systemtest", sharedAnd("tavolo/cmd/", "tavolo/web/", "tavolo/services/", "tavolo/examples"), "it starts the whole program for tests"},
	{"tavolo/tests/gatewaytest", sharedAnd("tavolo/services/gateway"), "it starts the gateway alone"},
	{"tavolo/tests/gatewaytest/withpages", sharedAnd("tavolo/tests/gatewaytest", "tavolo/web/", "tavolo/services/gateway"), "it adds the pages"},
	{"tavolo/tests/", nil, "tests only"},
	{
		"tavolo/cmd/tavolo/bench/",
		sharedAnd("tavolo/examples", "tavolo/cmd/tavolo/sampledata", "tavolo/web/pages", "tavolo/services/gateway", "tavolo/services/views"),
		"the program starts what is measured and hands it over",
	},
	{"tavolo/cmd/tavolo/bench/benchhost", sharedAnd("tavolo/cmd/", "tavolo/services/"), "it is the program's side of the benchmarks"},
	{
		"tavolo/web/pages",
		sharedAnd(
			"tavolo/web/", "tavolo/services/gateway/access", "tavolo/services/gateway/edge", "tavolo/services/gateway/files",
			"tavolo/services/gateway/site", "tavolo/services/gateway/reply", "tavolo/services/gateway/rpc",
		),
		"pages show answers of the API and link to files",
	},
	{"tavolo/web/client", []string{"tavolo/services/gateway/reply"}, "the client's files are served without a query"},
	{"tavolo/services/gateway", sharedAnd("tavolo/services/gateway"), "services talk over NATS, never by import"},
	{"tavolo/services/gateway/site/forms", sharedAnd(), "forms are rendered from values, without requests"},
	{"tavolo/services/gateway/internal/calendar", sharedAnd(), "so are calendars"},
	{"tavolo/services/gateway/internal/owndata", sharedAnd(), "so is a person's file"},
	{
		"tavolo/services/gateway/reply", sharedAnd("tavolo/services/gateway/apiinput"),
		"every package of the gateway writes refusals",
	},
	{
		"tavolo/services/gateway/access",
		sharedAnd("tavolo/services/gateway/reply"),
		"access is decided before a request is carried out",
	},
	{
		"tavolo/services/gateway/edge",
		sharedAnd("tavolo/services/gateway/access", "tavolo/services/gateway/reply"),
		"limits depend on the caller, not on the method",
	},
	{
		"tavolo/services/gateway/live",
		sharedAnd(
			"tavolo/services/gateway/access", "tavolo/services/gateway/apiinput",
			"tavolo/services/gateway/reply", "tavolo/services/gateway/rpc",
		),
		"live documents are responses of the API",
	},
	{
		"tavolo/services/gateway/rpc",
		sharedAnd(
			"tavolo/services/gateway/access", "tavolo/services/gateway/edge",
			"tavolo/services/gateway/apiinput", "tavolo/services/gateway/reply", "tavolo/services/gateway/apidoc",
		),
		"the API knows no pages and no files",
	},
	{
		"tavolo/services/gateway/files",
		sharedAnd(
			"tavolo/services/gateway/access", "tavolo/services/gateway/edge",
			"tavolo/services/gateway/live", "tavolo/services/gateway/reply", "tavolo/services/gateway/rpc",
			"tavolo/services/gateway/attachments", "tavolo/services/gateway/site/forms",
			"tavolo/services/gateway/internal/calendar", "tavolo/services/gateway/internal/owndata",
		),
		"files are made from answers of the API",
	},
	{
		"tavolo/services/gateway/site",
		sharedAnd(
			"tavolo/services/gateway/access", "tavolo/services/gateway/edge",
			"tavolo/services/gateway/files", "tavolo/services/gateway/site", "tavolo/services/gateway/reply",
			"tavolo/services/gateway/rpc",
		),
		"the frame of the pages uses the API and the files",
	},
	{"tavolo/services/gateway/apiinput", sharedAnd(), "a request is explained from the contract alone"},
	{"tavolo/services/ledger", sharedAnd("tavolo/services/ledger"), "services talk over NATS, never by import"},
	{"tavolo/services/people", sharedAnd("tavolo/services/people"), "services talk over NATS, never by import"},
	{"tavolo/services/views", sharedAnd("tavolo/services/views"), "services talk over NATS, never by import"},
	{"tavolo/services/feeds", sharedAnd("tavolo/services/feeds"), "services talk over NATS, never by import"},
	{"tavolo/services/ballots", sharedAnd("tavolo/services/ballots"), "services talk over NATS, never by import"},
	{"tavolo/services/clerk", sharedAnd("tavolo/services/clerk"), "services talk over NATS, never by import"},
	{"tavolo/examples/", []string{"tavolo/proto/"}, "a program to copy knows only the contract"},
	{"tavolo/deploy", nil, "tools of developers import nothing of the product"},
}

// libraryUsers lists, for each external library, the packages that may import it. A library can thus be replaced in one
// place.
var libraryUsers = []struct {
	library string
	only    []string
	reason  string
}{
	{"github.com/nats-io/nats-server", []string{"tavolo/pkg/bus/natsserver", "tavolo/cmd/tavolo/backups", "tavolo/tests/systemtest"}, "they run the server, and let it write its files"},
	{"github.com/klauspost/compress", []string{"tavolo/cmd/tavolo/backups", "tavolo/pkg/formats/export"}, "the framing of the server's snapshots, and fast archives"},
	{"github.com/mattn/go-sqlite3", []string{"tavolo/pkg/storage/sqlite", "tavolo/examples/projection"}, "SQLite is opened the one right way"},
	{
		"github.com/ThreeDotsLabs/watermill",
		[]string{"tavolo/pkg/eventlog/messaging", "tavolo/services/clerk", "tavolo/services/feeds", "tavolo/examples/association"},
		"the clerk and the feeds have handlers; the router, the subscriber and the log adapter exist once",
	},
	{
		"github.com/gorilla/websocket",
		[]string{
			"tavolo/services/gateway/live", "tavolo/services/gateway/files",
			"tavolo/tests/gatewaytest", "tavolo/cmd/tavolo/bench", "tavolo/tests/systemtest",
		},
		"only the gateway speaks with browsers; the bench is a crowd of them",
	},
	{"github.com/minio/highwayhash", []string{"tavolo/pkg/storage/natsfiles"}, "the checksum that the server keeps of a stream"},
	{"golang.org/x/mod/sumdb", []string{"tavolo/pkg/eventlog/logproof"}, "trees and signatures that others can check"},
	{"github.com/hashicorp/golang-lru", []string{"tavolo/pkg/storage/lrucache"}, "its types cost compile time in every importer"},
	{"github.com/google/renameio", []string{"tavolo/pkg/storage/atomicfile"}, "one way to write a file atomically"},
	{"tavolo/proto/tavolo/api/v1/apiv1connect", nil, "it takes half a minute to compile; package apipath has the paths"},
	{"rsc.io/qr", []string{"tavolo/services/gateway/rpc"}, "links as pictures"},
	{
		"connectrpc.com/connect",
		[]string{
			"tavolo/services/gateway/reply", "tavolo/services/gateway/rpc", "tavolo/cmd/tavolo/terminal",
			"tavolo/proto/tavolo/api/v1/apiv1connect", "tavolo/cmd/tavolo/apiclient", "tavolo/cmd/tavolo/bench",
		},
		"the gateway serves the API, the command line calls it, and the bench measures Connect alone",
	},
	{
		"github.com/nats-io/nats.go/jetstream",
		[]string{
			"tavolo/pkg/bus", "tavolo/pkg/eventlog", "tavolo/pkg/eventlog/projection", "tavolo/services/ballots", "tavolo/services/clerk",
			"tavolo/cmd/tavolo/bench", "tavolo/pkg/eventlog/messaging", "tavolo/tests/systemtest",
			"tavolo/examples/projection", "tavolo/pkg/eventlog/streamwrite",
		},
		"the log is read and written through eventlog; the bench measures its floor without it",
	},
	{"github.com/arran4/golang-ical", []string{"tavolo/services/gateway/internal/calendar"}, "the one document for calendars"},
	{"github.com/wneessen/go-mail", []string{"tavolo/services/people/internal/notify"}, "letters are sent by who knows the addresses"},
	{"github.com/SherClockHolmes/webpush-go", []string{"tavolo/services/people/internal/notify"}, "so are messages to browsers"},
	{"github.com/prometheus/client_golang", []string{"tavolo/pkg/ops/health"}, "what may be read as a figure is decided in one place"},
	{"github.com/alecthomas/kong", []string{"tavolo/cmd/tavolo"}, "only the program has a command line"},
	{"github.com/xuri/excelize", []string{"tavolo/pkg/formats/minutesdraft", "tavolo/pkg/formats/export"}, "workbooks are written in one place, and read in one"},
	{"github.com/pdfcpu/pdfcpu", []string{"tavolo/services/gateway/attachments"}, "only an attached PDF is rewritten"},
	{"github.com/klippa-app/go-pdfium", []string{"tavolo/pkg/formats/minutesdraft"}, "only a draft needs the text of a PDF"},
	{"github.com/tetratelabs/wazero", []string{"tavolo/pkg/formats/minutesdraft"}, "PDFium is the only WebAssembly module"},
	{"go.yaml.in/yaml", []string{"tavolo/pkg/formats/minutesfile", "tavolo/cmd/tavolo/natsconfig", "tavolo/cmd/tavolo/demo", "tavolo/tests/systemtest"}, "minutes files, the passwords of an outside server, and the year of the demo"},
}

// pureFolders have the rules and the figures, which follow from their arguments alone.
var pureFolders = []string{"pkg/domain", "pkg/readmodel/evidence"}

// impure lists packages that the domain rules must not reach, even indirectly. math/rand is allowed, because
// math/big uses it for primality tests, which no rule calls.
var impure = []string{"net/http", "net", "database/sql", "os/exec", "math/rand/v2", "crypto/rand", "github.com/nats-io/nats.go", "uuid"}

func violations(p pkg) []string {
	var found []string
	best := -1
	for i, m := range allowedImports {
		if strings.HasPrefix(p.ImportPath+"/", m.prefix) || strings.HasPrefix(p.ImportPath, m.prefix) {
			if best < 0 || len(m.prefix) > len(allowedImports[best].prefix) {
				best = i
			}
		}
	}

	if best < 0 {
		return []string{p.ImportPath + " has no row in allowedImports"}
	}

	for _, i := range p.Imports {
		if strings.HasPrefix(i, "tavolo/") && !slices.ContainsFunc(allowedImports[best].only, func(o string) bool {
			return strings.HasPrefix(i, o)
		}) {
			found = append(found, p.ImportPath+" imports "+i+": "+allowedImports[best].reason)
		}
		for _, d := range libraryUsers {
			if strings.HasPrefix(i, d.library) && !slices.Contains(d.only, p.ImportPath) {
				found = append(found, p.ImportPath+" imports "+i+": "+d.reason)
			}
		}
	}

	if slices.ContainsFunc(pureFolders, func(folder string) bool { return strings.HasPrefix(p.ImportPath, "tavolo/"+folder) }) {
		for _, i := range impure {
			if slices.Contains(p.Deps, i) {
				found = append(found, p.ImportPath+" reaches "+i+": the rules have no input or output, no clock, no chance")
			}
		}
	}

	if p.Doc == "" && !strings.HasPrefix(p.ImportPath, "tavolo/proto/") {
		found = append(found, p.ImportPath+" has no package comment")
	}

	switch p.Name {
	case "util", "utils", "common", "models", "types", "helpers", "misc":
		found = append(found, p.ImportPath+": name a package after what it knows")
	}

	return found
}

func TestImportsFollowTable(t *testing.T) {
	for _, p := range packages(t) {
		for _, v := range violations(p) {
			t.Error(v)
		}
	}
}

// The rules are tested in milliseconds, and a test program that links a server or a database takes seconds to build.
func TestDomainTestsImportNeitherNATSNorSQLite(t *testing.T) {
	t.Parallel()

	cmd := exec.Command("go", "list", "-test", "-f", `{{.ImportPath}} {{join .Deps " "}}`, "./pkg/domain/...")
	cmd.Dir = root
	out, err := cmd.Output()
	if err != nil || !strings.Contains(string(out), "tavolo/pkg/domain/role.test ") {
		t.Fatalf("go list named no test program of the domain, and returned the error %v", err)
	}

	library := regexp.MustCompile(`github\.com/(nats-io|mattn/go-sqlite3)\S*`)
	for line := range strings.Lines(string(out)) {
		if name, dependencies, _ := strings.Cut(line, " "); library.MatchString(dependencies) {
			t.Errorf("%s reaches %s", name, library.FindString(dependencies))
		}
	}
}

func TestImportRulesDetectViolations(t *testing.T) {
	for name, p := range map[string]pkg{
		"the domain imports storage": {
			ImportPath: "tavolo/pkg/domain/role", Doc: "x", Imports: []string{"tavolo/pkg/storage/sqlite"},
		},
		"the domain reaches the network": {ImportPath: "tavolo/pkg/domain/role", Doc: "x", Deps: []string{"net/http"}},
		"live documents import pages": {
			ImportPath: "tavolo/services/gateway/live", Doc: "x", Imports: []string{"tavolo/services/gateway/site"},
		},
		"a service imports another":        {ImportPath: "tavolo/services/ledger", Doc: "x", Imports: []string{"tavolo/services/views"}},
		"a shared package knows a service": {ImportPath: "tavolo/pkg/formats/minutesfile", Doc: "x", Imports: []string{"tavolo/services/views"}},
		"SQLite through another door":      {ImportPath: "tavolo/services/views", Doc: "x", Imports: []string{"github.com/mattn/go-sqlite3"}},
		"a package without comment":        {ImportPath: "tavolo/pkg/bus"},
		"a package of everything":          {ImportPath: "tavolo/pkg/util", Name: "util", Doc: "x"},
		"a benchmark starts services": {
			ImportPath: "tavolo/cmd/tavolo/bench", Doc: "x", Imports: []string{"tavolo/services/ledger"},
		},
		"a service imports a part of the program": {
			ImportPath: "tavolo/services/ledger", Doc: "x", Imports: []string{"tavolo/cmd/tavolo/node"},
		},
		"a format imports the program": {
			ImportPath: "tavolo/pkg/formats/signedfigures/regioninbox", Doc: "x", Imports: []string{"tavolo/cmd/tavolo/terminal"},
		},
		"the program imports the helpers of tests": {
			ImportPath: "tavolo/cmd/tavolo/node", Doc: "x", Imports: []string{"tavolo/tests/systemtest"},
		},
		"a package in no row": {ImportPath: "tavolo/elsewhere", Doc: "x"},
	} {
		if len(violations(p)) == 0 {
			t.Errorf("%s: got no violation, want one", name)
		}
	}
}

// clock matches calls that read the clock.
var clock = regexp.MustCompile(`\btime\.(Now|Since|Until|After|Tick|Sleep)\(`)

func TestDomainDoesNotReadClock(t *testing.T) {
	check := func(path string, d os.DirEntry, err error) error {
		if err != nil || d.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := os.ReadFile(path)
		if err == nil && clock.Match(source) {
			t.Errorf("%s reads the clock: time comes in as an argument", path)
		}
		return err
	}

	for _, folder := range pureFolders {
		if err := filepath.WalkDir(filepath.Join(root, folder), check); err != nil {
			t.Fatal(err)
		}
	}
}

// Parsing minutes files is separate from recording them, so that the format can be changed without knowing the
// log.
func TestMinutesFormatDoesNotImportDomain(t *testing.T) {
	files, err := filepath.Glob("../../pkg/formats/minutesfile/*.go")
	if err != nil || len(files) < 20 {
		t.Fatalf("found %d files of pkg/formats/minutesfile and the error %v, want at least 20", len(files), err)
	}

	for _, file := range files {
		name := filepath.Base(file)
		// answer.go holds the API's response about roles, not the file format
		if strings.HasPrefix(name, "record") || strings.HasSuffix(name, "_test.go") || name == "answer.go" {
			continue
		}

		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}

		withoutCalendar := strings.ReplaceAll(string(source), `"tavolo/pkg/domain/italy"`, "")
		for _, of := range []string{"tavolo/pkg/domain/", "tavolo/proto/"} {
			if strings.Contains(withoutCalendar, `"`+of) {
				t.Errorf("%s imports %s: that belongs into a record file", name, of)
			}
		}
	}
}
