package apidoc_test

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/testing/protocmp"
	"google.golang.org/protobuf/types/descriptorpb"

	"tavolo/pkg/bus/call/apipath"
	_ "tavolo/proto/tavolo/ballots/v1" // registers the package for the comparison
	_ "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/apidoc"
)

var aliases = []apidoc.Alias{
	{Method: methodName(apipath.RoleServiceWhy), Path: "/v1/workspaces/{workspace}/decisions/{decision}/why/{who}"},
	{Method: methodName(apipath.MinutesServiceExportMinutes), Path: "/v1/workspaces/{workspace}/sessions/{session}/minutes", File: true},
}

func methodName(procedure string) string { return strings.ReplaceAll(procedure[1:], "/", ".") }

func apiMethods() (methods []protoreflect.MethodDescriptor) {
	protoregistry.GlobalFiles.RangeFilesByPackage("tavolo.api.v1", func(f protoreflect.FileDescriptor) bool {
		for i := range f.Services().Len() {
			for j := range f.Services().Get(i).Methods().Len() {
				methods = append(methods, f.Services().Get(i).Methods().Get(j))
			}
		}
		return true
	})

	return methods
}

func TestFiles_MatchCompiledContract(t *testing.T) {
	t.Parallel()

	files := apidoc.Files()

	comments := protocmp.IgnoreFields((*descriptorpb.FileDescriptorProto)(nil), "source_code_info")
	compared := 0

	protoregistry.GlobalFiles.RangeFiles(func(compiled protoreflect.FileDescriptor) bool {
		if !strings.HasPrefix(compiled.Path(), "tavolo/") {
			return true
		}

		compared++
		embedded, err := files.FindFileByPath(compiled.Path())
		if err != nil {
			t.Errorf("%s: %v; write api.binpb again (see the package comment)", compiled.Path(), err)
			return true
		}

		if d := cmp.Diff(protodesc.ToFileDescriptorProto(compiled), protodesc.ToFileDescriptorProto(embedded), protocmp.Transform(), comments); d != "" {
			t.Errorf("%s differs; write api.binpb again (see the package comment). (-compiled +embedded):\n%s", compiled.Path(), d)
		}

		return true
	})

	files.RangeFiles(func(embedded protoreflect.FileDescriptor) bool {
		if _, err := protoregistry.GlobalFiles.FindFileByPath(embedded.Path()); err != nil {
			t.Errorf("%s is embedded and not compiled in", embedded.Path())
		}
		return true
	})

	if compared < 8 {
		t.Errorf("compared %d files of the contract, want at least 8", compared)
	}
}

func parse(t *testing.T, data []byte, err error) map[string]any {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}

	var doc map[string]any
	if err := json.Unmarshal(data, &doc); err != nil {
		t.Fatal(err)
	}

	return doc
}

func openAPI(t *testing.T) map[string]any {
	data, err := apidoc.OpenAPI("1.2.3", aliases)
	return parse(t, data, err)
}

func asyncAPI(t *testing.T) map[string]any {
	data, err := apidoc.AsyncAPI("1.2.3")
	return parse(t, data, err)
}

// resolve resolves a JSON pointer that begins with #/.
func resolve(doc map[string]any, ref string) any {
	var current any = doc
	for part := range strings.SplitSeq(strings.TrimPrefix(ref, "#/"), "/") {
		o, ok := current.(map[string]any)
		if !ok {
			return nil
		}
		current = o[strings.NewReplacer("~1", "/", "~0", "~").Replace(part)]
	}

	return current
}

func TestDocuments_ReferencesResolve(t *testing.T) {
	t.Parallel()

	for name, doc := range map[string]map[string]any{"OpenAPI": openAPI(t), "AsyncAPI": asyncAPI(t)} {
		refs := 0
		var visit func(v any)

		visit = func(v any) {
			switch v := v.(type) {
			case map[string]any:
				if ref, ok := v["$ref"].(string); ok {
					refs++
					if resolve(doc, ref) == nil {
						t.Errorf("%s refers to %s, which does not exist", name, ref)
					}
				}
				for _, inner := range v {
					visit(inner)
				}
			case []any:
				for _, inner := range v {
					visit(inner)
				}
			}
		}

		visit(doc)
		if refs < 50 {
			t.Errorf("%s has %d references, want at least 50", name, refs)
		}
	}
}

func TestOpenAPI_DescribesEveryMethod(t *testing.T) {
	t.Parallel()

	doc := openAPI(t)
	if doc["openapi"] != "3.1.0" || resolve(doc, "#/info/version") != "1.2.3" {
		t.Errorf("openapi = %v, version = %v; want 3.1.0 and 1.2.3", doc["openapi"], resolve(doc, "#/info/version"))
	}

	ids := map[string]bool{}
	for _, method := range apiMethods() {
		path := "/" + string(method.Parent().FullName()) + "/" + string(method.Name())
		operations, _ := resolve(doc, "#/paths/"+strings.ReplaceAll(path, "/", "~1")).(map[string]any)
		post, _ := operations["post"].(map[string]any)
		if post == nil {
			t.Errorf("the document lacks the path %s", path)
			continue
		}

		if g, _ := post["x-tavolo-grant"].(string); !slices.Contains([]string{"anyone", "read", "take_part", "facilitate", "administer"}, g) {
			t.Errorf("grant of %s = %q, want a known grant", path, g)
		}
		if s, _ := post["summary"].(string); !strings.HasPrefix(s, string(method.Name())) {
			t.Errorf("%s: summary %q is not the method's comment", path, s)
		}

		for _, o := range operations {
			id := o.(map[string]any)["operationId"].(string)
			if ids[id] {
				t.Errorf("operationId %s is used twice", id)
			}
			ids[id] = true
		}

		_, get := operations["get"]
		if isReadOnly := strings.Contains(fmt.Sprint(method.Options()), "NO_SIDE_EFFECTS"); get != isReadOnly {
			t.Errorf("%s has GET = %v, want %v", path, get, isReadOnly)
		}
	}

	if len(ids) < 50 {
		t.Errorf("the document has %d operations, want at least 50", len(ids))
	}
}

func TestOpenAPI_AliasesDeclareParameters(t *testing.T) {
	t.Parallel()

	doc := openAPI(t)
	for _, a := range aliases {
		get, _ := resolve(doc, "#/paths/"+strings.ReplaceAll(a.Path, "/", "~1")+"/get").(map[string]any)
		if get == nil {
			t.Errorf("the document lacks the path %s", a.Path)
			continue
		}

		var inPath []string
		for _, p := range get["parameters"].([]any) {
			if p := p.(map[string]any); p["in"] == "path" && p["required"] == true {
				inPath = append(inPath, p["name"].(string))
			}
		}

		if d := cmp.Diff(a.Fields(), inPath); d != "" {
			t.Errorf("%s: parameters in the path (-want +got):\n%s", a.Path, d)
		}
	}

	file := resolve(doc, "#/paths/"+strings.ReplaceAll(aliases[1].Path, "/", "~1")+"/get/responses/200/content/application~1json/schema/$ref")
	if file != "#/components/schemas/Minutes" {
		t.Errorf("response of the minutes' alias = %v, want the schema Minutes", file)
	}
}

func TestOpenAPI_ExamplesMatchTheirSchemas(t *testing.T) {
	t.Parallel()

	doc := openAPI(t)
	for _, method := range apiMethods() {
		path := "/" + string(method.Parent().FullName()) + "/" + string(method.Name())
		content, _ := resolve(doc, "#/paths/"+strings.ReplaceAll(path, "/", "~1")+"/post/requestBody/content/application~1json").(map[string]any)
		if content["example"] == nil {
			continue
		}
		if err := validate(doc, content["schema"].(map[string]any), content["example"]); err != nil {
			t.Errorf("example of %s violates its schema: %v", method.Name(), err)
		}
	}
}

func TestSchemas_RefuseInvalidMessages(t *testing.T) {
	t.Parallel()

	doc := openAPI(t)
	for _, c := range []struct{ schema, value string }{
		{"tavolo.command.v1.Text", `{"clear": "a", "sealed": {}}`},
		{"tavolo.command.v1.Text", `{"klar": "a"}`},
		{"tavolo.command.v1.Receipt", `{"sequence": 7}`},
		{"tavolo.command.v1.Receipt", `{"sequence": "seven"}`},
		{"tavolo.event.v1.BallotCast", `{"choice": "CHOICE_MAYBE"}`},
		{"tavolo.event.v1.Tally", `{"for": "-1"}`},
		{"tavolo.command.v1.SetAgenda", `{"items": "i1"}`},
	} {
		var v any
		if err := json.Unmarshal([]byte(c.value), &v); err != nil {
			t.Fatal(err)
		}
		if validate(doc, map[string]any{"$ref": "#/components/schemas/" + c.schema}, v) == nil {
			t.Errorf("%s accepts %s", c.schema, c.value)
		}
	}
}

// validate checks a value against the subset of JSON Schema that the documents use.
func validate(doc, schema map[string]any, v any) error {
	if ref, ok := schema["$ref"].(string); ok {
		target, ok := resolve(doc, ref).(map[string]any)
		if !ok {
			return fmt.Errorf("nothing at %s", ref)
		}
		if err := validate(doc, target, v); err != nil {
			return fmt.Errorf("%s: %w", ref, err)
		}
		return nil
	}

	if err := validateType(doc, schema, v); err != nil {
		return err
	}

	countMatches := func(alternatives any) (n int) {
		list, _ := alternatives.([]any)
		for _, s := range list {
			if validate(doc, s.(map[string]any), v) == nil {
				n++
			}
		}
		return n
	}

	required, _ := schema["allOf"].([]any)
	switch not, negated := schema["not"].(map[string]any); {
	case schema["oneOf"] != nil && countMatches(schema["oneOf"]) != 1:
		return fmt.Errorf("%v is not exactly one of %v", v, schema["oneOf"])
	case schema["anyOf"] != nil && countMatches(schema["anyOf"]) == 0:
		return fmt.Errorf("%v is none of %v", v, schema["anyOf"])
	case countMatches(schema["allOf"]) != len(required):
		return fmt.Errorf("%v is not all of %v", v, required)
	case negated && validate(doc, not, v) == nil:
		return fmt.Errorf("%v is %v", v, not)
	}

	return nil
}

func validateType(doc, schema map[string]any, v any) error {
	if codes, ok := schema["enum"].([]any); ok && !slices.Contains(codes, v) {
		return fmt.Errorf("%v is none of %v", v, codes)
	}

	switch v := v.(type) {
	case map[string]any:
		return validateObject(doc, schema, v)
	case []any:
		if schema["type"] != "array" {
			return fmt.Errorf("type is list, want %v", schema["type"])
		}
		for _, e := range v {
			if err := validate(doc, schema["items"].(map[string]any), e); err != nil {
				return err
			}
		}
	case string:
		if schema["type"] != nil && schema["type"] != "string" {
			return fmt.Errorf("type is string, want %v", schema["type"])
		}
		if p, ok := schema["pattern"].(string); ok && !regexp.MustCompile(p).MatchString(v) {
			return fmt.Errorf("%q does not match %s", v, p)
		}
	case float64:
		if schema["type"] != "integer" && schema["type"] != "number" {
			return fmt.Errorf("type is number, want %v", schema["type"])
		}
	case bool:
		if schema["type"] != "boolean" {
			return fmt.Errorf("type is boolean, want %v", schema["type"])
		}
	}

	return nil
}

func validateObject(doc, schema map[string]any, v map[string]any) error {
	if schema["type"] != nil && schema["type"] != "object" {
		return fmt.Errorf("type is object, want %v", schema["type"])
	}

	required, _ := schema["required"].([]any)
	for _, name := range required {
		if _, ok := v[name.(string)]; !ok {
			return fmt.Errorf("%s is missing", name)
		}
	}

	properties, _ := schema["properties"].(map[string]any)
	for name, inner := range v {
		switch s := properties[name].(type) {
		case map[string]any:
			if err := validate(doc, s, inner); err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
		default:
			if schema["additionalProperties"] == false {
				return fmt.Errorf("%s is not known", name)
			}
		}
	}

	return nil
}

func TestAsyncAPI_DescribesAllChannels(t *testing.T) {
	t.Parallel()

	doc := asyncAPI(t)
	if doc["asyncapi"] != "3.0.0" {
		t.Errorf("asyncapi = %v, want 3.0.0", doc["asyncapi"])
	}

	messages := doc["components"].(map[string]any)["messages"].(map[string]any)
	for name, good := range map[string]string{
		"subscribe": `{"subscribe":{"workspace":"dsm","topic":"session:orari:s1","since":"12"}}`,
		"snapshot":  `{"snapshot":{"workspace":"dsm","topic":"session:orari:s1","sequence":"12","data":{"sequence":"12"}}}`,
		"patch":     `{"patch":{"workspace":"dsm","topic":"roles:orari","sequence":"13","data":{}}}`,
		"current":   `{"current":{"workspace":"dsm","topic":"roles:orari","sequence":"13"}}`,
		"standing":  `{"standing":{"workspace":"dsm","currentUntil":"2026-05-04T10:00:00Z","code":"projection/not-stored"}}`,
		"error":     `{"error":{"code":"gateway/topic","sentence":"…"}}`,
		"ping":      `{"ping":{}}`,
		"pong":      `{"pong":{}}`,
	} {
		payload := messages[name].(map[string]any)["payload"].(map[string]any)
		var v any
		if err := json.Unmarshal([]byte(good), &v); err != nil {
			t.Fatal(err)
		}
		if err := validate(doc, payload, v); err != nil {
			t.Errorf("%s refuses %s: %v", name, good, err)
		}
		if err := json.Unmarshal([]byte(strings.Replace(good, "{\"", "{\"x", 1)), &v); err != nil {
			t.Fatal(err)
		}
		if validate(doc, payload, v) == nil {
			t.Errorf("%s accepts another message", name)
		}
	}
}

func TestOpenAPI_EverySchemaHasDescription(t *testing.T) {
	t.Parallel()

	doc := openAPI(t)
	for name, s := range doc["components"].(map[string]any)["schemas"].(map[string]any) {
		s := s.(map[string]any)
		if d, _ := s["description"].(string); d == "" {
			t.Errorf("%s has no description", name)
		}
		properties, _ := s["properties"].(map[string]any)
		for field, p := range properties {
			if d, _ := p.(map[string]any)["description"].(string); d == "" && strings.HasPrefix(name, "tavolo.") {
				t.Errorf("%s.%s has no description", name, field)
			}
		}
	}
}

func TestPages_AreAccessibleAndComplete(t *testing.T) {
	t.Parallel()

	overview, err := apidoc.Page("1.2.3", aliases)
	if err != nil {
		t.Fatal(err)
	}
	pages, err := apidoc.ServicePages(aliases)
	if err != nil {
		t.Fatal(err)
	}

	wantAccessible(t, string(overview))
	if words := len(strings.Fields(string(overview))); words > 2000 || !strings.Contains(string(overview), "1.2.3") {
		t.Errorf("the overview has %d words, want at most 2,000 and the version", words)
	}

	for name, page := range pages {
		wantAccessible(t, string(page))
		if !strings.Contains(string(overview), `href="/docs/`+name+`"`) {
			t.Errorf("the overview has no link to %s", name)
		}
	}

	for _, m := range apiMethods() {
		if !strings.Contains(string(pages[string(m.Parent().Name())]), ">"+string(m.Name())+"</h2>") {
			t.Errorf("%s is not on the page of its service", m.Name())
		}
	}
	if !strings.Contains(string(pages["RoleService"]), aliases[0].Path) {
		t.Errorf("the page of RoleService lacks %s", aliases[0].Path)
	}
}

func wantAccessible(t *testing.T, page string) {
	t.Helper()

	for _, bad := range []string{"<script", " style=", "<style", " onclick", "http://", "https://"} {
		if strings.Contains(page, bad) {
			t.Errorf("the page has %q", bad)
		}
	}

	for _, good := range []string{`<html lang="en">`, "<main", "<nav aria-label", `class="skip"`} {
		if !strings.Contains(page, good) {
			t.Errorf("the page lacks %q", good)
		}
	}

	if tables, captions := strings.Count(page, "<table>"), strings.Count(page, "<caption>"); tables != captions {
		t.Errorf("the page has %d tables and %d captions, want a caption for each", tables, captions)
	}

	ids := map[string]bool{}
	for _, m := range regexp.MustCompile(` id="([^"]+)"`).FindAllStringSubmatch(page, -1) {
		if ids[m[1]] {
			t.Errorf("id %s is used twice", m[1])
		}
		ids[m[1]] = true
	}

	for _, m := range regexp.MustCompile(`(?:href="#|aria-labelledby=")([^"]+)"`).FindAllStringSubmatch(page, -1) {
		if !ids[m[1]] {
			t.Errorf("the page refers to the id %s, which no element has", m[1])
		}
	}

	previousLevel := 0
	for _, m := range regexp.MustCompile(`<h([1-6])`).FindAllStringSubmatch(page, -1) {
		level := int(m[1][0] - '0')
		if level > previousLevel+1 {
			t.Errorf("a heading of level %d follows one of level %d", level, previousLevel)
		}
		previousLevel = level
	}
}
