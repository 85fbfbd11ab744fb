package ballots

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"log/slog"

	"tavolo/pkg/privacy/vault"
	"tavolo/pkg/storage/sqlq"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// SetCrashPoint calls f at each point where a crash could interrupt the work.
func SetCrashPoint(f func(step string)) { crashPoint = f }

// Wake makes the service look at its deadlines now instead of at its next interval.
func (s *Service) Wake() { s.wake() }

// PanicOn makes the service panic on the ballot with the given command id, and returns its log from now on. Call it
// before the first ballot.
func (s *Service) PanicOn(commandID string) *bytes.Buffer {
	log := &bytes.Buffer{}
	logger := slog.New(slog.NewTextHandler(log, nil))

	s.cancel() // watch reads s.logger
	<-s.done
	s.identifiedBatcher.mu.Lock()
	defer s.identifiedBatcher.mu.Unlock()

	s.logger = logger
	s.identifiedBatcher.run = func(ctx context.Context, ref aggregateRef, cmds []*commandv1.Command) ([]castResult, error) {
		for _, cmd := range cmds {
			if cmd.Id == commandID {
				panic(cmd.String())
			}
		}
		return s.castBatch(ctx, ref, cmds)
	}

	return log
}

// StoreVoteWithCode stores a code on paper and the ballot that it cast, as version 1 left them in an open vote.
func (s *Service) StoreVoteWithCode(
	ctx context.Context, workspace, decision, voter string, choice eventv1.Choice, hash []byte,
) error {
	_, box, err := s.loadVote(ctx, aggregateRefByID(workspace, decision))
	if err != nil {
		return err
	}

	code := issuedCode{workspace: workspace, ownerID: decision, participant: voter, sequence: 1, hash: vault.Key(hash)}
	ballot := &storedBallot{
		Participant: voter, Choice: choice, InPerson: true, Code: hash[:codePrefixBytes],
		Receipt: ballotReceipt(box.key.boxID, voter),
	}
	return errors.Join(s.keys.saveCodes(ctx, []issuedCode{code}), box.put(ctx, ballot))
}

// NewEarlierBox makes the box of a questionnaire as versions up to 1.8.0 did.
func (s *Service) NewEarlierBox(ctx context.Context, workspace, questionnaire string) (*eventv1.Box, error) {
	key, err := s.keys.create(ctx, workspace, questionnaire, s.clock())
	if err != nil {
		return nil, err
	}
	return key.idAndPublicKey(), nil
}

// OpenAsEarlierVersion opens a questionnaire with such a box.
func (s *Service) OpenAsEarlierVersion(ctx context.Context, cmd *commandv1.Command) error {
	open := cmd.GetOpenQuestionnaire()
	box, err := s.NewEarlierBox(ctx, open.Workspace, open.Questionnaire)
	if err != nil {
		return err
	}

	cmd.Box = &commandv1.BoxWork{Box: box}
	_, err = s.sendToLedger(ctx, open.Workspace, asSystemCommand(cmd))
	return err
}

// Vote identifies the vote that a ballot was encrypted for.
type Vote struct{ Workspace, Decision, Box string }

// OpensWith reports whether key, used as the secret of the vote, decrypts a ballot.
func OpensWith(key vault.Key, v Vote, sealed []byte) bool {
	s, err := deriveBoxSecrets(key, &ballotBoxKey{workspace: v.Workspace, ownerID: v.Decision, boxID: v.Box})
	if err != nil {
		return false
	}
	_, err = s.open(sealed)
	return err == nil
}

// KeysIn returns every key of the store in a folder, decrypted and as stored on disk.
func KeysIn(dir string, kek *vault.KEK) (keys []vault.Key, wrapped [][]byte, err error) {
	store, err := openKeys(dir, kek)
	if err != nil {
		return nil, nil, err
	}
	defer func() { err = errors.Join(err, store.db.Close()) }()

	query := sqlq.Read(context.Background(), store.db).Query(`SELECT box, workspace, decision, key_id, wrapped FROM vote`)
	keys, err = query.Values(func(row *sql.Rows, key *vault.Key) (err error) {
		var vote ballotBoxKey
		var id, wrappedKey []byte
		if err := row.Scan(&vote.boxID, &vote.workspace, &vote.ownerID, &id, &wrappedKey); err != nil {
			return err
		}
		wrapped = append(wrapped, wrappedKey)
		*key, err = store.unwrap(vote.owner(), id, wrappedKey)
		return err
	})

	return keys, wrapped, err
}
