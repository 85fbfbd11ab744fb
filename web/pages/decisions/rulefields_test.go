package decisions

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	"tavolo/pkg/wording/rulenotes"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// fieldsWithoutWords has the reason for each field of a vote's terms that leaves the section on the rule as it is.
var fieldsWithoutWords = map[string]string{
	"charter.rule.options":            "it follows from the options, which the section lists",
	"charter.electorate.standing":     "it only gives the electors their standing, which has words",
	"charter.boxed":                   "it says where the ballots of a secret vote are kept",
	"charter.standing_rule":           "it says where the rule comes from, and the section quotes that source",
	"charter.confirmer":               "the section on the request says who answers",
	"charter.confirm_within_days":     "the section on the request has the day",
	"charter.confirm_from_sending":    "the section on the request has the day",
	"charter.to_other_body":           "the head of the page says to whom the request goes",
	"charter.open_question":           "the head of the page calls it a question",
	"charter.followed":                "the head of the page says it, and it is no term of a vote",
	"charter.matter":                  "a note above the section says it, and it changes no count",
	"electors.participant":            "the table of voters names her",
	"electors.constituency":           "a person's side is secret",
	"electors.side_hidden":            "it belongs to a person's side, and a note says that the rule counts only shown ones",
	"electors.employed_by_department": "it would reveal a person's side",
	"electors.speaks_for":             "it would reveal a person's side",
	"electors.present":                "it is a fact of the meeting, which the count of the quorum gives",
	"electors.mandate":                "it binds the voter, and changes no count",
	"electors.proxy":                  "the table of voters says who holds it",
}

// sampleRules has a rule for each kind of count, with the parts that other fields need in order to apply.
var sampleRules = []string{
	`method: METHOD_MAJORITY tie: TIE_CHAIR chair: "a"`,
	`method: METHOD_MAJORITY threshold {fraction {numerator: 1 denominator: 3}}`,
	`method: METHOD_MAJORITY quorum {count: 1 fraction {numerator: 1 denominator: 3}}
		second_call {quorum {count: 1 fraction {numerator: 1 denominator: 4}}}`,
	`method: METHOD_CONSTITUENCIES constituencies {of: "user" threshold {fraction {numerator: 1 denominator: 3}}}`,
	`method: METHOD_UNANIMITY`, `method: METHOD_UNANIMITY base: BASE_PRESENT`,
	`method: METHOD_CONSENT`, `method: METHOD_SOLE holder: "a"`, `method: METHOD_ELSEWHERE`,
	`method: METHOD_APPROVAL min_support {numerator: 1 denominator: 3}`, `method: METHOD_DOTS dots: 5 most: 3`,
	`method: METHOD_RANKED`,
}

// sampleTerms has three voters, and a fourth who is absent.
func sampleTerms(t *testing.T, rule, electorate string) *eventv1.CharterWritten {
	t.Helper()

	terms := &eventv1.CharterWritten{}
	if err := prototext.Unmarshal([]byte("charter {rule {"+rule+"} electorate {"+electorate+"}}"), terms); err != nil {
		t.Fatal(err)
	}
	for i, id := range []string{"a", "b", "c", "d"} {
		terms.Electors = append(terms.Electors, &eventv1.Elector{
			Participant: id, Constituency: "user", Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: i < 3,
		})
	}
	return terms
}

func viewOfTerms(terms *eventv1.CharterWritten) *apiv1.DecisionView {
	vote := &decision.State{Phase: decision.Open, Charter: terms.Charter, Electors: terms.Electors}
	return &apiv1.DecisionView{
		Id: "i:s:d", Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN, Charter: terms.Charter, Electors: terms.Electors,
		RuleNotes: rulenotes.Of(terms.Charter.Rule, vote, nil),
	}
}

func ruleSection(t *testing.T, terms *eventv1.CharterWritten, isPublic bool) string {
	people := doc.NewGroupPeople("en", []*apiv1.ParticipantView{{Participant: "a", Name: "Ada"}, {Participant: "b", Name: "Bruno"}})
	people.Anonymous = isPublic
	return doctest.Markdown(t, doc.Document{Blocks: []doc.Block{Builder{People: people, Decision: viewOfTerms(terms)}.Charter()}})
}

type fieldPath []protoreflect.FieldDescriptor

func (p fieldPath) String() string {
	var names []string
	for _, field := range p {
		names = append(names, string(field.Name()))
	}
	return strings.Join(names, ".")
}

// leaves lists the fields at and below p. A message in fieldsWithoutWords counts as one field.
func (p fieldPath) leaves() (paths []fieldPath) {
	field := p[len(p)-1]
	if field.Message() == nil || field.IsMap() || fieldsWithoutWords[p.String()] != "" {
		return []fieldPath{p}
	}

	for i := range field.Message().Fields().Len() {
		paths = append(paths, append(slices.Clone(p), field.Message().Fields().Get(i)).leaves()...)
	}
	return paths
}

// variants returns copies of terms with other values in the field. Of a list of messages it changes the first.
func (p fieldPath) variants(terms *eventv1.CharterWritten) (variants []*eventv1.CharterWritten) {
	field := p[len(p)-1]
	for _, value := range sampleValues(field) {
		variant := proto.CloneOf(terms)
		message := variant.ProtoReflect()
		for _, parent := range p[:len(p)-1] {
			switch {
			case !parent.IsList():
				message = message.Mutable(parent).Message()
			case message.Get(parent).List().Len() > 0:
				message = message.Mutable(parent).List().Get(0).Message()
			default:
				return nil
			}
		}

		switch {
		case field.IsMap():
			message.Mutable(field).Map().Set(protoreflect.ValueOfString("user").MapKey(), value)
		case field.IsList():
			message.Mutable(field).List().Append(value)
		case field.Message() != nil:
			message.Mutable(field)
		default:
			message.Set(field, value)
		}
		if !proto.Equal(variant, terms) {
			variants = append(variants, variant)
		}
	}
	return variants
}

func sampleValues(field protoreflect.FieldDescriptor) (values []protoreflect.Value) {
	if field.IsMap() {
		field = field.MapValue()
	}

	switch field.Kind() {
	case protoreflect.EnumKind:
		for i := range field.Enum().Values().Len() {
			values = append(values, protoreflect.ValueOfEnum(field.Enum().Values().Get(i).Number()))
		}
		return values
	case protoreflect.StringKind:
		return []protoreflect.Value{protoreflect.ValueOfString("b"), protoreflect.ValueOfString("2030-01-02")}
	case protoreflect.Uint64Kind:
		return []protoreflect.Value{protoreflect.ValueOfUint64(2)}
	case protoreflect.Uint32Kind:
		return []protoreflect.Value{protoreflect.ValueOfUint32(2)}
	}
	return []protoreflect.Value{protoreflect.ValueOfBool(true)}
}

func fieldsOfTerms() []fieldPath {
	fields := (&eventv1.CharterWritten{}).ProtoReflect().Descriptor().Fields()
	return append(fieldPath{fields.ByName("charter")}.leaves(), fieldPath{fields.ByName("electors")}.leaves()...)
}

func TestEveryFieldOfARuleChangesItsWords(t *testing.T) {
	t.Parallel()

	var paths []string
	for _, path := range fieldsOfTerms() {
		paths = append(paths, path.String())

		hasWords := false
		for _, rule := range sampleRules {
			for _, electorate := range []string{`rule: ELECTORATE_RULE_HERE`, `constituencies: "user"`} {
				terms := sampleTerms(t, rule, electorate)
				hasWords = hasWords || slices.ContainsFunc(path.variants(terms), func(variant *eventv1.CharterWritten) bool {
					return ruleSection(t, variant, false) != ruleSection(t, terms, false)
				})
			}
		}

		switch reason := fieldsWithoutWords[path.String()]; {
		case reason == "" && !hasWords:
			t.Errorf("%s changes no word of the rule: word it, or list it in fieldsWithoutWords", path)
		case reason != "" && hasWords:
			t.Errorf("%s changes the words of the rule, although it is listed because %s", path, reason)
		}
	}

	for path := range fieldsWithoutWords {
		if !slices.Contains(paths, path) {
			t.Errorf("fieldsWithoutWords lists %s, which the contract does not have", path)
		}
	}
}

// outcomes counts every combination of the three present voters' ballots.
func outcomes(terms *eventv1.CharterWritten) string {
	var results strings.Builder
	poll := decision.NewPoll(terms.Charter.Rule, terms.Electors)
	for n := range 27 {
		choices := map[string]int{"a": n%3 + 1, "b": n/3%3 + 1, "c": n/9 + 1}
		fmt.Fprint(&results, poll.Outcome(func(i int) eventv1.Choice {
			return eventv1.Choice(choices[poll.Voters[i].Participant])
		}).Outcome)
	}
	return results.String()
}

// A field that has words under one method must have them under each method that reads it, also for the public.
func TestRulesThatCountDifferentlyReadDifferently(t *testing.T) {
	t.Parallel()

	// The public does not learn whom a rule names.
	secretFields := []string{"charter.rule.chair", "charter.rule.holder"}

	for _, path := range fieldsOfTerms() {
		if fieldsWithoutWords[path.String()] != "" {
			continue
		}

		for _, rule := range sampleRules {
			terms := sampleTerms(t, rule, `rule: ELECTORATE_RULE_GROUP`)
			for _, variant := range path.variants(terms) {
				isYesNo := !decision.AmongOptions(variant.Charter.Rule.Method) && !decision.AmongOptions(terms.Charter.Rule.Method)
				if !isYesNo || decision.CheckRule(variant.Charter.Rule, variant.Electors) != nil || outcomes(variant) == outcomes(terms) {
					continue
				}

				isPublic := !slices.Contains(secretFields, path.String())
				if words := ruleSection(t, terms, isPublic); words == ruleSection(t, variant, isPublic) {
					t.Errorf("%s changes the result under {%v}, but not the words:\n%s", path, variant.Charter.Rule, words)
				}
			}
		}
	}
}
