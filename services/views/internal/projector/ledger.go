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

// The role ledger and its counts, updated in the transaction that writes each decision. With the counts, a median over
// a million decisions reads one row for each month instead of each decision.

// ledgerKey has the columns that all ledger rows of a decision share.
type ledgerKey struct {
	initiative  string
	closedAt    int64
	sessionKind int32
}

// ledgerContent is the ledger's content for one decision. The zero value is a decision without rows.
type ledgerContent struct {
	ledgerKey
	groups map[string]tables.GroupRole
}

// hasSameRow reports whether a group's row is the same in other.
func (c ledgerContent) hasSameRow(group string, other ledgerContent) bool {
	otherRole, exists := other.groups[group]
	return exists && otherRole == c.groups[group] && other.ledgerKey == c.ledgerKey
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

// readLedgerContent returns a decision's current ledger rows. It must run before the decision is written again.
func (b *batch) readLedgerContent(ctx context.Context, id int64) (content ledgerContent, err error) {
	query := tables.SQL("read stored roles", `SELECT d.initiative, d.closed_at, d.kind, j.roles
		FROM decision d JOIN judged j ON j.decision = d.aggregate WHERE d.aggregate = ?`, id)
	var encoded []byte
	err = query.Scan(ctx, b.tx, &content.initiative, &content.closedAt, &content.sessionKind, &encoded)
	if errors.Is(err, sql.ErrNoRows) {
		return content, nil
	}

	stored := &apiv1.DecisionRoles{}
	if err := errors.Join(err, proto.Unmarshal(encoded, stored)); err != nil {
		return content, err
	}

	content.groups = map[string]tables.GroupRole{}
	for _, j := range stored.Roles {
		if role.IsGroup(j.Who) {
			content.groups[j.Who] = tables.GroupRole{Role: role.Role(j.Role), Reason: role.Reason(j.Reason)}
		}
	}

	return content, nil
}

// updateLedger replaces the rows of a decision that differ, and adds the difference to counts. Most commits change
// nothing here.
func (b *batch) updateLedger(ctx context.Context, id int64, before, after ledgerContent, counts countChanges) error {
	for _, group := range slices.Sorted(maps.Keys(before.groups)) {
		if before.hasSameRow(group, after) {
			continue
		}

		const remove = `DELETE FROM ledger WHERE who = ? AND closed_at = ? AND decision = ?`
		if err := tables.SQL("delete ledger row", remove, group, before.closedAt, id).Exec(ctx, b.tx); err != nil {
			return err
		}
		counts.add(group, before, -1)
	}

	const columnsPerRow = 7
	var values []any
	for _, group := range slices.Sorted(maps.Keys(after.groups)) {
		if !after.hasSameRow(group, before) {
			judged := after.groups[group]
			values = append(values,
				group, after.closedAt, id, after.initiative, after.sessionKind, string(judged.Role), string(judged.Reason))
			counts.add(group, after, 1)
		}
	}
	if values == nil {
		return nil
	}

	insert := `INSERT INTO ledger (who, closed_at, decision, initiative, kind, role, reason) VALUES ` +
		tables.Repeat("(?, ?, ?, ?, ?, ?, ?)", len(values)/columnsPerRow)
	return tables.SQL("store ledger rows", insert, values...).Exec(ctx, b.tx)
}

// countKey is the key of the table tally.
type countKey struct {
	group, initiative string
	month             int64
	sessionKind       int32
	tables.GroupRole
}

// countChanges is the amount by which a batch changes each count.
type countChanges map[countKey]int64

// allInitiatives is the initiative of the rows that count a whole workspace. Most requests select no initiative and
// need no sum.
const allInitiatives = ""

func (c countChanges) add(group string, content ledgerContent, n int64) {
	month := tables.MonthNumber(content.closedAt)
	for _, initiativeID := range []string{content.initiative, allInitiatives} {
		c[countKey{group, initiativeID, month, content.sessionKind, content.groups[group]}] += n
	}
}

func (c countChanges) write(ctx context.Context, tx *sql.Tx) error {
	const upsert = `INSERT INTO tally (who, initiative, month, kind, role, reason, n) VALUES (?, ?, ?, ?, ?, ?, ?)
		ON CONFLICT DO UPDATE SET n = n + excluded.n`
	const removeZero = `DELETE FROM tally
		WHERE who = ? AND initiative = ? AND month = ? AND kind = ? AND role = ? AND reason = ? AND n = 0`

	for key, change := range c {
		if change == 0 {
			continue
		}

		columns := []any{key.group, key.initiative, key.month, key.sessionKind, string(key.Role), string(key.Reason)}
		err := tables.SQL("update count", upsert, append(columns, change)...).Exec(ctx, tx)
		if err == nil && change < 0 {
			err = tables.SQL("delete empty count", removeZero, columns...).Exec(ctx, tx)
		}
		if err != nil {
			return err
		}
	}

	return nil
}
