package apiinput

import (
	"regexp"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/minutes"
)

// MisspeltSide is a side in a command that resembles a standard one, but counts as a side of its own.
type MisspeltSide struct{ Field, Meant string }

// maxMisspeltSides keeps the warning about a whole assembly readable.
const maxMisspeltSides = 10

// The check of minutes files cannot learn these words, because it would then refuse files that a release accepted.
var otherWordForUser = regexp.MustCompile(`^(service[-_]?users?|patients?|pazient[ei])$`)

func meantSide(code string) string {
	if otherWordForUser.MatchString(code) {
		return "user"
	}
	return minutes.MeantConstituency(code)
}

// MisspeltSides applies the check of minutes files to a command.
func MisspeltSides(command proto.Message) (found []MisspeltSide) {
	check := func(p place, code string) {
		if meant := meantSide(code); meant != "" && len(found) < maxMisspeltSides {
			found = append(found, MisspeltSide{p.path(), meant})
		}
	}

	for p := range places(command.ProtoReflect()) {
		switch {
		case !p.isSet() || contentOf(p.field) != side:
		case p.field.IsMap():
			for code := range p.value.Map().Range {
				check(p, code.String())
			}
		case !p.isCollection():
			check(p, p.value.String())
		}
	}
	return found
}
