package erasure

import (
	"context"
	"fmt"
	"slices"

	"tavolo/pkg/privacy/erasurelist"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/evaluation"
)

// EraseWorkspace deletes what a stopped database has about a department, and the accounts that no other knows.
// It is idempotent. The tables come from the schema, so that it also covers those that are added later.
func EraseWorkspace(ctx context.Context, db *accountdb.DB, list *erasurelist.Writer, workspace string) error {
	err := db.Write(ctx, func(conn accountdb.Conn) error {
		if err := conn.Exec(`PRAGMA defer_foreign_keys = ON`); err != nil { // the tables come in no particular order
			return err
		}

		accounts, err := accountsOfWorkspace(conn, list, workspace)
		if err != nil {
			return err
		}
		if err := deleteWorkspaceRows(conn, workspace); err != nil {
			return err
		}
		if err := evaluation.EraseCitations(conn, workspace); err != nil {
			return err
		}
		return removeAccounts(&accountdb.Tx{Conn: conn}, list, accounts, workspace)
	})
	if err != nil {
		return fmt.Errorf("erase a workspace from the accounts: %w", err)
	}
	return db.Rewrite(ctx)
}

func tablesWithColumn(conn accountdb.Conn, column string) ([]string, error) {
	return conn.Query(`SELECT t.name FROM sqlite_schema AS t, pragma_table_info(t.name) AS c
		WHERE t.type = 'table' AND c.name = ?`, column).Strings()
}

// accountsOfWorkspace includes the accounts whose right has ended earlier. Only the list may still know of those.
func accountsOfWorkspace(conn accountdb.Conn, list *erasurelist.Writer, workspace string) (accounts []string, err error) {
	for _, right := range list.Latest(erasurelist.Right) {
		if right.IDs[1] == workspace {
			accounts = append(accounts, right.IDs[0])
		}
	}

	inTables, err := accountsInTables(conn, `workspace = ?`, workspace)
	accounts = append(accounts, inTables...)
	slices.Sort(accounts)
	return slices.Compact(accounts), err
}

// accountsInTables returns, sorted, the accounts of all rows that belong to a workspace and meet a condition.
func accountsInTables(conn accountdb.Conn, condition string, args ...any) (accounts []string, err error) {
	withWorkspace, err := tablesWithColumn(conn, "workspace")
	if err != nil {
		return nil, err
	}
	withAccount, err := tablesWithColumn(conn, "account")
	if err != nil {
		return nil, err
	}

	for _, table := range withWorkspace {
		if !slices.Contains(withAccount, table) {
			continue
		}
		found, err := conn.Query(`SELECT DISTINCT account FROM `+table+` WHERE account <> '' AND `+condition, args...).Strings()
		if err != nil {
			return nil, err
		}
		accounts = append(accounts, found...)
	}

	slices.Sort(accounts)
	return accounts, nil
}

func deleteWorkspaceRows(conn accountdb.Conn, workspace string) error {
	tables, err := tablesWithColumn(conn, "workspace")
	if err != nil {
		return err
	}
	for _, table := range tables {
		if err := conn.Exec(`DELETE FROM `+table+` WHERE workspace = ?`, workspace); err != nil {
			return err
		}
	}

	// The subject of a notice begins with its workspace.
	return conn.Exec(`DELETE FROM last_told WHERE instr(subject, ? || ' ') = 1`, workspace)
}

// removeAccounts lists the accounts that it deletes, or a restore would take them for lost and fill them in.
func removeAccounts(tx *accountdb.Tx, list *erasurelist.Writer, accounts []string, workspace string) error {
	elsewhere, err := accountsInTables(tx.Conn, `workspace <> ''`)
	if err != nil {
		return err
	}

	var entries []erasurelist.Entry
	for _, account := range accounts {
		// Another department still lists what she read there, or has her request to join.
		if _, isKnownElsewhere := slices.BinarySearch(elsewhere, account); isKnownElsewhere {
			continue
		}
		if err := removeFromWorkspace(tx, account, workspace); err != nil {
			return err
		}

		remains, err := tx.Query(`SELECT 1 FROM account WHERE id = ?`, account).Exists()
		if err != nil {
			return err
		}
		if remains {
			continue
		}

		if err := tx.Exec(`DELETE FROM leaving WHERE account = ?`, account); err != nil {
			return err
		}
		entries = append(entries, erasurelist.Entry{Account: account, Workspace: workspace})
	}

	return list.Add(entries...)
}
