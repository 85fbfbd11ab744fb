package importer

import (
	"context"
	"strings"
	"sync"

	"tavolo/cmd/tavolo/terminal"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

const (
	// maxParallelImports is how many minutes files are imported at the same time. While one import waits for the disk
	// or a service, the others can proceed.
	maxParallelImports = 4
	// progressBarMinimum is the smallest number of files for which a progress bar is shown.
	progressBarMinimum = 20
)

// Summary counts the results of an import.
type Summary struct {
	Recorded, Corrected, Unchanged int
	SkippedTexts                   int // texts that were not imported, because the record has newer ones
	// Outdated has a message for each file that was refused because it is older than the record.
	Outdated []string
}

func (s *Summary) add(receipt *commandv1.Receipt) {
	s.SkippedTexts += int(receipt.GetWordsKept())
	switch {
	case receipt.Commits == 0:
		s.Unchanged++
	case receipt.GetCorrection():
		s.Corrected++
	default:
		s.Recorded++
	}
}

// ImportFunc imports one minutes file, either directly into a data folder or through a running server.
type ImportFunc func(context.Context, File) (*commandv1.Receipt, error)

// ImportAll records files and returns a summary. Files with the same key, which is File.InitiativeKey or
// File.WorkspaceKey, are recorded in order, and others in parallel. The first error stops the import,
// unless it only says that a file is outdated.
func ImportAll(
	ctx context.Context, t *terminal.Terminal, files []File, key func(File) string, importFile ImportFunc,
) (Summary, error) {
	advanceProgress := func() {}
	if len(files) >= progressBarMinimum {
		advanceProgress = t.ShowProgress("recording", len(files))
	}

	seenWorkspaces := map[string]bool{}
	// A workspace's first file creates the workspace, so the other files have to wait for it.
	isFirstOfWorkspace := func(file File) bool {
		workspace := file.WorkspaceKey()
		isFirstFile := !seenWorkspaces[workspace]
		seenWorkspaces[workspace] = true
		return isFirstFile
	}

	var mu sync.Mutex
	var summary Summary
	err := recordGroups(ctx, groupBy(files, key), isFirstOfWorkspace, func(ctx context.Context, file File) error {
		receipt, err := importFile(ctx, file)

		mu.Lock()
		defer mu.Unlock()
		switch {
		case terminal.CodeOf(err) == "minutes/outdated":
			message, _ := terminal.DescribeError(err)
			summary.Outdated = append(summary.Outdated, file.Name+": "+strings.TrimPrefix(message, "tavolo: "))
		case err != nil:
			return err
		default:
			summary.add(receipt)
		}
		advanceProgress()
		return nil
	})

	return summary, err
}

func groupBy[T any](items []T, key func(T) string) (groups [][]T) {
	positions := map[string]int{}
	for _, item := range items {
		i, found := positions[key(item)]
		if !found {
			i = len(groups)
			positions[key(item)] = i
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], item)
	}

	return groups
}

// recordGroups calls record for the items of each group in order, and for different groups in parallel. It stops at the
// first error. If isPrerequisite is true for the first item of a group, that item is recorded before any later group
// starts.
func recordGroups[T any](
	ctx context.Context, groups [][]T, isPrerequisite func(T) bool, record func(context.Context, T) error,
) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)

	recordInOrder := func(items []T) {
		for _, item := range items {
			if ctx.Err() != nil {
				return
			}
			if err := record(ctx, item); err != nil {
				cancel(err)
			}
		}
	}

	var workers sync.WaitGroup
	slots := make(chan struct{}, maxParallelImports)
	for _, group := range groups {
		if isPrerequisite(group[0]) {
			recordInOrder(group[:1])
			group = group[1:]
		}

		slots <- struct{}{}
		workers.Go(func() {
			recordInOrder(group)
			<-slots
		})
	}
	workers.Wait()

	return context.Cause(ctx)
}
