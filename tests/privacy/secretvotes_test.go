package privacy

import (
	"encoding/base64"
	"encoding/csv"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tavolo/cmd/tavolo/bench"
	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views"
	. "tavolo/tests/systemtest"
)

// Twelve people vote in secret twice, with the same result but with their choices exchanged. All that is recorded and
// logged meanwhile, and all that anyone can read about the two votes afterwards, must be the same (INV-14).
//
// Both votes are held in one meeting, with one fixed clock. Before the comparison the test removes what differs
// between any two votes and does not depend on the choices:
//   - ids from the test (decision, item), the title of the item, and the random ids of commands
//   - the box: its random name, its public key, and the receipts, which are hashes of ids; their number stays
//   - sealed questions and options, because each has a key of its own
//   - sequences in the log, even in entries that cite commits; the distance from opening to close stays
func TestSecretVotesRevealNoIndividualChoice(t *testing.T) {
	t.Parallel()

	noon := testclock.Now().UTC().Truncate(time.Second)
	logs := &LogBuffer{}
	options := node.Options{Clock: func() time.Time { return noon }, Logger: DebugLogger(logs)}
	meeting := startProbedMeeting(t, options, bench.MeetingSize{People: 11, Items: 4})
	meeting.logs = logs
	room := meeting.Room
	meeting.enterEvaluatorAndMember()
	meeting.Record(&commandv1.SetPublication{Workspace: room.Workspace, Initiative: "casa", Public: true, WithPast: true})
	entries := meeting.Subscribe(`{}`).Token

	seed := rand.Uint64()
	t.Logf("seed %d", seed)
	random := rand.New(rand.NewPCG(seed, 0))

	// The total is published, because the twelve people did not all choose the same.
	choices := slices.Concat(slices.Repeat([]int{0}, 7), slices.Repeat([]int{1}, 4), []int{2})
	kinds := [][]string{nil, {"sab", "dom"}}
	var votes []heldVote
	for nth, options := range kinds {
		votes = append(votes, meeting.holdSecretVote(2*nth, choices, options),
			meeting.holdSecretVote(2*nth+1, shuffledUnlike(random, choices), options))
	}
	meeting.Record(&commandv1.CloseSession{Workspace: room.Workspace, Session: room.Session})
	raw := meeting.AwaitEntries(entries, len(votes))

	for nth, options := range kinds {
		a, b := meeting.readEverySource(votes[2*nth], raw), meeting.readEverySource(votes[2*nth+1], raw)
		for source, text := range a {
			if len(text) < 40 && source != "what the services say" {
				t.Errorf("%s has only %q, want at least 40 bytes to compare", source, text)
			}
		}

		if diff := cmp.Diff(a, b); diff != "" {
			t.Errorf("votes with the options %v (-first +second):\n%s", options, diff)
		}

		for source, text := range a { // expectNoKeyLeft searches the exports for keys, too
			WriteFile(t, filepath.Join(meeting.backupDuringVote, strings.ReplaceAll(source, " ", "-")), []byte(text))
		}
	}

	meeting.expectNoKeyLeft(meeting.stolenVotes, meeting.backupDuringVote, meeting.backupAndRestore())
}

var (
	// backgroundLine matches what the clerk and the feeds cause to be logged. They work at their own pace, so such a line
	// can fall into either vote. No one else queries the views during these votes.
	backgroundLine = regexp.MustCompile(`level=DEBUG msg="(clerk: |` + views.QueryLogMessage + `)|"clerk: watermill: (Adding|Running|Starting)`)
	choiceWord     = regexp.MustCompile(`(?i)\b(choice\w*|selection|against|abstain|sab|dom)\b`)
)

// shuffledUnlike shuffles the choices until the last one has changed, which belongs to the person who signs in.
func shuffledUnlike(random *rand.Rand, choices []int) []int {
	other := slices.Clone(choices)
	for other[len(other)-1] == choices[len(choices)-1] {
		random.Shuffle(len(other), func(i, j int) { other[i], other[j] = other[j], other[i] })
	}
	return other
}

// probedMeeting is the meeting of the twelve voters, one of whom reads on a device of their own, and an evaluator.
type probedMeeting struct {
	*MeetingServer
	member, evaluator *Browser
	logs              *LogBuffer // log output of the services
	stolenVotes       []*StolenVote
	backupDuringVote  string // a backup that was made during an open vote
}

func startProbedMeeting(t *testing.T, options node.Options, size bench.MeetingSize) *probedMeeting {
	t.Helper()
	return &probedMeeting{MeetingServer: StartMeeting(t, options, size)}
}

func (srv *probedMeeting) enterEvaluatorAndMember() {
	srv.member, srv.evaluator = srv.Enter("GRANT_TAKE_PART", "Ada"), srv.Enter("GRANT_READ", "Ivo")
	if len(srv.Room.People) != 12 {
		srv.T.Fatalf("%d people vote, want 12", len(srv.Room.People))
	}
}

// heldVote is a closed vote.
type heldVote struct {
	decision, item string
	from, to       uint64 // the commits of the workspace during the vote
	logs           string // log output of the services during the vote
}

// holdSecretVote holds a secret vote on an item. Each person chooses yes, no or abstention, or one of the options or
// none of them.
func (srv *probedMeeting) holdSecretVote(nth int, choices []int, options []string) heldVote {
	srv.T.Helper()

	vote := heldVote{decision: fmt.Sprint(srv.Room.Session, ":voto-", nth), item: fmt.Sprint("casa:punto-", nth)}
	facilitator := &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	record := srv.RecordAs
	srv.logs.Take()
	vote.from = srv.LastSequence() + 1
	charter := &commandv1.WriteCharter{
		Workspace: srv.Room.Workspace, Decision: vote.decision,
		Charter: &eventv1.Charter{
			Boxed: true, Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY},
			Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
		},
	}

	for _, o := range options {
		charter.Charter.Rule.Method = eventv1.Method_METHOD_ONE
		charter.Options = append(charter.Options, &commandv1.Option{Id: o, Title: ClearText("Il giorno " + o)})
	}

	record(facilitator, &commandv1.PoseDecision{
		Workspace: srv.Room.Workspace, Decision: vote.decision, Item: vote.item,
		Question: ClearText("Tenere aperta la porta?"),
	})
	record(facilitator, charter)
	record(facilitator, &commandv1.OpenVoting{Workspace: srv.Room.Workspace, Decision: vote.decision})

	for i, who := range srv.Room.People {
		b := &commandv1.CastSecretBallot{Workspace: srv.Room.Workspace, Decision: vote.decision, Participant: who}
		if options == nil {
			b.Choice = []eventv1.Choice{
				eventv1.Choice_CHOICE_FOR, eventv1.Choice_CHOICE_AGAINST, eventv1.Choice_CHOICE_ABSTAIN,
			}[choices[i]]
		} else {
			b.Selection = &eventv1.Selection{
				Marks: []*eventv1.Mark{{Option: append(slices.Clone(options), "none")[choices[i]], Number: 1}},
			}
		}
		record(&eventv1.Actor{Participant: who, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}, b)
	}

	srv.stolenVotes = append(srv.stolenVotes, srv.stealVote(vote.decision))
	if nth == 0 {
		srv.backupDuringVote = srv.backupAndRestore()
	}

	record(facilitator, &commandv1.CloseVoting{Workspace: srv.Room.Workspace, Decision: vote.decision})
	vote.to, vote.logs = srv.LastSequence(), srv.logs.Take()

	return vote
}

// normalizer returns a function that replaces in a text what differs between any two votes: ids, keys, receipts and
// sequences. commits are those of the vote's decision.
func (v heldVote) normalizer(workspace string, commits []*eventv1.Commit) func(string) string {
	pairs := []string{
		v.decision, "DECISION", v.item, "ITEM", v.shortID(), "DECISION", strings.TrimPrefix(v.item, "casa:"), "ITEM",
	}
	for _, commit := range commits {
		pairs = append(pairs, commit.Id, "COMMAND")
		for _, event := range commit.Events {
			if box := event.GetVotingOpened().GetBox(); box != nil {
				pairs = append(pairs, box.Id, "BOX",
					base64.StdEncoding.EncodeToString(box.Key), "KEY", hex.EncodeToString(box.Key), "KEY")
			}
			for _, receipt := range event.GetVotingClosed().GetBox().GetReceipts() {
				code := hex.EncodeToString(receipt)
				printed := strings.Join([]string{code[:4], code[4:8], code[8:12], code[12:16]}, " ")
				pairs = append(pairs, code, "RECEIPT", printed, "RECEIPT", base64.StdEncoding.EncodeToString(receipt),
					"RECEIPT")
			}
		}
	}

	ids := strings.NewReplacer(pairs...)
	numbers := regexp.MustCompile(`"(sequence|n|roomAsOf|version)": ?"?\d+"?|"proof":\[[^]]*\]|` + workspace + `:\d+`)
	return func(text string) string { return numbers.ReplaceAllString(ids.Replace(text), "NUMBER") }
}

func (v heldVote) shortID() string { return v.decision[strings.LastIndex(v.decision, ":")+1:] }

// readEverySource returns everything that can be read about a vote, by source, without what the test removes.
func (srv *probedMeeting) readEverySource(v heldVote, entries []string) map[string]string {
	srv.T.Helper()

	log, err := eventlog.New(srv.Room.Conn)
	if err != nil {
		srv.T.Fatal(err)
	}

	commits, err := log.Load(srv.T.Context(), srv.Room.Workspace, "decision", v.decision, 0)
	if err != nil {
		srv.T.Fatal(err)
	}

	opened, last := commits[len(commits)-2], commits[len(commits)-1]
	closed := proto.CloneOf(last.Commit)

	var decisionCommits []*eventv1.Commit
	for _, record := range commits {
		decisionCommits = append(decisionCommits, record.Commit)
	}
	clean := v.normalizer(srv.Room.Workspace, decisionCommits)

	text := func(m proto.Message) string {
		data, err := protojson.MarshalOptions{}.Marshal(m)
		if err != nil {
			srv.T.Fatal(err)
		}
		var parsed any // protojson inserts spaces at random
		if err := json.Unmarshal(data, &parsed); err != nil {
			srv.T.Fatal(err)
		}
		data, _ = json.Marshal(parsed)
		return clean(string(data))
	}

	sources := map[string]string{"closing commit": fmt.Sprint(last.Seq-opened.Seq, " after the opening: ", text(closed))}
	sealed := regexp.MustCompile(`"(ciphertext|keyId)":"[^"]*"`) // questions and options, each with a key of its own
	for r, err := range log.Read(srv.T.Context(), srv.Room.Workspace, v.from, v.to) {
		if err != nil {
			srv.T.Fatal(err)
		}
		sources["everything recorded meanwhile"] += sealed.ReplaceAllString(text(r.Commit), "SEALED") + "\n"
	}

	lines := strings.Split(regexp.MustCompile(`time=\S+|(took|duration|correlation|id)=\S+`).ReplaceAllString(clean(v.logs), ""), "\n")
	slices.Sort(lines) // several services log at the same time

	lines = slices.DeleteFunc(lines, func(line string) bool { return line == "" || backgroundLine.MatchString(line) })
	for line := range strings.Lines(v.logs) {
		namesVoter := slices.ContainsFunc(srv.Room.People, func(voter string) bool { return strings.Contains(line, voter) })
		if namesVoter || choiceWord.MatchString(line) {
			srv.T.Errorf("a service logs %q, want no voter and no choice", line)
		}
	}

	sources["what the services say"] = strings.Join(lines, "\n")
	request := &apiv1.GetDecisionRequest{Workspace: srv.Room.Workspace, Decision: v.decision, AtLeastSequence: last.Seq}
	sources["to a participant"] = text(MustCallAs[apiv1.DecisionView](srv.member, request))
	sources["to an evaluator"] = text(MustCallAs[apiv1.DecisionView](srv.evaluator, request))

	for _, d := range MustCallAs[apiv1.InitiativeView](
		srv.member, &apiv1.GetInitiativeRequest{
			Workspace: srv.Room.Workspace, Initiative: "casa", AtLeastSequence: last.Seq,
		},
	).Decisions {
		if d.Id != v.decision {
			continue
		}
		sources["the group's list"] = text(d)
		if (d.Options > 0) != (len(d.WinnerTitles) == 1 && strings.HasPrefix(d.WinnerTitles[0], "Il giorno ")) {
			srv.T.Errorf("decision in the list = %v, want the chosen option if there were options", d)
		}
	}

	for _, e := range entries {
		if strings.Contains(e, v.decision) {
			sources["feed entry"] += clean(e) + "\n"
		}
	}

	srv.readFiles(v, clean, sources)
	return sources
}

func (srv *probedMeeting) readFiles(v heldVote, clean func(string) string, sources map[string]string) {
	srv.T.Helper()

	get := func(path string) string {
		return srv.Operator().ExpectPage(path, nil, http.StatusOK)
	}

	var minutes struct{ Items []map[string]any }
	if err := json.Unmarshal(
		[]byte(get("/v1/workspaces/"+srv.Room.Workspace+"/sessions/"+srv.Room.Session+"/minutes.json")), &minutes,
	); err != nil {
		srv.T.Fatal(err)
	}

	for _, item := range minutes.Items {
		if id, _ := item["id"].(string); strings.HasSuffix(v.item, ":"+id) {
			delete(item, "title")
			data, err := json.Marshal(item)
			if err != nil {
				srv.T.Fatal(err)
			}
			sources["minutes file"] = clean(string(data))
		}
	}

	for _, table := range []string{"decisions", "roles", "events"} {
		rows, err := csv.NewReader(strings.NewReader(get(
			"/v1/workspaces/" + srv.Room.Workspace + "/export/" + table + ".csv",
		))).ReadAll()
		if err != nil {
			srv.T.Fatal(err)
		}

		for _, row := range rows {
			if table == "events" {
				// Positions in the log.
				row = slices.DeleteFunc(row, func(x string) bool { _, err := strconv.Atoi(x); return err == nil })
			}
			if line := strings.Join(row, ";"); strings.Contains(line, v.shortID()) {
				sources[table+" table"] += clean(line) + "\n"
			}
		}
	}

	markdown := get("/v1/workspaces/" + srv.Room.Workspace + "/sessions/" + srv.Room.Session + "/minutes.md")
	// First one line for each vote, then one section for each.
	parts := strings.Split(markdown, "Tenere aperta la porta?")

	nth, err := strconv.Atoi(v.decision[strings.LastIndex(v.decision, "-")+1:])
	if err != nil || len(parts)%2 != 1 || len(parts)/2 <= nth {
		srv.T.Fatalf("vote %d is not in the minutes: %s", nth, markdown)
	}

	section, _, _ := strings.Cut(parts[len(parts)/2+1+nth], "\n#")
	sources["minutes in words"] = clean(section)
	sources["page"] = clean(get("/w/" + srv.Room.Workspace + "/d/" + v.decision + "/page?lang=en"))
	for _, source := range []string{"minutes file", "decisions table", "roles table", "events table", "feed entry"} {
		if sources[source] == "" {
			srv.T.Errorf("the %s has nothing about %s", source, v.decision)
		}
	}
}
