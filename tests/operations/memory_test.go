package operations

import (
	"flag"
	"fmt"
	"html"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/tests/systemtest"
)

var memoryOfDay = flag.Bool("memory-of-day", false, "measure the memory that a day of evaluations needs")

var (
	fileLink   = regexp.MustCompile(`href="(/v1/[^"]*(?:export/|report\.)[^"]*)"`)
	peakMemory = regexp.MustCompile(`VmHWM:\s*(\d+) kB`)
)

// The heap reaches its final size only after the large files have been built several times.
const downloadRounds = 4

// periods are what the evaluator tries after the whole record. The invented meetings end in 2025.
var periods = []string{
	"from=2025-01-01&to=2025-12-31", "from=2025-01-01&to=2025-06-30", "from=2024-01-01&to=2025-12-31",
	"from=2021-01-01&to=2025-12-31", "from=2016-01-01", "from=2025-01-01&asOf=2025-09-30",
}

func TestMemoryOfDay_FitsTheRentedMachine(t *testing.T) {
	if !*memoryOfDay {
		t.Skip("a measurement of several minutes; needs -memory-of-day")
	}
	t.Setenv("GOGC", "") // the tasks raise it for the tests

	for _, size := range []struct {
		name     string
		generate []string
		rentedGB float64 // as in docs/install.md
	}{
		{"department", []string{"--years=10"}, 2},
		{"country", nil, 4},
	} {
		t.Run(size.name, func(t *testing.T) {
			data := filepath.Join(t.TempDir(), "data")
			RunProgram(t, append([]string{"generate", "--data", data}, size.generate...)...)
			server, base := Serve(t, "--data", data, "--listen", "127.0.0.1:0")
			t.Logf("%.2f GB after the start", peakGB(t, server.Process.Pid))

			pages, files := evaluateForDay(t, OperatorClient(t, data), base)

			const shareForServer = 0.75 // the system and the nightly backup need the rest
			got := peakGB(t, server.Process.Pid)
			t.Logf("%.2f GB after %d pages and %d files", got, pages, files)
			if want := size.rentedGB * shareForServer; got > want {
				t.Errorf("the server needed %.2f GB, want at most %.2f", got, want)
			}
		})
	}
}

// evaluateForDay opens every tab of each department. It then opens those of the whole for several periods, and
// repeatedly with all their files.
func evaluateForDay(t *testing.T, client *http.Client, base string) (pages, files int) {
	get := func(path string) string {
		response, body := MustSend(t, client, http.MethodGet, base+path, "")
		if response.StatusCode != http.StatusOK {
			t.Fatalf("GET %s = %s, want 200", path, response.Status)
		}
		return string(body)
	}

	list := &apiv1.ListWorkspacesResponse{}
	MustCall(t, client, base, &apiv1.ListWorkspacesRequest{}, list)
	var tabs []string
	for _, department := range list.Workspaces {
		tabs = nil
		for _, tab := range []string{"", "/people", "/decisions", "/groups", "/data"} {
			tabs = append(tabs, "/w/"+department.Id+"/audit"+tab+"?period=all")
		}
		tabs = append(tabs, "/w/"+department.Id+"/report")

		for _, tab := range tabs {
			get(tab)
			pages++
		}
	}
	if len(list.Workspaces) > 1 {
		tabs = []string{"/territory", "/territory/decisions", "/territory/data", "/table3", "/report?place=nation"}
	}

	for _, tab := range tabs {
		path, query, _ := strings.Cut(strings.TrimSuffix(tab, "?period=all"), "?")
		for _, period := range periods {
			get(path + "?" + strings.TrimPrefix(query+"&"+period, "&"))
			pages++
		}
	}

	for _, tab := range slices.Repeat(tabs, downloadRounds) {
		pages++
		for _, link := range fileLink.FindAllStringSubmatch(get(tab), -1) {
			get(html.UnescapeString(link[1]))
			files++
		}
	}
	if files == 0 {
		t.Fatal("the pages offer no file")
	}
	return pages, files
}

func peakGB(t *testing.T, pid int) float64 {
	t.Helper()
	match := peakMemory.FindSubmatch(ReadFile(t, fmt.Sprintf("/proc/%d/status", pid)))
	if match == nil {
		t.Fatal("the server has ended")
	}

	kibibytes, err := strconv.ParseFloat(string(match[1]), 64)
	if err != nil {
		t.Fatal(err)
	}
	return kibibytes * 1024 / 1e9
}
