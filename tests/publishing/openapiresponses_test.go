package publishing

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"mime"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"google.golang.org/protobuf/encoding/protojson"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/pkg/bus/call/apipath"
	. "tavolo/tests/systemtest"
)

// description is the server's OpenAPI document.
type description struct {
	t       *testing.T
	schemas *jsonschema.Compiler
	Paths   map[string]map[string]struct {
		Parameters []documentedParameter
		Responses  map[string]struct {
			Content map[string]struct{ Schema any }
		}
	}
}

func loadDescription(t *testing.T, server *NodeServer) description {
	t.Helper()

	_, data := server.Get("", "/openapi.json")
	d := description{t: t, schemas: jsonschema.NewCompiler()}
	d.schemas.AssertFormat()
	document, err := jsonschema.UnmarshalJSON(bytes.NewReader(data))
	if err == nil {
		err = d.schemas.AddResource("openapi.json", document)
	}
	if err == nil {
		err = json.Unmarshal(data, &d)
	}
	if err != nil {
		t.Fatalf("read /openapi.json: %v", err)
	}
	return d
}

// check compares a response with the description of its status and its media type, and reports whether it is a success.
func (d description) check(path string, response *http.Response, body []byte) (succeeded bool) {
	d.t.Helper()

	method, status := strings.ToLower(response.Request.Method), "default"
	if succeeded = response.StatusCode == http.StatusOK; succeeded {
		status = "200"
	}
	request := fmt.Sprint(method, " ", response.Request.URL.RequestURI(), " (", response.Status, ")")

	mediaType, _, _ := mime.ParseMediaType(response.Header.Get("Content-Type"))
	described := d.Paths[path][method].Responses[status].Content
	content, isDescribed := described[mediaType]
	if !isDescribed {
		d.t.Errorf("%s is %s, want one of %v", request, mediaType, slices.Sorted(maps.Keys(described)))
	}
	if content.Schema == nil {
		return succeeded
	}

	escape := func(key string) string { return url.PathEscape(strings.ReplaceAll(key, "/", "~1")) }
	schema, err := d.schemas.Compile(
		fmt.Sprintf("openapi.json#/paths/%s/%s/responses/%s/content/%s/schema", escape(path), method, status, escape(mediaType)))
	if err != nil {
		d.t.Fatalf("compile the schema of %s: %v", request, err)
	}
	value, err := jsonschema.UnmarshalJSON(bytes.NewReader(body))
	if err == nil {
		err = schema.Validate(value)
	}
	if err != nil {
		d.t.Errorf("%s does not match its description: %.600v", request, err)
	}
	return succeeded
}

// onlyRefused lists the addresses of which this test validates only a refusal, because a success needs more.
var onlyRefused = map[string]string{
	"/v1/export/progress/{id}": "an export that is running",
	"/v1/ballot-box":           "a ballot paper",
	"/v1/workspaces/{workspace}/sessions/{session}/documents": "a file",
	"/v1/workspaces/{workspace}/coding.csv":                   "an evaluator's sample",
}

func TestOpenAPI_DescribesRealResponses(t *testing.T) {
	t.Parallel()

	group := startUsedGroup(t)
	d := loadDescription(t, group.NodeServer)
	subscriber := group.Subscribe(`{}`).Token
	group.AwaitEntries(subscriber, len(group.parameters["decision"]))
	metrics := strings.TrimSpace(string(ReadFile(t, filepath.Join(group.Options.Dir, datadir.MetricsTokenFile))))
	readers := []*http.Client{
		group.facilitator.Client, group.Operator().Client, {Transport: Bearer(subscriber)}, {Transport: Bearer(metrics)},
	}

	for path, operations := range d.Paths {
		if strings.HasPrefix(path, "/tavolo.api.") {
			continue
		}
		for method, operation := range operations {
			succeeded := false
			for _, address := range group.addressesFor(path, operation.Parameters) {
				for _, reader := range readers {
					response, body := fetchUnlessStream(t, reader, strings.ToUpper(method), group.URL+address)
					succeeded = d.check(path, response, body) || succeeded
				}
			}
			if !succeeded && onlyRefused[path] == "" {
				t.Errorf("%s %s never succeeded; give it something to show in startUsedGroup", method, path)
			}
		}
	}

	for _, method := range APIMethods() {
		requests := RequestsFor(method.Descriptor.Input(), group.parameters)
		if !method.ReadOnly() {
			requests = requests[:1] // the empty request, which records nothing
		}
		for _, request := range requests {
			response, body := MustSend(t, group.Operator().Client, http.MethodPost, group.URL+method.Procedure, protojson.Format(request))
			d.check(method.Procedure, response, body)
		}
	}

	const command = apipath.InitiativeServiceSetPublication
	response, receipt := MustSend(t, group.Operator().Client, http.MethodPost, group.URL+command,
		fmt.Sprintf(`{"workspace": %q, "initiative": "casa"}`, group.Room.Workspace))
	if !d.check(command, response, receipt) {
		t.Errorf("SetPublication = %s, want a receipt", receipt)
	}
}

// addressesFor fills a path with the group's ids, and with every value that the description lists for a part of it.
func (g usedGroup) addressesFor(path string, parameters []documentedParameter) []string {
	values := maps.Clone(g.parameters)
	for _, parameter := range parameters {
		for _, value := range parameter.Schema.Enum {
			values[parameter.Name] = append(values[parameter.Name], fmt.Sprint(value))
		}
	}

	switch {
	case path == "/v1/export/{file}":
		path += "?departments={workspace}"
	case strings.HasPrefix(path, "/open-data/"):
		path, values["format"] = path+"{format}", []string{"", "?format=popolo"}
	}
	return PathsFor(path, values)
}

func fetchUnlessStream(t *testing.T, client *http.Client, method, address string) (*http.Response, []byte) {
	t.Helper()
	if !strings.HasSuffix(address, "/v1/feeds/events") {
		return MustSend(t, client, method, address, "")
	}

	response, err := client.Get(address)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()

	var refusal json.RawMessage
	if response.StatusCode != http.StatusOK {
		_ = json.NewDecoder(response.Body).Decode(&refusal) // the schema reports a body that is no JSON
	}
	return response, refusal
}
