package main

import (
	"cmp"
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"tavolo/pkg/datadir"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/figurefiles"
	"tavolo/pkg/history"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Departments with a machine of their own send their figures to the machine that shows a region or the country.
//
//	tavolo figures write FILE   there, each night     ──file──►   tavolo figures read FILE --key KEY   here, each night

type figuresCmd struct {
	Write figuresWriteCmd `cmd:"" help:"Write the figures of this machine's departments to a signed file, for the machine that shows a region or the country. It has no person, group or decision."`
	Read  figuresReadCmd  `cmd:"" help:"Read the file of another machine, so that the pages of the region and the country count its departments."`
}

type figuresWriteCmd struct {
	File    string   `arg:"" help:"File to write, such as /shared/figures-here.txt." type:"path"`
	Without []string `help:"Id of a department that does not take part. Repeat it for several." placeholder:"ID"`
	operatorClient
}

func (c *figuresWriteCmd) Run(ctx context.Context, t *terminal) error {
	path := filepath.Join(c.Data, datadir.KeysFolder, datadir.SigningKeyFile)
	secret, err := os.ReadFile(path)
	if err != nil {
		return refuse("%s: cannot be read (%v). Check the name and whether you may read it.", path, readErrorReason(err))
	}

	key, err := history.ReadKey(string(secret))
	if err != nil {
		return err
	}

	f, err := c.figures(ctx)
	if err != nil {
		return err
	}

	text, err := figurefiles.Sign(f, key)
	if err != nil {
		return err
	}

	err = history.WriteWhole(c.File, text)
	if err == nil {
		err = os.Chmod(c.File, 0o644) // other users must be able to read it, and it has only figures of departments
	}

	if err != nil {
		return refuse(
			"%s: cannot be written (%v). Check the name and whether you may write there.", c.File, readErrorReason(err),
		)
	}

	_, err = say(t.out, "%s: figures of %s. On the other machine: `tavolo figures read FILE --key %s`.\n", c.File,
		count(len(f.Departments), "workspace"), key.Public())
	return err
}

// figures asks the running server for the figures of its departments, all as of the same time.
func (c *figuresWriteCmd) figures(ctx context.Context) (f figurefiles.File, err error) {
	all := &apiv1.ListWorkspacesResponse{}
	if err := c.callMessage(ctx, "WorkspaceService/ListWorkspaces", &apiv1.ListWorkspacesRequest{}, all); err != nil {
		return f, err
	}

	for _, id := range c.Without {
		if !slices.ContainsFunc(all.Workspaces, func(w *apiv1.WorkspaceView) bool { return w.Id == id }) {
			return f, refuse("tavolo: there is no department %s here. Its id is in the address of its pages: /w/ID.", id)
		}
	}

	figures, departments := map[string]map[string]figurefiles.Figures{}, []figurefiles.Department{}
	p := &apiv1.EvidencePeriod{CaughtUp: true, ForEvaluators: true} // nothing that evaluators may not read
	for _, p.Who = range []string{evidence.Strict, evidence.Broad} {
		ledger := &apiv1.ListRoleLedgerResponse{}
		err := c.callMessage(ctx, "EvidenceService/ListRoleLedger", &apiv1.ListRoleLedgerRequest{Period: p}, ledger)
		if err != nil {
			return f, err
		}

		p.AsOf, f.AsOf, f.Rules = ledger.AsOf, ledger.AsOf.AsTime(), ledger.Rules
		for _, row := range ledger.Rows {
			table := &apiv1.GetTable3Response{}
			err := c.callMessage(ctx, "EvidenceService/GetTable3", &apiv1.GetTable3Request{Workspace: row.Key, Period: p}, table)
			if err != nil {
				return f, err
			}
			if figures[row.Key] == nil {
				figures[row.Key] = map[string]figurefiles.Figures{}
			}
			figures[row.Key][p.Who] = figurefiles.NewFigures(row, table)
		}
	}

	for _, w := range all.Workspaces {
		if !slices.Contains(c.Without, w.Id) {
			departments = append(departments, figurefiles.Department{
				ID: w.Id, Name: w.Name, Region: cmp.Or(w.RegionCode, w.Region), Figures: figures[w.Id],
			})
		}
	}

	f.Departments = departments
	return f, nil
}

type figuresReadCmd struct {
	File string `arg:"" help:"File that the other machine wrote." type:"path"`
	Key  string `required:"" help:"Public key of the other machine, from the people who run it. There, 'tavolo figures write' prints it." placeholder:"tavolo+…"`
	Data string `help:"Your own data folder, where it is kept." default:"./tavolo-data" type:"path"`
}

func (c *figuresReadCmd) Run(_ context.Context, t *terminal) error {
	if _, err := os.Stat(c.Data); err != nil {
		return refuse("tavolo: there is nothing in %s. Name the data folder with --data DIR.", c.Data)
	}

	text, err := readStart(c.File, figurefiles.MaxBytes)
	if err != nil {
		return refuse("%s: cannot be read (%v). Check the name and whether you may read it.", c.File, readErrorReason(err))
	}

	dir := filepath.Join(c.Data, datadir.FiguresFolder)
	f, err := figurefiles.Receive(dir, text, c.Key, time.Now())
	if err != nil {
		return err
	}

	for _, d := range f.Departments {
		if _, err := os.Stat(filepath.Join(c.Data, "views", d.ID+".db")); err == nil {
			_, _ = say(t.out, "%s: this Tavolo has the department itself, so its figures in the file do not count.\n", d.ID)
			continue
		}
		_, _ = say(t.out, "%s: figures of %s. They count from now on.\n", d.ID, formatMinute(f.AsOf))
	}

	if len(f.Departments) == 0 {
		_, _ = say(t.out, "The file has no department, so none of this sender counts from now on.\n")
	}

	return chownToOwner(c.Data, dir)
}

// readStart returns the first bytes of a file, up to a maximum. A file that was cut does not match its signature.
func readStart(path string, most int64) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer func() { _ = f.Close() }()
	text, err := io.ReadAll(io.LimitReader(f, most))
	return string(text), err
}
