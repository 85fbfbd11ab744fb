package main

import (
	"slices"
	"strings"
	"testing"

	. "tavolo/tests/systemtest"
)

func TestCompletion_ListsMatchingCommands(t *testing.T) {
	t.Parallel()
	cmd := Program(t)
	cmd.Env = append(cmd.Environ(), "COMP_LINE=tavolo re", "COMP_POINT=9")
	out, err := cmd.Output()
	const want = "replay report reset restore retention"
	if got := strings.Join(slices.Sorted(strings.FieldsSeq(string(out))), " "); err != nil || got != want {
		t.Errorf("completions of `tavolo re` = %q, %v; want %q", got, err, want)
	}
}
