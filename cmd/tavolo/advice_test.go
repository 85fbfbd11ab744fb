package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/text/catalogue"
)

// requiredArguments returns the shortest command line that the parser accepts for command, with new paths in dir.
func requiredArguments(command *kong.Node, dir string) []string {
	example := func(value *kong.Value) string {
		switch {
		case value.Enum != "":
			return value.EnumSlice()[0]
		case value.Tag.Type == "path":
			return filepath.Join(dir, value.Name)
		case value.Name == "file":
			return "../../examples/1-apertura-del-sabato.yaml"
		}
		return "x"
	}

	args := strings.Fields(command.Path())
	for _, argument := range command.Positional {
		if argument.Required {
			args = append(args, example(argument))
		}
	}
	for _, flag := range command.Flags {
		if flag.Required {
			args = append(args, "--"+flag.Name, example(flag.Value))
		}
	}

	return args
}

// unknownInAdvice returns the flags in a message that command lacks. A flag after "tavolo COMMAND" belongs to that one.
func unknownInAdvice(message string, command *kong.Node) []string {
	unknown := unknownInCode(strings.Join(codeSpan.FindAllString(message, -1), "\n"), flagsByCommand())
	for _, name := range flagName.FindAllString(invocation.ReplaceAllString(message, ""), -1) {
		if !hasFlag(command, strings.TrimPrefix(name, "--")) {
			unknown = append(unknown, name)
		}
	}
	return unknown
}

func hasFlag(command *kong.Node, name string) bool {
	return slices.ContainsFunc(command.Flags, func(flag *kong.Flag) bool { return flag.Name == name })
}

func TestOutsideLog_CommandsAdviseOnlyTheirOwnFlags(t *testing.T) {
	// Scripts may rely on the code and the exit status of these.
	refusing := []string{"serve", "import", "roles", "why", "report", "export", "ids", "replay"}

	for _, command := range kong.Must(&commands{}).Model.Leaves(true) {
		if !hasFlag(command, "data") || command.Name == "doctor" { // doctor advises on the flags of serve
			continue
		}

		for _, lang := range []string{catalogue.English, catalogue.Italian} {
			t.Run(command.Path()+" "+lang, func(t *testing.T) {
				t.Setenv("TAVOLO_LANG", lang)
				data := t.TempDir()
				if err := os.WriteFile(filepath.Join(data, datadir.OutsideFile), []byte("{}"), 0o600); err != nil {
					t.Fatal(err)
				}

				status, message := runInProcess(append(requiredArguments(command, t.TempDir()), "--data", data)...)
				if unknown := unknownInAdvice(message, command); len(unknown) > 0 {
					t.Errorf("%q advises %q, want only flags of this command", message, unknown)
				}
				isRefused := status == terminal.ExitRefused && strings.Contains(message, "(folder/log-outside)")
				if slices.Contains(refusing, command.Path()) && !isRefused {
					t.Errorf("got %d, %q; want %d with the code folder/log-outside", status, message, terminal.ExitRefused)
				}
			})
		}
	}
}
