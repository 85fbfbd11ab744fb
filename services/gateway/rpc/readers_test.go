package rpc_test

import (
	"io/fs"
	"os"
	"path/filepath"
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
	"site/decisions/ballothandlers.go":   "site/decisions/slip.html",
	"site/decisions/paperhandlers.go":    "site/decisions/slip.html",
	"site/decisions/decisionhandlers.go": "site/decisions/acts.go",
	"site/group/taskform.go":             "site/group/tasks.go",
	"site/jointdocument/handlers.go":     "site/jointdocument/draft.go",
	"site/membership/questions.go":       "site/membership/ask.html",
	"site/minutes/pagehandlers.go":       "site/minutes/question.html",
	"site/questionnaires/respondent.go":  "site/questionnaires/question.html",
	"web/src/deciding/delivered.ts":      "web/src/deciding/voting.tsx",
	"web/src/meeting/turn.ts":            "web/src/meeting/floor.tsx",
	"web/src/entering/answer.ts":         "web/src/entering/seat.tsx",

	"site/confirmation/entries.go":          "", // the management's answer
	"site/questionnaires/agendahandlers.go": "",
	"web/src/choosing/hands.tsx":            "",
	"web/src/deciding/lead.tsx":             "",
	"web/src/deciding/showofhands.tsx":      "",
	"web/src/meeting/tasks.tsx":             "", // buttons that take a task or give it back
	"web/src/parts/unsent.tsx":              "", // it only names what waits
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
	isNoMembersScreen := regexp.MustCompile(`_test\.go$|^web/src/(api\.ts|gen/|console/|offline/|past/|sheets/|since/)`)

	senders, gateway := 0, os.DirFS("..")
	check := func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || isNoMembersScreen.MatchString(path) {
			return err
		}
		source, err := fs.ReadFile(gateway, path)
		if err != nil || !sends.Match(source) {
			return err
		}

		senders++
		if form, isListed := formOf[path]; isListed && form == "" {
			return nil
		} else if isListed {
			source, err = os.ReadFile(filepath.Join("..", form))
		}
		if !strings.Contains(string(source), "Readers") {
			t.Errorf("%s sends %s, and its form does not say who reads that", path, sends.Find(source))
		}
		return err
	}
	for _, folder := range []string{"site", "web/src"} {
		if err := fs.WalkDir(gateway, folder, check); err != nil {
			t.Fatal(err)
		}
	}
	if senders < 20 {
		t.Errorf("found %d files that send one of %v, want at least 20", senders, commands)
	}
}
