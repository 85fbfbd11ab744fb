package main

import (
	"bytes"
	"cmp"
	"os"
	"regexp"
	"strings"

	"github.com/alecthomas/kong"
	"golang.org/x/term"

	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/text/catalogue"
)

// The help texts are in the catalogue (cli-help.json). The catalogue key is help/<command> for a command, and
// help/<command>/<name> for a flag or an argument. A flag that several commands share gives its key in the struct tag
// `help`. A group of flags or commands gives its key in the tag `group`.

func fillHelp(command *kong.Node, translate func(key string, args ...any) string) {
	commandKey := "help/" + command.Name
	if command.Depth() > 0 {
		commandKey = "help/" + command.Parent.Name + "-" + command.Name
	}
	command.Help = translate(commandKey)
	if command.Group != nil {
		command.Group.Title = translate(command.Group.Key)
	}

	fillValueHelp := func(value *kong.Value) {
		key := commandKey + "/" + value.Name
		if strings.HasPrefix(value.Help, "help/") { // the struct tag of a shared flag gives its catalogue key
			key = value.Help
		}
		value.Help = translate(key, "values", value.Enum)
	}

	for _, flag := range command.Flags {
		fillValueHelp(flag.Value)
		if flag.Group != nil {
			flag.Group.Title = translate(flag.Group.Key)
		}
		flag.PlaceHolder = cmp.Or(translatePlaceholder(flag.FormatPlaceHolder()), flag.PlaceHolder)
	}

	for _, argument := range command.Positional {
		fillValueHelp(argument)
		argument.Name = cmp.Or(translatePlaceholder(argument.Name), argument.Name)
	}

	for _, child := range command.Children {
		fillHelp(child, translate)
	}
}

// placeholderKeys maps kong's value placeholders and argument names to the catalogue keys of their translations.
var placeholderKeys = map[string]string{
	"STRING": "help/value/text", "INT": "help/value/number", "INT-64": "help/value/number",
	"AS-OF": "help/value/day", "FROM": "help/value/day", "TO": "help/value/day",
	"DIR": "help/value/folder", "HOST:PORT": "help/value/host-port", "ID,...": "help/value/id",
	"REGION,...": "help/value/region", "SERVICES,...": "help/value/service", "WEIGHTS,...": "help/value/weight",
	"SERVICES=DIR":                         "help/value/services-folder",
	"NONE,CONSULTATIVE,DECISIVE,OTHER,...": "help/value/roles",

	"decision": "help/argument/decision", "who": "help/argument/who", "act": "help/argument/act",
	"dir": "help/argument/folder", "field=value": "help/argument/field",
}

// translatePlaceholder returns "" if kong's English placeholder should be kept.
func translatePlaceholder(placeholder string) string {
	if key, found := placeholderKeys[placeholder]; found && terminal.Language() != catalogue.English {
		return terminal.Text(key)
	}
	return ""
}

// helpBoilerplateKeys lists the catalogue keys for the fixed words in kong's help, such as "Usage:". Their English
// texts must equal kong's, because printHelp translates them by string replacement.
var helpBoilerplateKeys = []string{
	"help/frame/usage", "help/frame/arguments", "help/frame/flags", "help/frame/commands",
	"help/frame/flags-placeholder", "help/frame/command-placeholder", "help/frame/more",
}

// printHelp prints the help in the language of the terminal. kong's own words, such as "Usage:", are always English, so
// printHelp captures kong's output and replaces them.
func printHelp(options kong.HelpOptions, ctx *kong.Context) error {
	if terminal.Language() == catalogue.English {
		return kong.DefaultHelpPrinter(options, ctx)
	}

	stdout := ctx.Stdout
	defer func() { ctx.Stdout = stdout }()

	// The help is written to a buffer below, where kong cannot detect the terminal's width.
	if file, ok := stdout.(*os.File); ok {
		if width, _, err := term.GetSize(int(file.Fd())); err == nil && width > 0 {
			options.WrapUpperBound = min(options.WrapUpperBound, width)
		}
	}

	var captured bytes.Buffer
	ctx.Stdout = &captured
	if err := kong.DefaultHelpPrinter(options, ctx); err != nil {
		return err
	}

	var oldNewPairs []string
	for _, key := range helpBoilerplateKeys {
		oldNewPairs = append(oldNewPairs, catalogue.CommandLine.Template(catalogue.English, key), terminal.Text(key))
	}

	_, err := strings.NewReplacer(oldNewPairs...).WriteString(stdout, captured.String())
	return err
}

// usageErrors pairs patterns of kong's error messages with the catalogue keys of their translations. A pattern's named
// groups fill the placeholders of the translation.
var usageErrors = []struct{ pattern, key string }{
	{`^(?:expected|missing positional arguments) (?P<name>.*)$`, "help/error/missing-argument"},
	{`^missing flags: (?P<name>.*)$`, "help/error/missing-flag"},
	{`^unknown flag (?P<name>.*), did you mean (?:one of )?(?P<similar>.*)\?$`, "help/error/misspelt-flag"},
	{`^unknown flag (?P<name>.*)$`, "help/error/unknown-flag"},
	{`^unexpected argument (?P<name>.*), did you mean (?:one of )?(?P<similar>.*)\?$`, "help/error/misspelt-command"},
	{`^unexpected (?:flag )?argument (?P<name>.*)$`, "help/error/unexpected-argument"},
	{`^(?P<name>.*) must be one of (?P<values>.*) but got (?P<value>.*)$`, "help/error/unknown-value"},
	{`^(?P<name>.*): expected a valid \d+ bit u?int but got (?P<value>.*)$`, "help/error/not-a-number"},
	{`^(?P<name>.*): bool value must be .* but got (?P<value>.*)$`, "help/error/not-a-boolean"},
	{`^(?P<name>.*): (?:missing value.*|expected .* value but got .*)$`, "help/error/missing-value"},
}

func usageErrorText(err error) string {
	if terminal.Language() == catalogue.English {
		return err.Error()
	}

	for _, usageError := range usageErrors {
		pattern := regexp.MustCompile(usageError.pattern)
		if match := pattern.FindStringSubmatch(err.Error()); match != nil {
			var args []any // each named group of the pattern fills a placeholder of the translation
			for i, name := range pattern.SubexpNames() {
				args = append(args, name, match[i])
			}
			return terminal.Text(usageError.key, args...)
		}
	}

	return err.Error()
}
