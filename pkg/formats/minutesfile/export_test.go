package minutesfile

import (
	_ "embed"
	"slices"
	"strings"
)

// KeyInfo describes one key of a object codec.
type KeyInfo struct {
	Object, Key string
	Required    bool
	Words       []string
	Child       string // name of the nested object, or ""
}

// Keys lists the keys of all object codecs once.
func Keys() []KeyInfo {
	var keys []KeyInfo
	seen := map[anyObjectCodec]bool{}
	var walk func(anyObjectCodec)

	walk = func(s anyObjectCodec) {
		if seen[s] {
			return
		}

		seen[s] = true
		var children []anyObjectCodec

		s.forEachKey(func(object, key string, required bool, words []string, child anyObjectCodec) {
			k := KeyInfo{Object: object, Key: key, Required: required, Words: words}
			if child != nil {
				child.forEachKey(func(object, _ string, _ bool, _ []string, _ anyObjectCodec) { k.Child = object })
				children = append(children, child)
			}
			keys = append(keys, k)
		})

		for _, c := range children {
			walk(c)
		}
	}

	walk(&fileCodec)
	return keys
}

// ActKinds returns all kinds of acts, and those with a row in the table.
func ActKinds() (kinds, rows []ActKind) {
	for kind := range allowedKeysByActKind {
		rows = append(rows, kind)
	}
	return actKinds, rows
}

// ExportRule converts a recorded rule to the format.
var ExportRule = exportRule

// ToIDs and ValidID give tests access to the conversion of texts to ids.
var (
	ToIDs   = toIDs
	ValidID = validID
)

// Codes lists every code that a Problem can carry, sorted.
func Codes() []string {
	return slices.DeleteFunc(slices.Clone(problemMessageKeys()), func(key string) bool {
		return strings.Contains(key, variantSeparator)
	})
}

// Schema is the JSON Schema (2020-12) of a minutes file, for editors and other programs. It defines only the keys and
// their values. Contradictions, such as an unknown id or a ballot of a person without a vote, are detected only by
// Parse.
//
//go:embed schema.json
var Schema []byte

// AnswerSchema is the JSON Schema (2020-12) of Answer, which `tavolo audit` and `tavolo roles` print with `--format
// json`.
//
//go:embed answer.schema.json
var AnswerSchema []byte
