package ballots

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/vault"
	"tavolo/pkg/storage/atomicfile"
	"tavolo/pkg/storage/failedwrites"
	"tavolo/pkg/storage/shred"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
)

// While a questionnaire without names is open, its answers are stored twice: in the ballot box, which backups exclude,
// and in one file for each respondent, which backups include. The path and the content of a file are:
//
//	answers/<workspace>/<questionnaire>/<name>
//	2 bytes length | key, encrypted with the KEK (key-encryption key) | padded answers (vault.SealFile)
//
// mirror.go keeps the files in step with the box, and restored.go counts them if the key of the box is lost.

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

// put encrypts a respondent's answers with a new key and replaces their file. size is the length in bytes to which the
// answers are padded.
func (a *answerFiles) put(file answerFile, answers *ballotsv1.StoredAnswers, size int) error {
	a.rewrapMu.RLock()
	defer a.rewrapMu.RUnlock()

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

// readAll returns the answers in the files that open, and the other files.
func (a *answerFiles) readAll(files []answerFile) (opened []*ballotsv1.StoredAnswers, damaged []answerFile, err error) {
	for _, file := range files {
		answers, err := a.read(file)
		switch {
		case err == nil:
			opened = append(opened, answers)
		case decider.CodeOf(err) == decider.CodeOf(errDamaged), errors.Is(err, syscall.EIO):
			damaged = append(damaged, file)
		default:
			return nil, nil, err
		}
	}

	return opened, damaged, nil
}

// remove renames a file before it overwrites it, so that a running backup does not copy the zeros as damaged answers.
func (a *answerFiles) remove(file answerFile) error {
	a.rewrapMu.RLock()
	defer a.rewrapMu.RUnlock()

	temporary := a.path(answerFile{file.aggregateRef, "." + file.name})
	err := os.Rename(a.path(file), temporary)
	if err == nil {
		err = shred.Remove(temporary)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("ballots: erase answer file: %w", err)
	}

	return nil
}

func (a *answerFiles) removeAll(ref aggregateRef) error {
	files, err := a.list(ref)
	for _, file := range files {
		err = errors.Join(err, a.remove(file))
	}
	if err = errors.Join(err, shred.RemoveAll(a.folder(ref))); err != nil {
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

// InspectedAnswers says which answers to one questionnaire open.
type InspectedAnswers struct {
	Opened int
	// Damaged has the names of the files that do not open. Their KEK may also have been destroyed.
	Damaged []string
}

// InspectAnswers opens each answer in dir. The keys of the result are "workspace/questionnaire".
func InspectAnswers(dir string, kek *vault.KEK) (map[string]InspectedAnswers, error) {
	answers, byFolder := &answerFiles{dir: dir, kek: kek}, map[string]InspectedAnswers{}
	err := answers.eachQuestionnaire(func(ref aggregateRef) error {
		files, err := answers.list(ref)
		if err != nil {
			return err
		}

		opened, damaged, err := answers.readAll(files)
		inspected := InspectedAnswers{Opened: len(opened)}
		for _, file := range damaged {
			inspected.Damaged = append(inspected.Damaged, file.name)
		}
		byFolder[ref.workspace+"/"+ref.ID] = inspected
		return err
	})

	return byFolder, err
}
