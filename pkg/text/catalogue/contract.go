package catalogue

import (
	"regexp"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
)

var camelCaseBoundary = regexp.MustCompile(`([a-z])([A-Z])`)

// EnumCode splits a protobuf enum value into the lowercase name of its type and its own code, as catalogue keys spell
// them. For example, ACT_KIND_IMPLEMENTED gives "act_kind" and "implemented". Both results are empty for an unspecified
// or unknown value.
func EnumCode(e protoreflect.Enum) (enumName, code string) {
	value := e.Descriptor().Values().ByNumber(e.Number())
	if e.Number() == 0 || value == nil {
		return "", ""
	}

	enumName = strings.ToLower(camelCaseBoundary.ReplaceAllString(string(e.Descriptor().Name()), "${1}_${2}"))
	return enumName, strings.TrimPrefix(strings.ToLower(string(value.Name())), enumName+"_")
}
