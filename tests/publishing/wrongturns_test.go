package publishing

import (
	"slices"
	"strings"
	"testing"

	"tavolo/services/tavolo/node"
	. "tavolo/tests/systemtest"
)

func TestAPIGuide_WrongTurnsNameTheirCause(t *testing.T) {
	t.Parallel()

	blocks := guideBlocks(t, "api.md", "sh")
	firstVote := slices.IndexFunc(blocks, func(block guideBlock) bool { return strings.Contains(block.code, "PoseDecision") })
	server := StartServer(t, node.Options{})
	shell := guideShell{t: t, env: []string{"TAVOLO=" + server.URL, "TOKEN=" + server.OperatorToken(), "TMPDIR=" + t.TempDir()}}
	shell.run(append(blocks[:firstVote], guideBlock{code: string(ReadFile(t, "testdata/wrong-turns.sh"))})...)
}
