package people

// Evaluators can classify the role in decisions by hand (coding). The results are the evaluator's own view and not
// part of a group's record, so they are stored with the evaluator's account. Reasons are encrypted like names.
//
//	gateway ──people.coding──► store one decision, return all so far ──finish──► read only, with the results of others

import (
	"context"
	"database/sql"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/typed"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// codingSchema of accounts.db. The tables are created if they are missing.
const codingSchema = `
CREATE TABLE IF NOT EXISTS coding (
	account   TEXT NOT NULL REFERENCES account (id),
	workspace TEXT NOT NULL,
	sample    TEXT NOT NULL,        -- as its address names it
	finished  INTEGER NOT NULL,     -- 0: it goes on
	created   INTEGER NOT NULL,
	PRIMARY KEY (account, workspace, sample)
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS coding_by_sample ON coding (workspace, sample);

CREATE TABLE IF NOT EXISTS coded (
	account   TEXT NOT NULL,
	workspace TEXT NOT NULL,
	sample    TEXT NOT NULL,
	decision  TEXT NOT NULL,
	role      TEXT NOT NULL,
	reason    BLOB NOT NULL,        -- sealed
	at        INTEGER NOT NULL,
	PRIMARY KEY (account, workspace, sample, decision),
	FOREIGN KEY (account, workspace, sample) REFERENCES coding (account, workspace, sample)
) STRICT, WITHOUT ROWID;
`

const (
	// reasonCharactersMax is the maximum length of a reason: a paragraph.
	reasonCharactersMax = 2000
	// sampleBytesMax is the maximum length of a sample's name. maxCodings is the maximum number of samples per
	// person and workspace, and maxCodedDecisions the number of decisions in a sample.
	sampleBytesMax, maxCodings, maxCodedDecisions = 500, 100, 500
)

var codes = []string{"none", "consultative", "decisive", "other", skipped}

// skipped marks a decision that the evaluator skips. It needs no reason.
const skipped = "left_out"

// evaluatorEndpoints returns the request handlers for evaluators.
func (a *accounts) evaluatorEndpoints() map[string]bus.Handler {
	return map[string]bus.Handler{
		"people.coding": typedHandler(a.coding), "people.codings": typedHandler(a.codings),
		"people.theming": typedHandler(a.theming),
		"people.opened":  typedHandler(a.recordAccess), "people.evaluators": typedHandler(a.evaluators),
	}
}

// coding stores a new classification, if the request has one, and returns the whole sample. After finishing, it
// also returns the results of others who finished the same sample.
//
// Refusals: coding/finished for a change after finishing;
// coding/reason-missing, coding/reason-too-long; coding/too-many.
func (a *accounts) coding(ctx context.Context, req *peoplev1.CodingRequest) (*peoplev1.CodingResponse, error) {
	if !isUUID(req.Account) || !isID(req.Workspace) || req.Sample == "" || len(req.Sample) > sampleBytesMax {
		return nil, decider.Refuse("people/request-unreadable")
	}

	if req.Put != nil || req.Finish {
		if err := checkRole(req.Put); err != nil {
			return nil, err
		}
		if err := a.storeCoding(ctx, req); err != nil {
			return nil, err
		}
	}

	db := a.db.Read()
	own, err := a.readCoding(ctx, db, req.Account, req.Workspace, req.Sample)
	resp := &peoplev1.CodingResponse{Own: own}
	if err != nil || own.FinishedAt == nil {
		return resp, err
	}

	var others []string
	err = each(ctx, db, func(rows *sql.Rows) error {
		var id string
		err := rows.Scan(&id)
		others = append(others, id)
		return err
	}, `SELECT account FROM coding WHERE workspace = ? AND sample = ? AND finished > 0 AND account <> ? ORDER BY finished, account`, req.Workspace, req.Sample, req.Account)

	for _, id := range others {
		other, failed := a.readCoding(ctx, db, id, req.Workspace, req.Sample)
		resp.Others, err = append(resp.Others, other), errors.Join(err, failed)
	}

	return resp, err
}

// checkRole checks the classification of a decision, and removes spaces around its reason. put can be nil.
func checkRole(put *peoplev1.Coded) error {
	if put == nil {
		return nil
	}

	put.Reason = strings.TrimSpace(typed.Text(put.Reason))
	switch over := typed.Over(put.Reason, reasonCharactersMax); {
	case !isID(put.Decision) || !slices.Contains(codes, put.Role):
		return decider.Refuse("people/request-unreadable")
	case put.Reason == "" && put.Role != skipped:
		return decider.Refuse("coding/reason-missing")
	case over > 0:
		return decider.Refuse("coding/reason-too-long", "over", strconv.Itoa(over))
	}

	return nil
}

// storeCoding stores a classification, or marks the sample as finished.
func (a *accounts) storeCoding(ctx context.Context, req *peoplev1.CodingRequest) error {
	now, put := a.now().Unix(), req.Put
	var reason []byte
	if put != nil {
		var err error
		if reason, err = a.encrypt(req.Account, "coding", put.Reason); err != nil {
			return err
		}
	}

	return a.db.Write(ctx, func(tx *sql.Tx) error {
		var finished int64
		err := tx.QueryRow(`SELECT finished FROM coding WHERE account = ? AND workspace = ? AND sample = ?`, req.Account, req.Workspace, req.Sample).Scan(&finished)
		switch {
		case errors.Is(err, sql.ErrNoRows):
			var others int
			if err := tx.QueryRow(`SELECT count(*) FROM coding WHERE account = ? AND workspace = ?`, req.Account, req.Workspace).Scan(&others); err != nil {
				return err
			}
			if others >= maxCodings {
				return decider.Refuse("coding/too-many")
			}
			if _, err := tx.Exec(`INSERT INTO coding (account, workspace, sample, finished, created) VALUES (?, ?, ?, 0, ?)`, req.Account, req.Workspace, req.Sample, now); err != nil {
				return err
			}
		case err != nil:
			return err
		case finished > 0 && put != nil:
			return decider.Refuse("coding/finished")
		case finished > 0:
			return nil // finishing again changes nothing
		}

		if put != nil {
			var coded int
			if err := tx.QueryRow(`SELECT count(*) FROM coded WHERE account = ? AND workspace = ? AND sample = ? AND decision <> ?`, req.Account, req.Workspace, req.Sample, put.Decision).Scan(&coded); err != nil {
				return err
			}
			if coded >= maxCodedDecisions {
				return decider.Refuse("people/request-unreadable")
			}
			if _, err := tx.Exec(`INSERT INTO coded (account, workspace, sample, decision, role, reason, at) VALUES (?, ?, ?, ?, ?, ?, ?)
				ON CONFLICT DO UPDATE SET role = excluded.role, reason = excluded.reason, at = excluded.at`, req.Account, req.Workspace, req.Sample, put.Decision, put.Role, reason, now); err != nil {
				return err
			}
		}

		if req.Finish {
			_, err := tx.Exec(`UPDATE coding SET finished = ? WHERE account = ? AND workspace = ? AND sample = ?`, now, req.Account, req.Workspace, req.Sample)
			return err
		}

		return nil
	})
}

// readCoding returns a person's classifications of a sample. They are empty if the person has not started it.
func (a *accounts) readCoding(
	ctx context.Context, r reader, account, workspace, sample string,
) (*peoplev1.Coding, error) {
	c := &peoplev1.Coding{Sample: sample}
	var finished, created int64
	err := r.QueryRowContext(ctx, `SELECT finished, created FROM coding WHERE account = ? AND workspace = ? AND sample = ?`, account, workspace, sample).Scan(&finished, &created)
	if errors.Is(err, sql.ErrNoRows) {
		return c, nil
	}

	if err != nil {
		return nil, err
	}

	c.FinishedAt, c.BegunAt = toTimestamp(finished), toTimestamp(created)
	err = each(ctx, r, func(rows *sql.Rows) error {
		d := &peoplev1.Coded{}
		var reason []byte

		var at int64
		if err := rows.Scan(&d.Decision, &d.Role, &reason, &at); err != nil {
			return err
		}

		d.At = toTimestamp(at)
		var err error
		d.Reason, err = a.decrypt(account, "coding", reason)
		c.Coded = append(c.Coded, d)

		return err
	}, `SELECT decision, role, reason, at FROM coded WHERE account = ? AND workspace = ? AND sample = ? ORDER BY decision`, account, workspace, sample)

	c.Done = uint32(len(c.Coded))
	return c, err
}

// toTimestamp converts Unix seconds to a timestamp, and 0 to nil.
func toTimestamp(at int64) *timestamppb.Timestamp {
	if at == 0 {
		return nil
	}
	return timestamppb.New(time.Unix(at, 0))
}

// codings returns the samples that a person has started.
func (a *accounts) codings(ctx context.Context, req *peoplev1.CodingsRequest) (*peoplev1.CodingsResponse, error) {
	resp := &peoplev1.CodingsResponse{}
	err := each(ctx, a.db.Read(), func(rows *sql.Rows) error {
		c := &peoplev1.Coding{}
		var finished, created int64
		err := rows.Scan(&c.Sample, &finished, &created, &c.Done)
		c.FinishedAt, c.BegunAt = toTimestamp(finished), toTimestamp(created)
		resp.Codings = append(resp.Codings, c)
		return err
	}, `SELECT sample, finished, created, (SELECT count(*) FROM coded WHERE coded.account = coding.account AND coded.workspace = coding.workspace AND coded.sample = coding.sample)
		FROM coding WHERE account = ? AND workspace = ? AND sample NOT LIKE ? ORDER BY created DESC, sample`, req.Account, req.Workspace, themesPrefix+"%")

	return resp, err
}
