package main

import (
	"io"
	"slices"
	"strings"
	"testing"
)

func TestProgramVulnerabilities_NeedAFunctionInTheProgram(t *testing.T) {
	t.Parallel()
	got, err := programVulnerabilities(strings.NewReader(`
		{"osv":{"id":"GO-1","summary":"Panic"}} {"osv":{"id":"GO-2","summary":"Loop"}}
		{"finding":{"osv":"GO-1","fixed_version":"v1.2.4","trace":[{"module":"a.example","version":"v1.2.3"}]}}
		{"finding":{"osv":"GO-1","fixed_version":"v1.2.4","trace":[{"module":"a.example","version":"v1.2.3","function":"F"}]}}
		{"finding":{"osv":"GO-2","trace":[{"module":"b.example","version":"v1.0.0"}]}}`))

	want := []vulnerability{{id: "GO-1", summary: "Panic", module: "a.example", version: "v1.2.3",
		fixedVersion: "v1.2.4"}}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("programVulnerabilities() = %v, %v; want %v", got, err, want)
	}

	if _, err := programVulnerabilities(strings.NewReader(`{"osv":`)); err == nil {
		t.Error("truncated message: got no error, want one")
	}
}

func TestReport_FailsForKnownAdvisories(t *testing.T) {
	t.Parallel()

	for name, tc := range map[string]struct {
		found  vulnerability
		passes bool
	}{
		"a known advisory":          {vulnerability{module: "a.example", failsCheck: true}, false},
		"an advisory since then":    {vulnerability{module: "a.example"}, true},
		"a fault of Go itself":      {vulnerability{module: "stdlib", failsCheck: true}, false},
		"an advisory without a fix": {vulnerability{module: "b.example", failsCheck: true, fixedVersion: ""}, false},
	} {
		var output strings.Builder
		passes := report(&output, []vulnerability{tc.found}, false)
		if passes != tc.passes || !strings.Contains(output.String(), tc.found.module) {
			t.Errorf("%s: report() = %t, %q; want %t and the module's name", name, passes, output.String(), tc.passes)
		}
	}
}

func TestNewAdvisoriesFailOnlyARelease(t *testing.T) {
	t.Parallel()

	for _, forRelease := range []bool{false, true} {
		var output strings.Builder
		goPasses := report(&output, []vulnerability{{module: "a.example"}}, forRelease)
		clientPasses := reportClient(&output, []string{"preact (high)"}, forRelease)
		if goPasses == forRelease || clientPasses == forRelease || !strings.Contains(output.String(), "preact (high)") {
			t.Errorf("for a release: %t; Go passes: %t, the client passes: %t, want both %t and a report:\n%s",
				forRelease, goPasses, clientPasses, !forRelease, &output)
		}
	}

	if !reportClient(io.Discard, nil, true) {
		t.Error("a release without advisories fails, want it to pass")
	}
}

func TestWithoutFixedBy_JudgesTheNamedToolchain(t *testing.T) {
	t.Parallel()

	want := []vulnerability{
		{module: "stdlib", fixedVersion: "v1.26.11"}, {module: "stdlib"}, {module: "a.example", fixedVersion: "v1.2.0"},
	}
	got := dropAlreadyFixed("go1.26.10", append([]vulnerability{{module: "stdlib", fixedVersion: "v1.26.9"}}, want...))
	if !slices.Equal(got, want) {
		t.Errorf("dropAlreadyFixed() = %v, want %v", got, want)
	}
}

func TestClientVulnerabilities_DistinguishNoneFromUnknown(t *testing.T) {
	t.Parallel()

	if found, err := clientVulnerabilities([]byte(`{"vulnerabilities":{}}`)); err != nil || len(found) > 0 {
		t.Errorf("empty audit: got %v, %v; want nothing", found, err)
	}

	found, err := clientVulnerabilities([]byte(`{"vulnerabilities":{"preact":{"severity":"high"}}}`))
	if err != nil || !slices.Equal(found, []string{"preact (high)"}) {
		t.Errorf("audit with a finding: got %v, %v; want preact (high)", found, err)
	}

	refused := []byte(`{"message":"405 Method Not Allowed - POST https://registry.example/x","statusCode":405}`)
	if _, err := clientVulnerabilities(refused); err == nil || strings.Contains(err.Error(), "registry.example") {
		t.Errorf("a registry without advisories: error = %v, want one without its address", err)
	}
	if _, err := clientVulnerabilities(nil); err == nil {
		t.Error("no output: got no error, want one")
	}
}
