package ledger

import (
	"strconv"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// minCommandID and maxCommandID limit the length of a command id, in bytes.
const minCommandID, maxCommandID = 16, 64

// checkBatch validates a batch, and returns its workspace and the aggregate that each command addresses. It refuses a
// batch that is empty, too large or spans several workspaces. It also refuses commands without a valid id, with an
// unencrypted text, or with a secret ballot or answer.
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

		// Secret votes and survey answers go to the ballots service. In the log, they would reveal who chose what.
		if cmd.GetCastSecretBallot() != nil || cmd.GetSubmitSecretAnswers() != nil || cmd.GetSubmitInfluence() != nil {
			return "", nil, withCommandIndex(decider.Refuse("command/not-for-the-log"), i)
		}

		cmdWorkspace, key, err := aggregate.TargetOf(cmd)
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

// textMessageName is the protobuf name of the message that carries a user's text, either in the clear or encrypted.
var textMessageName = (&commandv1.Text{}).ProtoReflect().Descriptor().FullName()

// The log must store only encrypted texts, so that they can be erased by destroying their keys.
func hasClearText(m protoreflect.Message) bool {
	if m.Descriptor().FullName() == textMessageName {
		text, ok := m.Interface().(*commandv1.Text)
		isEncrypted := text.GetSealed() != nil
		return ok && !isEncrypted
	}

	foundClearText := false
	m.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		switch {
		case field.Message() == nil || field.IsMap():
		case field.IsList():
			for i := range value.List().Len() {
				foundClearText = foundClearText || hasClearText(value.List().Get(i).Message())
			}
		default:
			foundClearText = foundClearText || hasClearText(value.Message())
		}
		return !foundClearText
	})

	return foundClearText
}
