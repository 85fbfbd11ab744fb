package importer

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/minutesfile"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/text/markedtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// File is a minutes file to import.
type File struct {
	Name    string
	Data    []byte
	Minutes *minutesfile.File
	// Answers holds the author's replies to the questions that an earlier import attempt asked, such as whether two
	// names are the same person.
	Answers minutesfile.Answers
	// Reason explains why this file corrects an earlier import. It is used only where the file itself gives no reason.
	Reason string
	// FormerMembers has the short ids of the participants who do not belong to the group today.
	FormerMembers []string
}

// ExplainsCorrection reports whether the file itself gives the reason for a correction.
func (f File) ExplainsCorrection() bool {
	return slices.ContainsFunc(f.Minutes.Items, func(item minutesfile.Item) bool {
		return slices.ContainsFunc(item.Decisions, func(d minutesfile.Decision) bool { return len(d.CorrectedBecause) > 0 })
	})
}

// WorkspaceKey is the same for all files of a department.
func (f File) WorkspaceKey() string { return f.Minutes.Department.ID }

// InitiativeKey is the same for all files of a group.
func (f File) InitiativeKey() string { return f.WorkspaceKey() + " " + f.Minutes.Initiative.ID }

// ReadFiles reads and parses minutes files. If any file is invalid, it returns no files, and an error that lists the
// problems of all files. It writes their remarks to remarksOut.
func ReadFiles(names []string, remarksOut io.Writer) ([]File, error) {
	var files []File
	var problems []string
	for _, name := range names {
		data, err := localfile.ReadAtMost(name, minutesfile.MaxBytes)
		if err != nil {
			return nil, err
		}

		parsed, err := Parse(name, data)
		if err != nil {
			problems = append(problems, err.Error())
			continue
		}

		if remarks := parsed.Remarks(); len(remarks) > 0 {
			_, _ = fmt.Fprintln(remarksOut, remarks.Text(terminal.Language()))
		}
		files = append(files, File{Name: name, Data: data, Minutes: parsed})
	}

	if len(problems) > 0 {
		return nil, terminal.Refusal(strings.Join(problems, "\n"))
	}

	return files, nil
}

// Parse parses a minutes file. If the file is invalid, the error describes its problems in the language of the
// terminal.
func Parse(name string, data []byte) (*minutesfile.File, error) {
	parsed, err := minutesfile.Parse(name, data)
	if problems, ok := errors.AsType[minutesfile.Problems](err); ok {
		return nil, terminal.Refusal(problems.Text(terminal.Language()))
	}
	return parsed, err
}

// Contradictions returns those within and among the files, for which no record is needed.
func Contradictions(files []File) (problems minutesfile.Problems) {
	var parsed []*minutesfile.File
	for _, file := range files {
		parsed = append(parsed, file.Minutes)
		problems = append(problems, file.Minutes.Contradictions()...)
	}
	return append(problems, minutesfile.ItemIDsReusedAmong(parsed)...)
}

// CheckSessionIDs returns an error if two different files have the same session id, because the later file would
// replace the earlier one.
func CheckSessionIDs(files []File) error {
	bySession := map[string]File{}
	for _, file := range files {
		session := file.Minutes.Session.ID
		key := file.InitiativeKey() + ":" + session
		if earlier, found := bySession[key]; found && !bytes.Equal(earlier.Data, file.Data) {
			return terminal.Refusal(
				terminal.Sentence("minutes/same-session", "file", file.Name, "other", earlier.Name, "session", session),
			)
		}
		bySession[key] = file
	}

	return nil
}

// fileError is an error about a position in a minutes file. Calling it returns its message in the given language.
type fileError func(lang string) string

// Error returns the English message. A fileError is a function that returns its message in a given language.
func (messageIn fileError) Error() string { return messageIn(catalogue.English) }

func (messageIn fileError) forAPI() error {
	refusal := decider.Refuse("minutes/refused", "problems", messageIn(catalogue.English))
	return refusal.WithPrivateArgs("problems@it", messageIn(catalogue.Italian))
}

func refuseOutdated(meeting *apiv1.RecordedRequest) error {
	address := "/v1/workspaces/" + meeting.Workspace + "/sessions/" + meeting.Initiative + ":" + meeting.Session
	return decider.Refuse("minutes/outdated", "address", address+"/minutes.json?with_later_changes")
}

// refuseUnanswered tells a token nothing that is recorded, because it may be one that only writes.
func refuseUnanswered(questions []minutesfile.Question, isForToken bool) error {
	text := func(lang string) string {
		var lines []string
		for _, question := range questions {
			if isForToken {
				question.Was = markedtext.Ellipsis
			}
			lines = append(lines, question.Text(lang))
		}
		return strings.Join(lines, "\n")
	}

	refusal := decider.Refuse("minutes/questions", "questions", strconv.Itoa(len(questions)))
	// The questions contain names. WithPrivateArgs attaches them so that the author sees them, but they are never logged.
	return refusal.WithPrivateArgs("questions@it", text(catalogue.Italian), "questions@en", text(catalogue.English))
}

func addPosition(err error, file File, steps []minutesfile.Step, shortIDsByPseudonym map[string]string) error {
	var refusal *decider.Refusal
	if !errors.As(err, &refusal) || refusal.Code == "eventlog/conflict" { // a conflict is not the file's fault
		return err
	}

	commandIndex, parseErr := strconv.Atoi(refusal.Args["command"])
	if parseErr != nil || commandIndex >= len(steps) {
		return err
	}

	args := map[string]string{}
	for name, value := range refusal.Args {
		args[name] = cmp.Or(shortIDsByPseudonym[value], value)
	}

	path := steps[commandIndex].Path
	line, column := file.Minutes.Place(path)

	return fileError(func(lang string) string {
		return fmt.Sprintf("%s:%d:%d %s: %s", file.Name, line, column, path, catalogue.Sentence(refusal.Code, lang, args))
	})
}
