package accountdb

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/storage/sqlite"
	"tavolo/services/people/internal/keys"
)

// Only an erasure deletes an account, so an account that an older backup has was either erased or lost. Any other row
// may have been deleted on purpose, as at a sign-out, and is copied only together with a lost account.

// OpenStopped opens or creates the database in a folder on which no service runs, for FillIn.
func OpenStopped(ctx context.Context, dir string) (*DB, error) {
	kek, err := keys.ReadKEK(dir)
	if err != nil {
		return nil, err
	}
	file, err := sqlite.Open(filepath.Join(dir, fileName), sqlite.Options{
		Durable: true, SecureDelete: true, Schema: schema,
	})
	if err != nil {
		return nil, err
	}

	db := &DB{Keys: &keys.Store{KEK: kek}, Now: time.Now, file: file}
	db.LastUses = &DeviceUses{db: db}
	if err = db.Exec(ctx, addedTablesSchema+withdrawalSchema()); err == nil {
		err = db.Write(ctx, Conn.convertEarlierAdmissions)
	}
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return db, nil
}

// IsErased reports whether an account, or its participant in a workspace, was erased.
type IsErased func(account, workspace, participant string) bool

// FillIn copies the accounts that db has lost from an older database, with their rights, devices and addresses, and
// replaces the encrypted values that no longer decrypt. It returns the number of accounts and values.
func (db *DB) FillIn(ctx context.Context, older *DB, isErased IsErased) (accounts, values int, err error) {
	source := older.Read(ctx)
	err = db.Write(ctx, func(tx Conn) error {
		for _, column := range EncryptedColumns {
			repaired, err := tx.repairColumn(source, column)
			if values += repaired; err != nil {
				return fmt.Errorf("repair %s.%s: %w", column.Table, column.Name, err)
			}
		}

		lost, err := tx.findLostAccounts(source, isErased)
		if accounts = len(lost.accounts); err != nil || accounts == 0 {
			return err
		}

		// The schema creates each table after those to which it refers.
		tables, err := source.Query(`SELECT name FROM sqlite_schema WHERE type = 'table' ORDER BY rowid`).Strings()
		if err != nil {
			return err
		}
		for _, table := range tables {
			if err := tx.copyLostRows(source, table, lost); err != nil {
				return fmt.Errorf("fill in %s: %w", table, err)
			}
		}
		return nil
	})
	return accounts, values, err
}

type lostAccounts struct {
	accounts map[string]bool
	// isWholeFile is set if no account survived. The rows of no account, such as invitations, are then lost too.
	isWholeFile bool
}

func (l lostAccounts) includes(table string, row map[string]any) bool {
	account, _ := row["account"].(string)
	if table == "account" {
		account, _ = row["id"].(string)
	}
	return l.accounts[account] || account == "" && l.isWholeFile
}

func (c Conn) findLostAccounts(source Conn, isErased IsErased) (lostAccounts, error) {
	lost := lostAccounts{accounts: map[string]bool{}, isWholeFile: true}
	var erased []string

	var account, workspace, participant string
	seats := source.Query(`SELECT id, coalesce(workspace, ''), coalesce(participant, '')
		FROM account LEFT JOIN membership ON account = id`)
	err := seats.EachInto([]any{&account, &workspace, &participant}, func() error {
		exists, err := c.Query(`SELECT 1 FROM account WHERE id = ?`, account).Exists()
		switch {
		case exists:
			lost.isWholeFile = false
		case isErased(account, workspace, participant):
			erased = append(erased, account)
		default:
			lost.accounts[account] = true
		}
		return err
	})

	for _, account := range erased {
		delete(lost.accounts, account)
	}
	return lost, err
}

func (c Conn) copyLostRows(source Conn, table string, lost lostAccounts) error {
	columns, err := c.Query(`SELECT name FROM pragma_table_info(?)`, table).Strings()
	if err != nil || len(columns) == 0 {
		return err
	}
	insert, err := c.insertUnlessOrphan(table, columns)
	if err != nil {
		return err
	}

	encrypted := slices.DeleteFunc(slices.Clone(EncryptedColumns), func(e EncryptedColumn) bool { return e.Table != table })
	selected := quoteNames(columns)
	for _, column := range encrypted {
		selected = append(selected, column.owner, column.field)
	}

	return source.eachRow(table, selected, func(values []any) error {
		row := map[string]any{}
		for i, name := range columns {
			row[name] = values[i]
		}
		if !lost.includes(table, row) {
			return nil
		}

		for i, column := range encrypted {
			at, ownerAndField := slices.Index(columns, column.Name), values[len(columns)+2*i:]
			if value, ok := c.db.reencrypt(source.db, ownerAndField[0], ownerAndField[1], values[at]); ok {
				values[at] = value
			} else if value, isSet := values[at].([]byte); isSet && len(value) > kekVersionBytes {
				copy(value, c.db.encodedEpoch()) // it stays damaged until a still older backup repairs it
			}
		}
		return c.Exec(insert, values[:len(columns)]...)
	})
}

// insertUnlessOrphan returns a statement that skips a row if it exists, or if it refers to a row that does not.
func (c Conn) insertUnlessOrphan(table string, columns []string) (string, error) {
	references, err := c.Query(`SELECT format(' AND (new."%w" IS NULL OR EXISTS (SELECT 1 FROM "%w" WHERE %s))',
			min("from"), "table", group_concat(format('"%w" = new."%w"', "to", "from"), ' AND '))
		FROM pragma_foreign_key_list(?) GROUP BY id`, table).Strings()

	return fmt.Sprintf(`INSERT OR IGNORE INTO %q SELECT * FROM (SELECT ? AS %s) AS new WHERE true%s`,
		table, strings.Join(quoteNames(columns), ", ? AS "), strings.Join(references, "")), err
}

// DamagedValues returns an id for each encrypted value that does not decrypt. The id reveals nothing of the value, and
// stays the same when the key-encryption key changes.
func (db *DB) DamagedValues(ctx context.Context) (ids [][]byte, err error) {
	for _, column := range EncryptedColumns {
		damaged, err := db.Read(ctx).findDamaged(column, nil)
		if err != nil {
			return nil, fmt.Errorf("open %s.%s: %w", column.Table, column.Name, err)
		}
		for _, row := range damaged {
			sum := sha256.Sum256(fmt.Appendln(nil, column.Table, column.Name, row[0], row[1]))
			ids = append(ids, sum[:])
		}
	}
	return ids, nil
}

// findDamaged returns the owner, field, value and further columns of each row whose value does not decrypt.
func (c Conn) findDamaged(column EncryptedColumn, further []string) (damaged [][]any, err error) {
	selected := append([]string{column.owner, column.field, column.Name}, quoteNames(further)...)
	err = c.eachRow(column.Table, selected, func(values []any) error {
		if value, _ := values[2].([]byte); len(value) > 0 {
			if _, err := c.db.Decrypt(fmt.Sprint(values[0]), fmt.Sprint(values[1]), value); err != nil {
				damaged = append(damaged, values)
			}
		}
		return nil
	})
	return damaged, err
}

func (c Conn) repairColumn(source Conn, column EncryptedColumn) (repaired int, err error) {
	primaryKey, err := c.Query(`SELECT name FROM pragma_table_info(?) WHERE pk`, column.Table).Strings()
	if err != nil {
		return 0, err
	}

	damaged, err := c.findDamaged(column, primaryKey)
	if err != nil {
		return 0, err
	}

	sameRow := " WHERE " + strings.Join(quoteNames(primaryKey), " = ? AND ") + " = ?"
	for _, row := range damaged {
		var earlier []byte
		query := source.Query("SELECT "+column.Name+" FROM "+column.Table+sameRow, row[3:]...)
		if _, err := query.Find(&earlier); err != nil {
			return repaired, err
		}

		if value, ok := c.db.reencrypt(source.db, row[0], row[1], earlier); ok {
			update := "UPDATE " + column.Table + " SET " + column.Name + " = ?" + sameRow
			if err := c.Exec(update, append([]any{value}, row[3:]...)...); err != nil {
				return repaired, err
			}
			repaired++
		}
	}
	return repaired, nil
}

// reencrypt moves a value from the KEK of another database to that of db. ok is false if it is NULL or damaged.
func (db *DB) reencrypt(other *DB, owner, field, value any) (_ []byte, ok bool) {
	encrypted, _ := value.([]byte)
	text, err := other.Decrypt(fmt.Sprint(owner), fmt.Sprint(field), encrypted)
	if err == nil {
		encrypted, err = db.Encrypt(fmt.Sprint(owner), fmt.Sprint(field), text)
	}
	return encrypted, err == nil
}

func (c Conn) eachRow(table string, expressions []string, visit func(values []any) error) error {
	query := c.Query(fmt.Sprintf(`SELECT %s FROM %q`, strings.Join(expressions, ", "), table))
	return query.Each(func(row *sql.Rows) error {
		values, targets := make([]any, len(expressions)), make([]any, len(expressions))
		for i := range values {
			targets[i] = &values[i]
		}
		if err := row.Scan(targets...); err != nil {
			return err
		}
		return visit(values)
	})
}

func quoteNames(names []string) (quoted []string) {
	for _, name := range names {
		quoted = append(quoted, `"`+name+`"`)
	}
	return quoted
}
