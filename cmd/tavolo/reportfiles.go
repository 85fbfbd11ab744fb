package main

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/cmd/tavolo/apiclient"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/signedfigures"
)

func withSignedFiles(ctx context.Context, t *terminal.Terminal, paths []string, use func(apiclient.Client) error) error {
	scratch, err := localfile.NewScratch(ramDiskDir(), "tavolo-report-")
	if err != nil {
		return err
	}
	defer scratch.Remove()

	if err := copySignedFiles(t, paths, filepath.Join(scratch.Dir, datadir.FiguresFolder)); err != nil {
		return err
	}

	options := localOptions(scratch.Dir, t, node.QueryServices...)
	options.Temporary = true
	return node.With(ctx, options, func(nc *nats.Conn) error { return use(apiclient.OverNATS(nc)) })
}

// copySignedFiles verifies the files, and prints the words of each server, which only the reader can confirm. Of
// several files with one department the newest counts, as on a server.
func copySignedFiles(t *terminal.Terminal, paths []string, dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}

	type origin struct{ path, key string }
	origins := map[string]origin{}
	var keys []string
	for i, path := range paths {
		text, err := localfile.ReadAtMost(path, signedfigures.MaxVersion2Bytes)
		if err != nil {
			return err
		}
		file, err := signedfigures.Open(string(text))
		if err != nil {
			problem, _ := terminal.DescribeError(err)
			return terminal.Refuse("cli/report-file-refused", "file", path, "problem", strings.TrimPrefix(problem, "tavolo: "))
		}
		if file.AsOf.After(t.Now().Add(time.Hour)) {
			return decider.Refuse("figures/future", "found", file.AsOf.Format(time.RFC3339))
		}

		for _, department := range file.Departments {
			if other, found := origins[department.ID]; found && other.key != file.Key {
				return terminal.Refuse("cli/report-two-senders", "workspace", department.ID, "file", path, "other", other.path)
			}
			origins[department.ID] = origin{path, file.Key}
		}
		if !slices.Contains(keys, file.Key) {
			keys = append(keys, file.Key)
			t.Warn("cli/report-words", "file", path, "words", signedfigures.Words(file.Key, terminal.Language()))
		}

		if err := os.WriteFile(filepath.Join(dir, strconv.Itoa(i)+".txt"), text, 0o600); err != nil {
			return err
		}
	}

	return nil
}
