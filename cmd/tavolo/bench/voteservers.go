package bench

import (
	"bufio"
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime/pprof"
	"sync"

	"tavolo/pkg/storage/sqlite"
)

// This file has two servers that the ballot benchmark compares Tavolo with: one that does the least possible work for a
// durable ballot, and a typical SQL server.

// ballotRequest is the JSON body of a request to cast ballots, reduced to the fields that the benchmark's conventional
// SQL-backed server needs.
type ballotRequest struct {
	Decision string
	Ballots  []struct{ Participant, Choice string }
}

func serveOnLoopback(handler http.Handler, runUntilStopped func(address string) error) error {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}

	mux := http.NewServeMux()
	mux.HandleFunc("GET /livez", func(http.ResponseWriter, *http.Request) {})
	mux.Handle("/", handler)
	server := &http.Server{Handler: mux, ReadHeaderTimeout: benchTimeout}
	go func() { _ = server.Serve(listener) }() // ends with Close

	return errors.Join(runUntilStopped(listener.Addr().String()), server.Close())
}

// serveFileBaseline runs the baseline (printed as "floor") of the ballot benchmark: a server that does the least work
// for a durable ballot. It appends each request body to a file and syncs the file before responding.
func serveFileBaseline(dir string, runUntilStopped func(string) error) error {
	f, err := os.OpenFile(filepath.Join(dir, "ballots"), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()

	var mu sync.Mutex
	return serveOnLoopback(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		data, err := io.ReadAll(r.Body)
		if err == nil {
			mu.Lock()
			if _, err = f.Write(data); err == nil {
				err = f.Sync()
			}
			mu.Unlock()
		}
		respond(w, err)
	}), runUntilStopped)
}

// registerPath is the URL path at which the benchmark tells the SQL server which cookie belongs to which voter.
const registerPath = "/register"

func serveSQL(dir string, runUntilStopped func(string) error) error {
	db, err := sqlite.Open(filepath.Join(dir, "ballots.db"), sqlite.Options{Durable: true, Schema: `
		CREATE TABLE device (token BLOB PRIMARY KEY, person TEXT NOT NULL) STRICT, WITHOUT ROWID;
		CREATE TABLE vote (id TEXT PRIMARY KEY, open INTEGER NOT NULL) STRICT, WITHOUT ROWID;
		CREATE TABLE ballot (vote TEXT NOT NULL REFERENCES vote (id), person TEXT NOT NULL, choice TEXT NOT NULL,
			PRIMARY KEY (vote, person)) STRICT, WITHOUT ROWID;`})
	if err != nil {
		return err
	}

	mux := http.NewServeMux()
	// Before voting, the benchmark registers which cookie belongs to which voter.
	mux.HandleFunc(registerPath, func(w http.ResponseWriter, r *http.Request) {
		peopleByCookie := map[string]string{}
		err := json.NewDecoder(r.Body).Decode(&peopleByCookie)
		if err == nil {
			err = db.Write(r.Context(), func(tx *sql.Tx) error {
				for cookie, person := range peopleByCookie {
					if _, err := tx.Exec(`INSERT INTO device VALUES (?, ?)`, hashCookie(cookie), person); err != nil {
						return err
					}
				}
				return nil
			})
		}

		respond(w, err)
	})

	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) { respond(w, storeBallotInSQL(r, db)) })
	return errors.Join(serveOnLoopback(mux, runUntilStopped), db.Close())
}

func hashCookie(cookie string) []byte {
	sum := sha256.Sum256([]byte(cookie))
	return sum[:]
}

func storeBallotInSQL(r *http.Request, db *sqlite.DB) error {
	var request ballotRequest
	if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
		return err
	}

	var person string
	if err := db.Read().QueryRowContext(
		r.Context(), `SELECT person FROM device WHERE token = ?`, hashCookie(r.Header.Get("Cookie")),
	).Scan(&person); err != nil {
		return err
	}

	return db.Write(context.WithoutCancel(r.Context()), func(tx *sql.Tx) error {
		// The benchmark sends no request that opens the vote, so the first ballot does.
		if _, err := tx.Exec(`INSERT OR IGNORE INTO vote VALUES (?, 1)`, request.Decision); err != nil {
			return err
		}

		var isOpen bool
		if err := tx.QueryRow(`SELECT open FROM vote WHERE id = ?`, request.Decision).Scan(&isOpen); err != nil {
			return err
		}

		for _, ballot := range request.Ballots {
			if !isOpen || ballot.Participant != person {
				return errors.New("ballot rejected: the vote is closed, or the sender is not the voter")
			}
			if _, err := tx.Exec(
				`INSERT INTO ballot VALUES (?, ?, ?) ON CONFLICT DO UPDATE SET choice = excluded.choice`,
				request.Decision, person, ballot.Choice,
			); err != nil {
				return err
			}
		}

		return nil
	})
}

func respond(w http.ResponseWriter, err error) {
	w.Header().Set("Content-Type", "application/json")
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	_, _ = io.WriteString(w, `{"sequence":"1","commits":1}`)
}

// profileOnRequest lets the parent process control CPU profiling. Each line of input stops the current profile, and a
// non-empty line starts a new one in the file that it names. It returns when the input ends.
func profileOnRequest(lines io.Reader) error {
	defer pprof.StopCPUProfile()

	scanner := bufio.NewScanner(lines)
	for scanner.Scan() {
		pprof.StopCPUProfile()
		if scanner.Text() == "" {
			continue
		}

		f, err := os.Create(scanner.Text())
		if err != nil {
			return err
		}
		defer func() { _ = f.Close() }()

		if err := pprof.StartCPUProfile(f); err != nil {
			return err
		}
	}

	return scanner.Err()
}
