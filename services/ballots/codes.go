package ballots

import (
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"database/sql"
	"maps"
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/privacy/vault"
	"tavolo/pkg/storage/sqlq"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// People without a device of their own get a printed code, with which they can answer a questionnaire on any device.
// The event log records who issued a code to whom, and so which of a respondent's codes is the latest. The key store has
// the hash of each code. The log is written first, so a crash cannot leave a valid code that the log does not mention.

// codesSchema creates the table with the hashes of printed codes. The hashes are encrypted with the KEK, because
// a code has only eight letters and could be brute-forced. It is separate from schema because it must also be added to
// existing key stores.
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
	// resultViewingPeriod is how long respondents can view a closed questionnaire's result with their printed codes.
	resultViewingPeriod = 30 * 24 * time.Hour
	// codePrefixBytes is how many bytes of a printed code's hash are stored with the answers that it sent.
	codePrefixBytes = 8
)

// errCodeUnknown refuses a code that does not exist, was replaced by a newer one, or belongs to another person or
// questionnaire.
var errCodeUnknown = decider.Refuse("ballots/code-unknown")

// issuedCode is the stored form of a printed code.
type issuedCode struct {
	workspace, ownerID, participant string    // ownerID is the id of the questionnaire
	sequence                        uint64    // log sequence of the commit that issued the code
	hash                            vault.Key // SHA-256 of the code
}

// owner returns the associated data for encrypting the hash of a printed code. It binds the encrypted hash to its
// respondent and questionnaire, so that the hash cannot be copied to another row.
func (c issuedCode) owner() vault.Owner {
	return vault.Owner{Workspace: c.workspace, Subject: c.participant, Record: "code " + c.ownerID}
}

// issueCodes issues printed codes, with which people answer a questionnaire without signing in. It records the
// recipients in the log, and then stores the hashes of the codes. A retry must contain the same hashes, because new
// hashes would invalidate codes that are already printed.
func (s *Service) issueCodes(
	ctx context.Context, ref aggregateRef, cmd *commandv1.Command,
) (*commandv1.Receipt, error) {
	codeHashes := cmd.Box.GetCodes()
	recipients := cmd.GetGiveAnswerCodes().GetRespondents()
	isMalformed := func(hash []byte) bool { return len(hash) != sha256.Size }
	if len(codeHashes) != len(recipients) || slices.ContainsFunc(codeHashes, isMalformed) {
		return nil, decider.Refuse("command/malformed")
	}

	cmd.Box = nil // the ledger must not see the hashes
	receipt, err := s.sendToLedger(ctx, ref.workspace, cmd)
	if err != nil {
		return nil, err
	}

	codes := make([]issuedCode, len(codeHashes))
	for i, hash := range codeHashes {
		codes[i] = issuedCode{
			workspace: ref.workspace, ownerID: ref.ID, participant: recipients[i],
			sequence: receipt.Sequence, hash: vault.Key(hash),
		}
	}

	return receipt, s.keys.saveCodes(ctx, codes)
}

// saveCodes stores the hashes of printed codes in one transaction, replacing each participant's older code. It
// fails with ballots/codes-shown if a participant already has a different code that is at least as recent, because that
// code may be printed already. The column "decision" holds the id of the questionnaire.
func (k *keyStore) saveCodes(ctx context.Context, codes []issuedCode) error {
	allCodes, err := k.readCodes(ctx, `TRUE`)
	if err != nil {
		return err
	}

	return sqlq.Write(ctx, k.db, func(tx sqlq.Conn) error {
		for _, code := range codes {
			for _, stored := range allCodes {
				isSameRespondent := stored.owner() == code.owner()
				if isSameRespondent && stored.sequence >= code.sequence && stored.hash != code.hash {
					return decider.Refuse("ballots/codes-shown")
				}
			}

			keyID := code.hash.ID()
			encryptedHash := k.kek.Wrap(code.owner(), keyID, code.hash)
			err := tx.Exec(`INSERT INTO code (workspace, decision, participant, sequence, key_id, wrapped)
				VALUES (?, ?, ?, ?, ?, ?)
				ON CONFLICT DO UPDATE SET sequence = excluded.sequence, key_id = excluded.key_id, wrapped = excluded.wrapped
				WHERE excluded.sequence > sequence`,
				code.workspace, code.ownerID, code.participant, code.sequence, keyID[:], encryptedHash)
			if err != nil {
				return err
			}
		}

		return nil
	})
}

func (k *keyStore) readCodes(ctx context.Context, where string, args ...any) ([]issuedCode, error) {
	query := sqlq.Read(ctx, k.db).Query(`SELECT workspace, decision, participant, sequence, key_id, wrapped FROM code
		WHERE `+where+` ORDER BY workspace, decision, participant`, args...)

	return query.Values(func(row *sql.Rows, code *issuedCode) error {
		var keyID, encryptedHash []byte
		err := row.Scan(&code.workspace, &code.ownerID, &code.participant, &code.sequence, &keyID, &encryptedHash)
		if err == nil {
			code.hash, err = k.unwrap(code.owner(), keyID, encryptedHash)
		}
		return err
	})
}

// findLostCodes returns the respondents whose latest code, given by the sequence of its commit, is not stored.
func (k *keyStore) findLostCodes(ctx context.Context, ref aggregateRef, latest map[string]uint64) ([]string, error) {
	lost := maps.Clone(latest)
	var respondent string
	var sequence uint64
	err := sqlq.Read(ctx, k.db).
		Query(`SELECT participant, sequence FROM code WHERE workspace = ? AND decision = ?`, ref.workspace, ref.ID).
		EachInto([]any{&respondent, &sequence}, func() error {
			if sequence >= latest[respondent] {
				delete(lost, respondent)
			}
			return nil
		})
	return slices.Sorted(maps.Keys(lost)), err
}

// codeState has the facts about a questionnaire that determine whether its printed codes are valid.
type codeState struct {
	expired bool
	// latestCodes has the sequence of the commit that issued each respondent's latest code.
	latestCodes map[string]uint64
}

func (s *Service) loadCodeState(ctx context.Context, ref aggregateRef) (codeState, error) {
	if ref.Kind == aggregate.Decision { // a key store can hold codes that version 1 issued for a vote
		return codeState{expired: true}, nil
	}

	state, err := s.aggregates.latest(ctx, ref)
	if err != nil {
		return codeState{}, err
	}

	questionnaireState, now := state.Questionnaire, s.clock()
	expired := questionnaireState.Phase != questionnaire.Open // by default, codes expire at the close
	// After a regular end, the codes stay valid for a while, so that respondents can view the result.
	if questionnaireState.HasEnded(now) {
		expired = now.After(questionnaireState.ClosesAt.Add(resultViewingPeriod))
	}

	return codeState{expired: expired, latestCodes: questionnaireState.Codes}, nil
}

func (s *Service) deleteExpiredCodes(ctx context.Context) error {
	query := sqlq.Read(ctx, s.keys.db).Query(`SELECT DISTINCT workspace, decision FROM code`)
	refsWithCodes, err := query.Values(func(row *sql.Rows, ref *aggregateRef) error {
		return row.Scan(&ref.workspace, &ref.ID)
	})
	if err != nil {
		return err
	}

	var expiredRefs []aggregateRef
	for _, ref := range refsWithCodes {
		state, err := s.loadCodeState(ctx, aggregateRefByID(ref.workspace, ref.ID))
		if err != nil {
			return err
		}
		if state.expired {
			expiredRefs = append(expiredRefs, ref)
		}
	}
	if len(expiredRefs) == 0 {
		return nil
	}

	err = sqlq.Write(ctx, s.keys.db, func(tx sqlq.Conn) error {
		for _, ref := range expiredRefs {
			if err := tx.Exec(`DELETE FROM code WHERE workspace = ? AND decision = ?`, ref.workspace, ref.ID); err != nil {
				return err
			}
		}
		return nil
	})

	walErr := s.keys.db.EmptyLog(ctx) // SQLite's write-ahead log may still hold the deleted rows
	return cmp.Or(err, walErr)
}

func (s *Service) findCode(ctx context.Context, hash []byte) (*issuedCode, error) {
	if len(hash) != sha256.Size {
		return nil, errCodeUnknown
	}

	keyID := vault.Key(hash).ID()
	candidates, err := s.keys.readCodes(ctx, `key_id = ?`, keyID[:])
	if err != nil {
		return nil, err
	}

	var match *issuedCode
	for _, code := range candidates {
		if subtle.ConstantTimeCompare(code.hash[:], hash) == 1 {
			match = &code
		}
	}
	if match == nil {
		return nil, errCodeUnknown
	}

	state, err := s.loadCodeState(ctx, aggregateRefByID(match.workspace, match.ownerID))
	if err != nil {
		return nil, err
	}
	if state.latestCodes[match.participant] != match.sequence {
		return nil, errCodeUnknown
	}

	return match, nil
}

func (s *Service) lookUpCode(ctx context.Context, req *ballotsv1.CodeRequest) (*ballotsv1.CodeResponse, error) {
	code, err := s.findCode(ctx, req.Code)
	if err != nil {
		return nil, err
	}

	return &ballotsv1.CodeResponse{Workspace: code.workspace, Decision: code.ownerID, Participant: code.participant}, nil
}

// checkCode verifies that hash belongs to the participant's valid printed code for this questionnaire. It returns the
// first bytes of the hash, which are stored with the answers, or nil for an empty hash, which means that no code was used.
func (s *Service) checkCode(ctx context.Context, ref aggregateRef, participant string, hash []byte) ([]byte, error) {
	if len(hash) == 0 {
		return nil, nil
	}

	code, err := s.findCode(ctx, hash)
	if err != nil {
		return nil, err
	}
	if code.workspace != ref.workspace || code.ownerID != ref.ID || code.participant != participant {
		return nil, errCodeUnknown
	}

	return hash[:codePrefixBytes], nil
}
