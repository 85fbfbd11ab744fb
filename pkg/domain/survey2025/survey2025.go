// Package survey2025 has the questions and the published figures of the national survey of 2025, which 61 of 135 mental
// health departments answered. A survey that repeats them can be compared with it.
//
// The published article lists 25 of the survey's 28 questions. The English wording comes from its tables, where "…"
// marks words that the article cuts off. The Italian wording was translated from it by a language model, because the
// original was not published.
package survey2025

import (
	"bytes"
	"embed"
	"encoding/csv"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// Question is a question of the national survey of 2025.
type Question struct {
	Code string `json:"id"`
	// Kind is "one" (a single choice), "scale" (a single choice among ordered options) or "several".
	Kind    string `json:"kind"`
	It      string `json:"it"`
	En      string `json:"en"`
	Options []Option
	// AskedIf makes the question conditional: it is asked only if the earlier question AskedIf.Question was answered
	// with one of the options in AskedIf.AnyOf. It is zero for an unconditional question.
	AskedIf struct {
		Question string
		AnyOf    []string `json:"any_of"`
	} `json:"asked_if"`
}

// Option is a possible answer to a question, with its Italian and English wording.
type Option struct {
	Code string `json:"code"`
	It   string `json:"it"`
	En   string `json:"en"`
}

// Figure is a published result: N out of Base departments chose an option.
type Figure struct{ N, Base int }

//go:embed questions.json figures.csv
var files embed.FS

// questions holds the survey's questions from the embedded questions.json.
var questions = func() (parsed []Question) {
	must(json.Unmarshal(readEmbedded("questions.json"), &parsed))
	return parsed
}()

type figureKey struct{ question, option string }

// figures holds the survey's published results from the embedded figures.csv.
var figures = func() map[figureKey]Figure {
	lines, err := csv.NewReader(bytes.NewReader(readEmbedded("figures.csv"))).ReadAll()
	must(err)
	parsed := map[figureKey]Figure{}
	for _, line := range lines[1:] { // columns: source, question, option, n, base, percent, printed
		n, err := strconv.Atoi(line[3])
		must(err)
		denominator, err := strconv.Atoi(line[4])
		must(err)
		parsed[figureKey{question: line[1], option: line[2]}] = Figure{n, denominator}
	}

	return parsed
}()

func readEmbedded(name string) []byte {
	data, err := files.ReadFile(name)
	must(err)
	return data
}

// must panics if err is not nil. It is used only for embedded files, where an error means a broken build.
func must(err error) {
	if err != nil {
		panic("survey2025: load the embedded survey data: " + err.Error())
	}
}

// Questions returns all published questions, in their order.
func Questions() []Question { return slices.Clone(questions) }

// Find returns the survey's question with the given code, and whether there is one.
func Find(code string) (Question, bool) {
	i := slices.IndexFunc(questions, func(q Question) bool { return q.Code == code })
	if i < 0 {
		return Question{}, false
	}
	return questions[i], true
}

// Published returns the survey's published result for an answer option, and whether there is one.
func Published(question, option string) (Figure, bool) {
	result, ok := figures[figureKey{question, option}]
	return result, ok
}

// Match returns the survey's question whose Italian or English wording equals text, ignoring case, spaces and
// punctuation. It returns false if there is none.
func Match(text string) (Question, bool) {
	normalised := normalise(text)
	for _, q := range questions {
		if matchesWording(normalised, q.It, q.En) {
			return q, true
		}
	}
	return Question{}, false
}

func matchesWording(normalised, italian, english string) bool {
	if normalised == "" {
		return false
	}
	return normalise(italian) == normalised || normalise(english) == normalised
}

// MatchOptions maps option texts to the codes of q's options with the same wording. A text without a match gets "".
//
// If both lists have the same length, and every match is at the same position in both, the lists are taken to be the
// same. Each text then gets the code at its position, even if its wording differs.
func (q *Question) MatchOptions(options []string) []string {
	codes := make([]string, len(options))
	matchByPosition := len(options) == len(q.Options)
	for i, text := range options {
		normalised := normalise(text)
		for j, o := range q.Options {
			if matchesWording(normalised, o.It, o.En) {
				codes[i] = o.Code
				matchByPosition = matchByPosition && i == j
			}
		}
	}

	if matchByPosition {
		for i, o := range q.Options {
			codes[i] = o.Code
		}
	}

	return codes
}

// normalise returns text in lower case without spaces and punctuation, for comparison. It keeps < and >, because some
// options differ only in these signs.
func normalise(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) || r == '<' || r == '>' {
			return unicode.ToLower(r)
		}
		return -1
	}, text)
}
