package gateway_test

import (
	"encoding/json"
	"testing"

	"connectrpc.com/connect"

	"tavolo/pkg/apidoc"
)

// A program that was generated from the API description must know every code that a response can have, and which fields
// are always there.
func TestOpenAPI_ListsAllCodesAndRequiredFields(t *testing.T) {
	t.Parallel()

	data, err := apidoc.OpenAPI("1.0.0", nil)
	if err != nil {
		t.Fatal(err)
	}

	type schema struct {
		Required   []string
		Properties map[string]struct{ Enum []string }
	}

	var doc struct {
		Components struct{ Schemas map[string]schema }
	}
	if err := json.Unmarshal(data, &doc); err != nil {
		t.Fatal(err)
	}

	listed := map[string]bool{}
	for _, code := range doc.Components.Schemas["Error"].Properties["code"].Enum {
		listed[code] = true
	}

	for code := connect.CodeCanceled; code <= connect.CodeUnauthenticated; code++ {
		if !listed[code.String()] {
			t.Errorf("the description of errors lacks %s", code)
		}
	}

	required := 0
	for _, s := range doc.Components.Schemas {
		if len(s.Required) > 0 {
			required++
		}
	}

	if required < 100 {
		t.Errorf("only %d of %d schemas say which fields are always there", required, len(doc.Components.Schemas))
	}
}
