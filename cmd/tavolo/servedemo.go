package main

import (
	"context"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/demo"
	"tavolo/cmd/tavolo/importer"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus"
)

// Without a public address, the gateway listens only on the loopback interface.
func (c *serveCmd) offersDemoLinks() bool { return c.Tour && c.PublicURL == "" && len(c.Proxies) == 0 }

// quietStart logs only warnings and errors during the start, so that the invented people's sign-ins do not bury their links.
type quietStart struct {
	slog.Handler
	isOver atomic.Bool
}

func (q *quietStart) Enabled(ctx context.Context, level slog.Level) bool {
	return (level >= slog.LevelWarn || q.isOver.Load()) && q.Handler.Enabled(ctx, level)
}

// recordDemo waits for the year of meetings only for --tour, whose links lead into it.
func (c *serveCmd) recordDemo(ctx context.Context, n *node.Node, options node.Options, links *demo.Links) error {
	if err := c.claimFolderForDemo(ctx, n); err != nil {
		return err
	}
	nc, err := n.Dial(bus.Operator)
	if err != nil {
		return err
	}

	language := demoLanguage(c.Data)
	if err := (importer.Importer{Conn: nc}).ImportTranslatedExamples(ctx, language.Translate); err != nil {
		return err
	}

	if c.Tour {
		// A year that Ctrl-C interrupted would stay incomplete.
		err = demo.Record(context.WithoutCancel(ctx), nc, options.Clock(), language)
	} else if !c.DemoWithoutYear {
		go func() {
			if err := demo.Record(ctx, nc, options.Clock(), language); err != nil && ctx.Err() == nil {
				options.Logger.Warn("serve: failed to generate a year of sample data for the demo", "error", err)
			}
		}()
	}

	if err != nil || !c.offersDemoLinks() {
		return err
	}
	return links.Make(ctx, nc, terminal.Language())
}

// claimFolderForDemo refuses a folder that has departments and did not begin as a demo. Earlier versions left no note,
// so a folder also passes if it has the demo's second department, or nothing but its first.
func (c *serveCmd) claimFolderForDemo(ctx context.Context, n *node.Node) error {
	if !monitor.Demo.ReadTime(n.Dir()).IsZero() {
		return nil
	}

	workspaces, err := n.Workspaces(ctx)
	if err != nil {
		return err
	}

	hasOthers := slices.ContainsFunc(workspaces, func(id string) bool { return id != demo.ExampleWorkspace })
	if hasOthers && !slices.Contains(workspaces, demo.Workspace) {
		return terminal.Refuse("cli/serve-demo-refused", "folder", n.Dir())
	}

	if len(workspaces) == 0 && c.Tour && demo.Language(terminal.Language()) == demo.English {
		if err := monitor.EnglishDemo.WriteTime(n.Dir(), time.Now()); err != nil {
			return err
		}
	}
	return monitor.Demo.WriteTime(n.Dir(), time.Now())
}

// A folder keeps its first language, because importing the minutes in another would record corrections.
func demoLanguage(dataDir string) demo.Language {
	if monitor.EnglishDemo.ReadTime(dataDir).IsZero() {
		return demo.Italian
	}
	return demo.English
}

func (c *serveCmd) printTour(t *terminal.Terminal, baseURL string, links []demo.Link) {
	if !c.offersDemoLinks() {
		t.Warn("cli/tour-not-local")
	} else if len(links) < demo.LinkCount || string(demoLanguage(c.Data)) != terminal.Language() {
		t.Warn("cli/tour-older")
	}

	table := terminal.NewTable(t.Out)
	if len(links) > 0 {
		_, _ = fmt.Fprintf(table, "\n%s\n", terminal.Text("cli/tour-links"))
	}
	for _, link := range links {
		_, _ = fmt.Fprintf(table, "  %s, %s\t%s\n", link.Name, terminal.Text(link.RoleKey), baseURL+link.Path())
	}

	_, _ = fmt.Fprintf(table, "\n%s:\t%s/public?lang=%s\n", terminal.Text("cli/tour-public"), baseURL, terminal.Language())
	_, _ = fmt.Fprintf(table, "API:\t%s/docs\n", baseURL)
	_, _ = fmt.Fprintf(table, "%s\n\n", terminal.Text("cli/tour-token", "file", filepath.Join(c.Data, datadir.OperatorTokenFile)))
	_ = table.Flush()
}
