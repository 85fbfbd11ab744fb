package publishing

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	. "tavolo/tests/systemtest"
)

// volatileFields are fields that differ between responses: the time and the address of the request.
var volatileFields = []string{"asOf", "next"}

// afterReleasedFolders is later than everything that the released data folders have recorded or cite.
var afterReleasedFolders = time.Date(2027, time.January, 15, 11, 0, 0, 0, time.UTC)

// correctedResults matches, for a folder, the released results that compatibility.md names as wrong. The department in
// "phones" has no decision on planning, and Table 3 counted it as the answer "Other". It also has a decision that
// still waits for the management, and was counted as due later. Its groups have no area, which the rows on areas
// counted as a no. One of its disputes was settled by a member who refuses to be quoted. In three decisions a side
// counted as having no say, although a person without a side may have had one.
var correctedResults = map[string]*regexp.Regexp{
	"phones": regexp.MustCompile(`/GetTable3\?.*\.(tooFew|rows\[\d\]\.(evidenced|sampled|finite|worstCase)\.\w+)$` +
		`|/GetTable3\?.*\.rows\[1[123]\]\.(missing|(evidenced|sampled|possible|finite|worstCase)\.\w+)$` +
		`|/prova-5:s\S*\.disputes\[0\]\.how$` +
		`|/roles\.decisions\[(16\]\.roles\[7|24\]\.roles\[(6|11)|27\]\.roles\[8)\]\.\w+$` +
		`|/prova-17:s:d1/why/users:strict\.|/prova-21:s:d3/why/users:strict\.(obstacles|decisiveWithout)$` +
		`|/ListRoleLedger\?.*\.rows\[0\]\.(included|distribution\.none|reasons\.absent|shares\[\d\]\.[\w.]+)$` +
		`|/ListFindings\?.*\.findings\[19\]\.groups$`),
}

// retiredResults matches what the changelog has removed: a method, the names of earlier rules, the overall role, and
// Table 3's shares of departments without tools.
var retiredResults = regexp.MustCompile(`/GetFigures\?|\.rules$` +
	`|/ListRoleLedger\?.*\.rows\[\d+\]\.(role|(best|worst)(Decision)?)$` +
	`|/GetTable3\?.*\.rows\[[456]\]\.\w+$`)

func TestReleasedDataFoldersGiveTheSameResponses(t *testing.T) {
	t.Parallel()

	folders, err := os.ReadDir(ReleasedFolders)
	if err != nil || len(folders) == 0 {
		t.Fatalf("no released folder: %v", err)
	}

	for _, folder := range folders {
		t.Run(folder.Name(), func(t *testing.T) {
			dir := t.TempDir()
			Unpack(t, filepath.Join(ReleasedFolders, folder.Name(), "data.tar.gz"), dir)
			data := filepath.Join(dir, "data")
			_, base := Serve(t, "--data", data, "--listen", "127.0.0.1:0", ClockAt(afterReleasedFolders))
			operator := OperatorClient(t, data)

			var released map[string]any
			if err := json.Unmarshal(ReadGzip(t, filepath.Join(ReleasedFolders, folder.Name(), "answers.json.gz")),
				&released); err != nil {
				t.Fatal(err)
			}
			if len(released) < 100 {
				t.Fatalf("only %d answers to compare, want at least 100", len(released))
			}

			for _, path := range slices.Sorted(maps.Keys(released)) {
				reportDifferences(released[path], fetchJSON(t, operator, base+path), path, func(path, what string) {
					corrected := correctedResults[folder.Name()]
					if !retiredResults.MatchString(path) && (corrected == nil || !corrected.MatchString(path)) {
						t.Errorf("%s: %s", path, what)
					}
				})
			}
		})
	}
}

// fetchJSON returns a response, or {"status": n} for a refusal.
func fetchJSON(t *testing.T, client *http.Client, url string) (answer any) {
	t.Helper()
	response, err := client.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()

	if response.StatusCode != http.StatusOK {
		return map[string]any{"status": float64(response.StatusCode)}
	}
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil {
		t.Fatalf("decode %s: %v", url, err)
	}

	return answer
}

// reportDifferences calls tell wherever a response has less than the released one, or something else. More is allowed.
func reportDifferences(released, current any, path string, report func(path, what string)) {
	switch old := released.(type) {
	case map[string]any:
		if fields, ok := current.(map[string]any); ok {
			for name, value := range old {
				field, present := fields[name]
				switch {
				case slices.Contains(volatileFields, name):
				case present:
					reportDifferences(value, field, path+"."+name, report)
				case !isEmpty(value):
					report(path+"."+name, fmt.Sprintf("gone, was %.80v", value))
				}
			}

			return
		}
	case []any:
		if entries, ok := current.([]any); ok {
			if len(old) != len(entries) {
				report(path, fmt.Sprintf("%d entries, were %d", len(entries), len(old)))
			}
			for i := range min(len(old), len(entries)) {
				reportDifferences(old[i], entries[i], fmt.Sprintf("%s[%d]", path, i), report)
			}
			return
		}
	}

	if !reflect.DeepEqual(released, current) {
		report(path, fmt.Sprintf("%.80v, was %.80v", current, released))
	}
}

// isEmpty reports whether JSON can leave a value out without a loss.
func isEmpty(value any) bool {
	switch v := value.(type) {
	case map[string]any:
		return len(v) == 0
	case []any:
		return len(v) == 0
	default:
		return v == nil || v == "" || v == "0" || v == false || v == float64(0)
	}
}

func TestDifferences_ReportsMissingContent(t *testing.T) {
	t.Parallel()
	released := map[string]any{
		"roles": []any{map[string]any{"role": "decisive", "power": "5/16"}}, "asOf": "then", "flags": []any{},
	}
	for want, current := range map[int]map[string]any{
		0: {"roles": []any{map[string]any{"role": "decisive", "power": "5/16", "more": true}}, "asOf": "now"},
		1: {"roles": []any{map[string]any{"role": "none", "power": "5/16"}}},
		2: {"roles": []any{map[string]any{}}},
	} {
		var differences []string
		reportDifferences(released, current, "",
			func(path, what string) { differences = append(differences, path+": "+what) })
		if len(differences) != want {
			t.Errorf("%d differences, want %d: %s", len(differences), want, strings.Join(differences, "; "))
		}
	}
}
