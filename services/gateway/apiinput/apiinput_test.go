package apiinput

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/apidoc"
)

// contractField is a field at any depth of a request. body is that request with %s for the field's value.
type contractField struct {
	protoreflect.FieldDescriptor
	request    protoreflect.MessageDescriptor
	path, body string
}

func contractFields(t *testing.T) (all []contractField) {
	files := apidoc.Files()

	isEntered := map[protoreflect.FullName]bool{"tavolo.command.v1.Command": true} // some messages contain themselves
	var add func(request, message protoreflect.MessageDescriptor, path, body string)
	add = func(request, message protoreflect.MessageDescriptor, path, body string) {
		isEntered[message.FullName()] = true
		defer delete(isEntered, message.FullName())

		for i := range message.Fields().Len() {
			field := message.Fields().Get(i)
			path, body := fieldPath(path, field.JSONName()), fmt.Sprintf(body, `{"`+field.JSONName()+`": %s}`)
			all = append(all, contractField{field, request, path, body})

			if field.IsList() {
				path, body = path+"[0]", fmt.Sprintf(body, "[%s]")
				all = append(all, contractField{field, request, path, body})
			}
			if !field.IsMap() && FormOfValue(field).Name == "object" && !isEntered[field.Message().FullName()] {
				add(request, field.Message(), path, body)
			}
		}
	}

	files.RangeFilesByPackage("tavolo.api.v1", func(file protoreflect.FileDescriptor) bool {
		for i := range file.Services().Len() {
			methods := file.Services().Get(i).Methods()
			for j := range methods.Len() {
				add(methods.Get(j).Input(), methods.Get(j).Input(), "", "%s")
			}
		}
		return true
	})
	return all
}

// described returns a fault's field and form, and checks that its sentence names the field.
func described(t *testing.T, err error) string {
	t.Helper()
	fault, ok := errors.AsType[*Fault](err)
	if !ok {
		return ""
	}

	for _, lang := range catalogue.Languages() {
		say := func(key string, args map[string]string) string { return catalogue.Sentence(key, lang, args) }
		if got := fault.Sentence("", say); !strings.Contains(got, fault.Field) || strings.Contains(got, "input/") {
			t.Errorf("sentence about %s in %s = %q, want the field and its form", fault.Field, lang, got)
		}
	}
	return fault.Field + " " + fault.Name
}

func TestEveryMistypedFieldIsNamedWithItsForm(t *testing.T) {
	t.Parallel()

	for _, field := range contractFields(t) {
		decode := func(value string) error {
			return DecodeJSON(fmt.Appendf(nil, field.body, value), dynamicpb.NewMessage(field.request))
		}

		err := decode(`"è?"`)
		if err == nil {
			err = decode(`{"clear": "a"}`)
		}
		if got := described(t, err); !strings.HasPrefix(got, field.path+" ") {
			t.Fatalf("fault in %s of %s = %q, want that field", field.path, field.request.Name(), got)
		}

		if example := err.(*Fault).Example; decode(strings.ReplaceAll(example, "{…}", "{}")) != nil {
			t.Errorf("%s refuses its own example %s", field.FullName(), example)
		}
	}
}

func TestDecodeJSON_FindsTheFaultAndQuotesNoValue(t *testing.T) {
	t.Parallel()

	for body, want := range map[string]string{
		"{\n \"workspace\":\"èèèèèèèè\", \"sesion\":\"x\"}": "sesion known-field column=26 encoding=json field=sesion line=2",
		`{"seats":[{},{"Ada Rossi":1}]}`:                    "seats[1].… known-field column=15 encoding=json line=1",
		`{"seats":null,"title":"Ada"}`:                      "title text column=23 encoding=json line=1",
		`{"unnamed":{"user":1},"items":1}`:                  "items list column=31 encoding=json line=1",
		`{"workspace":"a","workspace":"b"}`:                 "workspace once column=18 encoding=json line=1",
		`{"workspace":"a",}`:                                " json column=18 encoding=json line=1",
		`workspace=a`:                                       " json column=1 encoding=json line=1",
		``:                                                  " json column=1 encoding=json line=1",
		`{"workspace":"\ud800"}`:                            " json encoding=json",
		"{\"workspace\":\"\xff\"}":                          " json column=14 encoding=json line=1",
	} {
		err := DecodeJSON([]byte(body), &commandv1.CorrectSession{})
		if got := described(t, err) + strings.TrimPrefix(err.Error(), "gateway/unreadable"); got != want {
			t.Errorf("fault in %s = %q, want %q", body, got, want)
		}
	}
}

// The tests of package aggregate leave out each field of each command.
func TestExplain_FindsValuesOfAWrongForm(t *testing.T) {
	t.Parallel()

	const ada = "01a2c616-a493-7d7a-86a9-5be3b81d06c8"
	mark := &commandv1.Text{Runs: []*commandv1.TextRun{{Name: &commandv1.NameMark{Participants: make([]string, 2000)}}}}
	for _, c := range []struct {
		request proto.Message
		refusal error
		want    string
	}{
		{&commandv1.ProposeItem{Item: "b"}, decider.Refuse("id/malformed", "kind", "item"), "item full-id"},
		{
			&commandv1.SetAgenda{Session: "g:s", Items: []string{"g:a", "h:b"}},
			decider.Refuse("id/of-another-initiative", "kind", "item"), "items[1] full-id",
		},
		{&apiv1.GetDecisionRequest{Decision: "d1"}, decider.Refuse("decision/unknown"), "decision decision-id"},
		{&apiv1.GetDecisionRequest{Decision: "g:s:d1"}, decider.Refuse("decision/unknown"), ""},
		{&apiv1.GetDecisionRequest{}, decider.Refuse("workspace/unknown"), "workspace id"},
		{&commandv1.RecordAgreement{Decision: "g:s:d1"}, decider.Refuse("session/unknown"), ""},
		{&commandv1.ProposeItem{ProposedBy: "u1"}, decider.Refuse("item/not-enrolled", "participant", "u1"), "proposedBy pseudonym"},
		{&commandv1.ProposeItem{ProposedBy: ada}, decider.Refuse("item/not-enrolled", "participant", ada), "proposedBy pseudonym"},
		{&commandv1.ProposeItem{Purpose: 99}, decider.Refuse("command/malformed"), "purpose enum"},
		{&commandv1.ProposeItem{Minutes: 9999}, decider.Refuse("item/too-long"), "minutes integer"},
		{&commandv1.ProposeItem{Title: mark}, decider.Refuse("command/too-many"), "title.runs[0].name.participants shorter"},
		{&commandv1.TakeTask{Due: "19/3"}, decider.Refuse("initiative/task-day"), "due day"},
		{&commandv1.CloseVoting{Decision: "g:s:d1"}, decider.Refuse("decision/not-open"), ""},
	} {
		err := Explain(c.request, c.refusal)
		if got := described(t, err); got != c.want || !errors.Is(err, c.refusal) {
			t.Errorf("Explain(%T, %v) = %q, %v; want %q and the same code", c.request, c.refusal, got, err, c.want)
		}
	}
}

func TestExplain_AdvisesOnlyOnAWrongForm(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		request    proto.Message
		code, want string
	}{
		{&commandv1.TakeNotes{Edits: []*commandv1.ParagraphEdit{{Paragraph: "p1"}}}, "session/notes-malformed", "input/check"},
		{&commandv1.SendLetter{Letter: "l9"}, "initiative/letter-unknown", "input/check"},
		{&commandv1.StateRetention{Months: 5}, "workspace/retention-months", "input/check"},
		{&commandv1.RecordFollowUp{Day: "2026-03-19"}, "decision/step-day", "input/check"},
		{&commandv1.RecordFollowUp{Day: "19/3"}, "decision/step-day", "input/day"},
		{&commandv1.TakeNotes{}, "session/notes-malformed", "input/missing input/list"},
	} {
		fault := Explain(c.request, decider.Refuse(c.code)).(*Fault)
		got := fault.Sentence(c.code, func(key string, _ map[string]string) string { return key })
		if want := c.code + " " + c.want; got != want {
			t.Errorf("sentences for %v = %q, want %q", c.request, got, want)
		}
	}
}

func TestTablesAgreeWithTheContract(t *testing.T) {
	t.Parallel()

	hasForm := regexp.MustCompile(`^ (Pseudonyms? of|Full ids? of|Codes? of the constituenc)|yyyy-mm-dd`)
	exists := map[string]bool{}
	for _, field := range contractFields(t) {
		name, qualified := string(field.Name()), qualifiedName(field)
		_, isListed := contentByField[name]
		_, isListedApart := contentByField[qualified]

		comment := field.ParentFile().SourceLocations().ByDescriptor(field.FieldDescriptor).LeadingComments
		isInCommand := field.request.ParentFile().Package() == "tavolo.command.v1"
		if isInCommand && hasForm.MatchString(comment) && !isListed && !isListedApart {
			t.Errorf("fieldsByContent lacks %s:%s", qualified, comment)
		}
		exists[name], exists[qualified] = true, true
	}

	for _, table := range []map[string]string{missingFields, unsuitableFields} {
		for _, code := range slices.Sorted(maps.Keys(table)) {
			for name := range strings.FieldsSeq(table[code]) {
				if !exists[name] || !catalogue.Pages.Has(code) {
					t.Errorf("the code %s or its field %s does not exist", code, name)
				}
			}
		}
	}
}

func TestGuideListsEveryForm(t *testing.T) {
	t.Parallel()

	guide, err := os.ReadFile("../../../docs/api.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, key := range catalogue.Codes("en") {
		name, isInput := strings.CutPrefix(key, "input/")
		isForm := isInput && !slices.Contains([]string{"check", "missing"}, name)
		if isForm && !strings.Contains(string(guide), "`"+name+"`") {
			t.Errorf("docs/api.md lacks the form %s", name)
		}
	}
}
