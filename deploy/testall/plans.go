package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// journeyAndTour are the browser tests of `task test`. They need no other program than the browser.
var journeyAndTour = []string{"e2e/story.test.mjs", "e2e/tour.test.mjs"}

// packageGroups sorts the packages that have tests. The others are compiled only if a test imports them.
type packageGroups struct {
	system     []string
	besideCode []string
	concurrent []string // a part of besideCode
}

func groupPackages(packages []goPackage) (groups packageGroups, err error) {
	for _, p := range packages {
		hasTests, isConcurrent, err := inspectSource(p.path)
		switch {
		case err != nil:
			return groups, fmt.Errorf("read package %s: %w", p.path, err)
		case !hasTests:
		case testsWholeSystem(p.path):
			groups.system = append(groups.system, "./"+p.path)
		default:
			groups.besideCode = append(groups.besideCode, "./"+p.path)
			if isConcurrent {
				groups.concurrent = append(groups.concurrent, "./"+p.path)
			}
		}
	}
	return groups, nil
}

// startsGoroutine matches a go statement, the method Go of a WaitGroup or an errgroup, and AfterFunc.
var startsGoroutine = regexp.MustCompile(`(?m)(^\t+|[{;] )go [\w.]+[(\[]|\.(Go|AfterFunc)\(`)

// A goroutine of a test counts too, because that is how a package with only locks is tested.
func inspectSource(folder string) (hasTests, isConcurrent bool, err error) {
	files, err := filepath.Glob(filepath.Join(folder, "*.go"))
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			return false, false, err
		}
		hasTests = hasTests || strings.HasSuffix(file, "_test.go")
		isConcurrent = isConcurrent || startsGoroutine.Match(source) || startsOwnGateway(folder, source)
	}
	return hasTests, isConcurrent, err
}

// startsOwnGateway reports whether a package of the gateway is tested through a running one, whose requests overlap.
func startsOwnGateway(folder string, source []byte) bool {
	return strings.HasPrefix(folder, "services/gateway") && bytes.Contains(source, []byte(`"tavolo/tests/gatewaytest"`))
}

// plans returns the stages of each command. The Go tests keep all processors busy. The browser tests often wait, so the
// compiler shares their stage.
func (g packageGroups) plans() map[string][][]testSuite {
	test := [][]testSuite{
		{
			browserSuite("journey and tour in a browser", "browser", journeyAndTour...),
			taskSuite("client tests", "client-tests"),
		},
		{goSuite("Go tests beside the code", "go-tests", g.besideCode)},
	}
	system := [][]testSuite{
		{
			browserSuite("other browser tests", "all", append([]string{"--except"}, journeyAndTour...)...),
			goSuite("compiling the system tests", "compile-tests", g.system),
		},
		{goSuite("system tests", "go-tests", g.system)},
	}
	race := [][]testSuite{{goSuite("race detector beside the code", "race-tests", g.concurrent)}}
	raceSystem := [][]testSuite{{goSuite("race detector in the system tests", "race-tests", g.system)}}

	return map[string][][]testSuite{
		"test": test, "system": system, "race": race, "race-system": raceSystem,
		"long": slices.Concat(withEveryCheck(test), withEveryCheck(system), race, raceSystem),
	}
}

func browserSuite(name, programs string, args ...string) testSuite {
	return taskSuite(name, append([]string{"browser-tests", "PROGRAMS=" + programs, "--"}, args...)...)
}

func goSuite(name, task string, packages []string) testSuite {
	return taskSuite(name, task, "GO_PACKAGES="+strings.Join(packages, " "), "--", "-count=1")
}

func withEveryCheck(stages [][]testSuite) (long [][]testSuite) {
	for _, stage := range stages {
		stage = slices.Clone(stage)
		for i, suite := range stage {
			stage[i].command = append([]string{"env", "EVERY_CHECK=1"}, suite.command...)
		}
		long = append(long, stage)
	}
	return long
}
