package people

// Evaluators may read a whole department. The groups there can see who the evaluators are, and which pages of the
// group each one opened on which day.

import (
	"context"
	"database/sql"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// openedSchema of accounts.db. The tables are created if they are missing.
const openedSchema = `
CREATE TABLE IF NOT EXISTS opened (
	workspace  TEXT NOT NULL,
	account    TEXT NOT NULL REFERENCES account (id),
	day        TEXT NOT NULL,       -- yyyy-mm-dd
	initiative TEXT NOT NULL,       -- '': the whole workspace
	kind       TEXT NOT NULL,
	about      TEXT NOT NULL,
	PRIMARY KEY (workspace, account, day, initiative, kind, about)
) STRICT, WITHOUT ROWID;
`

// lookedSchema records which pages administrators opened in groups to which they do
// not belong. The rows have no foreign key to the account: after an administrator's
// erasure only the name is gone. Rows are deleted only after accessRetention.
const lookedSchema = `
CREATE TABLE IF NOT EXISTS looked (
	workspace  TEXT NOT NULL,
	account    TEXT NOT NULL,
	day        TEXT NOT NULL,       -- yyyy-mm-dd
	initiative TEXT NOT NULL,
	kind       TEXT NOT NULL,
	about      TEXT NOT NULL,
	at         INTEGER NOT NULL,    -- when it was first opened on that day
	PRIMARY KEY (workspace, account, day, initiative, kind, about)
) STRICT, WITHOUT ROWID;
`

const (
	// accessRetention is how long accesses are kept: two years, so that people can ask about the previous year's evaluation.
	accessRetention = 2 * 366 * 24 * time.Hour
	// maxListedAccesses is the maximum number of accesses listed per evaluator.
	maxListedAccesses = 500
)

// recordAccess records the pages that a person opened today.
func (a *accounts) recordAccess(ctx context.Context, req *peoplev1.OpenedRequest) (*peoplev1.OpenedResponse, error) {
	if !isUUID(req.Account) || len(req.Opened) > maxTexts {
		return nil, decider.Refuse("people/request-unreadable")
	}

	now := a.now().UTC()
	return &peoplev1.OpenedResponse{}, a.db.Write(ctx, func(tx *sql.Tx) error {
		for _, o := range req.Opened {
			if !isID(o.Workspace) || len(o.Initiative) > idBytesMax || len(o.About) > 3*idBytesMax || !isID(o.Kind) {
				return decider.Refuse("people/request-unreadable")
			}

			if o.Administers {
				if err := recordAdministratorAccess(tx, req.Account, o, now); err != nil {
					return err
				}
				continue
			}

			r, err := tx.Exec(`INSERT INTO opened (workspace, account, day, initiative, kind, about) VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING`,
				o.Workspace, req.Account, now.Format(time.DateOnly), o.Initiative, o.Kind, o.About)
			if err != nil {
				return err
			}

			if n, err := r.RowsAffected(); err != nil || n == 0 {
				continue
			}

			if _, err := tx.Exec(
				`DELETE FROM opened WHERE workspace = ? AND account = ? AND day < ?`, o.Workspace, req.Account,
				now.Add(-accessRetention).Format(time.DateOnly),
			); err != nil {
				return err
			}
		}

		return nil
	})
}

// evaluators returns the people who can only read the whole
// workspace, now or earlier, with the pages that they opened.
func (a *accounts) evaluators(ctx context.Context, req *peoplev1.EvaluatorsRequest) (*peoplev1.EvaluatorsResponse, error) {
	resp := &peoplev1.EvaluatorsResponse{}
	var ids []string

	err := each(ctx, a.db.Read(), func(rows *sql.Rows) error {
		e := &peoplev1.Evaluator{}
		var id string
		var sealed []byte
		err := rows.Scan(&id, &sealed, &e.Reads)
		e.Name = a.nameOf(id, sealed)
		ids, resp.Evaluators = append(ids, id), append(resp.Evaluators, e)
		return err
	}, `SELECT id, name, coalesce(may, 0) > 0 FROM account LEFT JOIN membership ON account = id AND workspace = ?1 AND initiative = ''
		WHERE NOT administers AND (may = ?2 OR EXISTS (SELECT 1 FROM opened WHERE workspace = ?1 AND opened.account = id)) ORDER BY id`, req.Workspace, apiv1.Grant_GRANT_READ)

	for n, id := range ids {
		if err != nil {
			break
		}
		err = each(ctx, a.db.Read(), func(rows *sql.Rows) error {
			o := &peoplev1.Opened{Workspace: req.Workspace}
			resp.Evaluators[n].Opened = append(resp.Evaluators[n].Opened, o)
			return rows.Scan(&o.Day, &o.Initiative, &o.Kind, &o.About)
		}, `SELECT day, initiative, kind, about FROM opened WHERE workspace = ? AND account = ? ORDER BY day DESC, initiative, kind, about LIMIT ?`, req.Workspace, id, maxListedAccesses)
	}

	return resp, err
}

func recordAdministratorAccess(tx *sql.Tx, account string, o *peoplev1.Opened, now time.Time) error {
	if _, err := tx.Exec(`DELETE FROM looked WHERE day < ?`, now.Add(-accessRetention).Format(time.DateOnly)); err != nil {
		return err
	}
	_, err := tx.Exec(`INSERT INTO looked (workspace, account, day, initiative, kind, about, at) VALUES (?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING`,
		o.Workspace, account, now.Format(time.DateOnly), o.Initiative, o.Kind, o.About, now.Unix())
	return err
}

// administratorAccesses returns which pages administrators opened, for the person responsible for the department's data or for
// members of the groups in question.
func (a *accounts) administratorAccesses(
	ctx context.Context, req *peoplev1.LookedRequest,
) (*peoplev1.LookedResponse, error) {
	resp, names := &peoplev1.LookedResponse{}, map[string]string{}
	where, args := `workspace = ?`, []any{req.Workspace}
	if len(req.Initiatives) > 0 {
		where += ` AND initiative IN (?` + strings.Repeat(", ?", len(req.Initiatives)-1) + `)`
		for _, i := range req.Initiatives {
			args = append(args, i)
		}
	}

	err := each(ctx, a.db.Read(), func(rows *sql.Rows) error {
		x, id, sealed, at := &peoplev1.Looked{Opened: &peoplev1.Opened{Workspace: req.Workspace, Administers: true}}, "", []byte(nil), int64(0)
		resp.Looked = append(resp.Looked, x)
		err := rows.Scan(&id, &sealed, &x.Opened.Day, &x.Opened.Initiative, &x.Opened.Kind, &x.Opened.About, &at)
		if x.Opened.At = timestamppb.New(time.Unix(at, 0)); sealed == nil {
			return err
		}
		if names[id] == "" {
			names[id] = a.nameOf(id, sealed)
		}

		x.Name = names[id]
		return err
	}, `SELECT looked.account, name, day, initiative, kind, about, at FROM looked LEFT JOIN account ON id = looked.account WHERE `+where+` ORDER BY at DESC, initiative, kind, about LIMIT `+strconv.Itoa(
		maxListedAccesses,
	), args...)

	return resp, err
}
