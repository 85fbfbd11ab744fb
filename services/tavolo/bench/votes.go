package bench

import (
	"bufio"
	"bytes"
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
// meeting's live page open. Everyone votes at once, with VotersAtOnce requests in flight. For comparison, the same
// requests are sent in turn to three other servers on the same disk:
//
//	floor      the baseline: responds to each request after one append to a file and one sync
//	libraries  passes the ballot through Connect, one NATS request and the log, without Tavolo's services
//	SQL        looks up the device and the vote, and writes the ballot as a synced row into SQLite, as usual servers do
//
// Each server runs in its own process, so that its processor time can be measured separately from that of the clients.

// VotersAtOnce is how many ballots are in flight at a time.
const VotersAtOnce = 64

var (
	// The numbers of voters in the two meetings that benchVotes measures.
	smallRoomVoters, largeRoomVoters = 200, 1000
	// ballotsPerRound is the number of ballots in one measurement: one vote of a thousand people, or five votes of two
	// hundred.
	ballotsPerRound = 1000
	// secretPairsPerRound is how many pairs of votes each round measures. A pair is one open and one secret vote, back
	// to back.
	secretPairsPerRound = 3
)

// benchVotes measures how fast a server accepts ballots over HTTP, in a small and in a large meeting.
func benchVotes(ctx context.Context, p Program, dir string, rounds int, progress io.Writer) ([]Figure, error) {
	var figures []Figure
	for _, people := range []int{smallRoomVoters, largeRoomVoters} {
		roomFigures, err := measureVotes(ctx, p, filepath.Join(dir, fmt.Sprint("votes-", people)), people, rounds, progress)
		if err != nil {
			return nil, err
		}
		figures = append(figures, roomFigures...)
	}

	return figures, nil
}

// measureVotes starts Tavolo and three comparison servers in dir, and measures how fast each accepts the ballots of the
// given number of people. The floor (baseline) only appends and syncs each request. The other two are a conventional
// SQL server, and Tavolo's libraries without its logic.
func measureVotes(
	ctx context.Context, p Program, dir string, people, rounds int, progress io.Writer,
) (figures []Figure, err error) {
	var servers [4]*childServer
	for i, kind := range []string{"votes", "votes-floor", "votes-sql", "votes-libraries"} {
		if servers[i], err = startChild(ctx, kind, filepath.Join(dir, kind), progress); err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, servers[i].close()) }()
	}
	tavolo, floorServer, sqlServer, librariesServer := servers[0], servers[1], servers[2], servers[3]

	token, err := p.OperatorToken(filepath.Join(dir, "votes"))
	if err != nil {
		return nil, err
	}

	room := &VotingRoom{Address: tavolo.address, OperatorToken: token}
	if err := room.Fill(ctx, people); err != nil {
		return nil, err
	}
	if err := room.register(ctx, sqlServer.address); err != nil {
		return nil, err
	}

	var withPages, withoutPages, floor, sql, libraries ballotFigures
	contenders := []contender{
		{name: "pages", server: tavolo, withPages: true, figures: &withPages},
		{name: "no-pages", server: tavolo, figures: &withoutPages},
		{name: "floor", server: floorServer, figures: &floor},
		{name: "sql", server: sqlServer, figures: &sql},
		{name: "libraries", server: librariesServer, figures: &libraries},
	}
	if err := measureInTurn(ctx, room, contenders, rounds); err != nil {
		return nil, err
	}

	// One measurement lasts only a third of a second, so secret and open votes are compared in many adjacent pairs.
	var open, secret ballotFigures
	contenders = []contender{
		{name: "open", server: tavolo, withPages: true, figures: &open},
		{name: "secret", server: tavolo, withPages: true, secret: true, figures: &secret},
	}
	if err := measureInTurn(ctx, room, contenders, rounds*secretPairsPerRound); err != nil {
		return nil, err
	}

	prefix := fmt.Sprintf("ballots of %d people with open pages, %d at a time, ", people, VotersAtOnce)

	comparisonNote := func(withoutPages, libraries, sql []float64) string {
		return "without pages: " + formatNumber(median(withoutPages)) +
			"; the libraries alone: " + formatNumber(median(libraries)) +
			"; SQL: " + formatNumber(median(sql))
	}

	return []Figure{
		compareToFloor(prefix+"acknowledged and synced", "/s", "> 0.85 of the floor",
			comparisonNote(withoutPages.rate, libraries.rate, sql.rate)+"; floor: an append and a sync each",
			floor.rate, withPages.rate),
		compareToFloor(prefix+"p50", "ms", "",
			comparisonNote(withoutPages.p50, libraries.p50, sql.p50), floor.p50, withPages.p50),
		compareToFloor(prefix+"p99", "ms", "< 44 ms",
			comparisonNote(withoutPages.p99, libraries.p99, sql.p99), floor.p99, withPages.p99),
		compareToFloor(prefix+"processor time of the server for one", "ms", "",
			comparisonNote(withoutPages.cpu, libraries.cpu, sql.cpu), floor.cpu, withPages.cpu),
		compareToFloor("secret "+prefix+"acknowledged and synced", "/s", "> 0.8 of the floor",
			fmt.Sprintf("floor: open ballots, in %d pairs; p99: %s ms", len(secret.rate), formatNumber(median(secret.p99))),
			open.rate, secret.rate),
		compareToFloor("secret "+prefix+"processor time of the server for one", "ms", "",
			"floor: open ballots", open.cpu, secret.cpu),
	}, nil
}

// measureInTurn measures every contender once in each round. The order is reversed after each round, because a
// contender can be slowed down by the cleanup after its predecessor.
func measureInTurn(ctx context.Context, room *VotingRoom, contenders []contender, rounds int) error {
	contenders = slices.Clone(contenders)
	for round := range rounds {
		for _, c := range contenders {
			if err := c.measure(ctx, room, fmt.Sprintf("votes-%d-%s-%d", len(room.people), c.name, round)); err != nil {
				return fmt.Errorf("measure ballots (%s): %w", c.name, err)
			}
		}
		slices.Reverse(contenders)
	}

	return nil
}

// ballotFigures collects the results for one contender, with one element for each measurement.
type ballotFigures struct {
	rate     []float64 // ballots per second
	p50, p99 []float64 // percentiles of the response time in ms
	cpu      []float64 // the server's processor time per ballot in ms
}

// contender is one configuration that the ballot benchmark measures: a server, and the kind of vote.
type contender struct {
	name      string
	server    *childServer
	withPages bool // each voter has the meeting's live page open
	secret    bool // the vote uses secret ballots
	figures   *ballotFigures
}

// measure casts ballotsPerRound ballots and appends the results to c.figures. For a non-secret vote, the processor time
// includes updating every live page with the last ballot. profileName names the CPU profile, if profiling is on.
func (c contender) measure(ctx context.Context, room *VotingRoom, profileName string) error {
	voteIDs := make([]string, ballotsPerRound/len(room.people))
	// Only Tavolo needs its votes opened and closed. The comparison servers accept ballots for any id.
	isTavolo := c.server.address == room.Address
	for i := range voteIDs {
		voteIDs[i] = fmt.Sprint(profileName, "-", i)
		if isTavolo {
			var err error
			if voteIDs[i], err = room.openVote(ctx, c.secret); err != nil {
				return err
			}
		}
	}

	pages := &livePages{}
	defer pages.close()

	if c.withPages {
		if err := pages.open(ctx, room); err != nil {
			return err
		}
	}

	if err := room.Connect(ctx, c.server.address); err != nil { // connecting is not measured
		return err
	}
	if err := c.server.switchProfile(profileName); err != nil {
		return err
	}

	cpuBefore, began := c.server.cpuMillis(), time.Now()
	var latencies []float64
	var lastSequence uint64
	for _, id := range voteIDs {
		millis, sequence, err := room.castAllBallots(id, c.secret)
		if err != nil {
			return err
		}
		latencies = append(latencies, millis...)
		lastSequence = sequence
	}

	figures := c.figures
	figures.rate = append(figures.rate, float64(len(latencies))/time.Since(began).Seconds())
	figures.p50, figures.p99 = append(figures.p50, median(latencies)), append(figures.p99, percentile(latencies, 0.99))

	if err := pages.waitFor(lastSequence); err != nil {
		return err
	}

	figures.cpu = append(figures.cpu, (c.server.cpuMillis()-cpuBefore)/float64(len(latencies)))
	if err := c.server.switchProfile(""); err != nil { // stops profiling
		return err
	}
	if !isTavolo {
		return nil
	}

	pages.close()
	return room.closeVotes(ctx, voteIDs)
}

// childServer is a server that the benchmark runs in a child process.
type childServer struct {
	address string
	process *exec.Cmd
	stdin   io.WriteCloser
}

// startChild runs this program again as a server of the given kind with its data in dir, and waits until it has printed
// its address.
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

// switchProfile tells the server to stop its current CPU profile and, unless name is empty, to start a new one with
// that name. Profiles are written only if the environment variable profileDirEnv is set.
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

// cpuMillis returns the processor time that the server has used so far, in ms.
func (s *childServer) cpuMillis() float64 { return processorTime(s.process.Process.Pid) }

// processorTime returns the user and system processor time that a process has used so far, in ms. It returns 0 on
// systems without /proc.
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

	user, _ := strconv.ParseFloat(fields[userTimeField], 64)
	system, _ := strconv.ParseFloat(fields[systemTimeField], 64)
	return (user + system) * msPerTick
}
