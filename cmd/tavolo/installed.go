package main

import (
	"cmp"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"tavolo/cmd/tavolo/localfile"
)

// On a machine where the Debian package is installed, a command without --data uses the data folder and the settings of
// the installed service.

// settingsFile is the file from which systemd reads the service's environment variables.
const settingsFile = "/etc/default/tavolo"

// defaultDataDir is the default data folder on a machine without the Debian package.
const defaultDataDir = "./tavolo-data"

// serviceEnvironment maps the names of the installed systemd service's environment variables to their values. It is nil
// if the Debian package is not installed.
type serviceEnvironment map[string]string

// readServiceEnvironment returns nil if the file does not exist, and only the defaults if it is unreadable.
func readServiceEnvironment() serviceEnvironment {
	file := cmp.Or(os.Getenv("TAVOLO_SETTINGS"), settingsFile)
	if !localfile.Exists(file) {
		return nil
	}

	settings := serviceEnvironment{
		"TAVOLO_DATA":          "/var/lib/tavolo",
		"TAVOLO_RECORD_BACKUP": "/var/backups/tavolo",
		"TAVOLO_KEYS_BACKUP":   "/var/backups/tavolo-keys",
	}
	text, _ := os.ReadFile(file)
	for line := range strings.Lines(string(text)) {
		name, value, found := strings.Cut(strings.TrimSpace(line), "=")
		if found && strings.HasPrefix(name, "TAVOLO_") {
			settings[strings.TrimSpace(name)] = unquote(strings.TrimSpace(value))
		}
	}

	return settings
}

// serviceVariable returns an environment variable. If it is not set and dataDir belongs to the installed service, it
// returns the value from that service's settings.
func serviceVariable(dataDir, name string) string {
	if isInstalledDir(dataDir) {
		return cmp.Or(os.Getenv(name), readServiceEnvironment()[name])
	}
	return os.Getenv(name)
}

func isInstalledDir(dataDir string) bool {
	installed := readServiceEnvironment()["TAVOLO_DATA"]
	return installed != "" && (filepath.Clean(installed) == dataDir || localfile.IsSame(installed, dataDir))
}

// adoptServiceLanguage makes every command speak the installed service's language, unless the environment has its own
// TAVOLO_LANG. An operator cannot simply export that variable, because sudo drops it.
func adoptServiceLanguage() {
	const variable = "TAVOLO_LANG"
	if language := readServiceEnvironment()[variable]; language != "" && !isSetInEnvironment(variable) {
		_ = os.Setenv(variable, language) // a value that cannot be set leaves the terminal's language
	}
}

func unquote(value string) string {
	for _, quote := range []string{`"`, `'`} {
		if len(value) >= 2 && strings.HasPrefix(value, quote) && strings.HasSuffix(value, quote) {
			return value[1 : len(value)-1]
		}
	}
	return value
}

// envVarByFlag maps a flag of any command to the variable that supplies its default in the systemd service.
var envVarByFlag = map[string]string{
	"data": "TAVOLO_DATA", "data-of": "TAVOLO_DATA_OF", "nats": "TAVOLO_NATS", "nats-secrets": "TAVOLO_NATS_SECRETS",
}

// backupVarByFlag does the same for the folders of backups, by command and flag.
var backupVarByFlag = map[string]string{
	"backup to": "TAVOLO_RECORD_BACKUP", "backup keys-to": "TAVOLO_KEYS_BACKUP",
	"restore from": "TAVOLO_RECORD_BACKUP", "restore keys-from": "TAVOLO_KEYS_BACKUP",
}

// resolve takes a flag's value from the installed service's settings, if neither the command line nor the environment
// sets the flag.
func (env serviceEnvironment) resolve(ctx *kong.Context, _ *kong.Path, flag *kong.Flag) (any, error) {
	if ctx.Selected() == nil || slices.ContainsFunc(flag.Envs, isSetInEnvironment) {
		return nil, nil
	}

	var value string
	backupVar := backupVarByFlag[ctx.Selected().Name+" "+flag.Name]
	switch {
	case env.appliesTo(ctx):
		value = env[cmp.Or(envVarByFlag[flag.Name], backupVar)]
	case backupVar != "" && isSetInEnvironment("TAVOLO_DATA") && !isDataFlagTyped(ctx):
		// The container's image names its data folder in this way, and `tavolo serve` finds the same backups.
		value = serviceVariable(os.Getenv("TAVOLO_DATA"), backupVar)
	}

	if value == "" {
		return nil, nil
	}
	return value, nil
}

// appliesTo reports whether a command should use the installed service's settings. That is the case if the command
// needs a data folder, the user has not chosen a folder, and ./tavolo-data does not exist. `tavolo serve` never uses
// these settings, because a server started by hand is not the installed service.
func (env serviceEnvironment) appliesTo(ctx *kong.Context) bool {
	command := ctx.Selected()
	if env == nil || command.Name == "serve" {
		return false
	}

	hasDataFlag := slices.ContainsFunc(command.Flags, func(flag *kong.Flag) bool {
		return flag.Name == "data" && flag.Default == defaultDataDir // `tavolo generate` has another default
	})
	userChoseFolder := isDataFlagTyped(ctx) || isSetInEnvironment("TAVOLO_DATA")

	return hasDataFlag && !userChoseFolder && !localfile.Exists(defaultDataDir)
}

func isDataFlagTyped(ctx *kong.Context) bool {
	return slices.ContainsFunc(ctx.Path, func(path *kong.Path) bool {
		return path.Flag != nil && path.Flag.Name == "data" && !path.Resolved
	})
}

func isSetInEnvironment(variable string) bool { return os.Getenv(variable) != "" }

func controlsSystemd() bool {
	return os.Geteuid() == 0 && !isSetInEnvironment("TAVOLO_SETTINGS") && localfile.Exists("/run/systemd/system")
}

func systemctl(ctx context.Context, args ...string) error {
	return exec.CommandContext(ctx, "systemctl", args...).Run()
}
