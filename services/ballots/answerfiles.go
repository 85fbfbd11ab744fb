package ballots

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"tavolo/internal/storage/atomicfile"
	"tavolo/internal/storage/failedwrites"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/erase"
	"tavolo/pkg/vault"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A questionnaire with ANONYMITY_ANONYMOUS keeps each respondent's answers together, but without their name. While it
// is open, these answers are stored twice: in the ballot box, which backups exclude, and in a file, which backups
// include. A questionnaire that publishes only totals has no such files. The path and the content of a file are:
//
//	answers/<workspace>/<questionnaire>/<name>
//	2 bytes length | key, encrypted with the KEK (key-encryption key) | padded answers (vault.SealFile)
//
// The file name is a MAC of the respondent's id under the key of the box, and no backup has that key. So a restore
// brings back all answers, but nothing shows who gave them. The file name also differs from the respondent's pseudonym
// in the box, because messages in the box have a timestamp that could identify the respondent.
//
// A device that answers through a public link has a random id, which the server does not store. Its file name is a
// plain hash of that id, so that the device can still replace its answers after a restore.

// answerFiles manages the folder with the encrypted answers to open anonymous questionnaires, one file for each
// respondent.
type answerFiles struct {
	dir string
	kek *vault.KEK
	// rewrapMu is locked while rewrap re-encrypts a file with a new KEK. All other writers take the read lock, so that
	// rewrap cannot overwrite newer answers with older ones.
	rewrapMu sync.RWMutex
}

// answerFile identifies a file by its questionnaire and its name.
type answerFile struct {
	aggregateRef
	name string
}

// owner returns the identity to which the file's encrypted key is bound, so that the key cannot be moved to another
// file.
func (f answerFile) owner() vault.Owner {
	return vault.Owner{Workspace: f.workspace, Record: "answers " + f.ID + " " + f.name}
}

func (a *answerFiles) folder(ref aggregateRef) string {
	return filepath.Join(a.dir, ref.workspace, ref.ID)
}

func (a *answerFiles) path(file answerFile) string {
	return filepath.Join(a.folder(file.aggregateRef), file.name)
}

// put encrypts a respondent's answers with a new key and replaces their file. If there are no answers, it erases the
// file. size is the length in bytes to which the answers are padded.
func (a *answerFiles) put(file answerFile, answers *ballotsv1.StoredAnswers, size int) error {
	a.rewrapMu.RLock()
	defer a.rewrapMu.RUnlock()

	if len(answers.Answers) == 0 {
		if err := erase.Remove(a.path(file)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("ballots: erase answer file: %w", err)
		}
		return nil
	}

	padded, err := marshalPadded(answers, size)
	if err != nil {
		return err
	}

	key := vault.NewKey()
	wrappedKey := a.kek.Wrap(file.owner(), key.ID(), key)
	return a.write(file, wrappedKey, vault.SealFile(key, file.workspace, file.name, padded))
}

// write sets the file's times to 1970, so that they do not reveal when the respondent answered.
func (a *answerFiles) write(file answerFile, wrappedKey, encryptedAnswers []byte) error {
	if err := os.MkdirAll(a.folder(file.aggregateRef), 0o700); err != nil {
		failedwrites.NoteFile(a.path(file), 0, err)
		return fmt.Errorf("ballots: create directory for answer files: %w", err)
	}

	keyLength := binary.BigEndian.AppendUint16(nil, uint16(len(wrappedKey)))
	err := atomicfile.WriteFunc(a.path(file), func(temporary *os.File) error {
		_, err := temporary.Write(slices.Concat(keyLength, wrappedKey, encryptedAnswers))
		return errors.Join(err, os.Chtimes(temporary.Name(), time.Unix(0, 0), time.Unix(0, 0)))
	})
	if err != nil {
		return fmt.Errorf("ballots: store answers: %w", err)
	}

	return nil
}

// A missing folder counts as empty.
func (a *answerFiles) list(ref aggregateRef) (files []answerFile, err error) {
	entries, err := os.ReadDir(a.folder(ref))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("ballots: list answer files: %w", err)
	}

	for _, entry := range entries {
		if !atomicfile.IsTemporary(entry.Name()) {
			files = append(files, answerFile{ref, entry.Name()})
		}
	}

	return files, nil
}

// readParts reads a file and splits it, without decrypting, into the id of its key, the encrypted key and the encrypted
// answers. It returns errDamaged if the file is too short.
func (a *answerFiles) readParts(file answerFile) (keyID vault.KeyID, wrappedKey, sealed []byte, err error) {
	content, err := os.ReadFile(a.path(file))
	if err != nil {
		return keyID, nil, nil, fmt.Errorf("ballots: read answer file: %w", err)
	}

	// Layout: key length (2 bytes), encrypted key, encrypted answers.
	const keyStart = 2
	if len(content) < keyStart {
		return keyID, nil, nil, errDamaged
	}

	keyEnd := keyStart + int(binary.BigEndian.Uint16(content))
	idStart := keyEnd + 1 // the encrypted answers begin with a version byte, followed by the key id
	if len(content) < idStart+len(keyID) {
		return keyID, nil, nil, errDamaged
	}

	return vault.KeyID(content[idStart:]), content[keyStart:keyEnd], content[keyEnd:], nil
}

func (a *answerFiles) read(file answerFile) (*ballotsv1.StoredAnswers, error) {
	keyID, wrappedKey, encryptedAnswers, err := a.readParts(file)
	if err != nil {
		return nil, err
	}
	key, err := a.kek.Unwrap(file.owner(), keyID, wrappedKey)
	if err != nil {
		return nil, err
	}
	padded, err := vault.OpenFile(key, file.workspace, file.name, encryptedAnswers)
	if err != nil {
		return nil, err
	}

	answers := &ballotsv1.StoredAnswers{}
	return answers, unmarshalPadded(padded, answers)
}

func (a *answerFiles) removeAll(ref aggregateRef) error {
	a.rewrapMu.RLock()
	defer a.rewrapMu.RUnlock()

	if err := erase.RemoveAll(a.folder(ref)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("ballots: erase answer files: %w", err)
	}

	return nil
}

// eachQuestionnaire continues after an error, and returns all errors joined.
func (a *answerFiles) eachQuestionnaire(visit func(aggregateRef) error) error {
	folders, err := filepath.Glob(filepath.Join(a.dir, "*", "*")) // <workspace>/<questionnaire>
	for _, folder := range folders {
		key := aggregate.Key{Kind: aggregate.Questionnaire, ID: filepath.Base(folder)}
		workspace := filepath.Base(filepath.Dir(folder))
		err = errors.Join(err, visit(aggregateRef{workspace, key}))
	}
	return err
}

// usesAnswerFiles reports whether each respondent's answers are also written to a file, so that backups include them.
// That applies to ANONYMITY_ANONYMOUS, which keeps individual responses but drops the names. A questionnaire that
// publishes only totals has no files.
func usesAnswerFiles(state *questionnaire.State) bool {
	return state.Terms.GetAnonymity() == eventv1.Anonymity_ANONYMITY_ANONYMOUS
}

// answerFileName returns the name of a respondent's answer file. Normally the name is a MAC of their id under the
// ballot box's key, so that a backup does not reveal who answered. A visitor from a public link has a random id that
// the server does not store. So a plain hash suffices, and lets the visitor replace their answers even after a restore.
func answerFileName(latestState loadedAggregate, group *aggregate.Aggregate, box *ballotBox, respondent string) string {
	_, wasEnrolled := group.Initiative.LookUpMember(respondent)
	hasPublicLink := latestState.Questionnaire.Terms.GetRespondents() == eventv1.Respondents_RESPONDENTS_LINK
	isLinkVisitor := hasPublicLink && !wasEnrolled
	if !isLinkVisitor {
		return box.key.secrets.pseudonym("answers\x00" + respondent)
	}

	sum := sha256.Sum256([]byte("tavolo/answers/1\x00" + latestState.ID + "\x00" + respondent))
	return hex.EncodeToString(sum[:16])
}

// The ballot box must have accepted the answers already.
func (s *Service) writeAnswerFile(ctx context.Context, ref aggregateRef, box *ballotBox, entry *storedBallot) error {
	latestState, err := s.aggregates.latest(ctx, ref)
	if err != nil {
		return err
	}
	group, err := latestState.loadInitiative()
	if err != nil {
		return err
	}

	answers := &ballotsv1.StoredAnswers{Answers: entry.Answers, WithCode: len(entry.Code) > 0}
	member, _ := group.Initiative.LookUpMember(entry.Participant)
	// Label the answers with the stakeholder group only if that group is large enough to hide the respondent.
	if latestState.Questionnaire.NamesConstituency(member.Constituency) {
		answers.Constituency = member.Constituency
	}

	defer crashPoint("answers stored")
	put := func(respondent string, answers *ballotsv1.StoredAnswers) error {
		return s.answers.put(answerFile{ref, answerFileName(latestState, group, box, respondent)}, answers, box.paddedSize)
	}

	// A restore cannot tell that two files are one person's, so those of her merged seats go.
	err = put(entry.Participant, answers)
	for _, seat := range group.Initiative.IDsOf(entry.Participant) {
		if err == nil && seat != entry.Participant {
			err = put(seat, &ballotsv1.StoredAnswers{})
		}
	}
	return err
}

// listRestoredAnswers returns the answer files of a questionnaire that were restored from a backup. A backup contains
// these files but not the ballot box, so a restored questionnaire starts with a new, empty box. A file therefore counts
// as restored if its name belongs to no respondent in the new box.
func (s *Service) listRestoredAnswers(ctx context.Context, ref aggregateRef, box *ballotBox) ([]answerFile, error) {
	latestState, err := s.aggregates.latest(ctx, ref)
	if err != nil || latestState.Questionnaire.BoxReplacedAt.IsZero() {
		return nil, err
	}
	group, err := latestState.loadInitiative()
	if err != nil {
		return nil, err
	}
	respondents, err := box.respondents(ctx)
	if err != nil {
		return nil, err
	}

	currentFileNames := map[string]bool{}
	for _, respondent := range respondents {
		currentFileNames[answerFileName(latestState, group, box, respondent)] = true
	}

	files, err := s.answers.list(ref)
	return slices.DeleteFunc(files, func(file answerFile) bool { return currentFileNames[file.name] }), err
}

// readRestoredAnswers returns answers in plaintext and without a respondent, because the files do not identify one.
func (s *Service) readRestoredAnswers(
	ctx context.Context, ref aggregateRef, box *ballotBox,
) (answers []questionnaire.SealedAnswers, err error) {
	files, err := s.listRestoredAnswers(ctx, ref, box)
	for _, file := range files {
		stored, err := s.answers.read(file)
		if err != nil {
			return nil, err
		}
		answers = append(answers, questionnaire.SealedAnswers{
			Constituency: stored.Constituency, WithCode: stored.WithCode, Answers: stored.Answers,
		})
	}

	return answers, err
}

// replaceBox gives an open questionnaire a new ballot box (its store of encrypted answers) and a new key, if the old
// key is lost. That happens after a restore from a backup. The earlier answers remain in their files. It does nothing
// if the key exists or the questionnaire is over.
func (s *Service) replaceBox(ctx context.Context, ref aggregateRef) error {
	s.replaceBoxMu.Lock()
	defer s.replaceBoxMu.Unlock()

	latestState, err := s.aggregates.latest(ctx, ref)
	if err != nil || latestState.Questionnaire.Phase != questionnaire.Open {
		return err
	}
	boxID := latestState.Questionnaire.Terms.GetBox().GetId()
	if key, err := s.keys.find(ctx, boxID); err != nil || key != nil {
		return err // the key is not lost, or another request has replaced it
	}

	s.logger.Warn("ballots: questionnaire encryption key is missing; creating a new key", "questionnaire", ref.ID)
	cmd := asSystemCommand(&commandv1.Command{Of: &commandv1.Command_ReplaceAnswerBox{
		ReplaceAnswerBox: &commandv1.ReplaceAnswerBox{Workspace: ref.workspace, Questionnaire: ref.ID},
	}})
	_, err = s.openBox(ctx, ref, cmd)
	return err
}

// reconcileAnswers erases the answer files of questionnaires that are over. If an open questionnaire has lost its
// encryption key, reconcileAnswers creates a new key and an empty ballot box for further answers.
func (s *Service) reconcileAnswers(ctx context.Context) error {
	return s.answers.eachQuestionnaire(func(ref aggregateRef) error {
		latestState, err := s.aggregates.latest(ctx, ref)
		if err != nil {
			return err
		}
		if latestState.Questionnaire.Phase != questionnaire.Open {
			return s.answers.removeAll(ref)
		}
		return s.replaceBox(ctx, ref)
	})
}
