package importer

import (
	"context"

	"tavolo/cmd/tavolo/sampledata"
	"tavolo/cmd/tavolo/terminal"
)

// ImportHistory records the invented history of one department in chronological order, and returns the number of its
// sessions.
func (im Importer) ImportHistory(ctx context.Context, t *terminal.Terminal, history sampledata.History) (int, error) {
	meetings := history.Make()
	advance := t.ShowProgress("recording", len(meetings))

	for _, meeting := range meetings {
		if err := im.importInitiative(ctx, meeting, advance); err != nil {
			return 0, err
		}
	}

	return len(meetings), nil
}
