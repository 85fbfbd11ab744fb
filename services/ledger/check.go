package ledger

import (
	"strconv"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

const minCommandID, maxCommandID = 16, 64

// checkBatch refuses a batch that is empty, too large, of several workspaces, without ids, or with an unencrypted text.
func checkBatch(batch *commandv1.CommandBatch) (workspace string, keys []aggregate.Key, err error) {
	if len(batch.Commands) == 0 {
		return "", nil, decider.Refuse("command/empty")
	}
	if len(batch.Commands) > maxBatch {
		return "", nil, decider.Refuse("command/too-many",
			"count", strconv.Itoa(len(batch.Commands)), "most", strconv.Itoa(maxBatch))
	}

	keys = make([]aggregate.Key, len(batch.Commands))
	for i, cmd := range batch.Commands {
		if len(cmd.Id) < minCommandID || len(cmd.Id) > maxCommandID {
			return "", nil, withCommandIndex(decider.Refuse("command/without-id"), i)
		}

		// The ballots service stores these: the log would reveal who voted or answered what.
		if cmd.GetCastSecretBallot() != nil || cmd.GetSubmitSecretAnswers() != nil || cmd.GetSubmitInfluence() != nil {
			return "", nil, withCommandIndex(decider.Refuse("command/not-for-the-log"), i)
		}

		cmdWorkspace, key, err := aggregate.Of(cmd)
		if err != nil {
			return "", nil, withCommandIndex(err, i)
		}

		if workspace == "" {
			workspace = cmdWorkspace
		}
		if cmdWorkspace != workspace {
			return "", nil, withCommandIndex(decider.Refuse("command/of-another-workspace"), i)
		}
		if hasClearText(cmd.ProtoReflect()) {
			return "", nil, withCommandIndex(decider.Refuse("command/text-in-clear"), i)
		}

		keys[i] = key
	}

	return workspace, keys, nil
}

var textMessageName = (&commandv1.Text{}).ProtoReflect().Descriptor().FullName()

// hasClearText reports whether the command contains an unencrypted text. The log stores sealed texts only.
func hasClearText(m protoreflect.Message) bool {
	if m.Descriptor().FullName() == textMessageName {
		t, ok := m.Interface().(*commandv1.Text)
		return ok && t.GetSealed() == nil
	}

	found := false
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.Message() == nil || f.IsMap(): // scalars and maps contain no Text
		case f.IsList():
			for i := range v.List().Len() {
				found = found || hasClearText(v.List().Get(i).Message())
			}
		default:
			found = found || hasClearText(v.Message())
		}
		return !found
	})

	return found
}
