package bench

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// The ballot benchmark simulates a meeting in which each person votes on their own device, with and without the
// meeting's live page open. Everyone votes at once, with ConcurrentBallots requests in flight. For comparison, the same
// requests are sent in turn to three other servers on the same disk:
//
//	floor      the baseline: responds to each request after one append to a file and one sync
//	libraries  passes the ballot through Connect, one NATS request and the log, without Tavolo's services
//	SQL        looks up the device and the vote, and writes the ballot as a synced row into SQLite, as usual servers do
//
// Each server runs in its own process, so that its processor time can be measured separately from that of the clients.

// ConcurrentBallots is how many ballots are in flight at a time.
const ConcurrentBallots = 64

var (
	// The numbers of voters in the two meetings that benchVotes measures.
	fewVoters, manyVoters = 200, 1000
	// ballotsPerRound is the number of ballots in one measurement: one vote of a thousand people, or five votes of two
	// hundred.
	ballotsPerRound = 1000
	// secretPairsPerRound is how many pairs of votes each round measures. A pair is one open and one secret vote, back
	// to back.
	secretPairsPerRound = 3
)

func benchVotes(ctx context.Context, p Program, dir string, rounds int, progress io.Writer) ([]ResultRow, error) {
	var rows []ResultRow
	var millisPerBallot [2][]float64
	for i, people := range []int{fewVoters, manyVoters} {
		rowsForSize, millis, err := measureVotes(ctx, p, filepath.Join(dir, fmt.Sprint("votes-", i)), people, rounds, progress)
		if err != nil {
			return nil, err
		}
		rows, millisPerBallot[i] = append(rows, rowsForSize...), millis
	}

	return append(rows, compareToBaseline(
		fmt.Sprintf("an open ballot among %d people without pages, processor time of the server", manyVoters), "ms",
		"< 1.2 of the floor", fmt.Sprintf("floor: among %d people", fewVoters), millisPerBallot[0], millisPerBallot[1],
	)), nil
}

// measureVotes starts Tavolo and three comparison servers in dir, and measures how fast each accepts the ballots of the
// given number of people. The baseline (printed as "floor") only appends and syncs each request. The other two are a
// conventional SQL server, and Tavolo's libraries without its logic. In the output, "with open pages" means that each
// voter receives live updates, and "open ballots" are not secret. It also returns the processor time of an open ballot
// without pages, for each pair.
func measureVotes(
	ctx context.Context, p Program, dir string, people, rounds int, progress io.Writer,
) (rows []ResultRow, millisPerBallot []float64, err error) {
	var servers [4]*childServer
	for i, kind := range []string{"votes", "votes-floor", "votes-sql", "votes-libraries"} {
		if servers[i], err = startChild(ctx, kind, filepath.Join(dir, kind), progress); err != nil {
			return nil, nil, err
		}
		defer func() { err = errors.Join(err, servers[i].close()) }()
	}
	tavolo, fileServer, sqlServer, librariesOnlyServer := servers[0], servers[1], servers[2], servers[3]

	operatorToken, err := p.OperatorToken(filepath.Join(dir, "votes"))
	if err != nil {
		return nil, nil, err
	}

	meeting := &VotingMeeting{Address: tavolo.address, OperatorToken: operatorToken}
	if err := meeting.Fill(ctx, people); err != nil {
		return nil, nil, err
	}
	if err := meeting.register(ctx, sqlServer.address); err != nil {
		return nil, nil, err
	}

	var withLiveUpdates, withoutLiveUpdates, fileBaseline, sqlBaseline, librariesOnly ballotSamples
	scenarios := []ballotScenario{
		{name: "pages", server: tavolo, withLiveUpdates: true, samples: &withLiveUpdates},
		{name: "no-pages", server: tavolo, samples: &withoutLiveUpdates},
		{name: "floor", server: fileServer, samples: &fileBaseline},
		{name: "sql", server: sqlServer, samples: &sqlBaseline},
		{name: "libraries", server: librariesOnlyServer, samples: &librariesOnly},
	}
	if err := measureInTurn(ctx, meeting, scenarios, rounds); err != nil {
		return nil, nil, err
	}

	// One measurement lasts only a third of a second, so secret and open votes are compared in many adjacent pairs.
	var open, secret, openWithPages, secretWithPages ballotSamples
	scenarios = []ballotScenario{
		{name: "open", server: tavolo, samples: &open},
		{name: "secret", server: tavolo, secret: true, samples: &secret},
		{name: "open-pages", server: tavolo, withLiveUpdates: true, samples: &openWithPages},
		{name: "secret-pages", server: tavolo, withLiveUpdates: true, secret: true, samples: &secretWithPages},
	}
	if err := measureInTurn(ctx, meeting, scenarios, rounds*secretPairsPerRound); err != nil {
		return nil, nil, err
	}

	smallRoom, err := measureSmallRoom(ctx, meeting, tavolo, fileServer, rounds)
	if err != nil {
		return nil, nil, err
	}

	prefix := fmt.Sprintf("ballots of %d people with open pages, %d at a time, ", people, ConcurrentBallots)

	comparisonNote := func(withoutLiveUpdates, librariesOnly, sqlBaseline []float64) string {
		return "without pages: " + formatNumber(median(withoutLiveUpdates)) +
			"; the libraries alone: " + formatNumber(median(librariesOnly)) +
			"; SQL: " + formatNumber(median(sqlBaseline))
	}

	rows = []ResultRow{
		compareToBaseline(prefix+"acknowledged and synced", "/s", "> 0.85 of the floor",
			comparisonNote(withoutLiveUpdates.rate, librariesOnly.rate, sqlBaseline.rate)+"; floor: an append and a sync each",
			fileBaseline.rate, withLiveUpdates.rate),
		compareToBaseline(prefix+"p50", "ms", "",
			comparisonNote(withoutLiveUpdates.p50, librariesOnly.p50, sqlBaseline.p50), fileBaseline.p50, withLiveUpdates.p50),
		compareToBaseline(prefix+"p99", "ms", "< 44 ms",
			comparisonNote(withoutLiveUpdates.p99, librariesOnly.p99, sqlBaseline.p99), fileBaseline.p99, withLiveUpdates.p99),
		compareToBaseline(prefix+"processor time of the server for one", "ms", "",
			comparisonNote(withoutLiveUpdates.cpu, librariesOnly.cpu, sqlBaseline.cpu), fileBaseline.cpu, withLiveUpdates.cpu),
	}

	return slices.Concat(rows,
		compareToSecret(fmt.Sprintf("open ballots of %d people without pages, ", people), open, secret),
		compareToSecret(fmt.Sprintf("open ballots of %d people with open pages, ", people), openWithPages, secretWithPages),
		smallRoom,
	), open.cpu, nil
}

func compareToSecret(prefix string, open, secret ballotSamples) []ResultRow {
	note := fmt.Sprintf("floor: secret ballots, in %d pairs", len(secret.rate))
	return []ResultRow{
		compareToBaseline(prefix+"acknowledged and synced", "/s", "",
			note+"; their p99: "+formatNumber(median(secret.p99))+" ms", secret.rate, open.rate),
		compareToBaseline(prefix+"processor time of the server for one", "ms", "", note, secret.cpu, open.cpu),
	}
}

// measureInTurn reverses the order after each round, because a scenario can be slowed down by the cleanup after its
// predecessor.
func measureInTurn(ctx context.Context, meeting *VotingMeeting, scenarios []ballotScenario, rounds int) error {
	scenarios = slices.Clone(scenarios)
	for round := range rounds {
		for _, c := range scenarios {
			if err := c.measure(ctx, meeting, fmt.Sprintf("votes-%d-%s-%d", len(meeting.people), c.name, round)); err != nil {
				return fmt.Errorf("measure ballot throughput in scenario %s: %w", c.name, err)
			}
		}
		slices.Reverse(scenarios)
	}

	return nil
}

// ballotSamples collects the measurements of one scenario of the ballot benchmark, with one element for each round.
type ballotSamples struct {
	rate     []float64 // ballots per second
	p50, p99 []float64 // percentiles of the response time in ms
	cpu      []float64 // the server's processor time per ballot in ms
}

// ballotScenario is one configuration that the ballot benchmark measures: a server, and the kind of vote.
type ballotScenario struct {
	name            string
	server          *childServer
	withLiveUpdates bool
	secret          bool
	inFlight        int // 0: ConcurrentBallots
	samples         *ballotSamples
}

// measure casts ballotsPerRound ballots and appends the results to c.samples. For a non-secret vote, the processor time
// includes sending the last ballot to every live client. profileName names the CPU profile, if profiling is on. It also
// serves to make unique vote ids for the comparison servers.
func (c ballotScenario) measure(ctx context.Context, meeting *VotingMeeting, profileName string) error {
	voteIDs := make([]string, ballotsPerRound/len(meeting.people))
	// Only Tavolo needs its votes opened and closed. The comparison servers accept ballots for any id.
	isTavolo := c.server.address == meeting.Address // meeting.Address is always Tavolo's address
	for i := range voteIDs {
		voteIDs[i] = fmt.Sprint(profileName, "-", i)
		if isTavolo {
			var err error
			if voteIDs[i], err = meeting.OpenVote(ctx, c.secret); err != nil {
				return err
			}
		}
	}

	pages := &liveClients{}
	defer pages.close()

	if c.withLiveUpdates {
		if err := pages.open(ctx, meeting); err != nil {
			return err
		}
	}

	if err := meeting.Connect(ctx, c.server.address); err != nil { // connecting is not measured
		return err
	}
	if err := c.server.switchProfile(profileName); err != nil {
		return err
	}

	cpuBefore, began := c.server.cpuMillis(), time.Now()
	var latencies []float64
	var lastSequence uint64
	for _, id := range voteIDs {
		millis, sequence, err := meeting.castAllBallots(id, c.secret, cmp.Or(c.inFlight, ConcurrentBallots))
		if err != nil {
			return err
		}
		latencies = append(latencies, millis...)
		lastSequence = sequence
	}

	samples := c.samples
	samples.rate = append(samples.rate, float64(len(latencies))/time.Since(began).Seconds())
	samples.p50, samples.p99 = append(samples.p50, median(latencies)), append(samples.p99, percentile(latencies, 0.99))

	if err := pages.waitFor(lastSequence); err != nil {
		return err
	}

	samples.cpu = append(samples.cpu, (c.server.cpuMillis()-cpuBefore)/float64(len(latencies)))
	if err := c.server.switchProfile(""); err != nil { // stops profiling
		return err
	}
	if !isTavolo {
		return nil
	}

	pages.close()
	return meeting.closeVotes(ctx, voteIDs)
}

// childServer is a server that the benchmark runs in a child process.
type childServer struct {
	address string
	process *exec.Cmd
	stdin   io.WriteCloser
}

func startChild(ctx context.Context, kind, dir string, progress io.Writer) (*childServer, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}

	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}

	s := &childServer{process: exec.CommandContext(ctx, self, "bench", "--child", kind, "--dir", dir)}
	s.process.Stderr = progress
	stdin, err := s.process.StdinPipe()
	if err != nil {
		return nil, err
	}

	stdout, err := s.process.StdoutPipe()
	if err != nil {
		return nil, err
	}

	if err := s.process.Start(); err != nil {
		return nil, err
	}

	s.stdin = stdin
	line, err := bufio.NewReader(stdout).ReadString('\n')
	if err != nil {
		return nil, errors.Join(fmt.Errorf("start child server %s: %w", kind, err), s.close())
	}
	s.address = strings.TrimSpace(strings.TrimPrefix(line, "ready"))

	return s, nil
}

// close closes the server's standard input, which stops it, and waits for the process.
func (s *childServer) close() error { return errors.Join(s.stdin.Close(), s.process.Wait()) }

// profileDirEnv is the environment variable that names a folder for CPU profiles, one per server and round.
const profileDirEnv = "TAVOLO_BENCH_PROFILE"

// Profiles are written only if the environment variable profileDirEnv is set.
func (s *childServer) switchProfile(name string) error {
	file := ""
	if dir := os.Getenv(profileDirEnv); dir != "" && name != "" {
		file = filepath.Join(dir, name+".pprof")
	}
	_, err := fmt.Fprintln(s.stdin, file)
	return err
}

// msPerTick is the length in ms of the clock ticks in which /proc reports processor time. It is the same on every Linux
// that Go runs on.
const msPerTick = 10

func (s *childServer) cpuMillis() float64 { return processorTime(s.process.Process.Pid) }

// processorTime returns 0 on systems without /proc.
func processorTime(pid int) float64 {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0
	}

	_, after, _ := bytes.Cut(stat, []byte(") "))  // the name of the process may contain anything
	const userTimeField, systemTimeField = 11, 12 // counted from the field after the name
	fields := strings.Fields(string(after))
	if len(fields) <= systemTimeField {
		return 0
	}

	userTicks, _ := strconv.ParseFloat(fields[userTimeField], 64)
	systemTicks, _ := strconv.ParseFloat(fields[systemTimeField], 64)
	return (userTicks + systemTicks) * msPerTick
}
