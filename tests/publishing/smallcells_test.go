package publishing

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"tavolo/cmd/tavolo/terminal"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

// These tests read one vote in every public source, and combine what the sources reveal.

// cells are the counts of a vote in one source, by name. A source may have no field for a cell.
type cells map[string]int

// groups has the people of the example by constituency: relatives, professionals, users.
var groups = []struct {
	letter, code string
	people       int
}{{"f", "family", 12}, {"p", "professional", 7}, {"u", "user", 3}}

func groupMinutes() []byte { return groupMinutesOn("csm-gruppi", "2026-03-07") }

// groupMinutesOn has a quorum of a side, because only a rule that counts sides makes their numbers public.
func groupMinutesOn(initiative, day string) []byte {
	var b strings.Builder
	b.WriteString("format: tavolo-minutes/1\ndepartment: {id: dsm-esempio, name: DSM Esempio, region: Emilia-Romagna}\n" +
		"initiative: {id: " + initiative + ", title: Gruppi, scope: area, area: rehabilitation, stage: design}\n" +
		"session: {id: " + day + ", title: Incontro, kind: meeting, opened_at: " + day + "T16:00:00Z, closed_at: " + day + "T18:00:00Z}\nparticipants:\n")

	for _, g := range groups {
		for n := range g.people {
			fmt.Fprintf(&b, "  - {id: %s%d, constituency: %s}\n", g.letter, n, g.code)
		}
	}

	b.WriteString("items:\n")
	for _, decisionID := range []string{"tutti", "assenti", "pesi", "due"} {
		fmt.Fprintf(&b,
			"  - id: i-%s-%s\n    title: Punto\n    proposed_by: f0\n    decision:\n      id: %s\n      question: Aprire il sabato?\n"+
				"      charter: {rule: {method: majority, threshold: majority, base: cast, quorum: {constituencies: {family: 1}}}, ratification: none}\n"+
				"      electorate:\n", decisionID, day, decisionID)

		for _, g := range groups {
			for n := range g.people {
				weight, ballot := "", "ballot: for"
				switch {
				case decisionID == "due" && g.code == "user":
					continue
				case decisionID == "assenti" && g.code == "family" && n < 2:
					ballot = "present: false"
				case n%3 == 0:
					ballot = "ballot: against"
				}

				if decisionID == "pesi" && g.code == "family" && n == 1 {
					weight = "weight: 2, "
				}

				fmt.Fprintf(&b, "        - {participant: %s%d, standing: binding_vote, %s%s}\n", g.letter, n, weight, ballot)
			}
		}
	}

	return []byte(b.String())
}

// showAllSides lets the public read the numbers by side of a minutes file's votes.
func showAllSides(server *NodeServer, initiative string) {
	group := MustCallAs[apiv1.InitiativeView](server.Operator(), &apiv1.GetInitiativeRequest{Workspace: DSM, Initiative: initiative})
	for _, member := range group.Participants {
		consent := ShowSide(member.Participant)
		consent.Initiative = initiative
		server.Record(consent)
	}
}

func TestOpenDataHasNoCountByHiddenSides(t *testing.T) {
	t.Parallel()

	server := StartWithRoom(t)
	server.ImportMinutes(groupMinutes())
	server.Record(&commandv1.SetPublication{Workspace: DSM, Initiative: "csm-gruppi", Public: true, WithPast: true})

	_, openData := server.Get("", "/open-data/dsm-esempio/download?format=popolo")
	got, want := popoloCells(t, openData)["csm-gruppi:2026-03-07:due"], cells{"for": 12, "against": 7, "abstain": 0}
	if !maps.Equal(got, want) {
		t.Errorf("open data shows %v, want %v", got, want)
	}
}

func feedCells(t *testing.T, raw string) (decision string, all cells) {
	t.Helper()

	var n struct {
		Entry struct {
			Decision string
			Figures  struct {
				Voters               *int
				VotersByConstituency map[string]int
				Tally                map[string]any
				TallyByConstituency  map[string]map[string]any
			}
		}
	}
	if err := json.Unmarshal([]byte(raw), &n); err != nil {
		t.Fatal(err)
	}

	f := n.Entry.Figures
	all = cells{}
	if f.Voters != nil {
		all["voters"] = *f.Voters
	}

	for code, n := range f.VotersByConstituency {
		all["voters "+code] = n
	}

	tally := func(prefix string, counts map[string]any) {
		for choice, value := range counts {
			if n, isCount := value.(string); isCount { // abstainUnknown is a flag
				all[prefix+choice], _ = strconv.Atoi(n)
			}
		}
	}

	tally("", f.Tally)
	for code, counts := range f.TallyByConstituency {
		tally(code+" ", counts)
	}

	return n.Entry.Decision, all
}

func pageCells(t *testing.T, page string) cells {
	t.Helper()

	counts := cells{}
	for words, name := range map[string]string{
		"Family members": "voters family", "Professionals": "voters professional",
		"Service users": "voters user", "<strong>Total</strong>": "voters",
	} {
		row := regexp.MustCompile(regexp.QuoteMeta(words) + `</th><td role="cell"><span class="of" aria-hidden="true">With a vote</span>(?:<strong>)?([^<]+)<`).FindStringSubmatch(page)
		if row == nil {
			continue // this group has no voters
		}
		if n, err := strconv.Atoi(row[1]); err == nil {
			counts[name] = n
		}
	}

	if x := regexp.MustCompile(`For (\d+), against (\d+), abstained (\d+)\.`).FindStringSubmatch(page); x != nil {
		for i, choice := range []string{"for", "against", "abstain"} {
			counts[choice], _ = strconv.Atoi(x[i+1])
		}
	}

	return counts
}

func popoloCells(t *testing.T, data []byte) map[string]cells {
	t.Helper()

	var file struct {
		VoteEvents []struct {
			ID     string
			Counts []struct {
				Option  string
				Value   int
				GroupID string `json:"group_id"`
			}
		} `json:"vote_events"`
	}
	if err := json.Unmarshal(data, &file); err != nil {
		t.Fatal(err)
	}

	votes := map[string]cells{}
	for _, v := range file.VoteEvents {
		counts := cells{}
		for _, c := range v.Counts {
			_, group, _ := strings.Cut(c.GroupID, "/constituency/")
			counts[strings.TrimSpace(group+" "+map[string]string{
				"yes": "for", "no": "against", "abstain": "abstain",
			}[c.Option])] = c.Value
		}
		votes[strings.TrimPrefix(v.ID, "dsm-esempio/")] = counts
	}

	return votes
}

// only keeps the cells for which a source has a field.
func (c cells) only(hasField func(name string) bool) cells {
	filtered := maps.Clone(c)
	maps.DeleteFunc(filtered, func(name string, _ int) bool { return !hasField(name) })
	return filtered
}

// The feed, the page, the data packages and the votes in Popolo follow one rule: none of them shows a cell that
// another hides.
func TestSmallCellsAreHiddenInEverySource(t *testing.T) {
	t.Parallel()

	server := StartWithRoom(t)
	server.ImportMinutes(groupMinutes())
	showAllSides(server, "csm-gruppi")

	server.Record(&commandv1.SetPublication{Workspace: "dsm-esempio", Initiative: "csm-gruppi", Public: true, WithPast: true})
	inFeed := map[string]cells{}
	for _, raw := range server.AwaitEntries(server.Subscribe(`{}`).Token, 4) {
		decision, counts := feedCells(t, raw)
		inFeed[decision] = counts
	}

	operator := server.OperatorToken()
	_, openData := server.Get("", "/open-data/dsm-esempio/download?format=popolo")
	_, exported := server.Get(operator, "/v1/workspaces/dsm-esempio/export/tavolo-votes.json")
	files := map[string]map[string]cells{
		"open data": popoloCells(t, openData), "the file of votes": popoloCells(t, exported),
	}
	isBallotCount := func(name string) bool { return !strings.HasPrefix(name, "voters") }

	for decisionID, want := range map[string]cells{
		// 3 users are too few to be shown. The relatives are hidden too, because the total would reveal the users.
		"tutti":   {"voters": 22, "voters professional": 7, "for": 14, "against": 8, "abstain": 0},
		"assenti": {"for": 13, "against": 7, "abstain": 0},  // with 2 absent, the number of voters is hidden
		"pesi":    {"voters": 22, "voters professional": 7}, // weights are not people
		"due": {"voters": 19, "voters family": 12, "voters professional": 7, "for": 12, "against": 7, "abstain": 0,
			"family for": 8, "family against": 4, "family abstain": 0, "professional for": 4, "professional against": 3,
			"professional abstain": 0},
	} {
		id := "csm-gruppi:2026-03-07:" + decisionID
		if got := inFeed[id]; !maps.Equal(got, want) {
			t.Errorf("%s: the feed shows %v, want %v", decisionID, got, want)
		}

		_, page := server.Get("", "/w/dsm-esempio/d/"+id+"/page?lang=en")
		if got := pageCells(t, string(page)); !maps.Equal(got, want.only(func(name string) bool {
			return !isBallotCount(name) || !strings.Contains(name, " ")
		})) {
			t.Errorf("%s: the page shows %v, want %v", decisionID, got, want)
		}

		for source, votes := range files {
			if got, known := votes[id]; !known || !maps.Equal(got, want.only(isBallotCount)) {
				t.Errorf("%s: %s shows %v, want %v", decisionID, source, got, want.only(isBallotCount))
			}
		}
	}

	checkOpenTables(t, server)
	for name, data := range map[string][]byte{"open data": openData, "the file of votes": exported} {
		if checkPopolo(t, data) == 0 {
			t.Errorf("%s: no group has a result", name)
		}
	}

	for path, token := range map[string]string{
		"/open-data/dsm-esempio/download": "", "/v1/workspaces/dsm-esempio/export/tavolo-data.zip": operator,
	} {
		if _, data := server.Get(token, path); checkDataPackage(t, data) < 50 {
			t.Errorf("%s is nearly empty", path)
		}
	}
}

// checkOpenTables checks that the tables of an open data package have only codes, names, dates and numbers of
// rules.
func checkOpenTables(t *testing.T, f *NodeServer) {
	t.Helper()

	_, data := f.Get("", "/open-data/dsm-esempio/download")
	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		t.Fatal(err)
	}

	var tables []string
	for _, x := range archive.File {
		if !strings.HasPrefix(x.Name, "data/") {
			continue
		}

		r, err := x.Open()
		if err != nil {
			t.Fatal(err)
		}

		text, err := io.ReadAll(r)
		if err != nil {
			t.Fatal(err)
		}

		head, rows, _ := strings.Cut(string(text), "\r\n")
		tables = append(tables, x.Name)

		const columns = "workspace,region,initiative,session,decision,scope,area,stage,closed_on,outcome,who,role,rule," +
			"reason,state,until,origin,outcome_kind,label,addressee,sent_on,request_answer,request_answered_on," +
			"answer_source,followed,matter,matter_assumed"
		if head != columns || !strings.Contains(rows, ",tutti,") {
			t.Errorf("%s has the columns %s, want only codes, names and dates, and the decision tutti:\n%s", x.Name, head,
				rows)
		}
	}

	if !slices.Equal(tables, []string{"data/roles.csv"}) {
		t.Errorf("tables = %v, want only data/roles.csv", tables)
	}
}

// An administrator changes the threshold. Every source follows it in the same way: a higher one applies to the next
// votes, a lower one only to new groups, and no earlier vote changes.
func TestSmallCellsFollowTheThresholdOfTheDepartment(t *testing.T) {
	t.Parallel()

	server := StartWithRoom(t)
	feed := server.Subscribe(`{}`).Token
	operator := server.OperatorToken()

	setThreshold := func(threshold int) {
		t.Helper()
		ExpectCommand(t, 0, "", "act", "SetSmallCells", "workspace=dsm-esempio", "threshold="+strconv.Itoa(threshold),
			"--server", server.URL, "--data", server.Options.Dir)
	}

	record := func(initiative, day string) {
		t.Helper()
		server.ImportMinutes(groupMinutesOn(initiative, day))
		showAllSides(server, initiative)
		server.Record(&commandv1.SetPublication{Workspace: "dsm-esempio", Initiative: initiative, Public: true, WithPast: true})
	}

	hidden := cells{"voters": 22, "voters professional": 7, "for": 14, "against": 8, "abstain": 0}
	counts := cells{ // no totals by side, because two of the three users chose the same
		"voters": 22, "voters family": 12, "voters professional": 7, "voters user": 3, "for": 14, "against": 8,
		"abstain": 0,
	}

	// 3 users and 7 professionals are below 10, and their sum may be known.
	large := cells{"voters": 22, "voters family": 12, "for": 14, "against": 8, "abstain": 0}
	want := map[string]cells{}
	record("vecchio", "2026-03-07")
	want["vecchio:2026-03-07:tutti"] = hidden
	setThreshold(3)
	record("vecchio", "2026-03-08") // a lower one does not apply: the same people would be counted out
	want["vecchio:2026-03-08:tutti"] = hidden
	record("nuovo", "2026-03-09")
	want["nuovo:2026-03-09:tutti"] = counts
	setThreshold(10)
	record("nuovo", "2026-03-10")
	want["nuovo:2026-03-10:tutti"] = large
	setThreshold(5)
	record("nuovo", "2026-03-11")
	want["nuovo:2026-03-11:tutti"] = large

	inFeed := map[string]cells{}
	for _, raw := range server.AwaitEntries(feed, 4*len(want)) {
		decision, counts := feedCells(t, raw)
		inFeed[decision] = counts
	}

	_, openData := server.Get("", "/open-data/dsm-esempio/download?format=popolo")
	_, exported := server.Get(operator, "/v1/workspaces/dsm-esempio/export/tavolo-votes.json")
	public, file := popoloCells(t, openData), popoloCells(t, exported)
	isBallotCount := func(name string) bool { return !strings.HasPrefix(name, "voters") }

	for id, want := range want {
		if !maps.Equal(inFeed[id], want) {
			t.Errorf("%s: the feed shows %v, want %v", id, inFeed[id], want)
		}

		_, page := server.Get("", "/w/dsm-esempio/d/"+id+"/page?lang=en")
		if got, want := pageCells(t, string(page)), want.only(func(name string) bool {
			return !isBallotCount(name) || !strings.Contains(name, " ")
		}); !maps.Equal(got, want) {
			t.Errorf("%s: the page shows %v, want %v", id, got, want)
		}

		for source, votes := range map[string]map[string]cells{"open data": public, "the file of votes": file} {
			if !maps.Equal(votes[id], want.only(isBallotCount)) {
				t.Errorf("%s: %s shows %v, want %v", id, source, votes[id], want.only(isBallotCount))
			}
		}
	}

	ExpectCommand(t, terminal.ExitRefused, "from 3 to 10",
		"act", "SetSmallCells", "workspace=dsm-esempio", "threshold=2", "--server", server.URL, "--data", server.Options.Dir)
}
