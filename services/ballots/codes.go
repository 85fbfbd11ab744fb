package ballots

import (
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"database/sql"
	"slices"
	"time"

	"tavolo/internal/sqlq"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/vault"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// People without a device vote, or answer a questionnaire, with a code on paper, on any device. The log records who
// issued a code to whom, and which code is the participant's latest. This file stores the hashes of the codes, and the
// ballot box shows whether a code was used. So a crash cannot leave a valid code that the log does not mention.

// codesSchema is separate from schema because existing key stores lack this table. A bare hash of eight letters could
// be guessed from a copy of the file, so it is wrapped like a key.
const codesSchema = `
CREATE TABLE IF NOT EXISTS code (
	workspace   TEXT NOT NULL,
	decision    TEXT NOT NULL,
	participant TEXT NOT NULL,
	sequence    INTEGER NOT NULL, -- of the commit that says that it was given
	key_id      BLOB NOT NULL,
	wrapped     BLOB NOT NULL,    -- the code's SHA-256 under the KEK
	PRIMARY KEY (workspace, decision, participant)
) STRICT, WITHOUT ROWID;
`

const (
	// resultVisibility is how long after the close a code of a questionnaire shows the result.
	resultVisibility = 30 * 24 * time.Hour
	// codePrefixBytes is how much of a code's hash is stored with the ballot.
	codePrefixBytes = 8
)

// errCodeUnknown refuses a code that is wrong, replaced, or for another person or vote.
var errCodeUnknown = decider.Refuse("ballots/code-unknown")

type issuedCode struct {
	workspace, decision, participant string
	sequence                         uint64
	hash                             vault.Key
}

func (c issuedCode) owner() vault.Owner {
	return vault.Owner{Workspace: c.workspace, Subject: c.participant, Record: "code " + c.decision}
}

// issueCodes records who gets codes before it stores their hashes. A repeated command must bring the same codes,
// because new ones would invalidate those already printed.
func (s *Service) issueCodes(
	ctx context.Context, ref aggregateRef, cmd *commandv1.Command,
) (*commandv1.Receipt, error) {
	recipients, hashes := cmd.GetGivePaperCodes().GetParticipants(), cmd.Box.GetCodes()
	if answerCodes := cmd.GetGiveAnswerCodes(); answerCodes != nil {
		recipients = answerCodes.Respondents
	}
	isMalformed := func(hash []byte) bool { return len(hash) != sha256.Size }
	if len(hashes) != len(recipients) || slices.ContainsFunc(hashes, isMalformed) {
		return nil, decider.Refuse("command/malformed")
	}

	cmd.Box = nil // the ledger must not see the hashes
	receipt, err := s.record(ctx, ref.workspace, cmd)
	if err != nil {
		return nil, err
	}

	codes := make([]issuedCode, len(hashes))
	for i, hash := range hashes {
		codes[i] = issuedCode{
			workspace: ref.workspace, decision: ref.ID, participant: recipients[i],
			sequence: receipt.Sequence, hash: vault.Key(hash),
		}
	}

	return receipt, s.keys.saveCodes(ctx, codes)
}

func (k *keyStore) saveCodes(ctx context.Context, codes []issuedCode) error {
	stored, err := k.readCodes(ctx, `TRUE`)
	if err != nil {
		return err
	}

	return sqlq.Write(ctx, k.db, func(tx sqlq.Conn) error {
		for _, code := range codes {
			for _, other := range stored {
				if other.owner() == code.owner() && other.sequence >= code.sequence && other.hash != code.hash {
					return decider.Refuse("ballots/codes-shown")
				}
			}

			id := code.hash.ID()
			err := tx.Exec(`INSERT INTO code (workspace, decision, participant, sequence, key_id, wrapped)
				VALUES (?, ?, ?, ?, ?, ?)
				ON CONFLICT DO UPDATE SET sequence = excluded.sequence, key_id = excluded.key_id, wrapped = excluded.wrapped
				WHERE excluded.sequence > sequence`,
				code.workspace, code.decision, code.participant, code.sequence, id[:], k.kek.Wrap(code.owner(), id, code.hash))
			if err != nil {
				return err
			}
		}

		return nil
	})
}

// readCodes returns the stored codes that a condition selects. A survey can have a thousand.
func (k *keyStore) readCodes(ctx context.Context, where string, args ...any) ([]issuedCode, error) {
	query := sqlq.Read(ctx, k.db).Query(`SELECT workspace, decision, participant, sequence, key_id, wrapped FROM code
		WHERE `+where+` ORDER BY workspace, decision, participant`, args...)

	return sqlq.Values(query, func(row *sql.Rows, code *issuedCode) error {
		var id, wrapped []byte
		err := row.Scan(&code.workspace, &code.decision, &code.participant, &code.sequence, &id, &wrapped)
		if err == nil {
			code.hash, err = k.unwrap(code.owner(), id, wrapped)
		}
		return err
	})
}

// codeState is the state of a vote or a questionnaire that its codes depend on.
type codeState struct {
	notOpenYet, expired bool
	// latestCodeSequence returns the sequence of the commit that issued a person's valid code, or 0.
	latestCodeSequence func(participant string) uint64
}

func (s *Service) loadCodeState(ctx context.Context, ref aggregateRef) (codeState, error) {
	if ref.Kind == aggregate.Decision {
		vote, err := s.folds.decision(ctx, ref)
		if err != nil {
			return codeState{}, err
		}
		notOpenYet := vote.Phase == decision.Posed
		expired := !notOpenYet && vote.Phase != decision.Open
		return codeState{notOpenYet: notOpenYet, expired: expired, latestCodeSequence: vote.PaperCodeOf}, nil
	}

	state, err := s.folds.current(ctx, ref)
	if err != nil {
		return codeState{}, err
	}

	form, now := state.Questionnaire, s.clock()
	expired := form.Phase != questionnaire.Open
	if form.Over(now) {
		expired = now.After(form.ClosesAt.Add(resultVisibility))
	}

	latestCodeSequence := func(respondent string) uint64 { return form.Codes[respondent] }
	return codeState{expired: expired, latestCodeSequence: latestCodeSequence}, nil
}

// deleteFinishedCodes deletes the codes of votes and questionnaires that are over.
func (s *Service) deleteFinishedCodes(ctx context.Context) error {
	query := sqlq.Read(ctx, s.keys.db).Query(`SELECT DISTINCT workspace, decision FROM code`)
	owners, err := sqlq.Values(query, func(row *sql.Rows, ref *aggregateRef) error {
		return row.Scan(&ref.workspace, &ref.ID)
	})
	if err != nil {
		return err
	}

	var expired []aggregateRef
	for _, ref := range owners {
		state, err := s.loadCodeState(ctx, boxOwner(ref.workspace, ref.ID))
		if err != nil {
			return err
		}
		if state.expired {
			expired = append(expired, ref)
		}
	}
	if len(expired) == 0 {
		return nil
	}

	err = sqlq.Write(ctx, s.keys.db, func(tx sqlq.Conn) error {
		for _, ref := range expired {
			if err := tx.Exec(`DELETE FROM code WHERE workspace = ? AND decision = ?`, ref.workspace, ref.ID); err != nil {
				return err
			}
		}
		return nil
	})

	return cmp.Or(err, s.keys.db.EmptyLog(ctx))
}

// findCode returns the code with this hash if it is the participant's latest. Otherwise it returns errCodeUnknown,
// or ballots/code-early before the vote opens.
func (s *Service) findCode(ctx context.Context, hash []byte) (*issuedCode, error) {
	if len(hash) != sha256.Size {
		return nil, errCodeUnknown
	}

	id := vault.Key(hash).ID()
	candidates, err := s.keys.readCodes(ctx, `key_id = ?`, id[:])
	if err != nil {
		return nil, err
	}

	var found *issuedCode
	for _, code := range candidates {
		if subtle.ConstantTimeCompare(code.hash[:], hash) == 1 {
			found = &code
		}
	}
	if found == nil {
		return nil, errCodeUnknown
	}

	state, err := s.loadCodeState(ctx, boxOwner(found.workspace, found.decision))
	switch {
	case err != nil:
		return nil, err
	case state.latestCodeSequence(found.participant) != found.sequence:
		return nil, errCodeUnknown
	case state.notOpenYet:
		return nil, decider.Refuse("ballots/code-early")
	}

	return found, nil
}

// lookUpCode returns the vote and the participant that a code belongs to. It reveals whether this code was used, but
// not whether the participant voted in another way: the person who issued the codes could query that for all
// participants.
func (s *Service) lookUpCode(ctx context.Context, req *ballotsv1.CodeRequest) (*ballotsv1.CodeResponse, error) {
	code, err := s.findCode(ctx, req.Code)
	if err != nil {
		return nil, err
	}

	resp := &ballotsv1.CodeResponse{Workspace: code.workspace, Decision: code.decision, Participant: code.participant}
	if isQuestionnaire(code.decision) { // people can change their answers with the same code
		return resp, nil
	}

	_, box, err := s.loadVote(ctx, boxOwner(code.workspace, code.decision))
	if err != nil || box == nil {
		return nil, cmp.Or[error](err, errCodeUnknown)
	}

	resp.Used, err = box.usedCode(ctx, code.participant, req.Code)
	return resp, err
}

// checkCode returns the prefix of a code's hash that is stored with the ballot, or nil if hash is empty. It refuses a
// code of another participant, vote or questionnaire.
func (s *Service) checkCode(ctx context.Context, ref aggregateRef, participant string, hash []byte) ([]byte, error) {
	if len(hash) == 0 {
		return nil, nil
	}

	code, err := s.findCode(ctx, hash)
	if err != nil {
		return nil, err
	}
	if code.workspace != ref.workspace || code.decision != ref.ID || code.participant != participant {
		return nil, errCodeUnknown
	}

	return hash[:codePrefixBytes], nil
}

// checkBallotCode is checkCode for a vote, in which a code works only once.
func (s *Service) checkBallotCode(
	ctx context.Context, ref aggregateRef, box *box, participant string, hash []byte,
) ([]byte, error) {
	prefix, err := s.checkCode(ctx, ref, participant, hash)
	if err != nil || prefix == nil {
		return nil, err
	}

	used, err := box.usedCode(ctx, participant, hash)
	if used {
		return nil, decider.Refuse("ballots/code-used")
	}

	return prefix, err
}
