// Advisories looks for known vulnerabilities in the Go modules of the program and the packages of the web client.
//
// What cannot be checked, for example without internet, is reported and does not fail the run. A vulnerable Go function
// in the program fails it if the advisory is in the version knownAt of the database. A newer one is only reported, so
// that an unchanged source does not fail overnight; SECURITY.md says within how many days it must be mended.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

const (
	// knownAt is the version of the advisories that the program must be free of. Raise it with each release.
	knownAt = "golang.org/x/vulndb@v0.0.0-20261105234957-e22db6528018"
	latest  = "golang.org/x/vulndb@latest"
	scanner = "golang.org/x/vuln/cmd/govulncheck@v1.11.0"
)

func main() {
	if !run(os.Stdout) {
		os.Exit(1)
	}
}

// run writes what it found and reports whether the program and the client are free of known vulnerabilities.
func run(to io.Writer) bool {
	fine := true
	if all, err := scanProgram(); err != nil {
		fmt.Fprintln(to, "NOT CHECKED: Go modules:", err)
	} else {
		fine = report(to, all)
	}

	cmd := exec.Command("npm", "audit", "--omit=dev", "--json")
	cmd.Dir = "services/gateway/web"
	output, _ := cmd.Output() // the exit status does not tell a vulnerability from a registry without advisories

	found, err := clientVulnerabilities(output)
	if err != nil {
		fmt.Fprintln(to, "NOT CHECKED: packages of the web client:", err)
		return fine
	}

	for _, name := range found {
		fmt.Fprintln(to, "VULNERABLE: web client:", name)
	}

	fmt.Fprintf(to, "Packages of the web client: %d vulnerable\n", len(found))
	return fine && len(found) == 0
}

// vulnerability is an advisory about a function in the program.
type vulnerability struct {
	id, summary, module, version, fixed string
	known                               bool // published at knownAt
}

// scanProgram returns the advisories about functions in the program, in the order of their ids.
func scanProgram() ([]vulnerability, error) {
	newest, err := download(latest)
	if err != nil {
		return nil, err
	}

	known, err := download(knownAt)
	if err != nil {
		return nil, err
	}

	folder, err := os.MkdirTemp("", "tavolo-advisories-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(folder)

	program := filepath.Join(folder, "tavolo") // the released one has no names of functions
	if out, err := exec.Command("go", "build", "-ldflags=-w", "-o", program, "./services/tavolo").CombinedOutput(); err != nil {
		return nil, fmt.Errorf("%w: %s", err, out)
	}

	cmd := exec.Command("go", "run", scanner, "-db", "file://"+newest, "-mode", "binary", "-format", "json", program)
	cmd.Stderr = os.Stderr
	output, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("govulncheck: %w", err)
	}

	all, err := programVulnerabilities(strings.NewReader(string(output)))
	for i := range all {
		_, missing := os.Stat(filepath.Join(known, all[i].id+".json"))
		all[i].known = missing == nil
	}

	return all, err
}

// download returns the folder with the advisories of a version.
func download(module string) (string, error) {
	output, err := exec.Command("go", "mod", "download", "-json", module).Output()
	var got struct{ Dir, Error string }
	if decoding := json.Unmarshal(output, &got); decoding != nil || got.Dir == "" {
		return "", fmt.Errorf("the advisories cannot be downloaded: %w", errors.Join(err, errors.New(got.Error)))
	}
	return filepath.Join(got.Dir, "data", "osv"), nil
}

// programVulnerabilities reads the JSON messages of govulncheck. It leaves out advisories about modules whose
// vulnerable functions are not in the program.
func programVulnerabilities(messages io.Reader) ([]vulnerability, error) {
	summaries, found := map[string]string{}, map[string]vulnerability{}
	for in := json.NewDecoder(messages); ; {
		var m struct {
			OSV     *struct{ ID, Summary string }
			Finding *struct {
				OSV   string
				Fixed string `json:"fixed_version"`
				Trace []struct{ Module, Version, Function string }
			}
		}
		if err := in.Decode(&m); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, fmt.Errorf("govulncheck: %w", err)
		}

		if m.OSV != nil {
			summaries[m.OSV.ID] = m.OSV.Summary
		}
		if f := m.Finding; f != nil && len(f.Trace) > 0 && f.Trace[0].Function != "" {
			found[f.OSV] = vulnerability{id: f.OSV, module: f.Trace[0].Module, version: f.Trace[0].Version, fixed: f.Fixed}
		}
	}

	all := slices.SortedFunc(maps.Values(found), func(a, b vulnerability) int { return strings.Compare(a.id, b.id) })
	for i := range all {
		all[i].summary = summaries[all[i].id]
	}

	return all, nil
}

// report writes the advisories and reports whether the source is fine. A fault of Go's standard library is mended by
// building with a newer Go, not by changing the source.
func report(to io.Writer, all []vulnerability) bool {
	fine := true
	for _, v := range all {
		says := "VULNERABLE"
		switch {
		case v.module == "stdlib":
			says = "BUILD WITH A NEWER GO"
		case !v.known:
			says = "NEW"
		default:
			fine = false
		}

		fixed := v.fixed
		if fixed == "" {
			fixed = "no version yet"
		}

		fmt.Fprintf(to, "%s: %s %s, mended in %s: %s (%s)\n", says, v.module, v.version, fixed, v.summary, v.id)
	}

	fmt.Fprintf(to, "Go modules: %d advisories about functions in the program\n", len(all))
	return fine
}

// clientVulnerabilities returns the vulnerable packages in the output of npm audit.
func clientVulnerabilities(output []byte) ([]string, error) {
	var got struct {
		Message         string
		Vulnerabilities map[string]struct{ Severity string }
	}
	if err := json.Unmarshal(output, &got); err != nil {
		return nil, fmt.Errorf("npm audit: %w", err)
	}

	if got.Vulnerabilities == nil {
		status, _, _ := strings.Cut(got.Message, " - ") // the rest is the address of the registry
		return nil, fmt.Errorf("the registry has no advisories (%s)", status)
	}

	var found []string
	for _, name := range slices.Sorted(maps.Keys(got.Vulnerabilities)) {
		found = append(found, name+" ("+got.Vulnerabilities[name].Severity+")")
	}

	return found, nil
}
