package evaluation

import (
	"cmp"
	"context"
	"database/sql"
	"slices"
	"time"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/valid"
)

const (
	// accessRetentionYears is how long entries of the access log are kept. Two years let people ask about the previous
	// year's evaluation.
	accessRetentionYears = 2
	// maxListedAccesses is the maximum length of a list of access log entries. Each evaluator and each program has
	// its own list. All administrators share one list.
	maxListedAccesses = 500
)

// accessLog records which pages evaluators and administrators opened on which day. These people can read groups that
// they do not belong to, so the log lets each group see who read its pages.
type accessLog struct{ db *accountdb.DB }

func (l accessLog) record(ctx context.Context, req *peoplev1.OpenedRequest) (*peoplev1.OpenedResponse, error) {
	if !valid.UUID(cmp.Or(req.Account, req.Token)) || len(req.Opened) > valid.MaxItems || slices.ContainsFunc(req.Opened, isInvalidEntry) {
		return nil, valid.ErrMalformed
	}

	now := l.db.Now()
	return &peoplev1.OpenedResponse{}, l.db.Write(ctx, func(tx accountdb.Conn) error {
		for _, page := range req.Opened {
			if err := recordPage(tx, req, page, now); err != nil {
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

// recordPage logs that a reader opened a page, at most once per day. There are two access logs: the table "looked"
// for administrators and programs, and the table "opened" for evaluators, whose rows need an account.
func recordPage(tx accountdb.Conn, by *peoplev1.OpenedRequest, page *peoplev1.Opened, now time.Time) error {
	today := italy.Day(now)

	if page.Administers || by.Account == "" {
		return tx.Exec(`INSERT INTO looked (workspace, account, day, initiative, kind, about, at)
			VALUES (?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING`,
			page.Workspace, cmp.Or(by.Account, by.Token), today, page.Initiative, page.Kind, page.About, now.Unix())
	}

	return tx.Exec(`INSERT INTO opened (workspace, account, day, initiative, kind, about)
		VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING`,
		page.Workspace, by.Account, today, page.Initiative, page.Kind, page.About)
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
	evaluators, err := query.Messages(func(row *sql.Rows, evaluator *peoplev1.Evaluator) error {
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
		if evaluators[i].Opened, err = l.openedPages(ctx, "opened", req.Workspace, account); err != nil {
			return nil, err
		}
	}

	programs, err := l.evaluatingPrograms(ctx, req.Workspace)
	return &peoplev1.EvaluatorsResponse{Evaluators: append(evaluators, programs...)}, err
}

func (l accessLog) openedPages(ctx context.Context, table, workspace, reader string) ([]*peoplev1.Opened, error) {
	// "about" is the id of the meeting, decision or file shown.
	query := l.db.Read(ctx).Query(`SELECT workspace, day, initiative, kind, about FROM `+table+`
		WHERE workspace = ? AND account = ? ORDER BY day DESC, initiative, kind, about LIMIT ?`,
		workspace, reader, maxListedAccesses)
	return query.Messages(func(row *sql.Rows, page *peoplev1.Opened) error {
		return row.Scan(&page.Workspace, &page.Day, &page.Initiative, &page.Kind, &page.About)
	})
}

// listAdministratorAccesses limits the entries of people and those of programs separately, because a program that reads
// every day would push the people's out of the list.
func (l accessLog) listAdministratorAccesses(
	ctx context.Context, req *peoplev1.LookedRequest,
) (*peoplev1.LookedResponse, error) {
	programs, err := l.programs(ctx, req.Workspace, apiv1.TokenRight_TOKEN_RIGHT_FACILITATE)
	if err != nil {
		return nil, err
	}

	accesses, err := l.looked(ctx, req, `looked.account NOT IN (SELECT id FROM token)`)
	if err != nil {
		return nil, err
	}
	for _, program := range programs {
		ofProgram, err := l.looked(ctx, req, `looked.account = ?`, program.token)
		if err != nil {
			return nil, err
		}
		for _, access := range ofProgram {
			access.Name, access.Program = program.creator, program.name
		}
		accesses = append(accesses, ofProgram...)
	}

	slices.SortStableFunc(accesses, func(a, b *peoplev1.Looked) int { return b.Opened.At.AsTime().Compare(a.Opened.At.AsTime()) })
	return &peoplev1.LookedResponse{Looked: accesses}, nil
}

func (l accessLog) looked(
	ctx context.Context, req *peoplev1.LookedRequest, where string, args ...any,
) ([]*peoplev1.Looked, error) {
	where += ` AND workspace = ?`
	args = append(args, req.Workspace)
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
	return query.Messages(func(row *sql.Rows, access *peoplev1.Looked) error {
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
}
