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
	"strconv"
	"strings"
	"time"
)

// Ballots are measured in a room where each person votes on a device of their own, with and without the live page of
// the room. All ballots come at once, VotersAtOnce in flight at a time. The same requests go to three other servers on
// the same disk, in turn:
//
//	floor      answers each request after one append to a file and one sync
//	libraries  passes the ballot through Connect, one NATS request and the log, without Tavolo's services
//	SQL        looks up the device and the vote, and writes the ballot as a synced row into SQLite, as usual servers do
//
// Each server is a process of its own, so that its processor time can be separated from that of the clients.

// VotersAtOnce is how many ballots are in flight at a time.
const VotersAtOnce = 64

var (
	// votersFew and votersMany are the numbers of people in the room.
	votersFew, votersMany = 200, 1000
	// ballotsEach is how many ballots a round has: one vote of a thousand people, or five of two hundred.
	ballotsEach = 1000
)

// benchVotes measures ballots over HTTP.
func benchVotes(ctx context.Context, p Program, dir string, rounds int, progress io.Writer) ([]Figure, error) {
	var figures []Figure
	for _, people := range []int{votersFew, votersMany} {
		more, err := measureVotes(ctx, p, filepath.Join(dir, fmt.Sprint("votes-", people)), people, rounds, progress)
		if err != nil {
			return nil, err
		}
		figures = append(figures, more...)
	}

	return figures, nil
}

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

	token, err := p.OperatorToken(filepath.Join(dir, "votes"))
	if err != nil {
		return nil, err
	}

	room := &VotingRoom{Address: servers[0].address, Operator: token}
	if err := room.Fill(ctx, people); err != nil {
		return nil, err
	}
	if err := room.register(ctx, servers[2].address); err != nil {
		return nil, err
	}

	var measured, withoutPages, floor, sql, libraries ballotFigures
	for round := range rounds {
		for _, c := range []contender{
			{"pages", servers[0], true, &measured}, {"no-pages", servers[0], false, &withoutPages},
			{"floor", servers[1], false, &floor}, {"sql", servers[2], false, &sql},
			{"libraries", servers[3], false, &libraries},
		} {
			if err := c.measure(ctx, room, fmt.Sprintf("votes-%d-%s-%d", people, c.name, round)); err != nil {
				return nil, fmt.Errorf("%s: %w", c.name, err)
			}
		}
	}

	prefix := fmt.Sprintf("ballots of %d people with open pages, %d at a time, ", people, VotersAtOnce)

	beside := func(withoutPages, libraries, sql []float64) string {
		return "without pages: " + formatNumber(median(withoutPages)) +
			"; the libraries alone: " + formatNumber(median(libraries)) +
			"; SQL: " + formatNumber(median(sql))
	}

	return []Figure{
		besideFloor(
			prefix+"acknowledged and synced", "/s", "> 4,500/s",
			beside(withoutPages.rate, libraries.rate, sql.rate)+"; floor: an append and a sync each", floor.rate, measured.rate,
		),
		besideFloor(prefix+"p50", "ms", "", beside(withoutPages.p50, libraries.p50, sql.p50), floor.p50, measured.p50),
		besideFloor(prefix+"p99", "ms", "< 44 ms", beside(withoutPages.p99, libraries.p99, sql.p99), floor.p99, measured.p99),
		besideFloor(
			prefix+"processor time of the server for one", "ms", "< 0.25 ms", beside(withoutPages.cpu, libraries.cpu, sql.cpu),
			floor.cpu, measured.cpu,
		),
	}, nil
}

// ballotFigures has one value for each round: ballots a second, their median and 99th percentile in ms, and the
// server's processor time for one in ms.
type ballotFigures struct{ rate, p50, p99, cpu []float64 }

// contender is a server that receives the ballots of a room.
type contender struct {
	name      string
	server    *childServer
	withPages bool // each voter follows the room on a live page
	figures   *ballotFigures
}

// measure adds the figures of one round. The processor time includes showing the last ballot on every page.
func (c contender) measure(ctx context.Context, room *VotingRoom, profile string) error {
	votes := make([]string, ballotsEach/len(room.people))
	recorded := c.server.address == room.Address // the other servers accept ballots for any vote
	for i := range votes {
		votes[i] = fmt.Sprint(profile, "-", i)
		if recorded {
			var err error
			if votes[i], err = room.OpenVote(ctx); err != nil {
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

	if err := room.Connect(ctx, c.server.address); err != nil { // before the clock starts
		return err
	}
	if err := c.server.profile(profile); err != nil {
		return err
	}

	before, began := c.server.cpu(), time.Now()
	var latencies []float64
	var last uint64
	for _, id := range votes {
		took, sequence, err := room.vote(id)
		if err != nil {
			return err
		}
		latencies, last = append(latencies, took...), sequence
	}

	figures := c.figures
	figures.rate = append(figures.rate, float64(len(latencies))/time.Since(began).Seconds())
	figures.p50, figures.p99 = append(figures.p50, median(latencies)), append(figures.p99, percentile(latencies, 0.99))

	if err := pages.waitFor(last); err != nil {
		return err
	}

	figures.cpu = append(figures.cpu, (c.server.cpu()-before)/float64(len(latencies)))
	if err := c.server.profile(""); err != nil || !recorded {
		return err
	}

	pages.close()
	return room.closeVotes(ctx, votes)
}

// childServer is a server in a process of its own.
type childServer struct {
	address string
	process *exec.Cmd
	in      io.WriteCloser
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
	in, err := s.process.StdinPipe()
	if err != nil {
		return nil, err
	}

	out, err := s.process.StdoutPipe()
	if err != nil {
		return nil, err
	}

	if err := s.process.Start(); err != nil {
		return nil, err
	}

	s.in = in
	line, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		return nil, errors.Join(fmt.Errorf("%s did not start: %w", kind, err), s.close())
	}
	s.address = strings.TrimSpace(strings.TrimPrefix(line, "ready"))

	return s, nil
}

// close ends the input of the server, which stops it.
func (s *childServer) close() error { return errors.Join(s.in.Close(), s.process.Wait()) }

// profileTo is the environment variable that names a folder for CPU profiles, one per server and round, for `go tool
// pprof`.
const profileTo = "TAVOLO_BENCH_PROFILE"

// profile makes the server write a CPU profile of that name, if profileTo names a folder. An empty name ends it.
func (s *childServer) profile(name string) error {
	file := ""
	if dir := os.Getenv(profileTo); dir != "" && name != "" {
		file = filepath.Join(dir, name+".pprof")
	}
	_, err := fmt.Fprintln(s.in, file)
	return err
}

// msPerTick is the unit of processor time in /proc, in ms. It is the same on every Linux that Go runs on.
const msPerTick = 10

func (s *childServer) cpu() float64 { return processorTime(s.process.Process.Pid) }

// processorTime is the processor time that a process has used so far, in ms; 0 where there is no /proc.
func processorTime(pid int) float64 {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0
	}

	_, after, _ := bytes.Cut(stat, []byte(") ")) // the name of the process may contain anything
	fields := strings.Fields(string(after))
	if len(fields) < 13 {
		return 0
	}

	user, _ := strconv.ParseFloat(fields[11], 64)
	system, _ := strconv.ParseFloat(fields[12], 64)
	return (user + system) * msPerTick
}
