package accountdb

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"tavolo/pkg/privacy/erasurelist"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file keeps the list of erasures in step with accounts.db. Triggers note each sign-out, revocation and removed
// address in the table "unlisted", whichever statement causes it. DB.Write moves these notes to the list before it
// commits, so the list is never older than the database.

// withdrawable describes rows that can be withdrawn. In its SQL, "ROW." stands for the row.
type withdrawable struct {
	kind  erasurelist.Kind
	table string
	ids   []string
	// isWithdrawn is the condition of a withdrawn row, and withdraw the assignment that makes it true. If they are
	// empty, the row is deleted instead.
	isWithdrawn, withdraw string
	// listedIf limits the deletions that are listed.
	listedIf string
	// cleanUp runs after a repeated withdrawal has changed a row. Its parameters are the ids.
	cleanUp []string
}

// A secret's tag is 32 bits of its keyed hash, which tell it from the account's next secret and reveal nothing.
func tag(column string) string { return `substr(hex(ROW.` + column + `), 1, 8)` }

var withdrawables = []withdrawable{
	{
		kind: erasurelist.SignIn, table: "device_person", ids: []string{"ROW.device", "ROW.account"},
		// An expired device is not listed, or one start with a wrong clock would sign everyone out in every backup.
		listedIf: `EXISTS (SELECT 1 FROM device WHERE id = ROW.device)`,
		cleanUp: []string{
			`UPDATE device SET account = NULL WHERE id = ?1 AND account = ?2`,
			`DELETE FROM returned WHERE device = ?1 AND account = ?2`,
			`DELETE FROM device WHERE id = ?1 AND NOT EXISTS (SELECT 1 FROM device_person WHERE device = id AND account <> ?2)`,
		},
	},
	{kind: erasurelist.Passkey, table: "passkey", ids: []string{"ROW.account", "hex(ROW.id)"}},
	{kind: erasurelist.Card, table: "card", ids: []string{"ROW.account", tag("secret")}},
	{kind: erasurelist.RecoveryWords, table: "way_back", ids: []string{"ROW.account", tag("secret")}},
	{kind: erasurelist.Login, table: "login", ids: []string{"ROW.account", tag("person")}},
	{kind: erasurelist.Channel, table: "way", ids: []string{"ROW.id"}},
	{
		kind: erasurelist.Invitation, table: "invitation", ids: []string{"ROW.id"},
		isWithdrawn: "ROW.revoked <> 0", withdraw: "revoked = 1, code = NULL",
	},
	{
		kind: erasurelist.Token, table: "token", ids: []string{"ROW.id"},
		isWithdrawn: "ROW.withdrawn <> 0", withdraw: "withdrawn = unixepoch()",
	},
	{
		kind: erasurelist.Organisation, table: "organisation", ids: []string{"ROW.id"},
		isWithdrawn: "ROW.address IS NULL", withdraw: "address = NULL",
	},
}

func ofRow(row, sql string) string { return strings.ReplaceAll(sql, "ROW.", row+".") }

// note returns the statement that notes an entry. undone and grant are SQL expressions.
func note(kind erasurelist.Kind, ids, undone, grant string) string {
	return fmt.Sprintf(`INSERT INTO unlisted VALUES ('%s', json_array(%s), %s, %s);`, kind, ids, undone, grant)
}

func trigger(table, operation, condition, body string) string {
	return fmt.Sprintf("CREATE TRIGGER IF NOT EXISTS list_%s_%s AFTER %[2]s ON %[1]s WHEN %[3]s BEGIN %s END;\n",
		table, operation, condition, body)
}

func (w withdrawable) triggers() string {
	oldIDs, newIDs := ofRow("OLD", strings.Join(w.ids, ", ")), ofRow("NEW", strings.Join(w.ids, ", "))
	if w.isWithdrawn != "" {
		was, is := "("+ofRow("OLD", w.isWithdrawn)+")", "("+ofRow("NEW", w.isWithdrawn)+")"
		return trigger(w.table, "update", was+" <> "+is, note(w.kind, newIDs, was, "0"))
	}

	withdrawn, given := note(w.kind, oldIDs, "0", "0"), note(w.kind, newIDs, "1", "0")
	condition := "TRUE"
	if w.listedIf != "" {
		condition = ofRow("OLD", w.listedIf)
	}
	return trigger(w.table, "delete", condition, withdrawn) + trigger(w.table, "insert", "TRUE", given) +
		trigger(w.table, "update", "("+oldIDs+") <> ("+newIDs+")", withdrawn+given)
}

// withdrawalSchema drops the notes that another program has caused, such as a restore that filled in rows.
func withdrawalSchema() string {
	var schema strings.Builder
	schema.WriteString(`CREATE TABLE IF NOT EXISTS unlisted (kind TEXT, ids TEXT, undone INTEGER, may INTEGER) STRICT;
		DELETE FROM unlisted;`)
	for _, w := range withdrawables {
		schema.WriteString(w.triggers())
	}

	const right = "ROW.account, ROW.workspace, ROW.initiative"
	oldRight, newRight := ofRow("OLD", right), ofRow("NEW", right)
	lastDay := note(erasurelist.LastDay, "NEW.account, NEW.workspace", "NEW.ends = 0", "NEW.ends")
	return schema.String() +
		trigger("right_term", "insert", "NEW.ends > 0", lastDay) +
		trigger("right_term", "update", "NEW.ends <> OLD.ends", lastDay) +
		trigger("right_term", "delete", "OLD.ends > 0", note(erasurelist.LastDay, "OLD.account, OLD.workspace", "1", "0")) +
		trigger("membership", "insert", "TRUE", note(erasurelist.Right, newRight, "NEW.may > 0", "NEW.may")) +
		trigger("membership", "update", "NEW.may <> OLD.may", note(erasurelist.Right, newRight, "NEW.may > OLD.may", "NEW.may")) +
		trigger("membership", "delete", "TRUE", note(erasurelist.Right, oldRight, "0", fmt.Sprint(erasurelist.NoMembership))) +
		trigger("account", "update", "NEW.administers <> OLD.administers",
			note(erasurelist.Right, "NEW.id, '', ''", "NEW.administers", "NEW.administers")) +
		trigger("leaving", "delete", "NOT OLD.again", note(erasurelist.Request, "OLD.id", "1", "0"))
}

func (c Conn) listWithdrawals() error {
	query := c.Query(`SELECT kind, ids, undone, may FROM unlisted ORDER BY rowid`)
	entries, err := query.Values(func(row *sql.Rows, entry *erasurelist.Entry) error {
		var ids []byte
		if err := row.Scan(&entry.Kind, &ids, &entry.Undone, &entry.Grant); err != nil {
			return err
		}
		return json.Unmarshal(ids, &entry.IDs)
	})
	if err != nil || len(entries) == 0 {
		return err
	}

	if err := c.Exec(`DELETE FROM unlisted`); err != nil {
		return err
	}
	return c.db.Erased.Add(entries...)
}

// RepeatWithdrawals withdraws again what the list of erasures has, because a restore may have brought it back. It never
// gives anything.
func (db *DB) RepeatWithdrawals(ctx context.Context) error {
	return db.ChangeAccess(ctx, func(tx *Tx) error {
		for _, w := range withdrawables {
			for _, entry := range db.Erased.Latest(w.kind) {
				if err := w.repeat(tx.Conn, entry); err != nil {
					return fmt.Errorf("repeat withdrawal of kind %s: %w", w.kind, err)
				}
			}
		}

		for _, entry := range db.Erased.Latest(erasurelist.Right) {
			if err := tx.limitRight(entry); err != nil {
				return fmt.Errorf("repeat revocation of a right: %w", err)
			}
		}

		for _, entry := range db.Erased.Latest(erasurelist.LastDay) {
			if err := tx.limitTerm(entry); err != nil {
				return fmt.Errorf("repeat the last day of a right: %w", err)
			}
		}
		return nil
	})
}

func (w withdrawable) repeat(tx Conn, entry erasurelist.Entry) error {
	if entry.Undone {
		return nil
	}

	var ids []any
	var conditions []string
	for i, id := range entry.IDs {
		ids, conditions = append(ids, id), append(conditions, w.ids[i]+" = ?")
	}

	statement := `DELETE FROM ` + w.table + ` WHERE `
	if w.isWithdrawn != "" {
		statement = `UPDATE ` + w.table + ` SET ` + w.withdraw + ` WHERE NOT (` + w.isWithdrawn + `) AND `
	}
	changed, err := tx.Change(ofRow(w.table, statement+strings.Join(conditions, " AND ")), ids...)
	if err != nil || !changed {
		return err
	}

	for _, statement := range w.cleanUp {
		if err := tx.Exec(statement, ids...); err != nil {
			return err
		}
	}
	return nil
}

func (c Conn) limitRight(entry erasurelist.Entry) error {
	if isInstallation := entry.IDs[1] == ""; isInstallation {
		changed, err := c.Change(`UPDATE account SET administers = 0 WHERE id = ? AND administers > ?`, entry.IDs[0], entry.Grant)
		if err != nil || !changed {
			return err
		}
		return c.EndInvitationsOf(entry.IDs[0])
	}

	member, err := c.Membership(entry.IDs[0], entry.IDs[1], entry.IDs[2])
	if err != nil || !member.Exists || int(member.Grant) <= entry.Grant {
		return err
	}

	if entry.Grant == erasurelist.NoMembership {
		return c.DeleteMembership(member)
	}
	member.Grant = apiv1.Grant(entry.Grant)
	return c.SaveMembership(member)
}

// limitTerm brings the end of a right forward, unless the right was given after the entry.
func (c Conn) limitTerm(entry erasurelist.Entry) error {
	if entry.Undone {
		return nil
	}

	return c.Exec(`INSERT INTO right_term (account, workspace, initiative, ends, used)
		SELECT account, workspace, initiative, ?3, '' FROM membership
		WHERE account = ?1 AND workspace = ?2 AND initiative = '' AND may > 0 AND created <= ?4
		ON CONFLICT DO UPDATE SET ends = excluded.ends WHERE ends = 0 OR ends > excluded.ends`,
		entry.IDs[0], entry.IDs[1], entry.Grant, time.UnixMicro(entry.At).Unix())
}
