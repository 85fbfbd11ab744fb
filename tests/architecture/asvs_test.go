package architecture

import (
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// asvsSections has the requirements of OWASP ASVS 5.0.0 at level 1 and at level 2, by section. A range is written 1-5.
var asvsSections = map[string][2]string{
	"1.1": {"", "1-2"}, "1.2": {"1-5", "6-9"}, "1.3": {"1-2", "3-11"}, "1.4": {"", "1-3"}, "1.5": {"1", "2"},
	"2.1": {"1", "2-3"}, "2.2": {"1-2", "3"}, "2.3": {"1", "2-4"}, "2.4": {"", "1"},
	"3.2": {"1-2", ""}, "3.3": {"1", "2-4"}, "3.4": {"1-2", "3-6"}, "3.5": {"1-3", "4-5"}, "3.7": {"", "1-2"},
	"4.1": {"1", "2-3"}, "4.2": {"", "1"}, "4.3": {"", "1-2"}, "4.4": {"1", "2-4"},
	"5.1": {"", "1"}, "5.2": {"1-2", "3"}, "5.3": {"1-2", ""}, "5.4": {"", "1-3"},
	"6.1": {"1", "2-3"}, "6.2": {"1-8", "9-12"}, "6.3": {"1-2", "3-4"}, "6.4": {"1-2", "3-4"}, "6.5": {"", "1-5"},
	"6.6": {"", "1-3"}, "6.8": {"", "1-4"},
	"7.1": {"", "1-3"}, "7.2": {"1-4", ""}, "7.3": {"", "1-2"}, "7.4": {"1-2", "3-5"}, "7.5": {"", "1-2"},
	"7.6": {"", "1-2"},
	"8.1": {"1", "2"}, "8.2": {"1-2", "3"}, "8.3": {"1", ""}, "8.4": {"", "1"},
	"9.1": {"1-3", ""}, "9.2": {"1", "2-4"},
	"10.1": {"", "1-2"}, "10.2": {"", "1-2"}, "10.3": {"", "1-4"}, "10.4": {"1-5", "6-11"}, "10.5": {"", "1-5"},
	"10.6": {"", "1-2"}, "10.7": {"", "1-3"},
	"11.1": {"", "1-2"}, "11.2": {"", "1-3"}, "11.3": {"1-2", "3"}, "11.4": {"1", "2-4"}, "11.5": {"", "1"},
	"11.6": {"", "1"},
	"12.1": {"1", "2-3"}, "12.2": {"1-2", ""}, "12.3": {"", "1-4"},
	"13.1": {"", "1"}, "13.2": {"", "1-5"}, "13.3": {"", "1-2"}, "13.4": {"1", "2-5"},
	"14.1": {"", "1-2"}, "14.2": {"1", "2-4"}, "14.3": {"1", "2-3"},
	"15.1": {"1", "2-3"}, "15.2": {"1", "2-3"}, "15.3": {"1", "2-7"},
	"16.1": {"", "1"}, "16.2": {"", "1-5"}, "16.3": {"", "1-4"}, "16.4": {"", "1-3"}, "16.5": {"", "1-3"},
	"17.1": {"", "1"}, "17.2": {"", "1-4"}, "17.3": {"", "1-2"},
}

func asvsLevels(t *testing.T) map[string]int {
	t.Helper()

	levels := map[string]int{}
	for section, ranges := range asvsSections {
		for i, r := range ranges {
			if r == "" {
				continue
			}

			from, to, ok := strings.Cut(r, "-")
			if !ok {
				to = from
			}

			first, err := strconv.Atoi(from)
			if err != nil {
				t.Fatal(err)
			}

			last, err := strconv.Atoi(to)
			if err != nil {
				t.Fatal(err)
			}

			for n := first; n <= last; n++ {
				levels[section+"."+strconv.Itoa(n)] = i + 1
			}
		}
	}

	return levels
}

// asvsStates are the states of a requirement in docs/asvs.md, which has a section for each.
var asvsStates = []string{"open", "tested", "built", "does not apply"}

var (
	// asvsBullet matches the numbers of requirements and the text about them.
	asvsBullet = regexp.MustCompile(`(?m)^\* ([\d.*,\s]+): (.*(?:\n  .*)*)`)
	// asvsID matches the number of a requirement, which is bold for level 1.
	asvsID  = regexp.MustCompile(`\**\d+\.\d+\.\d+\**`)
	asvsSum = regexp.MustCompile(`(?m)^\| ([a-z ]+) \| (\d+) \| (\d+) \|$`)
	// citedTests matches the name of a Go test, clientTests a file with tests of the client, citedFiles any path.
	citedTests  = regexp.MustCompile("`(Test[A-Za-z0-9_]+)`")
	clientTests = regexp.MustCompile("`web/client/[a-z0-9/]+\\.test\\.m?[jt]s`")
	citedFiles  = regexp.MustCompile("`([A-Za-z0-9_./-]+\\.[a-z]+)`")
)

// asvsEntry is what the document says about one requirement.
type asvsEntry struct{ number, state, proof string }

func asvsEntries(text string) (entries []asvsEntry) {
	for section := range strings.SplitSeq(text, "\n## ") {
		state, _, _ := strings.Cut(section, "\n")
		for _, bullet := range asvsBullet.FindAllStringSubmatch(section, -1) {
			for _, number := range asvsID.FindAllString(bullet[1], -1) {
				entries = append(entries, asvsEntry{number: number, state: strings.ToLower(state), proof: bullet[2]})
			}
		}
	}

	return entries
}

func asvsProblems(text string, levels map[string]int, tests map[string]bool) (problems []string) {
	seen, counts := map[string]bool{}, map[string][3]int{}
	for _, entry := range asvsEntries(text) {
		id, level, state, proof := strings.Trim(entry.number, "*"), "2", entry.state, entry.proof
		if id != entry.number {
			level = "1"
		}

		n := counts[state]
		n[levels[id]]++
		counts[state] = n
		named := citedTests.FindAllStringSubmatch(proof, -1)

		switch {
		case seen[id]:
			problems = append(problems, id+" is listed twice")
		case strconv.Itoa(levels[id]) != level:
			problems = append(problems, id+" is not a requirement of level "+level)
		case !slices.Contains(asvsStates, state):
			problems = append(problems, id+" has the state "+state)
		case state == "tested" && len(named) == 0 && !clientTests.MatchString(proof):
			problems = append(problems, id+" is tested, but names no test")
		case state == "built" && !citedFiles.MatchString(proof) && !document.MatchString(proof):
			problems = append(problems, id+" is built, but names no file")
		}

		seen[id] = true
		for _, test := range named {
			if !tests[test[1]] {
				problems = append(problems, id+" names "+test[1]+", which does not exist")
			}
		}

		for _, file := range citedFiles.FindAllStringSubmatch(proof, -1) {
			if _, err := os.Stat("../../" + file[1]); err != nil {
				problems = append(problems, id+" names "+file[1]+", which does not exist")
			}
		}
	}

	for id := range levels {
		if !seen[id] {
			problems = append(problems, id+" is not listed")
		}
	}

	for _, m := range asvsSum.FindAllStringSubmatch(text, -1) {
		if n := counts[m[1]]; m[2] != strconv.Itoa(n[1]) || m[3] != strconv.Itoa(n[2]) {
			problems = append(problems, m[1]+" is counted wrongly: "+strconv.Itoa(n[1])+" and "+strconv.Itoa(n[2]))
		}
	}

	slices.Sort(problems)
	return problems
}

func TestASVS_HasEveryRequirementAndExistingTests(t *testing.T) {
	t.Parallel()

	levels := asvsLevels(t)
	if len(levels) != 253 {
		t.Fatalf("%d requirements, want the 253 of levels 1 and 2", len(levels))
	}

	tests := testNames(t)
	for _, problem := range asvsProblems(readFile(t, "docs/asvs.md"), levels, tests) {
		t.Error(problem)
	}

	planted := "\n## Tested\n* 1.1.1: `TestNowhere`\n## Open\n* 1.1.1: x\n## Built\n* **1.2.1**: yes\n"
	if got := asvsProblems(planted, map[string]int{"1.1.1": 2, "1.2.1": 1, "1.2.2": 1}, tests); len(got) != 4 {
		t.Errorf("problems in the planted document = %q, want 4", got)
	}
}

// weakCryptography lists packages whose algorithms are broken or easy to use wrongly.
var weakCryptography = []string{"crypto/md5", "crypto/sha1", "crypto/des", "crypto/rc4", "crypto/dsa", "crypto/rsa"}

func TestProgramUsesNoWeakCryptography(t *testing.T) {
	t.Parallel()
	for _, p := range packages(t) {
		for _, weak := range weakCryptography {
			// RFC 9474 is defined for RSA only. The service uses it with PSS and 3,072 bits, and never to encrypt.
			blindSignatures := weak == "crypto/rsa" && p.ImportPath == "tavolo/services/ballots"
			// Stored pseudonyms are UUIDs of version 5, which is defined for SHA-1 only.
			derivedIDs := weak == "crypto/sha1" && p.ImportPath == "tavolo/pkg/text/uuids"
			if slices.Contains(p.Imports, weak) && !blindSignatures && !derivedIDs {
				t.Errorf("%s imports %s", p.ImportPath, weak)
			}
		}
	}
}
