package publishing

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/testkit/testclock"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

var recordExamples = flag.Bool("record-examples", false, "write the requests of docs/api.md into services/gateway/apidoc/examples.json")

const examplesFile = "../../services/gateway/apidoc/examples.json"

type guideRequest struct {
	Path    string          `json:"path"`
	Request json.RawMessage `json:"request"`
}

// apiGuide returns the blocks of docs/api.md as a reader without a token runs them: the trial server's come first. Its
// date is that of the server's clock.
func apiGuide(t *testing.T) []guideBlock {
	t.Helper()

	blocks := guideBlocks(t, "api.md", "sh")
	setUp := blockWith(t, blocks, "operator-token")
	date := guideBlock{code: "date() { echo " + testclock.Now().UTC().Truncate(24*time.Hour).Format(time.RFC3339) + "; }\n"}
	return slices.Concat([]guideBlock{date, blocks[setUp]}, blocks[:setUp], blocks[setUp+1:])
}

func blockWith(t *testing.T, blocks []guideBlock, code string) int {
	t.Helper()
	i := slices.IndexFunc(blocks, func(block guideBlock) bool { return strings.Contains(block.code, code) })
	if i < 0 {
		t.Fatalf("the guide has no block with %q", code)
	}
	return i
}

func TestAPIGuide_RunsAndGivesTheExamples(t *testing.T) {
	t.Parallel()

	server := StartServer(t, node.Options{})
	recorder := &requestRecorder{gateway: server.Node.Gateway.Handler()}
	front := httptest.NewServer(recorder)
	defer front.Close()

	shell := shellBeside(t, server)
	shell.env = []string{"TAVOLO=" + front.URL, "TAVOLO_SERVER=" + server.URL, "TMPDIR=" + t.TempDir()}
	printed := shell.run(append(apiGuide(t), guideBlock{code: `echo "$TOKEN" "$next"` + "\n"})...)
	ExpectTexts(t, "the table", string(ReadFile(t, filepath.Join(shell.dir, "decisions.csv"))), "centre,m2,d3,area,rehabilitation")

	recorded := recorder.examples(t, server)
	if *recordExamples {
		if err := os.WriteFile(examplesFile, recorded, 0o644); err != nil {
			t.Fatal(err)
		}
	}

	pseudonyms := regexp.MustCompile(`"[0-9a-f-]{36}"`)
	masked := func(examples []byte) string { return pseudonyms.ReplaceAllString(string(examples), "…") }
	if diff := cmp.Diff(masked(ReadFile(t, examplesFile)), masked(recorded)); diff != "" {
		t.Errorf("examples of /docs (-stored +run); renew them with -record-examples:\n%s", diff)
	}

	server.Stop()
	server.Start()
	token, next, _ := strings.Cut(strings.TrimSpace(printed), " ")
	program := &Browser{Server: server.Browser().Server, Client: &http.Client{Transport: Bearer(token)}}
	program.SendAll(&commandv1.RecordFollowUp{
		Workspace: "dsm-lago", Decision: "centre:m2:d1", Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_REVERSED,
		OtherBody: ClearText("The management"), Reason: ClearText("No staff can come."),
	})

	var page []byte
	Until(t, "the feed has the reversal", func() bool {
		_, page = server.Get("", next[strings.Index(next, "/public/"):])
		return bytes.Contains(page, []byte("ENTRY_KIND_REVERSED"))
	})
	ExpectTexts(t, "the next page after a restart", string(page), "!centre:m2:d3")

	_, why := server.Get(token, "/v1/workspaces/dsm-lago/decisions/centre:m2:d1/why/u1")
	ExpectTexts(t, "the reason by GET, in the default language", string(why), "Il gruppo aveva deciso")
}

// requestRecorder keeps the calls with a token that the gateway accepts. Those with a cookie would not work on another server.
type requestRecorder struct {
	gateway  http.Handler
	mu       sync.Mutex
	accepted []guideRequest
}

func (rec *requestRecorder) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodPost || r.Header.Get("Authorization") == "" {
		rec.gateway.ServeHTTP(w, r)
		return
	}

	rec.mu.Lock()
	defer rec.mu.Unlock()

	var body bytes.Buffer
	copied := r.Clone(r.Context())
	copied.Body = io.NopCloser(io.TeeReader(r.Body, &body))
	rec.gateway.ServeHTTP(w, copied)

	if w.Header().Get("Tavolo-Code") == "" {
		rec.accepted = append(rec.accepted, guideRequest{r.URL.Path, body.Bytes()})
	}
}

// examples returns the calls in a form that works on another server: with this run's pseudonyms, and without its sequences.
func (rec *requestRecorder) examples(t *testing.T, server *NodeServer) []byte {
	rec.mu.Lock()
	defer rec.mu.Unlock()

	var lines []string
	for _, request := range rec.accepted {
		requests := []guideRequest{request}
		switch request.Path {
		case apipath.MinutesServiceImportMinutes: // a file cannot choose pseudonyms, so everyone is enrolled before it
			requests = []guideRequest{enrolEveryone(t, server), request}
		case apipath.InitiativeServiceEnrolParticipants:
			continue
		}

		for _, request := range requests {
			line, err := json.Marshal(request)
			if err != nil {
				t.Fatal(err)
			}
			lines = append(lines, string(line))
		}
	}
	return regexp.MustCompile(`,"atLeastSequence":"\d+"`).ReplaceAll([]byte("[\n"+strings.Join(lines, ",\n")+"\n]\n"), nil)
}

func enrolEveryone(t *testing.T, server *NodeServer) guideRequest {
	t.Helper()

	var group struct {
		Participants []struct{ Ref, Name, Constituency, Participant string }
	}
	server.CallJSON(apipath.InitiativeServiceGetInitiative, `{"workspace":"dsm-lago","initiative":"centre"}`, &group)

	var enrolments []string
	for _, person := range group.Participants {
		if person.Name != "Dora" { // she has signed in by herself
			enrolments = append(enrolments, fmt.Sprintf(`{"ref":{"clear":%q},"drawnParticipant":%q,"name":{"clear":%q},"constituency":%q}`,
				person.Ref, person.Participant, person.Name, person.Constituency))
		}
	}
	request := `{"workspace":"dsm-lago","initiative":"centre","enrolments":[` + strings.Join(enrolments, ",") + `]}`
	return guideRequest{apipath.InitiativeServiceEnrolParticipants, []byte(request)}
}

func TestDocsExamples_WorkAsTheyStand(t *testing.T) {
	t.Parallel()

	var examples []guideRequest
	if err := json.Unmarshal(ReadFile(t, examplesFile), &examples); err != nil || len(examples) < 20 {
		t.Fatalf("read %d examples: %v; want at least 20", len(examples), err)
	}

	server := StartServer(t, node.Options{})
	for _, example := range examples {
		var response struct{ Sequence string }
		server.CallJSON(example.Path, string(example.Request), &response)
		if response.Sequence != "" { // a reader is slower than the views
			server.Get(server.OperatorToken(), "/v1/workspaces/dsm-lago/roles?atLeastSequence="+response.Sequence)
		}
	}
}
