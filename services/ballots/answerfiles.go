package ballots

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/internal/atomicfile"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/erase"
	"tavolo/pkg/sqlite"
	"tavolo/pkg/vault"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// While a questionnaire with whole answers and no names is open, each respondent's answers are also in a file, which
// backups include:
//
//	answers/<workspace>/<questionnaire>/<name>   2 bytes length | key, encrypted with the KEK | padded answers (vault.SealFile)
//
// The name is a MAC of the respondent under the key of the box, which no backup has. So after a restore every answer is
// there, and no file tells whose it is. The name differs from the one in the box, whose messages have a time.
//
// A device that answers with the link has a random id, which the server stores nowhere. Its file has a hash of this id as
// its name, so the device finds its answers again after a restore.

type answerFiles struct {
	dir string
	kek *vault.KEK
	// mirror stores each file on a second machine too. Nil: there is none.
	mirror sqlite.Mirror
	// rewrapping is locked while a file is written again with the same answers, and read-locked by all other changes.
	rewrapping *sync.RWMutex
}

// copied has the second machine store, or destroy, the same as this one.
func (a *answerFiles) copied(path string) error {
	if a.mirror == nil {
		return nil
	}
	return a.mirror.File(path)
}

func (a *answerFiles) folder(ws, id string) string { return filepath.Join(a.dir, ws, id) }

func answersOwner(ws, id, name string) vault.Owner {
	return vault.Owner{Workspace: ws, Record: "answers " + id + " " + name}
}

// put replaces a respondent's answers, or removes them if there are none. size is the padded length.
func (a *answerFiles) put(ws, id, name string, answers *ballotsv1.StoredAnswers, size int) error {
	a.rewrapping.RLock()
	defer a.rewrapping.RUnlock()

	folder := a.folder(ws, id)
	path := filepath.Join(folder, name)
	if len(answers.Answers) == 0 {
		if err := erase.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("ballots: %w", err)
		}
		return a.copied(path)
	}

	data, err := marshal(answers)
	if err != nil || lengthBytes+len(data) > size {
		return fmt.Errorf("ballots: answers do not fit: %w", errors.Join(err, decider.Refuse("command/malformed")))
	}

	padded := make([]byte, size)
	binary.BigEndian.PutUint32(padded, uint32(len(data)))
	copy(padded[lengthBytes:], data)
	key := vault.NewKey()

	wrapped := a.kek.Wrap(answersOwner(ws, id, name), key.ID(), key)
	if err := a.write(folder, path, join(wrapped, vault.SealFile(key, ws, name, padded))); err != nil {
		return fmt.Errorf("ballots: %w", err)
	}

	return a.copied(path)
}

// join returns the content of a file.
func join(wrapped, sealed []byte) []byte {
	return append(append(binary.BigEndian.AppendUint16(nil, uint16(len(wrapped))), wrapped...), sealed...)
}

// write replaces a file. It is on disk when write returns, without the time at which that was.
func (a *answerFiles) write(folder, path string, content []byte) error {
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return err
	}

	return atomicfile.WriteFunc(path, func(file *os.File) error {
		_, err := file.Write(content)
		return errors.Join(err, os.Chtimes(file.Name(), time.Unix(0, 0), time.Unix(0, 0)))
	})
}

// earlier returns the names of the files that do not belong to the given ones: those from before a restore.
func (a *answerFiles) earlier(ws, id string, current map[string]bool) (names []string, err error) {
	entries, err := os.ReadDir(a.folder(ws, id))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("ballots: %w", err)
	}

	for _, e := range entries {
		if !atomicfile.IsTemporary(e.Name()) && !current[e.Name()] {
			names = append(names, e.Name())
		}
	}

	return names, nil
}

// split returns the parts of a file.
func (a *answerFiles) split(ws, id, name string) (key vault.KeyID, wrapped, sealed []byte, err error) {
	file, err := os.ReadFile(filepath.Join(a.folder(ws, id), name))
	if err != nil {
		return key, nil, nil, fmt.Errorf("ballots: %w", err)
	}

	damaged := decider.Refuse("vault/does-not-open")
	if len(file) < 2 || len(file) < 2+int(binary.BigEndian.Uint16(file)) {
		return key, nil, nil, damaged
	}

	wrapped, sealed = file[2:][:binary.BigEndian.Uint16(file)], file[2+int(binary.BigEndian.Uint16(file)):]
	if len(sealed) < 1+len(key) {
		return key, nil, nil, damaged
	}

	return vault.KeyID(sealed[1 : 1+len(key)]), wrapped, sealed, nil
}

func (a *answerFiles) read(ws, id, name string) (*ballotsv1.StoredAnswers, error) {
	keyID, wrapped, sealed, err := a.split(ws, id, name)
	if err != nil {
		return nil, err
	}

	key, err := a.kek.Unwrap(answersOwner(ws, id, name), keyID, wrapped)
	if err != nil {
		return nil, err
	}

	padded, err := vault.OpenFile(key, ws, name, sealed)
	if err != nil {
		return nil, err
	}

	if len(padded) < lengthBytes || int(binary.BigEndian.Uint32(padded)) > len(padded)-lengthBytes {
		return nil, decider.Refuse("vault/does-not-open")
	}

	answers := &ballotsv1.StoredAnswers{}
	return answers, proto.Unmarshal(padded[lengthBytes:][:binary.BigEndian.Uint32(padded)], answers)
}

// remove erases the answers to a questionnaire that is over.
func (a *answerFiles) remove(ws, id string) error {
	a.rewrapping.RLock()
	defer a.rewrapping.RUnlock()

	names, err := a.earlier(ws, id, nil)
	if err != nil {
		return err
	}

	if err := erase.RemoveAll(a.folder(ws, id)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("ballots: %w", err)
	}

	for _, name := range names {
		if err := a.copied(filepath.Join(a.folder(ws, id), name)); err != nil {
			return err
		}
	}

	return nil
}

// questionnaires calls each with every questionnaire that has files.
func (a *answerFiles) questionnaires(each func(ws, id string) error) error {
	folders, err := filepath.Glob(filepath.Join(a.dir, "*", "*"))
	for _, folder := range folders {
		err = errors.Join(err, each(filepath.Base(filepath.Dir(folder)), filepath.Base(folder)))
	}
	return err
}

// storesWholeAnswers reports whether the answers to a questionnaire are also in files.
func storesWholeAnswers(q *questionnaire.State) bool {
	return q.Terms.GetAnonymity() == eventv1.Anonymity_ANONYMITY_ANONYMOUS
}

// fileName returns the name of a respondent's file.
func (s *secret) fileName(questionnaire, respondent string, device bool) string {
	if device {
		sum := sha256.Sum256([]byte("tavolo/answers/1\x00" + questionnaire + "\x00" + respondent))
		return hex.EncodeToString(sum[:16])
	}
	mac := hmac.New(sha256.New, s.pseudonymKey)
	mac.Write([]byte("answers\x00" + respondent))
	return hex.EncodeToString(mac.Sum(nil)[:16])
}

// isDevice reports whether a respondent answers with the link and without a seat in the group.
func isDevice(q *questionnaire.State, group *aggregate.Aggregate, respondent string) bool {
	_, enrolled := group.Initiative.Roll(respondent)
	return q.Terms.GetRespondents() == eventv1.Respondents_RESPONDENTS_LINK && !enrolled
}

// storeAnswers writes the file of a respondent whose answers are in the box.
func (s *Service) storeAnswers(
	ctx context.Context, ws string, of aggregate.Key, q *questionnaire.State, b *box, p *ballotsv1.Paper,
) error {
	last, err := s.folds.last(ctx, ws)
	if err != nil {
		return err
	}

	home, _ := of.InitiativeKey()
	group, err := s.folds.foldAt(ctx, ws, home, last)
	if err != nil {
		return err
	}

	answers := &ballotsv1.StoredAnswers{Answers: p.Answers, WithCode: len(p.Code) > 0}
	if capacity, _ := group.Initiative.Roll(p.Participant); q.NamesConstituency(capacity.Constituency) {
		answers.Constituency = capacity.Constituency
	}

	name := b.vote.secret.fileName(of.ID, p.Participant, isDevice(q, group, p.Participant))
	defer crashPoint("answers stored")

	return s.answers.put(ws, of.ID, name, answers, b.size)
}

// earlierAnswers returns the names of the files from before a restore.
func (s *Service) earlierAnswers(
	ctx context.Context, ws string, of aggregate.Key, q *questionnaire.State, b *box,
) ([]string, error) {
	last, err := s.folds.last(ctx, ws)
	if err != nil || q.BoxReplacedAt.IsZero() {
		return nil, err
	}

	home, _ := of.InitiativeKey()
	group, err := s.folds.foldAt(ctx, ws, home, last)
	if err != nil {
		return nil, err
	}

	respondents, err := b.respondents(ctx)
	if err != nil {
		return nil, err
	}

	current := map[string]bool{}
	for _, who := range respondents {
		current[b.vote.secret.fileName(of.ID, who, isDevice(q, group, who))] = true
	}

	return s.answers.earlier(ws, of.ID, current)
}

// sealedEarlier returns the answers from before a restore, without their respondents.
func (s *Service) sealedEarlier(
	ctx context.Context, ws string, of aggregate.Key, q *questionnaire.State, b *box,
) (all []questionnaire.SealedAnswers, err error) {
	names, err := s.earlierAnswers(ctx, ws, of, q, b)
	if err != nil {
		return nil, err
	}

	for _, name := range names {
		a, err := s.answers.read(ws, of.ID, name)
		if err != nil {
			return nil, err
		}
		all = append(all, questionnaire.SealedAnswers{
			Constituency: a.Constituency, WithCode: a.WithCode, Answers: a.Answers,
		})
	}

	return all, nil
}

// replaceBox continues a questionnaire whose key is lost. The answers until then are in the files.
func (s *Service) replaceBox(ctx context.Context, ws string, of aggregate.Key) error {
	s.replacing.Lock()
	defer s.replacing.Unlock()

	last, err := s.folds.last(ctx, ws)
	if err != nil {
		return err
	}

	a, err := s.folds.foldAt(ctx, ws, of, last)
	if err != nil || a.Questionnaire.Phase != questionnaire.Open {
		return err
	}

	if v, err := s.keys.find(ctx, a.Questionnaire.Terms.GetBox().GetId()); err != nil || v != nil {
		return err // another request has replaced it
	}

	s.logger.Warn("ballots: the key of a questionnaire is lost; it continues with a new one", "questionnaire", of.ID)
	_, err = s.open(ctx, ws, of, &commandv1.Command{
		Id: newCommandID(), Actor: &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_CLERK},
		Of: &commandv1.Command_ReplaceAnswerBox{
			ReplaceAnswerBox: &commandv1.ReplaceAnswerBox{Workspace: ws, Questionnaire: of.ID},
		},
	})

	return err
}

// reconcileAnswers removes the files of questionnaires that are over, and continues open ones after a restore.
func (s *Service) reconcileAnswers(ctx context.Context) error {
	return s.answers.questionnaires(func(ws, id string) error {
		of := aggregate.Key{Kind: aggregate.Questionnaire, ID: id}
		last, err := s.folds.last(ctx, ws)
		if err != nil {
			return err
		}

		a, err := s.folds.foldAt(ctx, ws, of, last)
		if err != nil {
			return err
		}

		if a.Questionnaire.Phase != questionnaire.Open {
			return s.answers.remove(ws, id)
		}

		return s.replaceBox(ctx, ws, of)
	})
}
