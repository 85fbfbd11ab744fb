package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"text/tabwriter"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/bus"
	"tavolo/pkg/catalogue"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/eventlog"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// idsCmd lists the ids in a log whose words may reveal a title or a name. It reads only the log and needs no key.
type idsCmd struct {
	Data string `help:"Data folder of a stopped Tavolo." default:"./tavolo-data" type:"path"`
}

// revealingID is an id or a code that contains a word.
type revealingID struct {
	workspace, kind, id string
	since               time.Time
	commits             int
}

func (c *idsCmd) Run(ctx context.Context, t *terminal) error {
	if _, err := os.Stat(c.Data); err != nil {
		return refuse("tavolo: there is nothing in %s. Name the data folder with --data DIR.", c.Data)
	}

	h, err := startNode(ctx, nodeOptions{Dir: c.Data, Logger: errorLogger(t.err)})
	if err != nil {
		return err
	}

	found, workspaces, commits, err := findRevealingIDs(ctx, h)
	if err = errors.Join(err, h.close()); err != nil {
		return err
	}

	_, _ = say(t.out, "Read %s: %s of %s.\n", c.Data, count(commits, "commit"), count(workspaces, "workspace"))
	if len(found) == 0 {
		_, err = say(t.out, "No id has a word in it.\n")
		return err
	}

	table := tabwriter.NewWriter(t.out, 0, 0, 2, ' ', 0)
	_, _ = say(table, "workspace\tkind\tid\tsince\tcommits\n")

	for _, f := range found {
		_, _ = fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%d\n", f.workspace, f.kind, f.id, f.since.UTC().Format(time.DateOnly), f.commits)
	}

	if err := table.Flush(); err != nil {
		return err
	}

	_, err = say(t.out, "%d have a word in them that may say what a title or a name says. They stand in clear in the log and its copies, in addresses, in feeds and in exports; SECURITY.md says what that means.\n", len(found))
	return err
}

// findRevealingIDs reads every log from its beginning.
func findRevealingIDs(ctx context.Context, h *node) (found []revealingID, workspaces, commits int, err error) {
	nc, err := h.dial(bus.Operator)
	if err != nil {
		return nil, 0, 0, err
	}

	log, err := eventlog.New(nc)
	if err != nil {
		return nil, 0, 0, err
	}

	all, err := log.Workspaces(ctx)
	if err != nil {
		return nil, 0, 0, err
	}

	for _, ws := range all {
		known := map[[2]string]*revealingID{}
		note := func(kind, id string, c *eventv1.Commit) {
			at := [2]string{kind, id}
			if known[at] == nil {
				known[at] = &revealingID{workspace: ws, kind: kind, id: id, since: c.RecordedAt.AsTime()}
			}
			known[at].commits++
		}

		for r, err := range log.Read(ctx, ws, 1, 0) {
			if err != nil {
				return nil, 0, 0, err
			}
			commits++
			if id := r.Commit.AggregateId; aggregate.MayTell(id[strings.LastIndexByte(id, ':')+1:]) {
				note(r.Commit.Aggregate, id, r.Commit)
			}
			for _, e := range r.Commit.Events {
				findOwnCodes(e.ProtoReflect(), func(kind, code string) { note(kind, code, r.Commit) })
			}
		}

		for _, one := range known {
			found = append(found, *one)
		}
	}

	slices.SortFunc(found, func(a, b revealingID) int {
		return cmp.Or(cmp.Compare(a.workspace, b.workspace), a.since.Compare(b.since), cmp.Compare(a.kind, b.kind), cmp.Compare(a.id, b.id))
	})

	return found, len(all), commits, nil
}

// commonCodes are the codes that every department has: the constituencies of the catalogue, and the consents that the
// screens request.
var commonCodes = sync.OnceValue(func() []string {
	return append(
		catalogue.Codes(catalogue.English), "consent/"+initiative.NameInMinutes, "consent/"+initiative.WordsInMinutes,
		"consent/research",
	)
})

// findOwnCodes finds the codes that people typed: constituencies and consents that a department added to the common
// lists, and mandates.
func findOwnCodes(m protoreflect.Message, take func(kind, code string)) {
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		name := string(f.Name())
		switch {
		case (name == "constituency" || name == "consent" || name == "mandate") && f.Kind() == protoreflect.StringKind && !f.IsList():
			if code := v.String(); !slices.Contains(commonCodes(), name+"/"+code) && aggregate.MayTell(code) {
				take(name, code)
			}
		case f.Message() == nil || f.IsMap():
		case f.IsList():
			for i := range v.List().Len() {
				findOwnCodes(v.List().Get(i).Message(), take)
			}
		default:
			findOwnCodes(v.Message(), take)
		}

		return true
	})
}
