package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/text/catalogue"
)

const commandReferencePath = "../../docs/commands.md"

const commandReferenceStart = "# Settings of the server\n\n" +
	"These are the flags of `tavolo serve`. `tavolo help` lists all commands. `tavolo help COMMAND` and `man tavolo`\n" +
	"explain every flag, and name the variable that can set it, such as `TAVOLO_PUBLIC_URL` for `--public-url`.\n\n" +
	"<!-- Written by: go test ./cmd/tavolo -run CommandReference -update -->\n"

var documentInHelp = regexp.MustCompile(`[\w/-]+\.md`)

func commandReference(t *testing.T) string {
	program := kong.Must(&commands{}).Model.Node
	fillHelp(program, func(key string, _ ...any) string { return catalogue.CommandLine.Template(catalogue.English, key) })

	var page strings.Builder
	page.WriteString(commandReferenceStart)

	for _, leaf := range program.Leaves(true) {
		if leaf.Path() == "serve" { // an operator sets these in a file, without the help at hand
			writeFlags(&page, leaf)
		}
	}

	return documentInHelp.ReplaceAllStringFunc(page.String(), func(path string) string { return linkByTitle(t, path) })
}

func writeFlags(page *strings.Builder, command *kong.Node) {
	page.WriteString("\n")
	for _, flag := range command.Flags {
		if !flag.Hidden {
			fmt.Fprintln(page, helpRow("--"+flag.Name, flag.Value))
		}
	}
}

func helpRow(name string, value *kong.Value) string {
	choices := slices.DeleteFunc(value.EnumSlice(), func(choice string) bool { return choice == "" })
	listed := strings.Join(choices, ", ")
	row := fmt.Sprintf("* `%s`: %s", name, strings.NewReplacer("{{.values}}", listed, "<", `\<`).Replace(value.Help))
	if slices.ContainsFunc(choices, func(choice string) bool { return !strings.Contains(row, choice) }) {
		row += " Values: " + listed + "."
	}
	if value.Default != "" {
		row += " Default: `" + value.Default + "`."
	}
	return row
}

func linkByTitle(t *testing.T, path string) string {
	text, err := os.ReadFile(filepath.Join("../..", path))
	if err != nil {
		t.Fatalf("the help names %s: %v", path, err)
	}

	title, _, _ := strings.Cut(strings.TrimPrefix(string(text), "# "), "\n")
	target, _ := filepath.Rel("docs", path) // both are relative to the root
	return fmt.Sprintf("[%s](%s)", title, target)
}

func TestCommandReferenceMatchesTheProgram(t *testing.T) {
	t.Parallel()

	want := commandReference(t)
	if *update {
		if err := os.WriteFile(commandReferencePath, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	got, err := os.ReadFile(commandReferencePath)
	if diff := cmp.Diff(want, string(got)); err != nil || diff != "" {
		t.Errorf("docs/commands.md is outdated; run this test with -update: %v (-want +got):\n%s", err, diff)
	}
}
