package main

import (
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"tavolo/pkg/text/alphabet"
)

// otherVariables belong to no flag. The program, its units, its compose file or its tests read them.
var otherVariables = []string{
	"TAVOLO_LANG", "TAVOLO_SETTINGS", "TAVOLO_SMTP_USER", "TAVOLO_SMTP_PASSWORD", "TAVOLO_RECORD_BACKUP",
	"TAVOLO_KEYS_BACKUP", "TAVOLO_NETWORK", "TAVOLO_BIN", "TAVOLO_BROWSER_TESTS", "TAVOLO_TEST_IN_MEMORY",
}

func unknownVariables(environment []string) map[string]string {
	known := slices.Clone(otherVariables)
	program := kong.Must(&commands{}, kong.DefaultEnvars("TAVOLO")).Model
	for _, command := range append(program.Leaves(false), program.Node) {
		for _, flag := range command.Flags {
			known = append(known, flag.Envs...)
		}
	}

	unknown := map[string]string{}
	for _, assignment := range environment {
		name, _, _ := strings.Cut(assignment, "=")
		if strings.HasPrefix(strings.ToUpper(name), "TAVOLO_") && !slices.Contains(known, name) {
			unknown[name] = closestVariable(name, known)
		}
	}
	return unknown
}

// closestVariable allows one typing error for every four letters after the prefix, and two at most.
func closestVariable(name string, known []string) (closest string) {
	limit := min(2, (len(name)-len("TAVOLO_"))/4)
	for _, candidate := range known {
		if distance := alphabet.Distance(strings.ToUpper(name), candidate); distance <= limit {
			closest, limit = candidate, distance-1
		}
	}
	return closest
}
