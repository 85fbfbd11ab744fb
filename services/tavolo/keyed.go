package main

import (
	"context"
	"maps"
	"sync"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/bus"
	"tavolo/pkg/datadir"
	"tavolo/pkg/decider"
	"tavolo/pkg/eventlog"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/people"
)

// A start checks that the keys belong to the log and are not older than it. Keys are made in the order of the texts,
// so the last text of each department shows whether any key is missing.

const (
	// textSearchStep is how many commits are read at a time, from the end, to find a text; textSearchLimit limits them in all.
	// Commits of votes have no text.
	textSearchStep  = 200
	textSearchLimit = 2000
)

// checkKeys refuses keys that lack the last text of a department (folder/keys-older). It returns the sequences up to
// which the operator accepted that.
func checkKeys(
	ctx context.Context, log *eventlog.Log, keys *people.Service, before map[string]uint64, accept datadir.AcceptedLosses,
	surveyed datadir.Contents,
) (unreadable map[string]uint64, err error) {
	unreadable = maps.Clone(before)
	workspaces, err := log.Workspaces(ctx)
	if err != nil {
		return nil, err
	}

	type lastTexts struct {
		last uint64
		ids  [][]byte
	}
	found := make([]lastTexts, len(workspaces))
	var reading sync.WaitGroup
	slots := make(chan struct{}, logsReadAtOnce)

	for i, ws := range workspaces {
		slots <- struct{}{}

		reading.Go(func() {
			defer func() { <-slots }()
			if ids := lastKeys(surveyed.Tails[ws]); len(ids) > 0 && before[ws] == 0 {
				found[i] = lastTexts{surveyed.Trees[ws].Size(), ids}
				return
			}
			last, ids, err := lastSealed(ctx, log, ws, before[ws])
			if err == nil { // an unreadable log shows up later as a stopped view
				found[i] = lastTexts{last, ids}
			}
		})
	}

	reading.Wait()
	for i, ws := range workspaces {
		last, ids := found[i].last, found[i].ids
		if len(ids) == 0 {
			continue
		}

		lacks, err := keys.Lacks(ctx, ids)
		switch {
		case err != nil:
			return nil, err
		case !lacks:
		case !accept.LostKeys:
			return nil, decider.Refuse("folder/keys-older", "workspace", ws)
		default:
			if unreadable == nil {
				unreadable = map[string]uint64{}
			}
			unreadable[ws] = last
		}
	}

	return unreadable, nil
}

// logsReadAtOnce is how many logs a start reads concurrently, because most of the time it waits for the server.
const logsReadAtOnce = 8

// lastKeys returns the key ids of the first of these commits with texts.
func lastKeys(commits [][]byte) (ids [][]byte) {
	for _, data := range commits {
		c := &eventv1.Commit{}
		if proto.Unmarshal(data, c) != nil {
			return nil // reading the log reports it
		}
		if ids = keyIDs(c.ProtoReflect(), nil); len(ids) > 0 {
			return ids
		}
	}

	return nil
}

// lastSealed returns the key ids of the last commit with texts after a sequence, and the sequence of the last commit
// of all.
func lastSealed(ctx context.Context, log *eventlog.Log, ws string, after uint64) (last uint64, ids [][]byte, err error) {
	if last, err = log.Last(ctx, ws); err != nil {
		return 0, nil, err
	}

	for to := last; to > after && last-to < textSearchLimit; {
		from := max(after+1, to-min(to, textSearchStep)+1)
		for r, err := range log.Read(ctx, ws, from, to) {
			if err != nil {
				return 0, nil, err
			}
			if found := keyIDs(r.Commit.ProtoReflect(), nil); len(found) > 0 {
				ids = found
			}
		}

		if len(ids) > 0 {
			return last, ids, nil
		}

		to = from - 1
	}

	return last, nil, nil
}

var sealedName = (&eventv1.Sealed{}).ProtoReflect().Descriptor().FullName()

// keyIDs collects the ids of the keys that seal the texts of a message.
func keyIDs(m protoreflect.Message, ids [][]byte) [][]byte {
	if m.Descriptor().FullName() == sealedName {
		if s, ok := m.Interface().(*eventv1.Sealed); ok && len(s.KeyId) > 0 {
			ids = append(ids, s.KeyId)
		}
		return ids
	}

	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.Message() == nil || f.IsMap():
		case f.IsList():
			for i := range v.List().Len() {
				ids = keyIDs(v.List().Get(i).Message(), ids)
			}
		default:
			ids = keyIDs(v.Message(), ids)
		}
		return true
	})

	return ids
}

// checkOutsideLog refuses an outside server that lacks the log of a department in the manifest (folder/outside-log-missing).
func checkOutsideLog(
	ctx context.Context, lasts datadir.LastSequences, was *datadir.Manifest, accept datadir.AcceptedLosses,
) error {
	found, err := lasts(ctx)
	if err != nil || accept.LostLog {
		return err
	}

	for _, ws := range was.Workspaces() {
		if found[ws] == 0 {
			return decider.Refuse("folder/outside-log-missing", "workspace", ws, "stream", eventlog.Stream(ws))
		}
	}

	return nil
}

// readLog opens the log as a user that may read it: the reader of the views, or else the ledger, which must not
// append where a department's record is missing. Log and lasting are nil if this process has neither password.
func (h *node) readLog(p nodeOptions) (*eventlog.Log, datadir.LastSequences, error) {
	user := bus.Reader
	if p.NATS != "" && p.Secrets[user] == "" {
		if user = bus.Ledger; p.Secrets[user] == "" {
			return nil, nil, nil
		}
	}

	nc, err := h.dial(user)
	if err != nil {
		return nil, nil, err
	}

	log, err := eventlog.New(nc)
	if err != nil {
		return nil, nil, err
	}

	if user == bus.Ledger {
		return log, log.LastsByName, nil
	}

	return log, log.Lasts, nil
}
