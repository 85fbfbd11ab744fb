package accountdb

import (
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// No one evaluates a department with a group in which she sits or sat, unless she facilitates that group. She knows who
// came and who proposed what, so an evaluator's figures would tell her people's sides (docs/rules/readers.md).
//
// DB.ChangeAccess ends such a right before it commits, whichever change caused the conflict. A request that should
// fail or ask first calls OwnDepartments after its change.

// endedEvaluationKept gives an administrator who rarely signs in a year to read the notice.
const endedEvaluationKept = 366 * 24 * time.Hour

var (
	// ErrEvaluatorInGroup refuses to give a right that would end at once.
	ErrEvaluatorInGroup error = decider.Refuse("account/evaluator-in-group")
	// ErrEndsEvaluation refuses an evaluator who joins a group, until she accepts that this ends her right.
	ErrEndsEvaluation error = decider.Refuse("account/ends-evaluation")
)

// isEvaluation is an SQL condition on the table membership. The index membership_of_evaluator has the same one.
var isEvaluation = fmt.Sprintf(`initiative = '' AND may = %d`, apiv1.Grant_GRANT_READ)

// ownDepartments selects the departments that the account ?1 evaluates although it must not. A former member keeps her
// row with its participant. An invited reader counts while she reads the group, because she gets its names.
var ownDepartments = fmt.Sprintf(`SELECT DISTINCT workspace FROM membership AS seat
	WHERE account IN (%[1]s UNION SELECT holder FROM claimed_seat WHERE account = ?1)
		AND initiative <> '' AND (participant <> '' OR may > 0)
		AND workspace IN (SELECT workspace FROM membership WHERE account = ?1 AND %[2]s)
		AND NOT EXISTS (SELECT 1 FROM account WHERE id IN (?1, seat.account) AND administers)
		AND NOT EXISTS (SELECT 1 FROM membership AS led WHERE led.account IN (?1, seat.account)
			AND led.workspace = seat.workspace AND led.initiative IN ('', seat.initiative) AND led.may >= %[3]d)`,
	seatHolders, isEvaluation, apiv1.Grant_GRANT_FACILITATE)

// OwnDepartments returns the workspaces in which the transaction will end an account's right to evaluate.
func (tx *Tx) OwnDepartments(account string) ([]string, error) {
	return tx.Query(ownDepartments, account).Strings()
}

// Evaluates reports whether an account has the right to evaluate a department.
func (c Conn) Evaluates(account, workspace string) (bool, error) {
	return c.Query(`SELECT 1 FROM membership WHERE account = ? AND workspace = ? AND `+isEvaluation, account, workspace).Exists()
}

// NoteClaimedSeat stores that a facilitator recognised an evaluator as the person behind the account holder, whose seats
// then count as hers.
func (tx *Tx) NoteClaimedSeat(evaluator, holder string) error {
	return tx.Exec(`INSERT OR IGNORE INTO claimed_seat (account, holder) VALUES (?, ?)`, evaluator, holder)
}

func (tx *Tx) endOwnEvaluations() error {
	// Few evaluators have a group anywhere, so this is nearly always the only query.
	accounts, err := tx.Query(`SELECT DISTINCT account FROM membership AS held WHERE ` + isEvaluation + `
		AND (EXISTS (SELECT 1 FROM membership WHERE account = held.account AND initiative <> '')
			OR account IN (SELECT account FROM claimed_seat))`).Strings()
	if err != nil {
		return fmt.Errorf("list evaluators with a group: %w", err)
	}

	for _, account := range accounts {
		workspaces, err := tx.OwnDepartments(account)
		if err != nil {
			return fmt.Errorf("find an evaluator's own departments: %w", err)
		}
		for _, workspace := range workspaces {
			if err := tx.endEvaluation(account, workspace); err != nil {
				return fmt.Errorf("end a right to evaluate: %w", err)
			}
		}
	}
	return nil
}

func (tx *Tx) endEvaluation(account, workspace string) error {
	return errors.Join(
		tx.DeleteMembership(Membership{Account: account, Workspace: workspace}),
		tx.Exec(`INSERT OR REPLACE INTO ended_evaluation (account, workspace, id, ended) VALUES (?, ?, ?, ?)`,
			account, workspace, NewID(), tx.db.Now().Unix()),
		tx.AnnounceAccount(account),
	)
}

// EndedEvaluations returns the rights to evaluate a department that have ended under this file's rule, the latest first.
func (c Conn) EndedEvaluations(workspace string) ([]*apiv1.EndedEvaluation, error) {
	return c.endedEvaluations(`workspace = ?`, workspace)
}

// EvaluationNotices returns the ended rights that a person has not dismissed on a device: her own, and those in the
// departments that she administers there.
func (c Conn) EvaluationNotices(account, device string) ([]*apiv1.EndedEvaluation, error) {
	notices, err := c.endedEvaluations(fmt.Sprintf(`NOT %s AND (ended_evaluation.account = ?1
		OR ?1 IN (SELECT id FROM account WHERE administers)
		OR workspace IN (SELECT workspace FROM membership WHERE account = ?1 AND initiative = '' AND may >= %d))`,
		IsDismissed("ended_evaluation.id"), apiv1.Grant_GRANT_ADMINISTER), account, device)
	if err != nil || len(notices) == 0 {
		return nil, err
	}

	scope, err := c.Scope(account, DeviceHolder(device))
	return slices.DeleteFunc(notices, func(notice *apiv1.EndedEvaluation) bool { return !scope.Covers(notice.Workspace, "") }), err
}

func (c Conn) endedEvaluations(condition string, args ...any) ([]*apiv1.EndedEvaluation, error) {
	query := c.Query(`SELECT ended_evaluation.id, workspace, account.id, name, ended
		FROM ended_evaluation JOIN account ON account.id = ended_evaluation.account
		WHERE `+condition+` ORDER BY ended_evaluation.id DESC`, args...)

	return query.Messages(func(row *sql.Rows, ended *apiv1.EndedEvaluation) error {
		var encryptedName []byte
		err := row.Scan(&ended.Id, &ended.Workspace, &ended.Account, &encryptedName, sqlq.Time(&ended.At))
		ended.Name = c.db.DecryptName(ended.Account, encryptedName)
		return err
	})
}

// ForgetEndedEvaluations deletes the old notices. The rule itself does not depend on them.
func (c Conn) ForgetEndedEvaluations() error {
	return c.Exec(`DELETE FROM ended_evaluation WHERE ended < ?`, c.db.Ago(endedEvaluationKept))
}
