package publishing

import (
	"slices"
	"testing"

	"tavolo/cmd/tavolo/node"
	. "tavolo/tests/systemtest"
)

func TestAPIGuide_WrongTurnsNameTheirCause(t *testing.T) {
	t.Parallel()

	blocks := apiGuide(t)
	meeting, member := blocks[:blockWith(t, blocks, "PoseDecision")], blocks[blockWith(t, blocks, `"secret": "$INVITATION"`)]
	wrongTurns := guideBlock{code: string(ReadFile(t, "testdata/wrong-turns.sh"))}

	shell := shellBeside(t, StartServer(t, node.Options{}))
	shell.env = append(shell.env, "TMPDIR="+t.TempDir())
	shell.run(slices.Concat(meeting, []guideBlock{member, wrongTurns})...)
}
