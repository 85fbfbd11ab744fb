package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/schollz/progressbar/v3"
	"golang.org/x/term"

	"tavolo/internal/atomicfile"
	"tavolo/pkg/export"
	"tavolo/pkg/releases"
)

// exportCmd writes files for other programs.
type exportCmd struct {
	evaluationScope
	Format   string `help:"sav (SPSS), xlsx (Excel), csv (for programs), csv-it (for Italian spreadsheets), zip (data package with all tables), popolo (motions and votes)." enum:"sav,xlsx,csv,csv-it,zip,popolo" required:""`
	Table    string `help:"Which table, for sav and csv." enum:"roles,departments,table3,findings,decisions,strength,trends" default:"roles"`
	Labels   bool   `help:"Labels instead of codes, in csv and xlsx." negatable:"" default:"true"`
	NoPeople bool   `help:"Leave out all numbers of people."`
	Out      string `help:"File to write. Default: a name that begins with tavolo, in this folder; - writes to the terminal or a pipe." short:"o"`
}

func (c *exportCmd) Run(ctx context.Context, t *terminal) (err error) {
	d, err := c.open(ctx, t, false)
	if err != nil {
		return err
	}

	e, err := c.evaluation(ctx, d)
	var votes *export.Published
	if err == nil && c.Format == "popolo" {
		votes, err = published(ctx, t, d, e)
	}

	if err == nil && c.countsPeople() {
		err = c.release(ctx, t, e, votes)
	}
	if err = errors.Join(err, d.close()); err != nil {
		return err
	}
	if c.Out == "-" {
		return c.write(t.out, e, votes)
	}

	name := c.Out
	if name == "" {
		name = map[string]string{"sav": "tavolo-" + c.Table + ".sav", "csv": "tavolo-" + c.Table + ".csv", "csv-it": "tavolo-" + c.Table + ".csv", "xlsx": "tavolo.xlsx", "zip": "tavolo-data.zip", "popolo": "tavolo-votes.json"}[c.Format]
	}

	err = atomicfile.WriteFunc(name, func(file *os.File) error { return c.write(file, e, votes) })
	if err != nil {
		return err
	}

	_, err = fmt.Fprintf(t.out, "%s: %s, %s.\n", name, count(len(e.Roles.Decisions), "decision"), count(len(e.Departments.Rows), "department"))
	return err
}

// countsPeople reports whether the file has a table that counts people.
func (c *exportCmd) countsPeople() bool {
	return c.Format == "xlsx" || c.Format == "zip" || c.Format == "popolo" || c.Table == "findings"
}

func (c *exportCmd) write(w io.Writer, e *export.Evaluation, votes *export.Published) error {
	doc, lang := e.Document(), export.English
	if strings.HasPrefix(language(), export.Italian) {
		lang = export.Italian
	}

	one := &doc.Tables[slices.IndexFunc(doc.Tables, func(t export.Table) bool { return t.Name == c.Table })]
	switch c.Format {
	case "sav":
		return export.WriteSAV(w, one, lang, doc.At)
	case "xlsx":
		return export.WriteXLSX(w, doc, lang, c.Labels)
	case "csv":
		return export.CSV{}.Write(w, one)
	case "csv-it":
		return export.CSV{Spreadsheet: true, Labels: c.Labels, Lang: export.Italian}.Write(w, one)
	case "zip":
		return export.WritePackage(w, doc, lang)
	default:
		return export.WritePopolo(w, votes)
	}
}

// published reads the votes for Popolo one by one and shows the progress.
func published(ctx context.Context, t *terminal, d *recordAccess, e *export.Evaluation) (*export.Published, error) {
	var done func()
	if f, ok := t.err.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		bar := progressbar.NewOptions(len(e.Roles.Decisions), progressbar.OptionSetWriter(t.err), progressbar.OptionSetDescription("votes"), progressbar.OptionClearOnFinish(), progressbar.OptionThrottle(100*time.Millisecond))
		done = func() { _ = bar.Add(1) }
	}
	return export.Votes(ctx, d.queries, e, done)
}

// release decides which counts of people the file may contain, and records them in the data folder. If the data
// folder is on another machine, it leaves out all counts: the API cannot query what that server released before.
func (c *exportCmd) release(ctx context.Context, t *terminal, e *export.Evaluation, votes *export.Published) error {
	_, err := os.Stat(c.Data)
	if c.NoPeople || c.Server != "" && err != nil {
		if votes != nil {
			votes.Withhold()
		}
		if !c.NoPeople {
			_, _ = say(t.err, "Numbers of people are left out: %s, where earlier exports are remembered, is not on this machine.\n", c.Data)
		}
		return nil
	}

	store, err := releases.Open(c.Data)
	if err != nil {
		return err
	}

	if votes != nil { // a file of votes contains no findings
		err = votes.Release(ctx, store)
	} else {
		err = e.Release(ctx, store)
	}

	return errors.Join(err, store.Close())
}
