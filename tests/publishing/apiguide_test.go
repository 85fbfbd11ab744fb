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
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/internal/transport/call/apipath"
	"tavolo/services/tavolo/node"
	. "tavolo/tests/systemtest"
)

var recordExamples = flag.Bool("record-examples", false, "write the requests of docs/api.md into pkg/apidoc/examples.json")

const examplesFile = "../../pkg/apidoc/examples.json"

type guideRequest struct {
	Path    string          `json:"path"`
	Request json.RawMessage `json:"request"`
}

func TestAPIGuide_RunsAndGivesTheExamples(t *testing.T) {
	t.Parallel()

	server := StartServer(t, node.Options{})
	recorder := &requestRecorder{gateway: server.Node.Gateway.Handler()}
	front := httptest.NewServer(recorder)
	defer front.Close()

	shell := guideShell{t: t, env: []string{"TAVOLO=" + front.URL, "TOKEN=" + server.OperatorToken(), "TMPDIR=" + t.TempDir()}}
	printed := shell.run(append(guideBlocks(t, "api.md", "sh"), guideBlock{code: `echo "$feed_token" "$next"` + "\n"})...)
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
	feedToken, next, _ := strings.Cut(strings.TrimSpace(printed), " ")
	var page []byte
	Until(t, "the feed has the reversal", func() bool {
		_, page = server.Get(feedToken, next[strings.Index(next, "/v1/"):])
		return bytes.Contains(page, []byte("ENTRY_KIND_REVERSED"))
	})
	ExpectTexts(t, "the next page after a restart", string(page), "!centre:m1:d3")

	_, why := server.Get(server.OperatorToken(), "/v1/workspaces/dsm-lago/decisions/centre:m1:d1/why/u1")
	ExpectTexts(t, "the reason by GET, in the default language", string(why), "Il gruppo aveva deciso")
}

// requestRecorder keeps the operator's calls that the gateway accepts. Those with a cookie would not work on another server.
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
		line, err := json.Marshal(request)
		if err != nil {
			t.Fatal(err)
		}
		lines = append(lines, string(line))
	}
	file := regexp.MustCompile(`,"atLeastSequence":"\d+"`).ReplaceAllString("[\n"+strings.Join(lines, ",\n")+"\n]\n", "")

	var group struct {
		Participants []struct{ Ref, Participant string }
	}
	server.CallJSON(apipath.InitiativeServiceGetInitiative, `{"workspace":"dsm-lago","initiative":"centre"}`, &group)
	for _, person := range group.Participants {
		ref := fmt.Sprintf(`"ref":{"clear":%q}`, person.Ref)
		file = strings.Replace(file, ref, fmt.Sprintf(`%s,"drawnParticipant":%q`, ref, person.Participant), 1)
	}
	return []byte(file)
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
