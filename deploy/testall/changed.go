package main

import (
	"fmt"
	"os/exec"
	"path"
	"slices"
	"strings"
)

// testsWholeSystem reports whether a package's tests start the whole program, and so take minutes.
func testsWholeSystem(path string) bool {
	return strings.HasPrefix(path, "tests/") && path != "tests/architecture"
}

// testsOverHTTP ends the path of a package that has only tests, which are about the package above it.
const testsOverHTTP = "/overhttp"

// goPackage has paths that are relative to the module.
type goPackage struct {
	path         string
	dependencies []string
}

// quickRun is what `task changed` does about a change, and what it leaves out.
type quickRun struct {
	suites []testSuite
	left   []string
}

func runChanged() error {
	files, err := changedFiles()
	if err != nil {
		return err
	}
	packages, err := listPackages()
	if err != nil {
		return err
	}

	plan := planQuickRun(files, packages)
	err = run([][]testSuite{plan.suites})
	fmt.Printf("\nLeft for `.ci/run`:\n  %s\n", strings.Join(plan.left, "\n  "))
	return err
}

func changedFiles() ([]string, error) {
	files, err := outputLines("sh", "-c", "git diff --name-only HEAD && git ls-files --others --exclude-standard")
	if err != nil || len(files) > 0 {
		return files, err
	}
	return outputLines("git", "show", "--name-only", "--format=", "HEAD")
}

func listPackages() (packages []goPackage, err error) {
	lines, err := outputLines("go", "list", "-f", `{{.ImportPath}} {{join .Deps " "}}`, "./...")
	for _, line := range lines {
		paths := strings.Fields(strings.ReplaceAll(" "+line, " tavolo/", " "))
		packages = append(packages, goPackage{path: paths[0], dependencies: paths[1:]})
	}
	return packages, err
}

func outputLines(program string, args ...string) ([]string, error) {
	output, err := exec.Command(program, args...).Output()
	if err != nil {
		return nil, fmt.Errorf("run %s %s: %w", program, strings.Join(args, " "), err)
	}
	return strings.FieldsFunc(string(output), func(r rune) bool { return r == '\n' }), nil
}

func planQuickRun(files []string, packages []goPackage) (plan quickRun) {
	changed := changedPackages(files, packages)
	var quick, dependents []string
	for _, p := range packages {
		tested := strings.TrimSuffix(p.path, testsOverHTTP)
		isChanged := slices.Contains(changed, p.path) || slices.Contains(changed, tested)
		if isChanged && !testsWholeSystem(p.path) {
			quick = append(quick, "./"+p.path)
		} else if isChanged || slices.ContainsFunc(p.dependencies, func(d string) bool { return slices.Contains(changed, d) }) {
			dependents = append(dependents, p.path)
		}
	}

	touches := func(prefix string) bool {
		return slices.ContainsFunc(files, func(file string) bool { return strings.HasPrefix(file, prefix) })
	}
	if len(quick) > 0 {
		plan.suites = append(plan.suites, testSuite{name: "Go tests", command: append([]string{"go", "test"}, quick...)})
	}
	plan.suites = append(plan.suites, taskSuite("formatting", "format"))
	if touches("web/client/") || touches("pkg/text/catalogue/") {
		plan.suites = append(plan.suites, taskSuite("client tests", "client-tests"), taskSuite("types", "types"))
	}
	if touches("proto/") {
		plan.suites = append(plan.suites, taskSuite("contract", "proto"))
	}

	if len(dependents) > 0 {
		plan.left = append(plan.left, fmt.Sprintf("the Go tests of %d packages that depend on the change, in %s",
			len(dependents), strings.Join(topFolders(dependents), ", ")))
	}
	plan.left = append(plan.left, "the tests of the whole system, and the browser tests", "vet, staticcheck, deadcode, Biome and advisories")

	return plan
}

// changedPackages returns the nearest package above each file, so that test data and templates count too.
func changedPackages(files []string, packages []goPackage) (changed []string) {
	for _, file := range files {
		for folder := path.Dir(file); folder != "."; folder = path.Dir(folder) {
			if slices.ContainsFunc(packages, func(p goPackage) bool { return p.path == folder }) {
				changed = append(changed, folder)
				break
			}
		}
	}
	return changed
}

func topFolders(paths []string) (folders []string) {
	for _, p := range paths {
		parts := strings.Split(p, "/")
		folders = append(folders, path.Join(parts[:min(2, len(parts))]...))
	}
	slices.Sort(folders)
	return slices.Compact(folders)
}
