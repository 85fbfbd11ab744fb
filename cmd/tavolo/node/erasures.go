package node

import (
	"context"
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
)

// erasureReader returns the participants of an initiative whose erasure is recorded in the event log.
type erasureReader = func(ctx context.Context, workspace, initiative string) (participants []string, err error)

// newErasureReader returns a function that reads from the event log who was erased. At start-up, the people service
// uses it to add missing entries to the list of erasures. The result is nil if no entry can be missing, or if
// this process cannot read the event log.
func (n *Node) newErasureReader() (erasureReader, error) {
	if n.options.Temporary {
		return nil, nil
	}

	log, _, err := n.openLogReader()
	if err != nil || log == nil {
		return nil, err
	}

	return func(ctx context.Context, workspace, initiative string) (participants []string, err error) {
		commits, err := log.Load(ctx, workspace, string(aggregate.Initiative), initiative, 0)
		if slices.Contains(unreadableLogCodes, decider.CodeOf(err)) {
			return nil, nil // a missing or damaged log is reported elsewhere
		}

		for _, recorded := range commits {
			for _, event := range recorded.Commit.Events {
				if forgotten := event.GetParticipantForgotten(); forgotten != nil {
					participants = append(participants, forgotten.Participant)
				}
			}
		}

		return participants, err
	}, nil
}

// unreadableLogCodes lists the error codes for a missing or damaged event log. An erasureReader ignores them, because
// the start-up check or the views service reports the same problem with advice.
var unreadableLogCodes = []string{
	eventlog.CodeNoWorkspace, eventlog.CodeHole, eventlog.CodeUnknownEvent, eventlog.CodeVersionGap,
	eventlog.CodeMalformed, eventlog.CodeStorage,
}
