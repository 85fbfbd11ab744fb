// Advisories looks for known vulnerabilities in the program's Go modules and standard library, and in the packages of
// the web client. It checks the standard library of the toolchain that go.mod names, because releases are built with
// that toolchain.
//
// A check that cannot run, for example without internet, is reported and does not fail the run. A vulnerable function
// in the program fails the run if its advisory is in baselineDatabase. A newer advisory is only reported, and so is
// every advisory of npm, which has no dated database: an unchanged source must not fail overnight. With -release, every
// advisory fails the run. SECURITY.md says within how many days one must be fixed.
package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"go/version"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

const (
	// baselineDatabase pins a version of Go's vulnerability database. Only advisories in this version fail the check;
	// newer advisories are just reported. Raise the version with each release.
	baselineDatabase   = "golang.org/x/vulndb@v0.0.0-20261105234957-e22db6528018"
	latestDatabase     = "golang.org/x/vulndb@latest"
	govulncheckPackage = "golang.org/x/vuln/cmd/govulncheck@v1.11.0"
)

func main() {
	forRelease := flag.Bool("release", false, "fail on every advisory, also on a new one")
	flag.Parse()

	if !run(os.Stdout, *forRelease) {
		os.Exit(1)
	}
}

func run(w io.Writer, forRelease bool) bool {
	goScanPassed := true
	if advisories, err := scanTavoloBinary(); err != nil {
		fmt.Fprintln(w, "NOT CHECKED: Go modules:", err)
	} else {
		goScanPassed = report(w, advisories, forRelease)
	}

	audit := exec.Command("npm", "audit", "--omit=dev", "--json")
	audit.Dir = "web/client"
	output, _ := audit.Output() // the exit status is nonzero both for a vulnerability and for a registry error

	vulnerablePackages, err := clientVulnerabilities(output)
	if err != nil {
		fmt.Fprintln(w, "NOT CHECKED: packages of the web client:", err)
		return goScanPassed
	}

	return reportClient(w, vulnerablePackages, forRelease) && goScanPassed
}

func reportClient(w io.Writer, vulnerablePackages []string, forRelease bool) bool {
	for _, name := range vulnerablePackages {
		fmt.Fprintln(w, "VULNERABLE: web client:", name)
	}

	fmt.Fprintf(w, "Packages of the web client: %d vulnerable\n", len(vulnerablePackages))
	return !forRelease || len(vulnerablePackages) == 0
}

// vulnerability is an advisory about a function in the program.
type vulnerability struct {
	id, summary     string
	module, version string
	fixedVersion    string // "" if there is no fix yet
	// failsCheck is true if the advisory is old enough to be in baselineDatabase, so it should have been fixed by now.
	failsCheck bool
}

// scanTavoloBinary builds the tavolo binary and scans it with govulncheck. It returns the advisories that affect the
// binary, sorted by id. Advisories that are also in the older, pinned baselineDatabase get failsCheck set.
func scanTavoloBinary() ([]vulnerability, error) {
	latestDir, err := downloadDatabase(latestDatabase)
	if err != nil {
		return nil, err
	}

	baselineDir, err := downloadDatabase(baselineDatabase)
	if err != nil {
		return nil, err
	}

	folder, err := os.MkdirTemp("", "tavolo-advisories-")
	if err != nil {
		return nil, fmt.Errorf("create temporary folder: %w", err)
	}
	defer os.RemoveAll(folder)

	// Build the program here, because a release binary lacks the function names that govulncheck needs.
	program := filepath.Join(folder, "tavolo")
	build := exec.Command("go", "build", "-ldflags=-w", "-o", program, "./cmd/tavolo")
	if out, err := build.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("build the tavolo binary for the vulnerability scan: %w: %s", err, out)
	}

	cmd := exec.Command("go", "run", govulncheckPackage,
		"-db", "file://"+latestDir, "-mode", "binary", "-format", "json", program)
	cmd.Stderr = os.Stderr
	output, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("run govulncheck: %w", err)
	}

	advisories, err := programVulnerabilities(bytes.NewReader(output))
	if err != nil {
		return nil, err
	}
	advisories = dropAlreadyFixed(releaseToolchain(), advisories)
	for i := range advisories {
		_, statErr := os.Stat(filepath.Join(baselineDir, advisories[i].id+".json"))
		advisories[i].failsCheck = statErr == nil
	}

	return advisories, nil
}

func releaseToolchain() string {
	text, _ := os.ReadFile("go.mod") // cannot fail: the program was just built from this file
	for line := range strings.Lines(string(text)) {
		if name, found := strings.CutPrefix(line, "toolchain "); found {
			return strings.TrimSpace(name)
		}
	}
	return ""
}

func dropAlreadyFixed(toolchain string, advisories []vulnerability) []vulnerability {
	return slices.DeleteFunc(advisories, func(v vulnerability) bool {
		fixedIn := "go" + strings.TrimPrefix(v.fixedVersion, "v")
		return v.module == "stdlib" && version.IsValid(fixedIn) && version.Compare(fixedIn, toolchain) <= 0
	})
}

func downloadDatabase(module string) (string, error) {
	output, err := exec.Command("go", "mod", "download", "-json", module).Output()
	var result struct{ Dir, Error string }
	if decodeErr := json.Unmarshal(output, &result); decodeErr != nil || result.Dir == "" {
		return "", fmt.Errorf("download advisories: %w", errors.Join(err, errors.New(result.Error)))
	}
	return filepath.Join(result.Dir, "data", "osv"), nil
}

// programVulnerabilities leaves out an advisory if the program contains none of its vulnerable functions.
func programVulnerabilities(messages io.Reader) ([]vulnerability, error) {
	summariesByID := map[string]string{}
	advisoriesByID := map[string]vulnerability{}
	decoder := json.NewDecoder(messages)
	for {
		var message struct {
			OSV     *struct{ ID, Summary string } // an advisory
			Finding *struct {
				OSV   string // id of the advisory
				Fixed string `json:"fixed_version"`
				Trace []struct{ Module, Version, Function string }
			}
		}
		if err := decoder.Decode(&message); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, fmt.Errorf("decode output of govulncheck: %w", err)
		}

		if message.OSV != nil {
			summariesByID[message.OSV.ID] = message.OSV.Summary
		}
		if finding := message.Finding; finding != nil && len(finding.Trace) > 0 && finding.Trace[0].Function != "" {
			vulnerableFunction := finding.Trace[0]
			advisoriesByID[finding.OSV] = vulnerability{
				id: finding.OSV, module: vulnerableFunction.Module, version: vulnerableFunction.Version,
				fixedVersion: finding.Fixed,
			}
		}
	}

	var advisories []vulnerability
	for _, id := range slices.Sorted(maps.Keys(advisoriesByID)) {
		advisory := advisoriesByID[id]
		advisory.summary = summariesByID[id]
		advisories = append(advisories, advisory)
	}

	return advisories, nil
}

func report(w io.Writer, advisories []vulnerability, forRelease bool) bool {
	passes := true
	for _, v := range advisories {
		label := "NEW"
		if v.failsCheck || forRelease {
			label, passes = "VULNERABLE", false
		}

		fixedVersion := cmp.Or(v.fixedVersion, "no version yet")
		fmt.Fprintf(w, "%s: %s %s, fixed in %s: %s (%s)\n", label, v.module, v.version, fixedVersion, v.summary, v.id)
	}

	fmt.Fprintf(w, "Go modules: %d advisories about functions in the program\n", len(advisories))
	return passes
}

func clientVulnerabilities(output []byte) ([]string, error) {
	var result struct {
		Message         string
		Vulnerabilities map[string]struct{ Severity string }
	}
	if err := json.Unmarshal(output, &result); err != nil {
		return nil, fmt.Errorf("decode output of npm audit: %w", err)
	}

	if result.Vulnerabilities == nil {
		status, _, _ := strings.Cut(result.Message, " - ") // the rest is the address of the registry
		return nil, fmt.Errorf("run npm audit: the npm registry returned no advisory data (%s)", status)
	}

	var packages []string
	for _, name := range slices.Sorted(maps.Keys(result.Vulnerabilities)) {
		packages = append(packages, name+" ("+result.Vulnerabilities[name].Severity+")")
	}

	return packages, nil
}
