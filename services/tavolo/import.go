package main

import (
	"context"
	"fmt"
	"slices"

	"tavolo/pkg/minutes"
	"tavolo/services/tavolo/internal/apiclient"
	"tavolo/services/tavolo/internal/importer"
	"tavolo/services/tavolo/internal/terminal"
)

// importCmd records minutes files permanently.
type importCmd struct {
	Files      []string `arg:"" name:"file" help:"help/shared/minutes-files"`
	SamePerson []string `placeholder:"ID"`
	Replace    bool
	Because    string `placeholder:"REASON"`
	sourceFlags
}

func (c *importCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	files, err := importer.ReadFiles(c.Files, t.Err)
	if err != nil {
		return err
	}

	if err := importer.CheckSessionIDs(files); err != nil && !c.Replace {
		return err
	}
	for i := range files {
		files[i].Answers = minutes.Answers{SamePerson: c.SamePerson, Replace: c.Replace}
		files[i].Reason = c.Because
	}

	var summary importer.Summary
	err = c.withRecordOrNew(ctx, t, func(record apiclient.Record) (err error) {
		summary, err = importer.ImportAll(ctx, t, files, record.Import)
		return err
	})
	if err != nil {
		return err
	}

	if summary.Corrected > 0 && c.Because == "" && !slices.ContainsFunc(files, importer.File.ExplainsCorrection) {
		t.Warn("cli/import-no-reason")
	}

	err = t.Say("cli/import-done", "sessions", terminal.Count("cli/n-sessions", summary.Recorded),
		"corrected", summary.Corrected, "unchanged", summary.Unchanged)
	if err == nil && summary.WordsKept > 0 {
		_, err = fmt.Fprintln(t.Out, terminal.Sentence("minutes/words-kept", "n", summary.WordsKept))
	}

	return err
}
