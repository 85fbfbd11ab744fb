package notify

import (
	"database/sql"
	"encoding/hex"
	"time"

	"tavolo/services/people/internal/accountdb"
)

// A meeting, a task and a proxy can change after a person has read about them. So each notice about one states a fact,
// each channel remembers its last fact, and a difference between that and the record is a notice of its own.

// fact is what a notice says about a meeting, a task or a proxy.
type fact struct {
	status status
	// when is the start of a meeting or the last day of a task. Unless the status is on, it is the time that the person
	// knew before.
	when time.Time
	// detail is a keyed hash of the meeting's place or the proxy's holder.
	detail string
}

type status string

const (
	statusOn      status = "on"
	statusUndated status = "undated"
	statusOff     status = "off"
)

// factLifetime is how long a channel remembers a fact after its time. A cancelled meeting may be announced again.
const factLifetime = 90 * 24 * time.Hour

// history looks up what one channel was last told within one workspace.
type history struct {
	workspace string
	// facts is keyed by factKey.
	facts map[string]fact
	hash  func(purpose, text string) []byte
}

func factKey(workspace, subjectID string) string { return workspace + " " + subjectID }

func (h history) lastTold(subjectID string) (fact, bool) {
	told, ok := h.facts[factKey(h.workspace, subjectID)]
	return told, ok
}

func (h history) detail(subjectID, text string) string {
	return hex.EncodeToString(h.hash("notice-detail", subjectID+"\n"+text)[:8])
}

func readFacts(conn accountdb.Conn, channelID string) (map[string]fact, error) {
	type row struct {
		key string
		fact
	}
	query := conn.Query(`SELECT subject, status, at, detail FROM last_told WHERE way = ?`, channelID)
	rows, err := query.Values(func(rows *sql.Rows, r *row) error {
		var at int64
		err := rows.Scan(&r.key, &r.status, &at, &r.detail)
		r.when = time.Unix(at, 0)
		return err
	})

	facts := map[string]fact{}
	for _, r := range rows {
		facts[r.key] = r.fact
	}
	return facts, err
}

// writeFact stores a fact. The zero fact deletes it.
func writeFact(tx accountdb.Conn, channelID, key string, told fact, now time.Time) error {
	if told.status == "" {
		return tx.Exec(`DELETE FROM last_told WHERE way = ? AND subject = ?`, channelID, key)
	}
	return tx.Exec(`INSERT OR REPLACE INTO last_told (way, subject, status, at, detail, until) VALUES (?, ?, ?, ?, ?, ?)`,
		channelID, key, string(told.status), told.when.Unix(), told.detail, later(told.when, now).Add(factLifetime).Unix())
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
