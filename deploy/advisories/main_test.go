package main

import (
	"slices"
	"strings"
	"testing"
)

func TestProgramVulnerabilities_NeedAFunctionInTheProgram(t *testing.T) {
	t.Parallel()
	all, err := programVulnerabilities(strings.NewReader(`
		{"osv":{"id":"GO-1","summary":"Panic"}} {"osv":{"id":"GO-2","summary":"Loop"}}
		{"finding":{"osv":"GO-1","fixed_version":"v1.2.4","trace":[{"module":"a.example","version":"v1.2.3"}]}}
		{"finding":{"osv":"GO-1","fixed_version":"v1.2.4","trace":[{"module":"a.example","version":"v1.2.3","function":"F"}]}}
		{"finding":{"osv":"GO-2","trace":[{"module":"b.example","version":"v1.0.0"}]}}`))

	want := []vulnerability{{id: "GO-1", summary: "Panic", module: "a.example", version: "v1.2.3", fixed: "v1.2.4"}}
	if err != nil || !slices.Equal(all, want) {
		t.Errorf("%v %v, want %v", all, err, want)
	}

	if _, err := programVulnerabilities(strings.NewReader(`{"osv":`)); err == nil {
		t.Error("half a message was accepted")
	}
}

func TestReport_FailsForKnownAdvisoriesOfModules(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		found vulnerability
		fine  bool
	}{
		"a known advisory":             {vulnerability{module: "a.example", known: true}, false},
		"an advisory since then":       {vulnerability{module: "a.example"}, true},
		"a fault of Go itself":         {vulnerability{module: "stdlib", known: true}, true},
		"a fault that none has mended": {vulnerability{module: "b.example", known: true, fixed: ""}, false},
	} {
		var says strings.Builder
		if fine := report(&says, []vulnerability{c.found}); fine != c.fine || !strings.Contains(says.String(), c.found.module) {
			t.Errorf("%s: %v %s", name, fine, says.String())
		}
	}
}

func TestClientVulnerabilities_DistinguishNoneFromUnknown(t *testing.T) {
	t.Parallel()

	if found, err := clientVulnerabilities([]byte(`{"vulnerabilities":{}}`)); err != nil || len(found) > 0 {
		t.Errorf("none: %v %v", found, err)
	}

	found, err := clientVulnerabilities([]byte(`{"vulnerabilities":{"preact":{"severity":"high"}}}`))
	if err != nil || !slices.Equal(found, []string{"preact (high)"}) {
		t.Errorf("one: %v %v", found, err)
	}

	refused := []byte(`{"message":"405 Method Not Allowed - POST https://registry.example/x","statusCode":405}`)
	if _, err := clientVulnerabilities(refused); err == nil || strings.Contains(err.Error(), "registry.example") {
		t.Errorf("a registry without advisories: %v", err)
	}
	if _, err := clientVulnerabilities(nil); err == nil {
		t.Error("no output counts as no vulnerability")
	}
}
