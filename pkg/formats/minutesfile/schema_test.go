package minutesfile_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"tavolo/pkg/formats/minutesfile"
)

// schema is a JSON Schema document, with the root for resolving references. faults supports the keywords that the
// two schemas of this package use, and fails on any other.
type schema struct {
	t    testing.TB
	root map[string]any
	// patterns has the regular expressions that were compiled so far.
	patterns map[string]*regexp.Regexp
}

func parseSchema(t testing.TB, text []byte) schema {
	t.Helper()
	var root map[string]any
	if err := json.Unmarshal(text, &root); err != nil {
		t.Fatal(err)
	}
	return schema{t, root, map[string]*regexp.Regexp{}}
}

func (s schema) matches(pattern, text string) bool {
	if s.patterns[pattern] == nil {
		s.patterns[pattern] = regexp.MustCompile(pattern)
	}
	return s.patterns[pattern].MatchString(text)
}

func (s schema) resolve(ref string) map[string]any {
	name, ok := strings.CutPrefix(ref, "#/$defs/")
	def, _ := s.root["$defs"].(map[string]any)[name].(map[string]any)
	if !ok || def == nil {
		s.t.Fatalf("the schema refers to %s, which does not exist", ref)
	}
	return def
}

func (s schema) violations(rule map[string]any, v any, path string) (violations []string) {
	violate := func(format string, args ...any) {
		violations = append(violations, path+": "+fmt.Sprintf(format, args...))
	}
	satisfies := func(sub any) bool { return len(s.violations(sub.(map[string]any), v, path)) == 0 }
	object, isObject := v.(map[string]any)
	list, isList := v.([]any)
	text, isText := v.(string)
	number, isNumber := v.(float64)

	for keyword, arg := range rule {
		switch keyword {
		case "$schema", "$id", "$defs", "title", "description", "default", "examples", "format", "then":
		case "$ref":
			violations = append(violations, s.violations(s.resolve(arg.(string)), v, path)...)
		case "type":
			types, several := arg.([]any)
			if !several {
				types = []any{arg}
			}
			if !slices.ContainsFunc(types, func(t any) bool { return hasType(v, t.(string)) }) {
				violate("is no %v", arg)
			}
		case "const":
			if !reflect.DeepEqual(v, arg) {
				violate("is not %v", arg)
			}
		case "enum":
			if !slices.ContainsFunc(arg.([]any), func(e any) bool { return reflect.DeepEqual(v, e) }) {
				violate("is none of %v", arg)
			}
		case "pattern":
			if isText && !s.matches(arg.(string), text) {
				violate("does not match %v", arg)
			}
		case "minLength":
			if isText && utf8.RuneCountInString(text) < int(arg.(float64)) {
				violate("is too short")
			}
		case "minimum":
			if isNumber && number < arg.(float64) {
				violate("is below %v", arg)
			}
		case "maximum":
			if isNumber && number > arg.(float64) {
				violate("is above %v", arg)
			}
		case "properties":
			for key, sub := range arg.(map[string]any) {
				if child, present := object[key]; present {
					violations = append(violations, s.violations(sub.(map[string]any), child, path+"."+key)...)
				}
			}
		case "required":
			for _, key := range arg.([]any) {
				if _, present := object[key.(string)]; isObject && !present {
					violate("lacks %v", key)
				}
			}
		case "additionalProperties":
			known, _ := rule["properties"].(map[string]any)
			for key, child := range object {
				if known[key] != nil {
					continue
				}
				if sub, isSchema := arg.(map[string]any); isSchema {
					violations = append(violations, s.violations(sub, child, path+"."+key)...)
				} else if arg == false {
					violate("has the unknown key %s", key)
				}
			}
		case "propertyNames":
			for key := range object {
				violations = append(violations, s.violations(arg.(map[string]any), key, path+"."+key)...)
			}
		case "minProperties":
			if isObject && len(object) < int(arg.(float64)) {
				violate("has too few keys")
			}
		case "dependentRequired":
			for key, needs := range arg.(map[string]any) {
				for _, need := range needs.([]any) {
					if object[key] != nil && object[need.(string)] == nil {
						violate("has %s without %v", key, need)
					}
				}
			}
		case "dependentSchemas":
			for key, sub := range arg.(map[string]any) {
				if object[key] != nil && !satisfies(sub) {
					violate("has a %s that does not fit the rest", key)
				}
			}
		case "items":
			for i, entry := range list {
				violations = append(violations, s.violations(arg.(map[string]any), entry, fmt.Sprintf("%s[%d]", path, i))...)
			}
		case "minItems":
			if isList && len(list) < int(arg.(float64)) {
				violate("has too few entries")
			}
		case "maxItems":
			if isList && len(list) > int(arg.(float64)) {
				violate("has too many entries")
			}
		case "uniqueItems":
			for i := range list {
				if slices.ContainsFunc(list[:i], func(e any) bool { return reflect.DeepEqual(e, list[i]) }) {
					violate("has entry %d twice", i)
				}
			}
		case "anyOf", "oneOf", "allOf":
			count := 0
			for _, sub := range arg.([]any) {
				if satisfies(sub) {
					count++
				}
			}
			if count == 0 || keyword == "oneOf" && count > 1 || keyword == "allOf" && count < len(arg.([]any)) {
				violate("fits %d of %s", count, keyword)
			}
		case "not":
			if satisfies(arg) {
				violate("is what must not be")
			}
		case "if":
			if satisfies(arg) && !satisfies(rule["then"]) {
				violate("lacks what its kind needs")
			}
		default:
			s.t.Fatalf("%s: the test does not know the keyword %s", path, keyword)
		}
	}

	return violations
}

func hasType(v any, name string) bool {
	switch v := v.(type) {
	case map[string]any:
		return name == "object"
	case []any:
		return name == "array"
	case string:
		return name == "string"
	case bool:
		return name == "boolean"
	case float64:
		return name == "number" || name == "integer" && v == math.Trunc(v)
	}

	return false
}

func (s schema) check(text []byte) []string {
	var v any
	if err := json.Unmarshal(text, &v); err != nil {
		s.t.Fatal(err)
	}
	return s.violations(s.root, v, "")
}

func TestPublicFilesSatisfyTheSchema(t *testing.T) {
	t.Parallel()

	s := parseSchema(t, minutesfile.Schema)
	for name, data := range publicFiles(t) {
		f := parse(t, name, data)
		texts := [][]byte{encode(f, "json")}

		marshalled, err := json.Marshal(f)
		if err != nil {
			t.Fatal(err)
		}

		texts = append(texts, marshalled)
		if strings.HasSuffix(name, ".json") {
			texts = append(texts, data)
		}

		for i, text := range texts {
			for _, violation := range s.check(text) {
				t.Errorf("%s in form %d violates the schema: %s", name, i, violation)
			}
		}
	}
}

func TestSchema_RefusesInvalidFiles(t *testing.T) {
	t.Parallel()

	s := parseSchema(t, minutesfile.Schema)
	good := string(encode(parse(t, "every-key.yaml", readTestdata(t, "every-key.yaml")), "json"))
	for _, change := range [][2]string{
		{`"closed_at"`, `"closedAt"`},
		{`"tavolo-minutes/1"`, `"tavolo-minutes/2"`},
		{`"ballot": "abstain"`, `"ballot": "perhaps"`},
		{`"weight": 2`, `"weight": 0`},
		{`"weight": 2`, `"weight": 2.5`},
		{`"weight": 2`, `"weight": "2"`},
		{`"id": "csm-orari"`, `"id": "csm orari"`},
		{`"id": "guest"`, `"id": "electorate"`},
		{`{"id": "guest"}`, `{}`},
		{`"scope": "area"`, `"scope": "strategic_planning"`},
		{`"2/3"`, `"2 of 3"`},
		{`"2026-03-05T16:00:00+01:00"`, `"5 March"`},
		{`"present_count": 15`, `"present_count": 10001`},
		{`"body": "association", `, ``},
		{`"due": "2026-04-01"`, `"due": "1-Apr"`},
		{`, "due": "2026-04-01"`, ``},
		{`"claimed_consensus": true,`, ``},
		{`{"count": 5}`, `{}`},
		{`{"count": 5}`, `{"count": 5, "fraction": "1/2"}`},
		{`"answers": 1, "reply": "partly"`, `"reply": "partly"`},
		{`["facilitator", "secretary"]`, `["facilitator", "facilitator"]`},
		{`["professional"]`, `[]`},
		{`"user": {"for": 2, "against": 1}`, `"Utenti del sabato": {"for": 2}`},
		{`, "same_as_outcome": true`, ``},
	} {
		if !strings.Contains(good, change[0]) {
			t.Fatalf("the good file does not contain %s", change[0])
		}
		text := []byte(strings.Replace(good, change[0], change[1], 1))
		if len(s.check(text)) == 0 {
			t.Errorf("the schema accepts %s", change[1])
		}
		if _, err := minutesfile.Parse("f.json", text); err == nil {
			t.Errorf("the parser accepts %s", change[1])
		}
	}
}

// target follows the references of a property to the object whose keys it has: directly, in the entries of a list,
// or in the values of a map.
func (s schema) target(property map[string]any) (name string) {
	for {
		if ref, ok := property["$ref"].(string); ok {
			return strings.TrimPrefix(ref, "#/$defs/")
		}

		next, ok := property["items"].(map[string]any)
		if !ok {
			next, ok = property["additionalProperties"].(map[string]any)
		}
		if !ok {
			return ""
		}

		property = next
	}
}

// enumWords returns the values of an enumeration, of the property itself or of the entries of its list.
func enumWords(property map[string]any) []string {
	if items, ok := property["items"].(map[string]any); ok {
		property = items
	}

	var list []string
	values, _ := property["enum"].([]any)
	for _, v := range values {
		list = append(list, v.(string))
	}

	return list
}

func TestSchema_MatchesKeyTables(t *testing.T) {
	t.Parallel()

	s := parseSchema(t, minutesfile.Schema)
	parser := map[string][]string{}
	for _, k := range minutesfile.Keys() {
		parser[k.Object] = append(parser[k.Object], k.Key)
		object := s.root
		if k.Object != "file" {
			object = s.resolve("#/$defs/" + k.Object)
		}

		property, _ := object["properties"].(map[string]any)[k.Key].(map[string]any)
		if property == nil {
			t.Errorf("the schema does not know %s.%s", k.Object, k.Key)
			continue
		}

		if got := enumWords(property); !slices.Equal(got, k.Words) {
			t.Errorf("%s.%s: the schema has the words %v, the parser %v", k.Object, k.Key, got, k.Words)
		}
		if k.Child != "" && s.target(property) != k.Child {
			t.Errorf("%s.%s: the schema has %q beneath, the parser %q", k.Object, k.Key, s.target(property), k.Child)
		}
		if property["description"] == nil && property["$ref"] == nil {
			t.Errorf("%s.%s has no description", k.Object, k.Key)
		}

		required, _ := object["required"].([]any)
		if slices.Contains(required, any(k.Key)) != k.Required {
			t.Errorf("%s.%s: parser and schema disagree on whether it is required", k.Object, k.Key)
		}
	}

	objects := map[string]any{"file": s.root}
	maps.Copy(objects, s.root["$defs"].(map[string]any))

	for name, def := range objects {
		properties, isObject := def.(map[string]any)["properties"].(map[string]any)
		if !isObject {
			continue
		}
		if def.(map[string]any)["additionalProperties"] != false {
			t.Errorf("%s allows additional properties, want false", name)
		}

		for key := range properties {
			if !slices.Contains(parser[name], key) {
				t.Errorf("the parser does not know %s.%s of the schema", name, key)
			}
		}
	}

	if len(parser) < 15 {
		t.Errorf("compared %d objects, want at least 15", len(parser))
	}
}

func TestExampleFileHasEveryKey(t *testing.T) {
	t.Parallel()
	text := readTestdata(t, "every-key.yaml")
	for _, k := range minutesfile.Keys() {
		if !bytes.Contains(text, []byte(k.Key+":")) {
			t.Errorf("every-key.yaml lacks the key %s.%s", k.Object, k.Key)
		}
	}
}

func TestAnswerSchema_AcceptsAnswers(t *testing.T) {
	t.Parallel()

	s := parseSchema(t, minutesfile.AnswerSchema)
	const answer = `{"rules": "roles/1", "as_of": "2026-11-22T00:00:00Z",
	 "decisions": [{"session": "2026-03-05", "id": "d1", "outcome": "adopted",
	   "roles": [{"who": "u1", "role": "decisive", "rule": 13, "reason": "binding_vote", "role_at_decision": "decisive", "power": "5/16",
	              "shapley": "1/6", "pivotal": true, "flags": ["abstained"], "evidence": [12, 17, 31]},
	             {"who": "users:strict", "role": "other", "rule": 2, "reason": "no_rule", "role_at_decision": "other", "pivotal": "suppressed", "flags": [], "evidence": []}]}]}`

	for _, violation := range s.check([]byte(answer)) {
		t.Errorf("a valid answer violates the schema: %s", violation)
	}

	for _, change := range [][2]string{
		{`"power": "5/16"`, `"power": 0.3125`}, {`"5/16"`, `"5/0"`}, {`"rule": 13`, `"rule": 14`}, {`"pivotal": true`, `"pivotal": "yes"`},
		{`"role": "decisive"`, `"role": "Decisive"`}, {`"outcome": "adopted"`, `"outcome": "deferred"`}, {`"who": "u1", `, ``},
		{`"rules"`, `"version"`}, {`"evidence": []`, `"evidence": ["e1"]`}, {`"reason": "no_rule"`, `"reason": "no rule"`},
	} {
		if len(s.check([]byte(strings.Replace(answer, change[0], change[1], 1)))) == 0 {
			t.Errorf("the schema of the answer accepts %s", change[1])
		}
	}
}
