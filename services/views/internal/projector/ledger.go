package projector

import (
	"context"
	"database/sql"
	"errors"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/tables"
)

// This file maintains two tables in the same transaction as the decisions. The "ledger" table has one row with the role
// of each group in each closed decision. The "tally" table counts these rows by month, so that a median over a million
// decisions does not have to read each decision.

// groupRoleColumns has the columns of the "ledger" table that are the same for all groups in one decision.
type groupRoleColumns struct {
	initiative  string
	closedAt    int64 // unix ms
	sessionKind int32
}

// groupRoleRows holds each stakeholder group's role in one decision. The zero value is a decision without roles.
type groupRoleRows struct {
	groupRoleColumns
	groups map[string]tables.GroupRole // by the group's id (role.Party.Who)
}

// hasSameRow reports whether a stakeholder group's row is the same in c and in other.
func (c groupRoleRows) hasSameRow(group string, other groupRoleRows) bool {
	otherRole, exists := other.groups[group]
	return exists && otherRole == c.groups[group] && other.groupRoleColumns == c.groupRoleColumns
}

// groupRoles returns each stakeholder group's role in a decision, with its reason, by the group's id. It leaves out the
// judgements about individual people.
func groupRoles(judgements []role.Judgement) map[string]tables.GroupRole {
	groups := map[string]tables.GroupRole{}
	for _, j := range judgements {
		if role.IsGroup(j.Who) {
			groups[j.Who] = tables.GroupRole{Role: j.Role, Reason: j.Reason}
		}
	}

	return groups
}

// readGroupRoleRows returns the stakeholder groups' roles in a decision, as they are currently stored. It reads the
// "decision" and "judged" tables, so it must be called before these are updated.
func (b *batch) readGroupRoleRows(ctx context.Context, decisionRowID int64) (rows groupRoleRows, err error) {
	query := tables.SQL("read stored roles", `SELECT d.initiative, d.closed_at, d.kind, j.roles
		FROM decision d JOIN judged j ON j.decision = d.aggregate WHERE d.aggregate = ?`, decisionRowID)
	var encoded []byte
	err = query.Scan(ctx, b.tx, &rows.initiative, &rows.closedAt, &rows.sessionKind, &encoded)
	if errors.Is(err, sql.ErrNoRows) {
		return rows, nil
	}

	storedRoles := &apiv1.DecisionRoles{}
	if err := errors.Join(err, proto.Unmarshal(encoded, storedRoles)); err != nil {
		return rows, err
	}

	rows.groups = map[string]tables.GroupRole{}
	for _, j := range storedRoles.Roles {
		if role.IsGroup(j.Who) {
			rows.groups[j.Who] = tables.GroupRole{Role: role.Role(j.Role), Reason: role.Reason(j.Reason)}
		}
	}

	return rows, nil
}

// updateGroupRoleRows replaces a decision's rows in the "ledger" table, which has one row for each stakeholder group's
// role. It deletes the old rows and inserts the new ones, except those that are unchanged. It adds the differences to
// counts.
func (b *batch) updateGroupRoleRows(
	ctx context.Context, rowID int64, before, after groupRoleRows, counts countChanges,
) error {
	for _, group := range slices.Sorted(maps.Keys(before.groups)) {
		if before.hasSameRow(group, after) {
			continue
		}

		const remove = `DELETE FROM ledger WHERE who = ? AND closed_at = ? AND decision = ?`
		if err := tables.SQL("delete group's role", remove, group, before.closedAt, rowID).Exec(ctx, b.tx); err != nil {
			return err
		}
		counts.add(group, before, -1)
	}

	const columnsPerRow = 7
	var values []any
	for _, group := range slices.Sorted(maps.Keys(after.groups)) {
		if !after.hasSameRow(group, before) {
			newRole := after.groups[group]
			values = append(values, group, after.closedAt, rowID, after.initiative, after.sessionKind,
				string(newRole.Role), string(newRole.Reason))
			counts.add(group, after, 1)
		}
	}
	if values == nil {
		return nil
	}

	insert := `INSERT INTO ledger (who, closed_at, decision, initiative, kind, role, reason) VALUES ` +
		tables.Repeat("(?, ?, ?, ?, ?, ?, ?)", len(values)/columnsPerRow)
	return tables.SQL("store groups' roles", insert, values...).Exec(ctx, b.tx)
}

// countKey is the primary key of the "tally" table, which counts the roles of groups by month.
type countKey struct {
	group, initiative string
	month             int64 // see tables.MonthNumber
	sessionKind       int32
	tables.GroupRole
}

// countChanges holds the amounts by which a batch changes the monthly role counts in the "tally" table.
type countChanges map[countKey]int64

// allInitiatives is the initiative id under which the "tally" table stores the totals of the whole workspace, so that
// queries need not add up the initiatives.
const allInitiatives = ""

// add adds delta to the monthly count of the role that a stakeholder group had in one decision. It does so twice: for
// the decision's initiative, and for the whole workspace.
func (c countChanges) add(group string, rows groupRoleRows, delta int64) {
	month := tables.MonthNumber(rows.closedAt)
	for _, initiativeID := range []string{rows.initiative, allInitiatives} {
		key := countKey{
			group: group, initiative: initiativeID, month: month, sessionKind: rows.sessionKind,
			GroupRole: rows.groups[group],
		}
		c[key] += delta
	}
}

// write applies the changes to the monthly role counts in the "tally" table. It deletes rows whose count drops to 0.
func (c countChanges) write(ctx context.Context, tx *sql.Tx) error {
	const upsert = `INSERT INTO tally (who, initiative, month, kind, role, reason, n) VALUES (?, ?, ?, ?, ?, ?, ?)
		ON CONFLICT DO UPDATE SET n = n + excluded.n`
	const removeZero = `DELETE FROM tally
		WHERE who = ? AND initiative = ? AND month = ? AND kind = ? AND role = ? AND reason = ? AND n = 0`

	for key, delta := range c {
		if delta == 0 {
			continue
		}

		keyColumns := []any{key.group, key.initiative, key.month, key.sessionKind, string(key.Role), string(key.Reason)}
		err := tables.SQL("update monthly role count", upsert, append(keyColumns, delta)...).Exec(ctx, tx)
		if err == nil && delta < 0 {
			err = tables.SQL("delete monthly role count of zero", removeZero, keyColumns...).Exec(ctx, tx)
		}
		if err != nil {
			return err
		}
	}

	return nil
}
