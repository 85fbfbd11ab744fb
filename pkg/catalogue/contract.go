package catalogue

import (
	"regexp"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
)

var wordBoundary = regexp.MustCompile(`([a-z])([A-Z])`)

// Coded returns the list and the code of an enumeration value, in the form that text keys use:
// ACT_KIND_IMPLEMENTED becomes act_kind, implemented. Both are empty for an unspecified or unknown value.
func Coded(e protoreflect.Enum) (list, code string) {
	value := e.Descriptor().Values().ByNumber(e.Number())
	if e.Number() == 0 || value == nil {
		return "", ""
	}

	list = strings.ToLower(wordBoundary.ReplaceAllString(string(e.Descriptor().Name()), "${1}_${2}"))
	return list, strings.TrimPrefix(strings.ToLower(string(value.Name())), list+"_")
}
