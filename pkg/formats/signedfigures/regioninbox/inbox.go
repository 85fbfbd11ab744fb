package regioninbox

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"

	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/signedfigures"
	"tavolo/pkg/privacy/recoverywords"
	"tavolo/pkg/storage/atomicfile"
	"tavolo/pkg/text/alphabet"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Inbox is the folder of received files. The operator's commands write to it too, so each call looks for changes, and
// verifies only the files that have changed.
type Inbox struct {
	// Dir is empty if the server has no such folder.
	Dir    string
	Logger *slog.Logger
	Now    func() time.Time
	// IsLocal reports whether this server has a department itself.
	IsLocal func(id string) bool
	// Fetcher is nil if this process fetches nothing.
	Fetcher *Fetcher

	writing sync.Mutex

	mu    sync.Mutex
	cache map[string]*storedFile
}

type storedFile struct {
	name string
	info fs.FileInfo
	// content is nil if the file is damaged.
	content *signedfigures.File
}

func (in *Inbox) read() ([]*storedFile, error) {
	entries, err := os.ReadDir(in.Dir)
	if in.Dir == "" || errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("list received files: %w", err)
	}

	in.mu.Lock()
	defer in.mu.Unlock()

	var files []*storedFile
	var opening sync.WaitGroup
	errs := make([]error, len(entries))
	for i, entry := range entries {
		info, err := entry.Info()
		if err != nil || filepath.Ext(entry.Name()) != ".txt" || atomicfile.IsTemporary(entry.Name()) {
			continue
		}

		file := in.cache[entry.Name()]
		if file == nil || !os.SameFile(file.info, info) || !file.info.ModTime().Equal(info.ModTime()) {
			file = &storedFile{name: entry.Name(), info: info}
			opening.Go(func() { errs[i] = in.open(file) })
		}
		files = append(files, file)
	}
	opening.Wait()
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}

	in.cache = map[string]*storedFile{}
	for _, file := range files {
		in.cache[file.name] = file
	}
	return slices.DeleteFunc(files, func(file *storedFile) bool { return file.content == nil }), nil
}

func (in *Inbox) open(file *storedFile) error {
	text, err := os.ReadFile(filepath.Join(in.Dir, file.name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read received file: %w", err)
	}

	content, err := signedfigures.Open(string(text))
	if err != nil {
		in.Logger.Warn("region: skipped a damaged file of another server", "file", file.name, "error", err)
		return nil
	}
	file.content = &content
	return nil
}

// Departments returns the departments that count, sorted by id. Each comes from the newest file that has it.
func (in *Inbox) Departments() ([]*Department, error) {
	files, err := in.read()
	newest := map[string]*Department{}
	for _, file := range files {
		for _, d := range file.content.Departments {
			if other := newest[d.ID]; !in.IsLocal(d.ID) && (other == nil || other.SignedAt.Before(file.content.AsOf)) {
				newest[d.ID] = &Department{Department: d, SignedAt: file.content.AsOf, Rules: file.content.Rules}
			}
		}
	}

	byID := func(a, b *Department) int { return strings.Compare(a.ID, b.ID) }
	return slices.SortedFunc(maps.Values(newest), byID), err
}

// List returns the stored files, sorted by the name of their first department.
func (in *Inbox) List() (list []*apiv1.ReceivedFile, err error) {
	files, err := in.read()
	for _, file := range files {
		if len(file.content.Departments) > 0 {
			list = append(list, in.describe(file.name, *file.content))
		}
	}

	slices.SortStableFunc(list, func(a, b *apiv1.ReceivedFile) int {
		return alphabet.Compare(a.Departments[0].Name, b.Departments[0].Name)
	})
	return list, err
}

func (in *Inbox) describe(name string, file signedfigures.File) *apiv1.ReceivedFile {
	description := &apiv1.ReceivedFile{Name: name, AsOf: timestamppb.New(file.AsOf)}
	for _, d := range file.Departments {
		description.Departments = append(description.Departments, &apiv1.ReceivedDepartment{
			Id: d.ID, Name: cmp.Or(d.Name, d.ID), SummaryOnly: d.Detail == nil,
		})
	}
	if source, found := in.sourceOf(name); found {
		description.Host, description.FetchProblem = source.host(), source.Problem
	}
	return description
}

// Add verifies and stores a file. words may be empty if a file of the same server is stored.
//
// Refusals: those of signedfigures.Open, and figures/words-missing, other-words, own-department, taken, future, outdated.
func (in *Inbox) Add(text, words string) (*apiv1.ReceivedFile, error) {
	in.writing.Lock()
	defer in.writing.Unlock()

	file, err := in.add(text, words)
	if err != nil {
		return nil, err
	}
	return in.describe(file.Name(), file), nil
}

func (in *Inbox) add(text, words string) (signedfigures.File, error) {
	file, err := signedfigures.Open(text)
	if err != nil {
		return file, err
	}
	stored, err := in.read()
	if err != nil {
		return file, err
	}

	isConfirmed := slices.ContainsFunc(stored, func(other *storedFile) bool { return other.content.Key == file.Key })
	isRemote := func(d signedfigures.Department) bool { return !in.IsLocal(d.ID) }
	switch {
	case in.Dir == "":
		return file, decider.Refuse("gateway/not-found")
	case len(file.Departments) > 0 && !slices.ContainsFunc(file.Departments, isRemote):
		return file, decider.Refuse("figures/own-department", "workspace", file.Departments[0].ID)
	case isConfirmed:
		words = file.Key
	case strings.TrimSpace(words) == "":
		return file, decider.Refuse("figures/words-missing")
	case !recoverywords.IsFingerprint(words, file.Key):
		// Receive would accept the key too, but that stands in the file, and so confirms nothing.
		return file, decider.Refuse("figures/other-words")
	}

	_, err = signedfigures.Receive(in.Dir, text, words, in.Now())
	if refusal, ok := errors.AsType[*decider.Refusal](err); ok && refusal.Code == "figures/other-sender" {
		err = decider.Refuse("figures/taken", "workspace", refusal.Args["workspace"])
	}
	return file, err
}

// Remove removes a file and ends its regular fetch. It does nothing if no file has that name.
func (in *Inbox) Remove(name string) error {
	in.writing.Lock()
	defer in.writing.Unlock()

	if !in.has(name) {
		return nil
	}
	for _, path := range []string{in.sourcePath(name), filepath.Join(in.Dir, name)} {
		if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("remove received file: %w", err)
		}
	}
	return nil
}

func (in *Inbox) has(name string) bool {
	files, _ := in.read()
	return slices.ContainsFunc(files, func(file *storedFile) bool { return file.name == name })
}
