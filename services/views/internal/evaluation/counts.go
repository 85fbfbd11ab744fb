package views

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Counts of the role ledger, updated in the transaction that writes each decision. With them, a median over a
// million decisions reads one row for each month instead of each decision.

// ledgerContent is the ledger's content for one decision. The zero value is a decision without rows.
type ledgerContent struct {
	initiative string
	closedAt   int64
	kind       int32
	groups     map[string]groupRole
}

// groupRole is the role of one group with its reason.
type groupRole struct {
	role   role.Role
	reason role.Reason
}

func groupsOf(judgements []role.Judgement) map[string]groupRole {
	groups := map[string]groupRole{}
	for _, j := range judgements {
		if role.IsGroup(j.Who) {
			groups[j.Who] = groupRole{j.Role, j.Reason}
		}
	}
	return groups
}

// storedContent reads the ledger's content for a decision before the decision and its roles are written again.
func storedContent(ctx context.Context, tx *sql.Tx, id int64) (ledgerContent, error) {
	p := ledgerContent{groups: map[string]groupRole{}}
	var stored []byte
	err := tx.QueryRowContext(ctx, `SELECT d.initiative, d.closed_at, d.kind, j.roles FROM decision d JOIN judged j ON j.decision = d.aggregate WHERE d.aggregate = ?`, id).Scan(&p.initiative, &p.closedAt, &p.kind, &stored)
	if errors.Is(err, sql.ErrNoRows) {
		return p, nil
	}

	judged := &apiv1.DecisionRoles{}
	if err = errors.Join(err, proto.Unmarshal(stored, judged)); err != nil {
		return p, err
	}

	for _, j := range judged.Roles {
		if role.IsGroup(j.Who) {
			p.groups[j.Who] = groupRole{role.Role(j.Role), role.Reason(j.Reason)}
		}
	}

	return p, nil
}

// tallyLine is the key of a row of counts.
type tallyLine struct {
	who, initiative string
	month           int64
	kind            int32
	groupRole
}

type changes map[tallyLine]int64

func (c changes) add(who string, p ledgerContent, s groupRole, n int64) {
	for _, initiative := range []string{p.initiative, allInitiatives} {
		c[tallyLine{who, initiative, monthNumber(p.closedAt), p.kind, s}] += n
	}
}

func (c changes) write(ctx context.Context, tx *sql.Tx) error {
	for l, n := range c {
		if n == 0 {
			continue
		}

		at := []any{l.who, l.initiative, l.month, l.kind, string(l.role), string(l.reason)}
		if _, err := tx.ExecContext(ctx, `INSERT INTO tally (who, initiative, month, kind, role, reason, n) VALUES (?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO UPDATE SET n = n + excluded.n`, append(at, n)...); err != nil {
			return err
		}
		if n > 0 {
			continue
		}
		if _, err := tx.ExecContext(ctx, `DELETE FROM tally WHERE who = ? AND initiative = ? AND month = ? AND kind = ? AND role = ? AND reason = ? AND n = 0`, at...); err != nil {
			return err
		}
	}

	return nil
}

// updateLedger updates the ledger from the old to the new content of a decision, and adds the difference to the counts.
// Most commits change nothing here.
func updateLedger(ctx context.Context, tx *sql.Tx, id int64, was, now ledgerContent, c changes) error {
	moved := was.initiative != now.initiative || was.closedAt != now.closedAt || was.kind != now.kind
	for _, who := range slices.Sorted(maps.Keys(was.groups)) {
		s := was.groups[who]
		if still, there := now.groups[who]; there && still == s && !moved {
			continue
		}
		if _, err := tx.ExecContext(ctx, `DELETE FROM ledger WHERE who = ? AND closed_at = ? AND decision = ?`, who, was.closedAt, id); err != nil {
			return err
		}
		c.add(who, was, s, -1)
	}

	var rows []any
	for _, who := range slices.Sorted(maps.Keys(now.groups)) {
		s := now.groups[who]
		if before, there := was.groups[who]; there && before == s && !moved {
			continue
		}
		rows = append(rows, who, now.closedAt, id, now.initiative, now.kind, string(s.role), string(s.reason))
		c.add(who, now, s, 1)
	}

	if rows == nil {
		return nil
	}

	const row = "(?, ?, ?, ?, ?, ?, ?)"
	_, err := tx.ExecContext(ctx, `INSERT INTO ledger (who, closed_at, decision, initiative, kind, role, reason) VALUES `+row+strings.Repeat(", "+row, len(rows)/7-1), rows...)
	return err
}

// allInitiatives is the initiative of the rows that count a whole workspace. Most requests select no initiative and
// need no sum.
const allInitiatives = ""

// monthNumber returns the number of the month in UTC.
func monthNumber(milli int64) int64 {
	at := time.UnixMilli(milli).UTC()
	return int64(at.Year())*12 + int64(at.Month()) - 1
}

// monthStart returns the first millisecond of a month.
func monthStart(month int64) int64 {
	return time.Date(int(month/12), time.Month(month%12+1), 1, 0, 0, 0, 0, time.UTC).UnixMilli()
}

// countQuery selects the part of a department's ledger that the counts can answer.
type countQuery struct {
	who         string
	initiatives []string // all that match the filter
	filtered    bool     // true if others do not match
	kind        int32
	from, to    int64 // from is inclusive, to exclusive; unix ms
}

// farFuture is later than any closing time.
const farFuture = int64(1) << 60

// countQueryFor converts a request to a selection of counts. It returns false if they cannot answer: they cover only
// the current state, and no single sessions.
func (v *Views) countQueryFor(ctx context.Context, s *evidenceQuery, d department) (countQuery, bool, error) {
	st := countQuery{who: s.who, kind: int32(s.Kind), to: farFuture}
	if s.Session != "" || s.WithDecisions {
		return st, false, nil
	}

	f, err := cached(v, d.workspace, "count facts "+s.who, func() (countFacts, error) {
		return v.countFacts(ctx, d.workspace, s.who)
	})
	if err != nil {
		return st, false, err
	}

	asOf, last := s.asOf.UnixMilli(), f.lastClosed
	if f.lastChanged > asOf {
		// The query names the index, because SQLite has no statistics on how few rows are later than asOf.
		var changed bool
		if err := v.read(d.workspace).QueryRowContext(ctx, `SELECT EXISTS (SELECT 1 FROM decision INDEXED BY decision_by_last
			WHERE last_at > ?1 AND closed_at <= ?1 AND closed_at > 0)`, asOf).Scan(&changed); err != nil || changed {
			return st, false, err
		}
	}

	for _, i := range f.initiatives {
		matches := func(asked, is int32) bool { return asked == 0 || asked == is }
		if (s.Initiative == "" || s.Initiative == i.id) && matches(int32(s.Scope), i.scope) &&
			matches(int32(s.Area), i.area) && matches(int32(s.Stage), i.stage) {
			st.initiatives = append(st.initiatives, i.id)
		} else {
			st.filtered = true
		}
	}

	if last > asOf {
		st.to = asOf + 1
	}
	if !s.from.IsZero() {
		st.from = s.from.UnixMilli()
	}
	if !s.to.IsZero() {
		st.to = min(st.to, s.to.UnixMilli())
	}
	if st.to > last {
		st.to = farFuture
	}

	return st, true, nil
}

// countFacts is what countQueryFor needs to know about a department.
type countFacts struct {
	initiatives []initiativeFacets
	// lastChanged is the latest event that the stored roles of closed decisions use, and lastClosed the latest decision
	// of the ledger; both in unix ms.
	lastChanged, lastClosed int64
}

type initiativeFacets struct {
	id                 string
	scope, area, stage int32
}

func (v *Views) countFacts(ctx context.Context, ws, who string) (f countFacts, err error) {
	rows, err := v.read(ws).QueryContext(ctx, `SELECT key, scope, area, stage,
		coalesce((SELECT last_at FROM decision INDEXED BY decision_by_last WHERE closed_at > 0 ORDER BY last_at DESC LIMIT 1), 0),
		coalesce((SELECT max(closed_at) FROM ledger WHERE who = ?), 0)
		FROM facet WHERE kind = 0 AND key = initiative ORDER BY key`, who)
	if err != nil {
		return f, err
	}
	defer func() { _ = rows.Close() }()

	for rows.Next() {
		var i initiativeFacets
		if err := rows.Scan(&i.id, &i.scope, &i.area, &i.stage, &f.lastChanged, &f.lastClosed); err != nil {
			return f, err
		}
		f.initiatives = append(f.initiatives, i)
	}

	return f, rows.Err()
}

// grouping selects the columns that group the counts, besides role and reason. Fewer columns read faster.
type grouping struct{ initiative, month bool }

// counted is a number of decisions, with initiative and month if they are grouped by these.
type counted struct {
	initiative string
	month      int64
	evidence.Tally
}

// count reads whole months from the counts, and partial months from the ledger rows.
func (v *Views) count(ctx context.Context, ws string, st countQuery, apart grouping) ([]counted, error) {
	if len(st.initiatives) == 0 || st.from >= st.to {
		return nil, nil
	}

	first, after := int64(0), farFuture
	if st.from > 0 {
		if first = monthNumber(st.from); monthStart(first) < st.from {
			first++
		}
	}

	if st.to < farFuture {
		after = max(monthNumber(st.to), first)
	}

	initiative, month, rows := "''", "0", " AND initiative <> ''"
	if apart.initiative {
		initiative = "initiative"
	} else if !st.filtered {
		rows = " AND initiative = ''"
	}

	if apart.month {
		month = "month"
	}

	all, err := v.sums(ctx, ws, st, `SELECT `+initiative+`, `+month+`, role, reason, sum(n) FROM tally WHERE who = ?`+rows+` AND month >= ? AND month < ?`, st.who, first, after)
	if err != nil {
		return nil, err
	}

	edge := func(from, to int64) error {
		if from >= to {
			return nil
		}
		more, err := v.sums(
			ctx, ws, st,
			`SELECT `+initiative+`, ?, role, reason, count(*) FROM ledger WHERE who = ? AND closed_at >= ? AND closed_at < ?`,
			monthNumber(from), st.who, from, to,
		)
		all = slices.Concat(all, more) // sums are shared
		return err
	}

	if st.from > 0 {
		if err := edge(st.from, min(st.to, monthStart(first))); err != nil {
			return nil, err
		}
	}

	if st.to < farFuture {
		err = edge(max(st.from, monthStart(after)), st.to)
	}

	return all, err
}

func (v *Views) sums(ctx context.Context, ws string, st countQuery, query string, args ...any) ([]counted, error) {
	more, plus := st.among()
	query, args = query+more+" GROUP BY 1, 2, 3, 4", append(args, plus...)
	return cached(v, ws, query+fmt.Sprint(args...), func() ([]counted, error) { return v.countRows(ctx, ws, query, args) })
}

func (v *Views) countRows(ctx context.Context, ws, query string, args []any) ([]counted, error) {
	rows, err := v.read(ws).QueryContext(ctx, query, args...)
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }()

	var all []counted
	for rows.Next() {
		var c counted
		if err := rows.Scan(&c.initiative, &c.month, &c.Role, &c.Reason, &c.N); err != nil {
			return nil, err
		}
		all = append(all, c)
	}

	return all, rows.Err()
}

// among returns the SQL conditions for initiatives and kind of session.
func (st *countQuery) among() (string, []any) {
	where, args := "", []any(nil)
	if st.filtered {
		where = " AND initiative IN (?" + strings.Repeat(", ?", len(st.initiatives)-1) + ")"
		for _, i := range st.initiatives {
			args = append(args, i)
		}
	}

	if st.kind != 0 {
		where, args = where+" AND kind = ?", append(args, st.kind)
	}

	return where, args
}

// aggregateKey returns the key of the aggregate that a count belongs to.
func (c *counted) aggregateKey(level evidence.Level, ws string) string {
	switch level {
	case evidence.ByInitiative:
		return ws + "/" + c.initiative
	case evidence.ByQuarter:
		return ws + "/" + evidence.Quarter(time.UnixMilli(monthStart(c.month)).UTC())
	}
	return ws
}

// fromCounts aggregates one department at a level from the counts. examples adds the best and the worst decision, which
// only rows within a department show. ok is false if the counts cannot answer.
func (v *Views) fromCounts(
	ctx context.Context, s *evidenceQuery, d department, level evidence.Level, least int, examples bool,
) (all []evidence.Aggregate, ok bool, err error) {
	if level != evidence.ByWorkspace && level != evidence.ByInitiative && level != evidence.ByQuarter {
		return nil, false, nil
	}

	st, ok, err := v.countQueryFor(ctx, s, d)
	if err != nil || !ok {
		return nil, false, err
	}

	counts, err := v.count(ctx, d.workspace, st, grouping{
		initiative: level == evidence.ByInitiative, month: level == evidence.ByQuarter,
	})
	if err != nil {
		return nil, false, err
	}

	groups, months := map[string][]evidence.Tally{}, map[string][]int64{}
	for _, c := range counts {
		key := c.aggregateKey(level, d.workspace)
		groups[key] = append(groups[key], c.Tally)
		if !slices.Contains(months[key], c.month) {
			months[key] = append(months[key], c.month)
		}
	}

	for _, key := range slices.Sorted(maps.Keys(groups)) {
		a := evidence.OverTallies(key, groups[key], least)
		if examples {
			within := st
			switch level {
			case evidence.ByInitiative:
				within.initiatives = []string{strings.TrimPrefix(key, d.workspace+"/")}
			case evidence.ByQuarter:
				within.from = max(st.from, monthStart(slices.Min(months[key])))
				within.to = min(st.to, monthStart(slices.Max(months[key])+1))
			}

			latest, err := v.latestWith(ctx, d.workspace, within, a.Best, a.Worst)
			if err != nil {
				return nil, false, err
			}

			a.BestDecision, a.WorstDecision = latest[a.Best], latest[a.Worst]
		}

		all = append(all, a)
	}

	return all, true, nil
}

// latestWith returns the last closed decision with each of two roles, as workspace/id.
func (v *Views) latestWith(
	ctx context.Context, ws string, st countQuery, best, worst role.Role,
) (map[role.Role]string, error) {
	if best == "" || len(st.initiatives) == 0 {
		return nil, nil
	}

	kind, args := "", []any{st.who, st.from, st.to, string(best), string(worst)}
	if st.kind != 0 {
		kind, args = " AND ledger.kind = ?6", append(args, st.kind)
	}

	for _, i := range st.initiatives {
		args = append(args, i)
	}

	return cached(v, ws, fmt.Sprint("latest with ", kind, args), func() (map[role.Role]string, error) {
		return v.readLatest(ctx, ws, kind, len(st.initiatives), args)
	})
}

// readLatest looks up each role in each of n initiatives; a condition on all initiatives would scan.
func (v *Views) readLatest(
	ctx context.Context, ws, kind string, n int, args []any,
) (map[role.Role]string, error) {
	latest := map[role.Role]string{}
	rows, err := v.read(ws).QueryContext(ctx, `SELECT x.role, a.key FROM (
			SELECT r.column1 AS role, i.column1 AS initiative, (
				SELECT closed_at FROM ledger INDEXED BY ledger_by_role
				WHERE who = ?1 AND initiative = i.column1 AND role = r.column1 AND closed_at >= ?2 AND closed_at < ?3`+kind+`
				ORDER BY closed_at DESC LIMIT 1) AS closed_at
			FROM (VALUES (?4) UNION VALUES (?5)) r CROSS JOIN (VALUES (?)`+strings.Repeat(", (?)", n-1)+`) i
		) x JOIN ledger ON who = ?1 AND ledger.closed_at = x.closed_at AND ledger.role = x.role
			AND ledger.initiative = x.initiative`+kind+`
		JOIN aggregate a ON a.id = decision ORDER BY ledger.closed_at DESC, decision`, args...)
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }()

	for rows.Next() {
		var of role.Role
		var key string
		if err := rows.Scan(&of, &key); err != nil {
			return nil, err
		}
		if latest[of] == "" {
			latest[of] = ws + "/" + key
		}
	}

	return latest, rows.Err()
}

// pageOf reads one page of decisions, the latest first, and the total number. ok is false if the counts cannot
// answer.
func (v *Views) pageOf(
	ctx context.Context, s *evidenceQuery,
) (rows []*apiv1.LedgerRow, decisions, total int, ok bool, err error) {
	type place struct {
		workspace    string
		closedAt, id int64
		key          string
		evidence.Tally
	}

	var places []place
	for _, d := range s.departments {
		st, ok, err := v.countQueryFor(ctx, s, d)
		if err != nil || !ok {
			return nil, 0, 0, false, err
		}

		counts, err := v.count(ctx, d.workspace, st, grouping{month: true})
		if err != nil {
			return nil, 0, 0, false, err
		}

		before := 0 // decisions in later months, which OFFSET does not need to skip one by one
		byMonth, wanted := map[int64]int{}, map[groupRole]bool{}
		for _, c := range counts {
			decisions += c.N
			if s.countedAs(c.Role, !c.Reason.Excludes()) {
				total += c.N
				byMonth[c.month] += c.N
				wanted[groupRole{c.Role, c.Reason}] = true
			}
		}

		if len(wanted) == 0 {
			continue
		}

		if len(s.departments) == 1 {
			for _, m := range slices.Backward(slices.Sorted(maps.Keys(byMonth))) {
				if before+byMonth[m] > int(s.Skip) {
					break
				}
				before += byMonth[m]
				st.to = min(st.to, monthStart(m))
			}
		}

		more, args := st.among()
		if s.ListRoleLedgerRequest.Role != "" {
			more += " AND (role, reason) IN (VALUES (?, ?)" + strings.Repeat(", (?, ?)", len(wanted)-1) + ")"
			for x := range wanted {
				args = append(args, string(x.role), string(x.reason))
			}
		}

		args = append(append([]any{st.who, st.from, st.to}, args...), int(s.Skip)+int(s.Limit)-before, 0)
		if len(s.departments) == 1 {
			args[len(args)-2], args[len(args)-1] = int(s.Limit), int(s.Skip)-before
		}

		found, err := v.read(d.workspace).QueryContext(ctx, `SELECT l.closed_at, l.decision, a.key, l.role, l.reason
			FROM (SELECT * FROM ledger WHERE who = ? AND closed_at >= ? AND closed_at < ?`+more+` ORDER BY closed_at DESC, decision LIMIT ? OFFSET ?) l JOIN aggregate a ON a.id = l.decision ORDER BY l.closed_at DESC, l.decision`, args...)
		if err != nil {
			return nil, 0, 0, false, err
		}

		for found.Next() {
			p := place{workspace: d.workspace, Tally: evidence.Tally{N: 1}}
			if err := found.Scan(&p.closedAt, &p.id, &p.key, &p.Role, &p.Reason); err != nil {
				return nil, 0, 0, false, cmp.Or(err, found.Close())
			}
			places = append(places, p)
		}

		if err := cmp.Or(found.Err(), found.Close()); err != nil {
			return nil, 0, 0, false, err
		}
	}

	slices.SortStableFunc(places, func(a, b place) int {
		return cmp.Or(cmp.Compare(b.closedAt, a.closedAt), cmp.Compare(a.workspace, b.workspace), cmp.Compare(a.id, b.id))
	})

	if len(s.departments) > 1 {
		places = places[min(int(s.Skip), len(places)):]
	}

	for _, p := range places[:min(int(s.Limit), len(places))] {
		a := evidence.OverTallies(p.workspace+"/"+p.key, []evidence.Tally{p.Tally}, 1)
		if a.Best != "" {
			a.BestDecision, a.WorstDecision = a.Key, a.Key
		}
		rows = append(rows, row(a, false))
	}

	return rows, decisions, total, true, nil
}

// countsOf counts the decisions of one department, from the counts if possible, otherwise from the rows.
func (v *Views) countsOf(ctx context.Context, s *evidenceQuery, d department, apart grouping) ([]counted, error) {
	st, ok, err := v.countQueryFor(ctx, s, d)
	if err != nil {
		return nil, err
	}

	if ok {
		return v.count(ctx, d.workspace, st, apart)
	}

	lines, err := v.ledgerOf(ctx, s, d)
	if err != nil {
		return nil, err
	}

	all := make([]counted, len(lines))
	for i, l := range lines {
		all[i] = counted{l.Initiative, monthNumber(l.ClosedAt.UnixMilli()), evidence.Tally{
			Role: l.Role, Reason: l.Reason, N: 1,
		}}
	}

	return all, nil
}

// talliesOf counts the decisions of one department by role and reason.
func (v *Views) talliesOf(ctx context.Context, s *evidenceQuery, d department) ([]evidence.Tally, error) {
	counts, err := v.countsOf(ctx, s, d, grouping{})
	if err != nil {
		return nil, err
	}

	var all []evidence.Tally
	for _, c := range counts {
		all = append(all, c.Tally)
	}

	return evidence.Add(all), nil
}
