package tables

import "tavolo/pkg/storage/sqlq"

// The mark of tables that have once caught up with their log is SQLite's application_id. It is stored in the same
// transaction as the rows, so no crash leaves it on half-built tables.

// HasCaughtUp reports whether the tables have the mark.
func HasCaughtUp(db sqlq.Conn) (hasCaughtUp bool, err error) {
	err = db.Query(`SELECT application_id = 1 FROM pragma_application_id`).Scan(&hasCaughtUp)
	return hasCaughtUp, err
}

// MarkCaughtUp sets the mark.
func MarkCaughtUp(tx sqlq.Conn) error { return tx.Exec(`PRAGMA application_id = 1`) }
