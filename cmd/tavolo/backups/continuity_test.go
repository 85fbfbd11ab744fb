package backups

import (
	"testing"

	"tavolo/pkg/eventlog/logproof"
)

func TestCopiedLogMustContinueItsCheckpoints(t *testing.T) {
	t.Parallel()

	copied, rewritten := logproof.Leaf([]byte("copied")), logproof.Leaf([]byte("rewritten"))
	for name, test := range map[string]struct {
		expected checkpoints
		want     string
	}{
		"the same history":            {checkpoints{"dsm": {Size: 2, Root: copied}}, ""},
		"another history":             {checkpoints{"dsm": {Size: 2, Root: rewritten}}, "dsm"},
		"a longer history":            {checkpoints{"dsm": {Size: 3, Root: copied}}, "dsm"},
		"a size that the log reached": {sizesOnly(map[string]uint64{"dsm": 2}), ""},
		"a size beyond the log":       {sizesOnly(map[string]uint64{"dsm": 3}), "dsm"},
		"a missing log":               {sizesOnly(map[string]uint64{"dsm": 2, "other": 1}), "other"},
		"a log that was empty":        {sizesOnly(map[string]uint64{"other": 0}), ""},
	} {
		digest := newLogDigest(test.expected)
		digest.roots[logPosition{"dsm", 2}] = copied

		if got := digest.firstBreak(test.expected); got != test.want {
			t.Errorf("%s: firstBreak = %q, want %q", name, got, test.want)
		}
	}
}
