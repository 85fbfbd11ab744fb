package publishing

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/testkit/testclock"
	"tavolo/services/gateway/reply"
	. "tavolo/tests/systemtest"
)

type documentedParameter struct {
	Name, In string
	Example  any
	Schema   documentedSchema
}

type documentedSchema struct {
	Type    any
	Ref     string `json:"$ref"`
	Pattern string
	AnyOf   []any
	Enum    []any
	Items   *documentedSchema
}

func (s documentedSchema) sample(named map[string]documentedSchema) string {
	switch {
	case s.Items != nil:
		return s.Items.sample(named)
	case s.Ref != "":
		return named[strings.TrimPrefix(s.Ref, "#/components/schemas/")].sample(named)
	case s.Enum != nil:
		return fmt.Sprint(s.Enum[0])
	case s.Type == "boolean":
		return "true"
	case s.Type == "string" && s.AnyOf != nil:
		return "2026-06-30"
	}
	return "1"
}

func spellings(name string) []string {
	upperNext := func(match string) string { return strings.ToUpper(match[1:]) }
	return []string{
		regexp.MustCompile(`_[a-z]`).ReplaceAllStringFunc(name, upperNext),
		strings.ToLower(regexp.MustCompile(`[A-Z]`).ReplaceAllString(name, "_$0")),
	}
}

// fileAddress matches the addresses that are no method of the contract, and so have one spelling of each parameter.
var fileAddress = regexp.MustCompile(`/export/|/report\.`)

func TestOpenAPI_AddressesAcceptTheirParameters(t *testing.T) {
	t.Parallel()

	server := StartServer(t, node.Options{Limits: WithoutRateLimits()})
	RecordExamples(t, server.Node)
	server.CallJSON(apipath.InitiativeServiceSetPublication,
		`{"workspace":"dsm-esempio","initiative":"csm-orari","public":true,"withPast":true}`, &struct{}{})
	subscriber := server.Subscribe(`{}`).Token
	server.AwaitEntries(subscriber, 1)
	recorded := testclock.Now().UTC().Add(time.Second).Format(time.RFC3339)

	var document struct {
		Paths map[string]struct {
			Get *struct{ Parameters []documentedParameter }
		}
		Components struct{ Schemas map[string]documentedSchema }
	}
	if _, data := server.Get("", "/openapi.json"); json.Unmarshal(data, &document) != nil {
		t.Fatal("/openapi.json is unreadable")
	}

	fillPath := strings.NewReplacer("{workspace}", DSM, "{initiative}", Orari, "{session}", "csm-orari:2026-03-05",
		"{decision}", "csm-orari:2026-03-05:apertura", "{who}", "users:strict", "{file}", "roles.csv")
	sent := 0
	for path, operations := range document.Paths {
		if operations.Get == nil || strings.HasPrefix(path, "/tavolo.api.") {
			continue
		}

		token := server.OperatorToken()
		if strings.HasPrefix(path, "/v1/feeds/") {
			token = subscriber
		}

		for _, parameter := range operations.Get.Parameters {
			if parameter.In != "query" {
				continue
			}
			value := parameter.Schema.sample(document.Components.Schemas)
			if parameter.Example != nil {
				value = fmt.Sprint(parameter.Example)
			}

			if parameter.Name == "knownAt" { // nothing was known before this test began
				value = recorded
			}

			names := slices.Compact(spellings(parameter.Name))
			if fileAddress.MatchString(path) {
				names = []string{parameter.Name}
			}

			for _, name := range names {
				query := url.Values{name: {value}}
				if path == "/v1/export/{file}" && name != "place" {
					query.Set("departments", DSM)
				}

				address := fillPath.Replace(path) + "?" + query.Encode()
				response := headersOf(t, server.URL+address, token)
				code := response.Header.Get(reply.HeaderCode)
				isAboutTheValue := parameter.Example == nil && response.StatusCode < 500 && !strings.HasSuffix(code, "-parameter")
				if response.StatusCode != http.StatusOK && !isAboutTheValue {
					t.Errorf("GET %s = %d %s, want the parameter to be accepted", address, response.StatusCode, code)
				}
				sent++
			}
		}
	}

	if sent < 100 {
		t.Errorf("sent %d parameters, want at least 100", sent)
	}
}

// headersOf does not read the body, because a stream has no end.
func headersOf(t *testing.T, address, token string) *http.Response {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, address, nil)
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Authorization", "Bearer "+token)

	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()
	return response
}
