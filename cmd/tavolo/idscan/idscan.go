// Package idscan finds hand-chosen ids and codes in the event log. They are stored unencrypted, so their words may
// reveal a title or a name. The scan needs no keys.
package idscan

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/text/catalogue"
)

// Finding is an identifier in the event log that might reveal a name or a topic, such as "meeting-about-anna".
type Finding struct {
	Workspace, Kind, ID string
	Since               time.Time
	// Occurrences is how often the identifier appears in the event log. One commit can contain it several times.
	Occurrences int
}

// Result lists the revealing identifiers that Scan found in the event log, and counts what Scan read.
type Result struct {
	Findings            []*Finding
	Workspaces, Commits int
}

// Scan reads every workspace's event log and returns the identifiers that contain readable words. Identifiers are not
// encrypted, so one such as "meeting-about-anna" can reveal a name.
func Scan(ctx context.Context, nc *nats.Conn) (result Result, err error) {
	log, err := eventlog.New(nc)
	if err != nil {
		return result, err
	}

	workspaces, err := log.Workspaces(ctx)
	if err != nil {
		return result, err
	}

	result.Workspaces = len(workspaces)
	for _, workspace := range workspaces {
		if err := result.scanWorkspace(ctx, log, workspace); err != nil {
			return result, err
		}
	}

	slices.SortFunc(result.Findings, func(a, b *Finding) int {
		return cmp.Or(
			cmp.Compare(a.Workspace, b.Workspace), a.Since.Compare(b.Since),
			cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.ID, b.ID),
		)
	})

	return result, nil
}

// scanWorkspace reads one workspace's event log and adds a Finding for each identifier that contains a readable word.
// Identifiers are not encrypted, so such a word might reveal personal data.
func (r *Result) scanWorkspace(ctx context.Context, log *eventlog.Log, workspace string) error {
	byKindAndID := map[[2]string]*Finding{}
	for record, err := range log.Read(ctx, workspace, 1, 0) {
		if err != nil {
			return err
		}

		commit := record.Commit
		addFinding := func(kind, id string) {
			key := [2]string{kind, id}
			if byKindAndID[key] == nil {
				byKindAndID[key] = &Finding{Workspace: workspace, Kind: kind, ID: id, Since: commit.RecordedAt.AsTime()}
				r.Findings = append(r.Findings, byKindAndID[key])
			}
			byKindAndID[key].Occurrences++
		}

		r.Commits++
		lastSegment := commit.AggregateId[strings.LastIndexByte(commit.AggregateId, ':')+1:]
		if containsWord := aggregate.ContainsWord(lastSegment); containsWord {
			addFinding(commit.Aggregate, commit.AggregateId)
		}
		for _, event := range commit.Events {
			findCustomCodes(event.ProtoReflect(), addFinding)
		}
	}

	return nil
}

// builtInCodes returns Tavolo's predefined codes, each as "kind/code", for example "consent/research". They reveal
// nothing, because every department uses them.
var builtInCodes = sync.OnceValue(func() []string {
	return append(catalogue.Codes(catalogue.English),
		"consent/"+initiative.NameInMinutes, "consent/"+initiative.WordsInMinutes, "consent/research")
})

func findCustomCodes(message protoreflect.Message, add func(kind, code string)) {
	message.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		fieldName := string(field.Name())
		isCode := fieldName == "constituency" || fieldName == "consent" || fieldName == "mandate"

		switch {
		case isCode && field.Kind() == protoreflect.StringKind && !field.IsList():
			code := value.String()
			if !slices.Contains(builtInCodes(), fieldName+"/"+code) && aggregate.ContainsWord(code) {
				add(fieldName, code)
			}
		case field.Message() == nil || field.IsMap():
		case field.IsList():
			for i := range value.List().Len() {
				findCustomCodes(value.List().Get(i).Message(), add)
			}
		default:
			findCustomCodes(value.Message(), add)
		}

		return true
	})
}
