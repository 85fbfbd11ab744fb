package main

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
)

func TestClientPackages_AreThoseThatBrowsersGet(t *testing.T) {
	t.Parallel()

	lock, err := os.ReadFile("../../" + lockFile)
	if err != nil {
		t.Fatal(err)
	}

	components, err := clientPackages(lock)
	if err != nil {
		t.Fatal(err)
	}

	var names []string
	for _, c := range components {
		names = append(names, c.Name)
	}

	want := []string{
		"@cloudflare/blindrsa-ts", "@preact/signals", "@preact/signals-core", stylesPackage, "idb", "orderedmap", "preact",
		"prosemirror-commands", "prosemirror-history", "prosemirror-inputrules", "prosemirror-keymap", "prosemirror-model",
		"prosemirror-state", "prosemirror-transform", "prosemirror-view", "rope-sequence", "sjcl",
		"w3c-keyname",
	}
	if !slices.Equal(names, want) {
		t.Errorf("client packages = %v, want %v", names, want)
	}
	if _, err := clientPackages([]byte(`{"packages":{"node_modules/a":{"version":"1"}}}`)); err == nil {
		t.Error("package without a hash: got no error, want one")
	}
}

func TestClientPackages_ListsNestedPackagesOnceByTheirOwnName(t *testing.T) {
	t.Parallel()

	entry := func(path, version string) string {
		return `"` + path + `":{"version":"` + version + `","integrity":"sha512-` + strings.Repeat("A", 86) + `=="}`
	}
	entries := []string{
		entry("node_modules/b", "2"), entry("node_modules/a/node_modules/b", "1"), entry("node_modules/c/node_modules/b", "1"),
	}
	components, err := clientPackages([]byte(`{"packages":{` + strings.Join(entries, ",") + `}}`))

	var refs []string
	for _, c := range components {
		refs = append(refs, c.Ref)
	}
	if want := []string{"pkg:npm/b@1", "pkg:npm/b@2"}; err != nil || !slices.Equal(refs, want) {
		t.Errorf("package URLs = %v, %v; want %v", refs, err, want)
	}
}

func TestGoModules_NamesWhatReplacesAModule(t *testing.T) {
	t.Parallel()
	components := goModules(&debug.BuildInfo{GoVersion: "go1.2.3", Deps: []*debug.Module{
		{Path: "a.example/a", Version: "v1.0.0"},
		{Path: "a.example/b", Version: "v1.0.0", Replace: &debug.Module{Path: "a.example/c", Version: "v2.0.0"}},
	}})

	var refs []string
	for _, c := range components {
		refs = append(refs, c.PURL)
	}

	want := "pkg:golang/stdlib@1.2.3 pkg:golang/a.example/a@v1.0.0 pkg:golang/a.example/c@v2.0.0"
	if got := strings.Join(refs, " "); got != want {
		t.Errorf("package URLs = %s, want %s", got, want)
	}
}

func TestRun_WritesTheSameBillTwice(t *testing.T) {
	t.Parallel()

	program := filepath.Join(t.TempDir(), "program")
	build := exec.Command("go", "build", "-o", program, "./deploy/sbom")
	build.Dir = "../.."
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build: %v: %s", err, out)
	}

	bill := func() []byte {
		cmd := exec.Command(program, program, "1.0")
		cmd.Dir = "../.."
		out, err := cmd.Output()
		if err != nil {
			t.Fatal(err)
		}
		return out
	}

	first := bill()
	if !bytes.Equal(first, bill()) {
		t.Error("the second bill differs from the first, want the same bytes")
	}

	var got billOfMaterials
	if err := json.Unmarshal(first, &got); err != nil {
		t.Fatal(err)
	}

	last := got.Components[len(got.Components)-1]
	if got.Format != "CycloneDX" || got.Metadata.Component.Version != "1.0" ||
		last.Name != "sqlite" || last.Version == "" {
		t.Errorf("bill = %s, want CycloneDX for version 1.0, ending with a version of sqlite", first)
	}
}

func TestPDFiumLicences_AreForTheEmbeddedVersion(t *testing.T) {
	t.Parallel()

	version, err := pdfiumVersion()
	if err != nil {
		t.Fatal(err)
	}
	licences, err := os.ReadFile("../package/pdfium-licences.txt")
	if err != nil {
		t.Fatal(err)
	}

	got, _, _ := strings.Cut(string(licences), "\n")
	if want := "==== PDFium " + version; got != want {
		t.Errorf("pdfium-licences.txt begins with %q, want %q; check first whether PDFium has new libraries", got, want)
	}
}
