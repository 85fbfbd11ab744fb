package privacy

import (
	"encoding/json"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/examples"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/storage/natsfiles"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
	. "tavolo/tests/systemtest"
)

// Each token of a program allows the methods whose row names its right, and nothing else. A withdrawn one allows
// nothing.
func TestProgramTokensAllowOneThingOnly(t *testing.T) {
	t.Parallel()

	launch := NewLauncher(t)
	data := filepath.Join(t.TempDir(), "data")
	server := launch.Start(data, "--demo")

	tokens := map[apiv1.TokenRight]*apiv1.CreateTokenResponse{}
	for _, right := range []apiv1.TokenRight{1, 2, 3} {
		group := ""
		if right == apiv1.TokenRight_TOKEN_RIGHT_MINUTES {
			group = `"initiative":"csm-orari",`
		}

		expiry := testclock.Now().AddDate(0, 1, 0).UTC().Format(time.RFC3339)
		body := server.MustPost(apipath.AccountServiceCreateToken,
			`{"workspace":"dsm-esempio",`+group+`"name":"Gestionale","right":"`+right.String()+`","expiresAt":"`+expiry+`"}`)

		created := &struct {
			Token  struct{ ID string }
			Secret string
		}{}
		if err := json.Unmarshal([]byte(body), created); err != nil {
			t.Fatal(err)
		}

		tokens[right] = &apiv1.CreateTokenResponse{Secret: created.Secret, Token: &apiv1.TokenView{Id: created.Token.ID}}
	}

	tried := 0
	for right, token := range tokens {
		for _, m := range APIMethods() {
			_, code, body := server.Request(http.MethodPost, m.Procedure, token.Secret, `{"workspace":"dsm-esempio"}`)
			allowed := m.TokenRight == right
			if refused := code == "token/not-allowed" || strings.Contains(body, "token/not-allowed"); refused == allowed {
				t.Errorf("%v, %s: want allowed = %v, got %s %s", right, m.Procedure, allowed, code, body)
			}
			tried++
		}

		for _, path := range []string{
			"/v1/live", "/v1/workspaces", "/v1/workspaces/dsm-esempio/roles", "/w/dsm-esempio/data", "/status",
			"/v1/workspaces/dsm-esempio/export/history.txt", "/v1/feeds/live", "/v1/feeds/events",
		} {
			if status, _, body := server.Request(http.MethodGet, path, token.Secret, ""); status < 400 {
				t.Errorf("%v reads %s: %d %.200s; want a refusal", right, path, status, body)
			}
		}

		for _, feed := range access.APITokenFeeds {
			status, _, body := server.Request(http.MethodGet, "/v1/feeds/"+feed, token.Secret, "")
			if (status == http.StatusOK) != (right == apiv1.TokenRight_TOKEN_RIGHT_FEEDS) {
				t.Errorf("%v reads the feed %s: %d %.200s; want 200 for the right to feeds only", right, feed, status, body)
			}
		}
	}

	if tried < 3*130 {
		t.Errorf("only %d requests were tried, want every method with each token", tried)
	}

	figures, minutes := tokens[1], tokens[3]
	if status, _, body := server.Request(
		http.MethodPost, apipath.EvidenceServiceGetTable3, figures.Secret, `{"workspace":"dsm-esempio"}`,
	); status != http.StatusOK {
		t.Errorf("figures of the own department = %d, %s; want 200", status, body)
	}

	for _, body := range []string{`{}`, `{"workspace":"another"}`} {
		if status, _, responseBody := server.Request(
			http.MethodPost, apipath.EvidenceServiceGetTable3, figures.Secret, body,
		); status == http.StatusOK {
			t.Errorf("figures of other departments, %s = %s; want a refusal", body, responseBody)
		}
	}

	names, err := examples.Minutes.ReadDir(".")
	if err != nil {
		t.Fatal(err)
	}

	file, err := examples.Minutes.ReadFile(names[0].Name())
	if err != nil {
		t.Fatal(err)
	}

	importMinutes := func(text string) (int, string) {
		body, err := json.Marshal(map[string]any{"name": "a.yaml", "file": []byte(text)})
		if err != nil {
			t.Fatal(err)
		}
		status, _, responseBody := server.Request(
			http.MethodPost, apipath.MinutesServiceImportMinutes, minutes.Secret, string(body),
		)
		return status, responseBody
	}

	later := strings.Replace(string(file), "id: 2026-", "id: n2026-", 1)
	if later == string(file) {
		t.Fatalf("the example has another format: %.600s", file)
	}
	if status, responseBody := importMinutes(later); status != http.StatusOK ||
		!strings.Contains(responseBody, "sequence") {
		t.Errorf("minutes of the group = %d, %s; want a receipt", status, responseBody)
	}
	if status, responseBody := importMinutes(strings.ReplaceAll(later, "csm-orari",
		"csm-altro")); status == http.StatusOK {
		t.Errorf("minutes of another group = %s, want a refusal", responseBody)
	}
	if body := server.ExpectPage("/w/dsm-esempio/tokens?lang=en", "!"+minutes.Secret); strings.Count(body,
		"Last used: ") != 3 {
		t.Errorf("page of tokens:\n%s\nwant the last use of all 3", body)
	}

	for _, token := range tokens {
		server.MustPost(apipath.AccountServiceWithdrawToken,
			`{"workspace":"dsm-esempio","token":"`+token.Token.Id+`"}`)
	}

	if status, responseBody := importMinutes(later); status == http.StatusOK ||
		!strings.Contains(responseBody, "withdrawn") {
		t.Errorf("import with a withdrawn token = %d, %s; want a refusal that says so", status, responseBody)
	}
	if status, _, _ := server.Request(http.MethodGet, "/v1/feeds/atom", tokens[2].Secret, ""); status == http.StatusOK {
		t.Error("a withdrawn token reads the feed")
	}

	server.Stop()
	if !recordedBy(t, data, minutes.Token.Id) {
		t.Error("no entry in the record names the token")
	}
	accounts := ReadFile(t, filepath.Join(data, "keys", "accounts.db"))
	ExpectTexts(t, "accounts.db", string(accounts), "!Gestionale", "!"+minutes.Secret)
}

// recordedBy reports whether the record has an entry whose actor is a token, and no such entry names a person.
func recordedBy(t *testing.T, data, token string) (found bool) {
	t.Helper()
	if _, err := natsfiles.Survey(filepath.Join(data, "log"), func(_ string, _ uint64, commit []byte) {
		c := &eventv1.Commit{}
		if err := proto.Unmarshal(commit, c); err != nil {
			t.Fatal(err)
		}
		if c.Actor.GetToken() != "" {
			found = c.Actor.Token == token && c.Actor.Participant == ""
		}
	}); err != nil {
		t.Fatal(err)
	}

	return found
}
