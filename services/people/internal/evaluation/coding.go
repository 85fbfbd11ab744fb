// Package evaluation stores the work of evaluators. It holds their codings (manual classifications of decisions and
// texts, as in qualitative research), the tables that they cited, and a log of the pages that they and
// administrators opened.
package evaluation

import (
	"context"
	"database/sql"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/sqlq"
	"tavolo/pkg/text/usertext"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/valid"
)

const (
	// maxReasonCharacters limits the reason that an evaluator gives for a classification to about a paragraph.
	maxReasonCharacters = 2000
	// maxSampleNameBytes is the maximum length of the name of a sample (a set of decisions or texts to classify).
	maxSampleNameBytes = 500
	// maxSamplesPerEvaluator limits how many samples (sets of decisions or texts) an evaluator can start in a
	// workspace.
	maxSamplesPerEvaluator = 100
	// maxSampleDecisions is the maximum number of classified decisions or texts in one sample.
	maxSampleDecisions = 500
	// roleOfSkippedItem is stored as the classification of a decision or text that the evaluator skipped. The evaluator
	// need not give a reason for skipping.
	roleOfSkippedItem = "left_out"
)

// allowedRoles lists the evaluator's possible answers to the question "what role did service users have in this
// decision?".
var allowedRoles = []string{"none", "consultative", "decisive", "other", roleOfSkippedItem}

// whereEvaluatorAndSample is an SQL condition for one evaluator's rows of one sample.
const whereEvaluatorAndSample = `account = ? AND workspace = ? AND sample = ?`

// Endpoints returns the handlers of this package.
func Endpoints(db *accountdb.DB) []bus.Endpoint {
	classificationHandler, accessLog := classifications{db}, accessLog{db}

	return []bus.Endpoint{
		bus.Handle(peoplecall.Coding, classificationHandler.classifyRoles),
		bus.Handle(peoplecall.Theming, classificationHandler.assignThemes),
		bus.Handle(peoplecall.ListCodings, classificationHandler.list),

		bus.Handle(peoplecall.Cite, citations{db}.cite),
		bus.Handle(peoplecall.GetCitation, citations{db}.get),

		bus.Handle(peoplecall.RecordAccess, accessLog.record),
		bus.Handle(peoplecall.ListEvaluators, accessLog.listEvaluators),
		bus.Handle(peoplecall.ListAdminAccesses, accessLog.listAdministratorAccesses),
	}
}

// classifications handles the requests with which evaluators classify a sample of decisions or texts by hand. The API
// and the tables call this "coding". A classification is an evaluator's opinion, so it is stored with their account and
// not in the event log.
type classifications struct{ db *accountdb.DB }

// classifyRoles lets an evaluator classify decisions by the role that service users had in them. The API calls this
// "coding". req.Sample names the set of decisions, and req.Put is an optional classification to store.
//
// It returns the evaluator's classifications so far. Once the evaluator has finished the set, it also returns the
// classifications of the other evaluators who have finished.
//
// It fails with coding/finished for a change after finishing, and with coding/reason-missing, coding/reason-too-long or
// coding/too-many.
func (c classifications) classifyRoles(
	ctx context.Context, req *peoplev1.CodingRequest,
) (*peoplev1.CodingResponse, error) {
	isValidSampleName := req.Sample != "" && len(req.Sample) <= maxSampleNameBytes
	if !valid.UUID(req.Account) || !valid.ID(req.Workspace) || !isValidSampleName {
		return nil, valid.ErrMalformed
	}
	if err := c.store(ctx, req, trimAndCheckRole); err != nil {
		return nil, err
	}

	ownClassifications, err := c.read(ctx, req.Account, req)
	resp := &peoplev1.CodingResponse{Own: ownClassifications}
	if err != nil || ownClassifications.FinishedAt == nil {
		return resp, err
	}

	doneClassifying, err := c.finishedEvaluators(ctx, req)
	if err != nil {
		return nil, err
	}
	otherAccounts := slices.DeleteFunc(doneClassifying, func(account string) bool { return account == req.Account })

	resp.Others, err = c.readAll(ctx, otherAccounts, req)
	return resp, err
}

// trimAndCheckRole first trims the evaluator's reason in place.
func trimAndCheckRole(classification *peoplev1.Coded) error {
	classification.Reason = strings.TrimSpace(usertext.Text(classification.Reason))

	excessCharacters := usertext.Excess(classification.Reason, maxReasonCharacters)
	switch {
	case !valid.ID(classification.Decision) || !slices.Contains(allowedRoles, classification.Role):
		return valid.ErrMalformed
	case classification.Reason == "" && classification.Role != roleOfSkippedItem:
		return decider.Refuse("coding/reason-missing")
	case excessCharacters > 0:
		return decider.Refuse("coding/reason-too-long", "over", strconv.Itoa(excessCharacters))
	}

	return nil
}

func (c classifications) store(
	ctx context.Context, req *peoplev1.CodingRequest, validate func(*peoplev1.Coded) error,
) error {
	if req.Put == nil && !req.Finish {
		return nil
	}
	if req.Put != nil {
		if err := validate(req.Put); err != nil {
			return err
		}
	}

	return c.db.Write(ctx, func(tx accountdb.Conn) error {
		alreadyFinished, err := c.ensureSampleStarted(tx, req)
		switch {
		case err != nil:
			return err
		case alreadyFinished && req.Put != nil:
			return decider.Refuse("coding/finished")
		case alreadyFinished:
			return nil // finishing again changes nothing
		}

		if req.Put != nil {
			if err := c.storeClassification(tx, req); err != nil {
				return err
			}
		}
		if !req.Finish {
			return nil
		}

		return tx.Exec(`UPDATE coding SET finished = ? WHERE `+whereEvaluatorAndSample,
			c.db.Now().Unix(), req.Account, req.Workspace, req.Sample)
	})
}

func (c classifications) ensureSampleStarted(
	tx accountdb.Conn, req *peoplev1.CodingRequest,
) (finished bool, err error) {
	found, err := tx.Query(`SELECT finished > 0 FROM coding WHERE `+whereEvaluatorAndSample,
		req.Account, req.Workspace, req.Sample).Find(&finished)
	if err != nil || found {
		return finished, err
	}

	err = tx.Query(`SELECT count(*) FROM coding WHERE account = ? AND workspace = ?`, req.Account, req.Workspace).
		RequireBelow(maxSamplesPerEvaluator, decider.Refuse("coding/too-many"))
	if err != nil {
		return false, err
	}

	return false, tx.Exec(`INSERT INTO coding (account, workspace, sample, finished, created) VALUES (?, ?, ?, 0, ?)`,
		req.Account, req.Workspace, req.Sample, c.db.Now().Unix())
}

// storeClassification fails if the decision's sample is full (maxSampleDecisions).
func (c classifications) storeClassification(tx accountdb.Conn, req *peoplev1.CodingRequest) error {
	err := tx.Query(`SELECT count(*) FROM coded WHERE `+whereEvaluatorAndSample+` AND decision <> ?`,
		req.Account, req.Workspace, req.Sample, req.Put.Decision).RequireBelow(maxSampleDecisions, valid.ErrMalformed)
	if err != nil {
		return err
	}

	encryptedReason, err := c.db.Encrypt(req.Account, accountdb.FieldClassificationReason, req.Put.Reason)
	if err != nil {
		return err
	}

	return tx.Exec(`INSERT INTO coded (account, workspace, sample, decision, role, reason, at)
		VALUES (?, ?, ?, ?, ?, ?, ?)
		ON CONFLICT DO UPDATE SET role = excluded.role, reason = excluded.reason, at = excluded.at`,
		req.Account, req.Workspace, req.Sample, req.Put.Decision, req.Put.Role, encryptedReason, c.db.Now().Unix())
}

func (c classifications) finishedEvaluators(ctx context.Context, req *peoplev1.CodingRequest) ([]string, error) {
	return c.db.Read(ctx).Query(`SELECT account FROM coding WHERE workspace = ? AND sample = ? AND finished > 0
		ORDER BY finished, account`, req.Workspace, req.Sample).Strings()
}

func (c classifications) read(
	ctx context.Context, account string, req *peoplev1.CodingRequest,
) (*peoplev1.Coding, error) {
	evaluatorWork := &peoplev1.Coding{Sample: req.Sample}
	rowKey := []any{account, req.Workspace, req.Sample}
	found, err := c.db.Read(ctx).Query(`SELECT finished, created FROM coding WHERE `+whereEvaluatorAndSample, rowKey...).
		Find(sqlq.Time(&evaluatorWork.FinishedAt), sqlq.Time(&evaluatorWork.BegunAt))
	if err != nil || !found {
		return evaluatorWork, err
	}

	query := c.db.Read(ctx).Query(
		`SELECT decision, role, reason, at FROM coded WHERE `+whereEvaluatorAndSample+` ORDER BY decision`, rowKey...)
	evaluatorWork.Coded, err = query.Messages(func(row *sql.Rows, classification *peoplev1.Coded) error {
		var encryptedReason []byte
		err := row.Scan(&classification.Decision, &classification.Role, &encryptedReason, sqlq.Time(&classification.At))
		if err == nil {
			classification.Reason, err = c.db.Decrypt(account, accountdb.FieldClassificationReason, encryptedReason)
		}
		return err
	})
	evaluatorWork.Done = uint32(len(evaluatorWork.Coded))

	return evaluatorWork, err
}

func (c classifications) readAll(
	ctx context.Context, accounts []string, req *peoplev1.CodingRequest,
) (results []*peoplev1.Coding, err error) {
	results = make([]*peoplev1.Coding, len(accounts))
	for i, account := range accounts {
		if results[i], err = c.read(ctx, account, req); err != nil {
			return nil, err
		}
	}
	return results, nil
}

func (c classifications) list(ctx context.Context, req *peoplev1.CodingsRequest) (*peoplev1.CodingsResponse, error) {
	// "coding" has a row for each set of decisions ("sample"), and "coded" has a row for each classified decision.
	query := c.db.Read(ctx).Query(`SELECT sample, finished, created, (SELECT count(*) FROM coded
			WHERE coded.account = coding.account AND coded.workspace = coding.workspace AND coded.sample = coding.sample)
		FROM coding WHERE account = ? AND workspace = ? AND sample NOT LIKE ? ORDER BY created DESC, sample`,
		req.Account, req.Workspace, themesPrefix+"%")
	progressPerSample, err := query.Messages(func(row *sql.Rows, progress *peoplev1.Coding) error {
		return row.Scan(&progress.Sample, sqlq.Time(&progress.FinishedAt), sqlq.Time(&progress.BegunAt), &progress.Done)
	})

	return &peoplev1.CodingsResponse{Codings: progressPerSample}, err
}
