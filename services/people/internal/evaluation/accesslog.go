package evaluation

import (
	"context"
	"database/sql"
	"slices"
	"time"

	"tavolo/internal/locale/italy"
	"tavolo/internal/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/valid"
)

const (
	// accessRetentionYears is how long entries of the access log are kept. Two years let people ask about the previous
	// year's evaluation.
	accessRetentionYears = 2
	// maxListedAccesses is the maximum length of a list of access log entries. Each evaluator has their own list. All
	// administrators share one list.
	maxListedAccesses = 500
)

// accessLog records which pages evaluators and administrators opened on which day. These people can read groups that
// they do not belong to, so the log lets each group see who read its pages.
type accessLog struct{ db *accountdb.DB }

func (l accessLog) record(ctx context.Context, req *peoplev1.OpenedRequest) (*peoplev1.OpenedResponse, error) {
	if !valid.UUID(req.Account) || len(req.Opened) > valid.MaxItems || slices.ContainsFunc(req.Opened, isInvalidEntry) {
		return nil, valid.ErrMalformed
	}

	now := l.db.Now()
	return &peoplev1.OpenedResponse{}, l.db.Write(ctx, func(tx accountdb.Conn) error {
		for _, page := range req.Opened {
			if err := recordPage(tx, req.Account, page, now); err != nil {
				return err
			}
		}
		return nil
	})
}

func isInvalidEntry(entry *peoplev1.Opened) bool {
	// entry.About is the id of the meeting, decision or file shown. A decision's id is the longest, with three parts.
	const maxAboutBytes = 3 * valid.MaxIDBytes
	hasRequiredIDs := valid.ID(entry.Workspace) && valid.ID(entry.Kind)
	return !hasRequiredIDs || len(entry.Initiative) > valid.MaxIDBytes || len(entry.About) > maxAboutBytes
}

// recordPage logs that an account opened a page, at most once per day. There are two access logs: the table "looked"
// for administrators, and the table "opened" for evaluators.
func recordPage(tx accountdb.Conn, account string, page *peoplev1.Opened, now time.Time) error {
	today := italy.Day(now)

	if page.Administers {
		return tx.Exec(`INSERT INTO looked (workspace, account, day, initiative, kind, about, at)
			VALUES (?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING`,
			page.Workspace, account, today, page.Initiative, page.Kind, page.About, now.Unix())
	}

	return tx.Exec(`INSERT INTO opened (workspace, account, day, initiative, kind, about)
		VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING`,
		page.Workspace, account, today, page.Initiative, page.Kind, page.About)
}

// DeleteExpiredAccesses deletes the entries of both access logs that are older than two years.
func DeleteExpiredAccesses(ctx context.Context, db *accountdb.DB, now time.Time) error {
	oldestRetainedDay := italy.Day(now.AddDate(-accessRetentionYears, 0, 0))
	return db.Write(ctx, func(tx accountdb.Conn) error {
		if err := tx.Exec(`DELETE FROM looked WHERE day < ?`, oldestRetainedDay); err != nil {
			return err
		}
		return tx.Exec(`DELETE FROM opened WHERE day < ?`, oldestRetainedDay)
	})
}

func (l accessLog) listEvaluators(
	ctx context.Context, req *peoplev1.EvaluatorsRequest,
) (*peoplev1.EvaluatorsResponse, error) {
	var accounts []string
	// Select each person's id, name, and whether they still have access. Include those whose permission level ("may")
	// is read-only, and those who appear in the evaluators' access log (table "opened").
	query := l.db.Read(ctx).Query(`SELECT id, name, coalesce(may, 0) > 0
		FROM account LEFT JOIN membership ON account = id AND workspace = ?1 AND initiative = ''
		WHERE NOT administers AND (may = ?2 OR EXISTS (SELECT 1 FROM opened WHERE workspace = ?1 AND opened.account = id))
		ORDER BY id`, req.Workspace, apiv1.Grant_GRANT_READ)
	evaluators, err := sqlq.Messages(query, func(row *sql.Rows, evaluator *peoplev1.Evaluator) error {
		var account string
		var encryptedName []byte
		err := row.Scan(&account, &encryptedName, &evaluator.Reads)
		evaluator.Name = l.db.DecryptName(account, encryptedName)
		accounts = append(accounts, account)
		return err
	})
	if err != nil {
		return nil, err
	}

	for i, account := range accounts {
		if evaluators[i].Opened, err = l.openedPages(ctx, req.Workspace, account); err != nil {
			return nil, err
		}
	}

	return &peoplev1.EvaluatorsResponse{Evaluators: evaluators}, nil
}

func (l accessLog) openedPages(ctx context.Context, workspace, account string) ([]*peoplev1.Opened, error) {
	// The table "opened" is the evaluators' access log. "about" is the id of the meeting, decision or file shown.
	query := l.db.Read(ctx).Query(`SELECT workspace, day, initiative, kind, about FROM opened
		WHERE workspace = ? AND account = ? ORDER BY day DESC, initiative, kind, about LIMIT ?`,
		workspace, account, maxListedAccesses)
	return sqlq.Messages(query, func(row *sql.Rows, page *peoplev1.Opened) error {
		return row.Scan(&page.Workspace, &page.Day, &page.Initiative, &page.Kind, &page.About)
	})
}

func (l accessLog) listAdministratorAccesses(
	ctx context.Context, req *peoplev1.LookedRequest,
) (*peoplev1.LookedResponse, error) {
	where, args := `workspace = ?`, []any{req.Workspace}
	if len(req.Initiatives) > 0 {
		where += ` AND initiative IN (` + sqlq.Repeat("?", len(req.Initiatives)) + `)`
		for _, initiative := range req.Initiatives {
			args = append(args, initiative)
		}
	}

	// The table "looked" is the administrators' access log. "about" is the id of the meeting, decision or file shown.
	query := l.db.Read(ctx).Query(`SELECT looked.account, name, day, initiative, kind, about, at
		FROM looked LEFT JOIN account ON id = looked.account WHERE `+where+`
		ORDER BY at DESC, initiative, kind, about LIMIT ?`, append(args, maxListedAccesses)...)

	namesByAccount := map[string]string{}
	accesses, err := sqlq.Messages(query, func(row *sql.Rows, access *peoplev1.Looked) error {
		var account string
		var encryptedName []byte // nil if the administrator's account was erased
		openedPage := &peoplev1.Opened{Workspace: req.Workspace, Administers: true}
		err := row.Scan(&account, &encryptedName,
			&openedPage.Day, &openedPage.Initiative, &openedPage.Kind, &openedPage.About, sqlq.Time(&openedPage.At))
		if encryptedName != nil && namesByAccount[account] == "" {
			namesByAccount[account] = l.db.DecryptName(account, encryptedName)
		}

		access.Opened, access.Name = openedPage, namesByAccount[account]
		return err
	})

	return &peoplev1.LookedResponse{Looked: accesses}, err
}
