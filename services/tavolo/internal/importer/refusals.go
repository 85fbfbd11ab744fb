package importer

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"tavolo/pkg/catalogue"
	"tavolo/pkg/decider"
	"tavolo/pkg/minutes"
)

// fileError returns, in a given language, why a file is refused and at which position.
type fileError func(lang string) string

func (e fileError) Error() string { return e(catalogue.English) }

func (e fileError) forAPI() error {
	return decider.Refuse("minutes/refused", "problems", e(catalogue.English)).Telling("problems@it", e(catalogue.Italian))
}

// refuseUnanswered refuses a file until its author has answered the questions. Only the author may see the names in
// them.
func refuseUnanswered(questions []minutes.Question) error {
	text := func(lang string) string {
		var lines []string
		for _, question := range questions {
			lines = append(lines, question.Text(lang))
		}
		return strings.Join(lines, "\n")
	}

	return decider.Refuse("minutes/questions", "questions", strconv.Itoa(len(questions))).
		Telling("questions@it", text(catalogue.Italian), "questions@en", text(catalogue.English))
}

// addPosition turns the ledger's refusal of a step into a fileError, with short ids in place of pseudonyms. It returns
// other errors unchanged.
func addPosition(err error, file File, steps []minutes.Step, shortIDs map[string]string) error {
	var refusal *decider.Refusal
	if !errors.As(err, &refusal) || refusal.Code == "eventlog/conflict" {
		return err
	}

	index, parseErr := strconv.Atoi(refusal.Args["command"])
	if parseErr != nil || index >= len(steps) {
		return err
	}

	args := map[string]string{}
	for name, value := range refusal.Args {
		args[name] = cmp.Or(shortIDs[value], value)
	}

	path := steps[index].Path
	line, column := file.Minutes.Place(path)

	return fileError(func(lang string) string {
		return fmt.Sprintf("%s:%d:%d %s: %s", file.Name, line, column, path, catalogue.Sentence(refusal.Code, lang, args))
	})
}
