// Command projection follows a department's log over NATS, and counts its events by month in SQLite. The counts and the
// position change in one transaction, so each commit counts once, wherever the program stops. See docs/events.md.
package main

import (
	"context"
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"time"
	_ "time/tzdata" // a container may lack the system's time zones

	_ "github.com/mattn/go-sqlite3"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"google.golang.org/protobuf/proto"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

const schema = `
CREATE TABLE IF NOT EXISTS activity (month TEXT, event TEXT, count INTEGER NOT NULL, PRIMARY KEY (month, event));
CREATE TABLE IF NOT EXISTS position (sequence INTEGER NOT NULL, commit_id TEXT NOT NULL);
INSERT INTO position SELECT 0, '' WHERE NOT EXISTS (SELECT 1 FROM position);`

// Tavolo's days and months are those of Italy. The zone is embedded, so it cannot be missing.
var italy, _ = time.LoadLocation("Europe/Rome")

var errOtherLog = errors.New("the log does not continue this database, perhaps after a restore: delete the database")

func main() {
	url := flag.String("nats", nats.DefaultURL, "the NATS server; NATS_PASSWORD has the line reader of secrets.yaml")
	workspace := flag.String("workspace", "dsm-valle", "the department's id")
	path := flag.String("db", "activity.db", "the SQLite file")
	flag.Parse()

	log.Fatal(run(context.Background(), *url, *workspace, *path))
}

func run(ctx context.Context, url, workspace, path string) error {
	db, err := sql.Open("sqlite3", path+"?_journal_mode=WAL")
	if err != nil {
		return err
	}
	defer db.Close()
	if _, err := db.Exec(schema); err != nil {
		return fmt.Errorf("create tables: %w", err)
	}

	// The user may receive only below its own inbox prefix, and finds the log only under the API prefix.
	nc, err := nats.Connect(url, nats.UserInfo("reader", os.Getenv("NATS_PASSWORD")),
		nats.CustomInboxPrefix("_INBOX_reader"), nats.MaxReconnects(-1))
	if err != nil {
		return fmt.Errorf("connect as reader with NATS_PASSWORD: %w", err)
	}
	defer nc.Close()
	js, err := jetstream.NewWithAPIPrefix(nc, "logapi")
	if err != nil {
		return err
	}

	stream, err := js.Stream(ctx, "LOG_"+workspace)
	if err != nil {
		return fmt.Errorf("find the log of %s: %w", workspace, err)
	}
	return follow(ctx, stream, db)
}

// follow begins with the last commit that it has applied, to see that the log still has it.
func follow(ctx context.Context, stream jetstream.Stream, db *sql.DB) error {
	var position uint64
	if err := db.QueryRow(`SELECT sequence FROM position`).Scan(&position); err != nil {
		return fmt.Errorf("read position: %w", err)
	}
	if position > stream.CachedInfo().State.LastSeq {
		return errOtherLog
	}

	consumer, err := stream.OrderedConsumer(ctx, jetstream.OrderedConsumerConfig{
		DeliverPolicy: jetstream.DeliverByStartSequencePolicy, OptStartSeq: max(1, position),
	})
	if err != nil {
		return fmt.Errorf("create consumer: %w", err)
	}
	messages, err := consumer.Messages()
	if err != nil {
		return fmt.Errorf("start consumer: %w", err)
	}
	defer messages.Stop()

	for {
		msg, err := messages.Next()
		if err != nil {
			return fmt.Errorf("receive commit: %w", err)
		}
		meta, err := msg.Metadata()
		if err != nil {
			return err
		}

		if err := apply(db, meta.Sequence.Stream, msg.Data()); err != nil {
			return fmt.Errorf("apply commit %d: %w", meta.Sequence.Stream, err)
		}
		if meta.NumPending == 0 {
			log.Printf("up to date at commit %d", meta.Sequence.Stream)
		}
	}
}

func apply(db *sql.DB, sequence uint64, data []byte) error {
	var commit eventv1.Commit
	if err := proto.Unmarshal(data, &commit); err != nil {
		return err
	}

	tx, err := db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()

	var position uint64
	var lastID string
	switch err := tx.QueryRow(`SELECT sequence, commit_id FROM position`).Scan(&position, &lastID); {
	case err != nil:
		return err
	case sequence == position && commit.Id == lastID:
		return nil
	case sequence != position+1:
		return errOtherLog
	}

	for _, event := range commit.Events {
		if err := count(tx, event); err != nil {
			return err
		}
	}
	if _, err := tx.Exec(`UPDATE position SET sequence = ?, commit_id = ?`, sequence, commit.Id); err != nil {
		return err
	}
	return tx.Commit()
}

// count is the part to replace, usually with a type switch on event.Fact.
func count(tx *sql.Tx, event *eventv1.Event) error {
	message := event.ProtoReflect()
	fact := message.WhichOneof(message.Descriptor().Oneofs().ByName("fact"))
	if fact == nil {
		return errors.New("unknown event: generate the types again from proto/")
	}

	_, err := tx.Exec(`INSERT INTO activity VALUES (?, ?, 1) ON CONFLICT DO UPDATE SET count = count + 1`,
		event.OccurredAt.AsTime().In(italy).Format("2006-01"), string(fact.Name()))
	return err
}
