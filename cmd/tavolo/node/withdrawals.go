package node

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
	"uuid"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/privacy/erasurelist"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// ledgerRetryInterval is how often a withdrawal is sent to a ledger that starts in another process.
const ledgerRetryInterval = 500 * time.Millisecond

// recordedKinds are the withdrawals that the record states. PublicGroup precedes NamesInMinutes, whose command repeats
// whether the group is public.
var recordedKinds = []erasurelist.Kind{
	erasurelist.PublicGroup, erasurelist.NamesInMinutes, erasurelist.PublicPlaces, erasurelist.Consent, erasurelist.File, erasurelist.AnswerLink,
	erasurelist.Departure, erasurelist.Removal,
}

// repeatWithdrawals records again the withdrawals that the list of erasures has and the record has lost. It runs before
// the views start, because no page, feed or message exists without them.
func (n *Node) repeatWithdrawals(ctx context.Context) error {
	o := n.options
	isServer := o.SaveLastRun && !o.Temporary
	if !isServer || n.people == nil || !o.embedsNATS() && o.Secrets[bus.Clerk] == "" {
		return nil
	}

	var entries []erasurelist.Entry
	for _, kind := range recordedKinds {
		entries = append(entries, n.people.Erased().Latest(kind)...)
	}
	if entries = slices.DeleteFunc(entries, func(e erasurelist.Entry) bool { return e.Undone }); len(entries) == 0 {
		return nil
	}

	log, _, err := n.openLogReader()
	if err != nil || log == nil {
		return err
	}
	nc, err := n.Dial(bus.Clerk)
	if err != nil {
		return err
	}

	if o.runs(bus.Views) {
		return n.recordLost(ctx, log, nc, entries)
	}
	n.runInBackground(func(ctx context.Context) { // the ledger may be started only after this process is ready
		if err := n.recordLost(ctx, log, nc, entries); err != nil && ctx.Err() == nil {
			o.Logger.Error("serve: failed to record withdrawals again", "error", err)
		}
	})
	return nil
}

func (n *Node) recordLost(ctx context.Context, log *eventlog.Log, nc *nats.Conn, entries []erasurelist.Entry) error {
	for _, entry := range entries {
		if isInLog(ctx, log, entry) {
			continue
		}

		kind, workspace := aggregate.Initiative, entry.IDs[0]
		if entry.Kind == erasurelist.File {
			kind = aggregate.Session
		} else if isLinkOfRequest(entry) {
			kind = aggregate.Decision
		}
		commits, err := log.Load(ctx, workspace, string(kind), entry.IDs[1], 0)
		if slices.Contains(unreadableLogCodes, decider.CodeOf(err)) {
			continue
		}
		if err != nil {
			return err
		}

		if body := withdrawalCommand(entry, commits); body != nil {
			if err := n.recordWithdrawal(ctx, nc, entry, body); err != nil {
				return fmt.Errorf("%s: %w", terminal.Text("cli/withdrawal-not-recorded"), err)
			}
		}
	}

	return nil
}

// isInLog spares a usual start the reading of each entry's aggregate.
func isInLog(ctx context.Context, log *eventlog.Log, entry erasurelist.Entry) bool {
	if entry.Sequence == 0 {
		return false
	}
	commits, err := log.After(ctx, entry.IDs[0], entry.Sequence-1, 1)
	return err == nil && len(commits) == 1 && recordedAt(commits[0]) == entry.At
}

func recordedAt(r eventlog.Recorded) int64 { return r.Commit.RecordedAt.AsTime().UnixMicro() }

// withdrawalCommand returns the command that repeats a withdrawal in the aggregate with these commits. It returns nil if
// the subject is withdrawn already, or if the record has something newer to say.
func withdrawalCommand(entry erasurelist.Entry, commits []eventlog.Recorded) proto.Message {
	if len(commits) == 0 || recordedAt(commits[0]) > entry.At {
		return nil
	}
	if entry.Kind == erasurelist.AnswerLink {
		return revocationCommand(entry, commits)
	}

	workspace, id := entry.IDs[0], entry.IDs[1]
	files := map[uint32]string{}
	var document uint32
	var isPublic, isSettled bool
	for _, recorded := range commits {
		for _, event := range recorded.Commit.Events {
			if added := event.GetDocumentAdded(); added != nil {
				if files[added.Number] = added.File; entry.Kind == erasurelist.File && added.File == entry.IDs[2] {
					document = added.Number
				}
			}
		}

		fileName := func(number uint32) string { return files[number] }
		for _, stated := range erasurelist.Stated(workspace, recorded.Seq, recorded.Commit, fileName) {
			if stated.Kind == erasurelist.PublicGroup {
				isPublic = stated.Undone
			}
			if stated.Kind == entry.Kind && slices.Equal(stated.IDs, entry.IDs) {
				isSettled = !stated.Undone || stated.At > entry.At
			}
		}
	}

	switch {
	case isSettled:
		return nil
	case entry.Kind == erasurelist.PublicGroup:
		return &commandv1.SetPublication{Workspace: workspace, Initiative: id}
	case entry.Kind == erasurelist.NamesInMinutes:
		return &commandv1.SetPublication{Workspace: workspace, Initiative: id, Public: isPublic, MinutesWithoutNames: new(true)}
	case entry.Kind == erasurelist.PublicPlaces:
		return &commandv1.PublishPlaces{Workspace: workspace, Initiative: id}
	case entry.Kind == erasurelist.Consent:
		return &commandv1.StateConsents{
			Workspace: workspace, Initiative: id, Participant: entry.IDs[2],
			Consents: []*eventv1.ConsentStated{{Consent: entry.IDs[3], Version: initiative.ConsentsVersion}},
		}
	case entry.Kind == erasurelist.Departure, entry.Kind == erasurelist.Removal:
		// The reason for a removal is lost, and only a withdrawal of access needs none.
		return &commandv1.EndMembership{
			Workspace: workspace, Initiative: id, Participant: entry.IDs[2], AccessWithdrawn: entry.Kind == erasurelist.Removal,
		}
	case document != 0:
		return &commandv1.WithdrawDocument{Workspace: workspace, Session: id, Number: document}
	}
	return nil
}

func isLinkOfRequest(entry erasurelist.Entry) bool {
	return entry.Kind == erasurelist.AnswerLink && strings.Contains(entry.IDs[1], ":")
}

// revocationCommand returns nil unless the record's latest link is from before the revocation.
func revocationCommand(entry erasurelist.Entry, commits []eventlog.Recorded) proto.Message {
	workspace, id, letter := entry.IDs[0], entry.IDs[1], entry.IDs[2]
	isRevived := false
	for _, recorded := range commits {
		for _, event := range recorded.Commit.Events {
			if changed, isGiven, ok := erasurelist.LinkChange(event); ok && changed == letter {
				isRevived = isGiven && recordedAt(recorded) < entry.At
			}
		}
	}

	switch {
	case !isRevived:
		return nil
	case letter != "":
		return &commandv1.RevokeLetterLink{Workspace: workspace, Initiative: id, Letter: letter}
	case isLinkOfRequest(entry):
		return &commandv1.RequestConfirmation{Workspace: workspace, Decision: id, LinkHash: decision.RevokedLinkHash()}
	}
	return &commandv1.NameManagement{Workspace: workspace, Initiative: id, LinkHash: []byte{}}
}

func (n *Node) recordWithdrawal(ctx context.Context, nc *nats.Conn, entry erasurelist.Entry, body proto.Message) error {
	command := commandv1.NewCommand(body)
	command.Id = uuid.NewV7().String()
	command.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_OPERATOR}
	if entry.Kind == erasurelist.Departure { // otherwise the record would say that she was removed
		command.Actor.Participant = entry.IDs[2]
	}

	for attempt := 0; ; attempt++ {
		receipt, err := bus.Record(ctx, nc, entry.IDs[0], command)
		switch code := decider.CodeOf(err); {
		case strings.HasPrefix(code, "initiative/"): // the record does not know the participant, or has erased her
			return nil
		case strings.HasPrefix(code, "decision/"): // the request was struck, and its link with it
			return nil
		case code != bus.CodeUnavailable:
			if receipt.GetCommits() > 0 {
				n.options.Logger.Info("serve: recorded a withdrawal that the record had lost",
					"workspace", entry.IDs[0], "kind", entry.Kind)
			}
			return err
		case attempt == 0:
			n.options.Logger.Info("serve: waiting for the ledger, to record the withdrawals that the record has lost")
		}

		if err := pause(ctx, ledgerRetryInterval); err != nil {
			return err
		}
	}
}
