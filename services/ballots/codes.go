package ballots

import (
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"database/sql"
	"errors"
	"maps"
	"time"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/vault"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// People without a device vote, or answer a questionnaire, with a code on paper, on any device. The log records who issued a code to
// whom, and which code is the participant's latest. This file stores the hashes of the codes, and the ballot box
// shows whether a code was used. So a crash cannot leave a valid code that the log does not mention.

// codesSchema is separate from schema because existing key stores lack this table.
const codesSchema = `
CREATE TABLE IF NOT EXISTS code (
	workspace   TEXT NOT NULL,
	decision    TEXT NOT NULL,
	participant TEXT NOT NULL,
	sequence    INTEGER NOT NULL, -- of the commit that says that it was given
	key_id      BLOB NOT NULL,
	wrapped     BLOB NOT NULL,    -- the code's SHA-256 under the KEK: a bare hash of eight letters could be guessed from a copy of the file
	PRIMARY KEY (workspace, decision, participant)
) STRICT, WITHOUT ROWID;
`

// resultFor is how long after the close a code of a questionnaire shows the result.
const resultFor = 30 * 24 * time.Hour

// codeBytes is how much of a code's hash is stored with the ballot.
const codeBytes = 8

// Refusals about codes. errCodeUnknown also covers wrong codes.
var (
	errCodeUnknown = decider.Refuse("ballots/code-unknown")
	errCodeEarly   = decider.Refuse("ballots/code-early")
	errCodeUsed    = decider.Refuse("ballots/code-used")
	errCodesShown  = decider.Refuse("ballots/codes-shown")
)

// codeRow is a code issued to a participant.
type codeRow struct {
	workspace, decision, participant string
	sequence                         uint64
	hash                             vault.Key
}

func (c *codeRow) owner() vault.Owner {
	return vault.Owner{Workspace: c.workspace, Subject: c.participant, Record: "code " + c.decision}
}

// issueCodes records who gets codes before it stores their hashes. A repeated command must bring the same codes, because
// new ones would invalidate those already printed.
func (s *Service) issueCodes(
	ctx context.Context, ws string, of aggregate.Key, cmd *commandv1.Command,
) (*commandv1.Receipt, error) {
	who, codes := cmd.GetGivePaperCodes().GetParticipants(), cmd.Box.GetCodes()
	if c := cmd.GetGiveAnswerCodes(); c != nil {
		who = c.Respondents
	}
	if len(codes) != len(who) {
		return nil, decider.Refuse("command/malformed")
	}

	rows := make([]codeRow, len(who))
	for i, hash := range codes {
		if len(hash) != sha256.Size {
			return nil, decider.Refuse("command/malformed")
		}
		rows[i] = codeRow{workspace: ws, decision: of.ID, participant: who[i], hash: vault.Key(hash)}
	}

	cmd.Box = nil // the ledger must not see the hashes
	receipt, err := s.record(ctx, ws, cmd)
	if err != nil {
		return nil, err
	}

	for i := range rows {
		rows[i].sequence = receipt.Sequence
	}

	return receipt, s.keys.saveCodes(ctx, rows)
}

func (k *keyStore) saveCodes(ctx context.Context, rows []codeRow) error {
	known, err := k.codes(ctx)
	if err != nil {
		return err
	}

	return k.db.Write(ctx, func(tx *sql.Tx) error {
		for _, c := range rows {
			for _, was := range known {
				if was.owner() == c.owner() && was.sequence >= c.sequence && was.hash != c.hash {
					return errCodesShown
				}
			}

			id := c.hash.ID()
			_, err := tx.Exec(`INSERT INTO code (workspace, decision, participant, sequence, key_id, wrapped) VALUES (?, ?, ?, ?, ?, ?)
				ON CONFLICT DO UPDATE SET sequence = excluded.sequence, key_id = excluded.key_id, wrapped = excluded.wrapped WHERE excluded.sequence > sequence`,
				c.workspace, c.decision, c.participant, c.sequence, id[:], k.kek.Wrap(c.owner(), id, c.hash))
			if err != nil {
				return err
			}
		}

		return nil
	})
}

// codes returns the stored codes with the ids of these hashes, or all. A survey can have a thousand.
func (k *keyStore) codes(ctx context.Context, only ...vault.KeyID) (all []codeRow, err error) {
	where, args := "", []any(nil)
	for _, id := range only {
		where, args = ` WHERE key_id = ?`, []any{id[:]}
	}

	rows, err := k.db.Read().QueryContext(ctx, `SELECT workspace, decision, participant, sequence, key_id, wrapped FROM code`+
		where+` ORDER BY workspace, decision, participant`, args...)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, rows.Close()) }()

	for rows.Next() {
		c, id, wrapped := codeRow{}, []byte(nil), []byte(nil)
		if err := rows.Scan(&c.workspace, &c.decision, &c.participant, &c.sequence, &id, &wrapped); err != nil {
			return nil, err
		}
		if len(id) != len(vault.KeyID{}) {
			return nil, decider.Refuse("vault/does-not-open")
		}
		if c.hash, err = k.kek.Unwrap(c.owner(), vault.KeyID(id), wrapped); err != nil {
			return nil, err
		}

		all = append(all, c)
	}

	return all, rows.Err()
}

// codeState is the state of a vote or a questionnaire that its codes depend on.
type codeState struct {
	early, over bool
	// latest returns the commit that gave a person's valid code, or 0.
	latest func(participant string) uint64
}

func (s *Service) codesOf(ctx context.Context, ws, id string) (codeState, error) {
	if isQuestionnaire(id) {
		last, err := s.folds.last(ctx, ws)
		if err != nil {
			return codeState{}, err
		}

		a, err := s.folds.foldAt(ctx, ws, aggregate.Key{Kind: aggregate.Questionnaire, ID: id}, last)
		if err != nil {
			return codeState{}, err
		}

		q, now := a.Questionnaire, s.clock()
		over := !q.Over(now) && q.Phase != questionnaire.Open || q.Over(now) && now.After(q.ClosesAt.Add(resultFor))
		return codeState{over: over, latest: func(who string) uint64 { return q.Codes[who] }}, nil
	}

	d, err := s.folds.decision(ctx, ws, aggregate.Key{Kind: aggregate.Decision, ID: id})
	if err != nil {
		return codeState{}, err
	}

	return codeState{d.Phase == decision.Posed, d.Phase != decision.Posed && d.Phase != decision.Open, d.PaperCodeOf}, nil
}

// deleteFinishedCodes deletes the codes of votes and questionnaires that are over.
func (s *Service) deleteFinishedCodes(ctx context.Context) error {
	all, err := s.keys.codes(ctx)
	if err != nil || len(all) == 0 {
		return err
	}

	over := map[[2]string]bool{}
	for _, c := range all {
		vote := [2]string{c.workspace, c.decision}
		if _, checked := over[vote]; checked {
			continue
		}
		of, err := s.codesOf(ctx, c.workspace, c.decision)
		if err != nil {
			return err
		}
		over[vote] = of.over
	}

	maps.DeleteFunc(over, func(_ [2]string, is bool) bool { return !is })
	if len(over) == 0 {
		return nil
	}

	err = s.keys.db.Write(ctx, func(tx *sql.Tx) error {
		for vote := range over {
			if _, err := tx.Exec(`DELETE FROM code WHERE workspace = ? AND decision = ?`, vote[0], vote[1]); err != nil {
				return err
			}
		}
		return nil
	})

	return firstError(err, s.keys.db.EmptyLog(ctx))
}

// findCode returns the code with this hash if it is the participant's latest. Otherwise it returns errCodeUnknown,
// or errCodeEarly before the vote opens.
func (s *Service) findCode(ctx context.Context, hash []byte) (*codeRow, error) {
	if len(hash) != sha256.Size {
		return nil, errCodeUnknown
	}

	all, err := s.keys.codes(ctx, vault.Key(hash).ID())
	if err != nil {
		return nil, err
	}

	var found *codeRow
	for i := range all {
		if subtle.ConstantTimeCompare(all[i].hash[:], hash) == 1 {
			found = &all[i]
		}
	}

	if found == nil {
		return nil, errCodeUnknown
	}

	of, err := s.codesOf(ctx, found.workspace, found.decision)
	switch {
	case err != nil:
		return nil, err
	case of.latest(found.participant) != found.sequence:
		return nil, errCodeUnknown
	case of.early:
		return nil, errCodeEarly
	}

	return found, nil
}

// lookUpCode returns the vote and the participant that a code belongs to. It reveals whether this code was used, but not
// whether the participant voted in another way: the person who issued the codes could query that for all
// participants.
func (s *Service) lookUpCode(ctx context.Context, q *ballotsv1.CodeRequest) (*ballotsv1.CodeResponse, error) {
	c, err := s.findCode(ctx, q.Code)
	if err != nil {
		return nil, err
	}

	if isQuestionnaire(c.decision) { // people can change their answers with the same code
		return &ballotsv1.CodeResponse{Workspace: c.workspace, Decision: c.decision, Participant: c.participant}, nil
	}

	_, b, err := s.vote(ctx, c.workspace, aggregate.Key{Kind: aggregate.Decision, ID: c.decision})
	if err != nil {
		return nil, err
	}

	if b == nil {
		return nil, errCodeUnknown
	}

	used, err := b.usedCode(ctx, c.participant, q.Code)
	return &ballotsv1.CodeResponse{Workspace: c.workspace, Decision: c.decision, Participant: c.participant, Used: used}, err
}

// checkCode refuses a ballot whose code belongs to another participant or vote, or was used before.
func (s *Service) checkCode(
	ctx context.Context, ws string, of aggregate.Key, b *box, participant string, hash []byte,
) error {
	c, err := s.findCode(ctx, hash)
	if err != nil {
		return err
	}

	if c.workspace != ws || c.decision != of.ID || c.participant != participant {
		return errCodeUnknown
	}
	if used, err := b.usedCode(ctx, participant, hash); err != nil || used {
		return firstError(err, errCodeUsed)
	}

	return nil
}
