package projector

import (
	"context"
	"database/sql"
	"errors"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/role"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/tables"
)

// This file maintains two tables in the same transaction as the decisions. The "ledger" table has one row with the role
// of each group in each closed decision. The "tally" table counts these rows by month, so that a median over a million
// decisions does not have to read each decision.

// decisionAttributes holds the attributes of a decision that are stored with each stakeholder group's role in it.
type decisionAttributes struct {
	initiative  string
	closedAt    int64 // unix ms
	sessionKind int32
}

// decisionGroupRoles holds each stakeholder group's role in one decision. The zero value is a decision without roles.
type decisionGroupRoles struct {
	decisionAttributes
	roleByGroup map[string]tables.GroupRole // by the group's id (role.Party.Who)
}

func (c decisionGroupRoles) hasSameRow(group string, other decisionGroupRoles) bool {
	otherRole, exists := other.roleByGroup[group]
	return exists && otherRole == c.roleByGroup[group] && other.decisionAttributes == c.decisionAttributes
}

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
func (b *batch) readGroupRoleRows(ctx context.Context, decisionRowID int64) (rows decisionGroupRoles, err error) {
	query := sqlq.On(ctx, b.tx).Query(`SELECT d.initiative, d.closed_at, d.kind, j.roles
		FROM decision d JOIN judged j ON j.decision = d.aggregate WHERE d.aggregate = ?`, decisionRowID)
	var encoded []byte
	err = query.Scan(&rows.initiative, &rows.closedAt, &rows.sessionKind, &encoded)
	if errors.Is(err, sql.ErrNoRows) {
		return rows, nil
	}

	storedRoles := &apiv1.DecisionRoles{}
	if err := errors.Join(err, proto.Unmarshal(encoded, storedRoles)); err != nil {
		return rows, err
	}

	rows.roleByGroup = map[string]tables.GroupRole{}
	for _, j := range storedRoles.Roles {
		if role.IsGroup(j.Who) {
			rows.roleByGroup[j.Who] = tables.GroupRole{Role: role.Role(j.Role), Reason: role.Reason(j.Reason)}
		}
	}

	return rows, nil
}

// updateGroupRoleRows writes only the rows that differ between before and after. In counts, it notes -1 for each
// deleted row and +1 for each inserted row.
func (b *batch) updateGroupRoleRows(
	ctx context.Context, rowID int64, before, after decisionGroupRoles, counts roleCountDeltas,
) error {
	for _, group := range slices.Sorted(maps.Keys(before.roleByGroup)) {
		if before.hasSameRow(group, after) {
			continue
		}

		const remove = `DELETE FROM ledger WHERE who = ? AND closed_at = ? AND decision = ?`
		if err := sqlq.On(ctx, b.tx).Exec(remove, group, before.closedAt, rowID); err != nil {
			return err
		}
		counts.add(group, before, -1)
	}

	const columnsPerRow = 7
	var values []any
	for _, group := range slices.Sorted(maps.Keys(after.roleByGroup)) {
		if !after.hasSameRow(group, before) {
			newRole := after.roleByGroup[group]
			values = append(values, group, after.closedAt, rowID, after.initiative, after.sessionKind,
				string(newRole.Role), string(newRole.Reason))
			counts.add(group, after, 1)
		}
	}
	if values == nil {
		return nil
	}

	insert := `INSERT INTO ledger (who, closed_at, decision, initiative, kind, role, reason) VALUES ` +
		sqlq.Repeat("(?, ?, ?, ?, ?, ?, ?)", len(values)/columnsPerRow)
	return sqlq.On(ctx, b.tx).Exec(insert, values...)
}

// roleCountKey identifies one counter: the number of decisions in a month in which a stakeholder group had a given
// role.
type roleCountKey struct {
	group, initiative string
	month             int64 // see tables.MonthNumber
	sessionKind       int32
	tables.GroupRole
}

// roleCountDeltas holds the amount to add to each counter at the end of a batch. A counter says in how many of a
// month's decisions a stakeholder group had a given role.
type roleCountDeltas map[roleCountKey]int64

// allInitiatives is the initiative id under which the "tally" table stores the totals of the whole workspace, so that
// queries need not add up the initiatives.
const allInitiatives = ""

// add counts one decision (delta 1), or removes it from the count (delta -1), under its month and the stakeholder
// group's role in it. It updates two counters: the initiative's and the whole workspace's.
func (c roleCountDeltas) add(group string, vote decisionGroupRoles, delta int64) {
	month := tables.MonthNumber(vote.closedAt)
	for _, initiativeID := range []string{vote.initiative, allInitiatives} {
		key := roleCountKey{
			group: group, initiative: initiativeID, month: month, sessionKind: vote.sessionKind,
			GroupRole: vote.roleByGroup[group],
		}
		c[key] += delta
	}
}

// write deletes rows whose count drops to 0.
func (c roleCountDeltas) write(ctx context.Context, tx *sql.Tx) error {
	const upsert = `INSERT INTO tally (who, initiative, month, kind, role, reason, n)
		VALUES (?, ?, ?, ?, ?, ?, ?)
		ON CONFLICT DO UPDATE SET n = n + excluded.n`
	const removeZero = `DELETE FROM tally
		WHERE who = ? AND initiative = ? AND month = ? AND kind = ? AND role = ? AND reason = ? AND n = 0`

	for key, delta := range c {
		if delta == 0 {
			continue
		}

		keyColumns := []any{key.group, key.initiative, key.month, key.sessionKind, string(key.Role), string(key.Reason)}
		err := sqlq.On(ctx, tx).Exec(upsert, append(keyColumns, delta)...)
		if err == nil && delta < 0 {
			err = sqlq.On(ctx, tx).Exec(removeZero, keyColumns...)
		}
		if err != nil {
			return err
		}
	}

	return nil
}
