package bench

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime/pprof"
	"strconv"
	"time"
	"uuid"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/storage/sqlite"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views"
)

// replayCommits is the number of commits from which benchProjection rebuilds the read model.
var replayCommits = 20_000

// The baseline (printed as "floor") reads the same commits and inserts them undecoded, with a prepared statement.
func benchProjection(ctx context.Context, node Node, dir string, rounds int) ([]ResultRow, error) {
	writer, err := node.Dial(bus.Ledger)
	if err != nil {
		return nil, err
	}

	log, err := eventlog.New(writer)
	if err != nil {
		return nil, err
	}

	if err := fillLog(ctx, log, replayCommits); err != nil {
		return nil, err
	}

	reader, err := node.Dial(bus.Reader)
	if err != nil {
		return nil, err
	}

	cpuMicrosPerCommit := func(cpuMillisBefore, commitCount float64) float64 {
		return (processorTime(os.Getpid()) - cpuMillisBefore) * microsecondsPerMillisecond / commitCount
	}

	var baselineRates, rebuildRates, baselineCPUMicros, rebuildCPUMicros, rebuildSeconds, peakMiB []float64
	for i := range rounds {
		cpuBefore := processorTime(os.Getpid())
		rate, err := measureRawConsumer(ctx, reader, filepath.Join(dir, fmt.Sprintf("raw-%d.db", i)))
		if err != nil {
			return nil, err
		}

		baselineRates = append(baselineRates, rate)
		baselineCPUMicros = append(baselineCPUMicros, cpuMicrosPerCommit(cpuBefore, float64(replayCommits)))

		stopProfile, err := startProfile(fmt.Sprintf("projection-%d", i))
		if err != nil {
			return nil, err
		}

		start := time.Now()
		cpuBefore = processorTime(os.Getpid())
		folder := filepath.Join(dir, fmt.Sprintf("views-%d", i))
		stopWatchingMemory := watchMemory()
		commitCount, err := views.Rebuild(ctx, reader, folder, benchWorkspace)
		rebuildSeconds, peakMiB = append(rebuildSeconds, time.Since(start).Seconds()), append(peakMiB, stopWatchingMemory())
		if err != nil {
			return nil, errors.Join(err, stopProfile())
		}

		rebuildRates = append(rebuildRates, float64(commitCount)/time.Since(start).Seconds())
		rebuildCPUMicros = append(rebuildCPUMicros, cpuMicrosPerCommit(cpuBefore, float64(commitCount)))

		if err := stopProfile(); err != nil {
			return nil, err
		}

		_ = os.RemoveAll(folder)
	}

	// In the labels, "one" is one commit. "Folds and judges" means that Tavolo applies events and computes roles.
	label := fmt.Sprintf("rebuild the views, %d commits of votes", replayCommits)
	return []ResultRow{
		compareToBaseline(
			label, "commits/s", ">= 0.5 of the floor",
			"floor: raw consumer and one prepared insert a commit, 500 a transaction; ours also folds and judges",
			baselineRates, rebuildRates,
		),
		compareToBaseline(
			label+": processor time of one", "µs", "<= 2 of the floor", "hardly changed by other work on the machine",
			baselineCPUMicros, rebuildCPUMicros,
		),
		{
			Label: label + ": all of them", Unit: "s", Measured: median(rebuildSeconds), Target: "< 30 s for a million",
			Note: "--commits says how many",
		},
		{
			Label: label + ": memory of the process at most", Unit: "MiB", Measured: median(peakMiB),
			Note: "with the server of the log in it",
		},
	}, nil
}

func watchMemory() (peak func() float64) {
	ticks := time.Tick(50 * time.Millisecond)
	stop, result := make(chan struct{}), make(chan float64)
	go func() {
		highest := residentMemory(os.Getpid())
		for {
			select {
			case <-ticks:
				highest = max(highest, residentMemory(os.Getpid()))
			case <-stop:
				result <- highest
				return
			}
		}
	}()

	return func() float64 {
		close(stop)
		return <-result
	}
}

// startProfile writes into the folder that the environment variable profileDirEnv names. Without that variable, nothing
// is profiled.
func startProfile(name string) (stopProfile func() error, err error) {
	dir := os.Getenv(profileDirEnv)
	if dir == "" {
		return func() error { return nil }, nil
	}

	cpuFile, err := os.Create(filepath.Join(dir, name+".pprof"))
	if err != nil {
		return nil, err
	}

	stopProfile = func() error {
		pprof.StopCPUProfile()
		allocsFile, err := os.Create(filepath.Join(dir, name+".allocs.pprof"))
		if err != nil {
			return errors.Join(err, cpuFile.Close())
		}
		return errors.Join(pprof.Lookup("allocs").WriteTo(allocsFile, 0), allocsFile.Close(), cpuFile.Close())
	}

	return stopProfile, pprof.StartCPUProfile(cpuFile)
}

// fillLog appends at least n commits to a new log: one meeting per day, each with a vote of fifteen people. Each ballot
// is a commit of its own.
func fillLog(ctx context.Context, log *eventlog.Log, n int) error {
	if err := log.Create(ctx, benchWorkspace); err != nil {
		return err
	}

	now := timestamppb.New(time.Date(2026, 3, 5, 16, 0, 0, 0, time.UTC))
	type key struct{ kind, id string }
	versions := map[key]uint64{}
	var batch []eventlog.Pending
	commitCount := 0
	lastSequences := map[key]uint64{}

	flush := func() error {
		if len(batch) == 0 {
			return nil
		}
		batchEnd, err := log.AppendAll(ctx, benchWorkspace, batch)
		// Remember each aggregate's latest log sequence, which its next commit must name.
		for i, p := range batch {
			commitsAfter := uint64(len(batch) - 1 - i)
			lastSequences[key{p.Commit.Aggregate, p.Commit.AggregateId}] = batchEnd - commitsAfter
		}
		batch = batch[:0]
		return err
	}

	addCommit := func(kind, id string, events ...proto.Message) error {
		aggregate := key{kind, id}
		versions[aggregate]++
		commit := &eventv1.Commit{
			Id: uuid.NewV7().String(), Aggregate: kind, AggregateId: id, Version: versions[aggregate],
			RecordedAt: now, Schema: 1,
		}

		for _, e := range events {
			commit.Events = append(commit.Events, eventv1.NewEvent(now, e))
		}

		batch = append(batch, eventlog.Pending{Commit: commit, After: lastSequences[aggregate]})
		commitCount++

		const commitsPerBatch = 500
		if len(batch) == commitsPerBatch {
			return flush()
		}

		return nil
	}

	var electors []*eventv1.Elector
	var enrolments, attendances []proto.Message
	for i := range 15 {
		constituency := "professional"
		if i < 3 {
			constituency = "user"
		}

		id := "p" + strconv.Itoa(i)
		electors = append(electors, &eventv1.Elector{
			Participant: id, Constituency: constituency, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1,
			Present: true,
		})
		enrolments = append(enrolments, &eventv1.ParticipantEnrolled{Participant: id, Constituency: constituency})
		attendances = append(attendances, &eventv1.ParticipantSeated{Participant: id, Constituency: constituency})
	}

	if err := errors.Join(
		addCommit("workspace", benchWorkspace, &eventv1.WorkspaceFounded{}),
		addCommit("initiative", "i", &eventv1.InitiativeOpened{}),
		addCommit("initiative", "i", enrolments...),
		addCommit("item", "i:i1", &eventv1.ItemProposed{ProposedBy: "p0"}),
	); err != nil {
		return err
	}

	rule := &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}

	for day := 0; commitCount < n; day++ {
		now = timestamppb.New(now.AsTime().AddDate(0, 0, 1))
		session := "i:s" + strconv.Itoa(day)
		id := session + ":d"
		voteCommits := [][]proto.Message{
			{&eventv1.DecisionPosed{Item: "i:i1"}}, {&eventv1.CharterWritten{Charter: &eventv1.Charter{Rule: rule}}},
			{&eventv1.VotingOpened{Electors: electors}},
		}

		for i, e := range electors {
			choice := eventv1.Choice_CHOICE_FOR
			if i%3 == day%3 { // a different third votes against each day
				choice = eventv1.Choice_CHOICE_AGAINST
			}
			ballot := &eventv1.BallotCast{Participant: e.Participant, Choice: choice}
			voteCommits = append(voteCommits, []proto.Message{ballot})
		}

		voteCommits = append(voteCommits, []proto.Message{&eventv1.VotingClosed{
			Outcome: eventv1.Outcome_OUTCOME_ADOPTED, Tally: &eventv1.Tally{For: 10, Against: 5},
		}})

		sessionEvents := append([]proto.Message{&eventv1.SessionPrepared{}, &eventv1.SessionOpened{}}, attendances...)
		if err := addCommit("session", session, sessionEvents...); err != nil {
			return err
		}

		for _, events := range voteCommits {
			if err := addCommit("decision", id, events...); err != nil {
				return err
			}
		}
	}

	return flush()
}

// rawSchema is a table for commits that are not decoded.
const rawSchema = `CREATE TABLE IF NOT EXISTS raw (seq INTEGER PRIMARY KEY, body BLOB) STRICT;`

func orderedConsumer(ctx context.Context, nc *nats.Conn, workspace string) (jetstream.Consumer, error) {
	js, err := jetstream.NewWithAPIPrefix(nc, bus.LogAPI)
	if err != nil {
		return nil, err
	}
	return js.OrderedConsumer(ctx, eventlog.Stream(workspace), jetstream.OrderedConsumerConfig{})
}

// measureRawConsumer measures the least work that any projection must do: it reads every message of the log and inserts
// it undecoded into a new database at dbPath. It returns the messages per second.
func measureRawConsumer(ctx context.Context, nc *nats.Conn, dbPath string) (rate float64, err error) {
	db, err := sqlite.Open(dbPath, sqlite.Options{Schema: rawSchema})
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()

	start := time.Now()
	consumer, err := orderedConsumer(ctx, nc, benchWorkspace)
	if err != nil {
		return 0, err
	}

	messages, err := consumer.Messages(jetstream.PullMaxMessages(2000))
	if err != nil {
		return 0, err
	}
	defer messages.Stop()

	insertedCount := 0
	for hasMore := true; hasMore; {
		err := db.Write(ctx, func(tx *sql.Tx) error {
			insert, err := tx.PrepareContext(ctx, `INSERT INTO raw (seq, body) VALUES (?, ?)`)
			if err != nil {
				return err
			}
			defer func() { _ = insert.Close() }()

			const messagesPerTransaction = 500
			for range messagesPerTransaction {
				m, err := messages.Next()
				if err != nil {
					return err
				}

				metadata, err := m.Metadata()
				if err != nil {
					return err
				}

				if _, err := insert.ExecContext(ctx, int64(metadata.Sequence.Stream), m.Data()); err != nil {
					return err
				}

				insertedCount++
				if metadata.NumPending == 0 {
					hasMore = false
					return nil
				}
			}

			return nil
		})
		if err != nil {
			return 0, err
		}
	}

	return float64(insertedCount) / time.Since(start).Seconds(), nil
}
