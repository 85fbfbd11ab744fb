package publishing

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	. "tavolo/tests/systemtest"
)

// The tests of the guides for programmers take their examples from the pages, and then go one step further than the page.

// guideBlock is a block of code. shown is the block marked text that follows it, which has its output.
type guideBlock struct{ code, shown string }

func guideBlocks(t *testing.T, page, language string) (blocks []guideBlock) {
	t.Helper()
	pattern := regexp.MustCompile("(?s)```" + language + "\n(.*?)```\n(?:```text\n(.*?)```)?")
	for _, match := range pattern.FindAllStringSubmatch(string(ReadFile(t, "../../docs/"+page)), -1) {
		blocks = append(blocks, guideBlock{match[1], match[2]})
	}
	if blocks == nil {
		t.Fatalf("%s has no block marked %s", page, language)
	}
	return blocks
}

// guideLine returns the line that begins with start, without its comment.
func guideLine(t *testing.T, page, start string) string {
	t.Helper()
	line := regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(start) + `[^#\n]*`).Find(ReadFile(t, "../../docs/"+page))
	if line == nil {
		t.Fatalf("%s has no line that begins with %s", page, start)
	}
	return strings.TrimSpace(string(line))
}

// guideShell is a reader's terminal.
type guideShell struct {
	t   *testing.T
	dir string
	env []string
}

// shellBeside returns a shell in a folder with the program and the server's data folder.
func shellBeside(t *testing.T, server *NodeServer) guideShell {
	t.Helper()
	dir := t.TempDir()
	for name, target := range map[string]string{"tavolo": ProgramPath(t), "tavolo-data": server.Options.Dir} {
		if err := os.Symlink(target, filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	return guideShell{t, dir, []string{"TAVOLO=" + server.URL, "TAVOLO_SERVER=" + server.URL, "TOKEN=" + server.OperatorToken()}}
}

func (s guideShell) command(ctx context.Context, script string) *exec.Cmd {
	shell := exec.CommandContext(ctx, "sh", "-euc", script)
	shell.Dir, shell.Env = s.dir, slices.Concat(HarnessVariables(), []string{"PATH=" + os.Getenv("PATH"), "TAVOLO_LANG=en"}, s.env)
	return shell
}

// run runs the blocks in one shell, compares their output with what the guide shows, and returns that of the last.
func (s guideShell) run(blocks ...guideBlock) string {
	s.t.Helper()
	const endOfBlock = "end of block\n"

	var script strings.Builder
	for _, block := range blocks {
		script.WriteString(block.code + "echo " + endOfBlock)
	}

	ctx, cancel := context.WithTimeout(s.t.Context(), TestTimeout)
	defer cancel()

	output, err := s.command(ctx, script.String()).CombinedOutput()
	if err != nil {
		s.t.Fatalf("the guide ended with %v, want success:\n%s", err, output)
	}

	printed := strings.Split(string(output), endOfBlock)
	for i, block := range blocks {
		if block.shown != "" && block.shown != printed[i] {
			s.t.Errorf("%sprinted\n%swant\n%s", block.code, printed[i], block.shown)
		}
	}
	return printed[len(blocks)-1]
}
