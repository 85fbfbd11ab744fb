package overhttp

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
)

// formOf has the files that send a member's entry and leave its form to another file. "" is for a screen on
// which no member enters words, a ballot or a consent of her own.
var formOf = map[string]string{
	"pages/decisions/ballothandlers.go":   "pages/decisions/slip.html",
	"pages/decisions/paperhandlers.go":    "pages/decisions/slip.html",
	"pages/decisions/decisionhandlers.go": "pages/decisions/acts.go",
	"pages/group/taskform.go":             "pages/group/tasks.go",
	"pages/jointdocument/handlers.go":     "pages/jointdocument/draft.go",
	"pages/membership/questions.go":       "pages/membership/ask.html",
	"pages/minutes/pagehandlers.go":       "pages/minutes/question.html",
	"pages/questionnaires/respondent.go":  "pages/questionnaires/question.html",
	"client/src/deciding/delivered.ts":    "client/src/deciding/voting.tsx",
	"client/src/meeting/turn.ts":          "client/src/meeting/floor.tsx",
	"client/src/entering/answer.ts":       "client/src/entering/seat.tsx",

	"pages/requestanswers/entries.go":        "", // the management's answer
	"pages/questionnaires/agendahandlers.go": "",
	"client/src/choosing/hands.tsx":          "",
	"client/src/deciding/lead.tsx":           "",
	"client/src/deciding/showofhands.tsx":    "",
	"client/src/meeting/tasks.tsx":           "", // buttons that take a task or give it back
	"client/src/parts/unsent.tsx":            "", // it only names what waits
}

// holdsEntry reports whether a message has a person's words, ballot, side or consent.
func holdsEntry(message protoreflect.MessageDescriptor, depth int) bool {
	for i := range message.Fields().Len() {
		field := message.Fields().Get(i)
		if slices.Contains([]protoreflect.Name{"choice", "selection", "advice", "consents"}, field.Name()) ||
			message.Name() == "DeclareCapacity" {
			return true
		}
		if inner := field.Message(); inner != nil && (inner.Name() == "Text" || depth > 0 && holdsEntry(inner, depth-1)) {
			return true
		}
	}
	return false
}

func TestEveryFormOfAMemberSaysWhoReadsIt(t *testing.T) {
	t.Parallel()

	methods, err := rpc.Methods()
	if err != nil {
		t.Fatal(err)
	}
	var commands []string
	for _, method := range methods {
		input := method.Descriptor.Input()
		if method.Grant == apiv1.Grant_GRANT_TAKE_PART && input.ParentFile().Package() == "tavolo.command.v1" && holdsEntry(input, 2) {
			commands = append(commands, string(input.Name()))
		}
	}
	sends := regexp.MustCompile(`(?:commandv1\.|Service/)(?:` + strings.Join(commands, "|") + `)["{]`)
	isNoMembersScreen := regexp.MustCompile(`_test\.go$|^client/src/(api\.ts|gen/|console/|offline/|past/|sheets/|since/)`)

	senders, web := 0, os.DirFS("../../../../web")
	check := func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || isNoMembersScreen.MatchString(path) {
			return err
		}
		source, err := fs.ReadFile(web, path)
		if err != nil || !sends.Match(source) {
			return err
		}

		senders++
		if form, isListed := formOf[path]; isListed && form == "" {
			return nil
		} else if isListed {
			source, err = fs.ReadFile(web, form)
		}
		if !strings.Contains(string(source), "Readers") {
			t.Errorf("%s sends %s, and its form does not say who reads that", path, sends.Find(source))
		}
		return err
	}
	for _, folder := range []string{"pages", "client/src"} {
		if err := fs.WalkDir(web, folder, check); err != nil {
			t.Fatal(err)
		}
	}
	if senders < 20 {
		t.Errorf("found %d files that send one of %v, want at least 20", senders, commands)
	}
}
