package minutesfile

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"go.yaml.in/yaml/v3"

	"tavolo/pkg/text/catalogue"
)

// Problem is one reason for rejecting a minutes file. It is safe to log, because it contains only ids, keys,
// enumeration values and numbers, and never titles, questions, names or free text.
type Problem struct {
	Code string // stable, e.g. minutes/unknown-key; see Codes
	File string // the name given to Parse
	Path string // for example items[0].decision.electorate[3].ballot; "" for the file as a whole
	// Line and Column are the 1-based position of the key or list entry. Column counts characters, not bytes.
	Line, Column int
	// Args has the values for the placeholders of the message, by name.
	Args map[string]string
}

// Problems are the reasons for refusing a file, in the order of their positions; at most MaxProblems.
type Problems []Problem

// Error returns one line for each problem in English: `FILE:LINE:COLUMN PATH: sentence`.
func (ps Problems) Error() string { return ps.Text("en") }

// Text returns one line for each problem. lang is the language code: "it" for Italian or "en" for English.
func (ps Problems) Text(lang string) string {
	return strings.Join(mapSlice(ps, func(p Problem) string { return p.Text(lang) }), "\n")
}

// Error formats the problem as one line in English; see Text.
func (p Problem) Error() string { return p.Text("en") }

// Text formats the problem as one line, `FILE:LINE:COLUMN PATH: sentence`. lang is "it" or "en".
func (p Problem) Text(lang string) string {
	position := fmt.Sprintf("%s:%d:%d", p.File, p.Line, p.Column)
	if p.Path != "" {
		position += " " + p.Path
	}
	return position + ": " + p.Sentence(lang)
}

var positionPattern = regexp.MustCompile(`(?m)^[^:\n]*:\d+:\d+(?: \S+)?: `)

// WithoutPositions leaves only the sentences in a result of Text, for a reader who never saw the file.
func WithoutPositions(text string) string { return positionPattern.ReplaceAllString(text, "") }

// variantSeparator joins a problem code and an argument name in the catalogue key of a more specific message. For
// example, "minutes/unknown-key~near" is used if the problem has the argument "near".
const variantSeparator = "~"

// messageVariants are the names of the problem arguments that select a more specific message, in order of priority.
var messageVariants = []string{"near", "belongs", "comment", "program"}

// problemMessageKeys returns the sorted translation keys of all problem messages, such as "minutes/unknown-key".
var problemMessageKeys = sync.OnceValue(func() []string {
	return slices.DeleteFunc(catalogue.Minutes.Codes(catalogue.English), func(key string) bool {
		return !strings.HasPrefix(key, "minutes/")
	})
})

// Sentence returns what is wrong and what to write instead, in Italian ("it") or English (any other value).
func (p Problem) Sentence(lang string) string {
	// Some arguments select a more specific message, such as "minutes/unknown-key~near", which suggests a similar key.
	for _, arg := range messageVariants {
		variantKey := p.Code + variantSeparator + arg
		if _, hasArg := p.Args[arg]; hasArg && slices.Contains(problemMessageKeys(), variantKey) {
			return formatMessage(lang, variantKey, p.Args)
		}
	}

	if !slices.Contains(problemMessageKeys(), p.Code) {
		return p.Code
	}

	return formatMessage(lang, p.Code, p.Args)
}

var placeholderPattern = regexp.MustCompile(`\{\{\.[a-z_]+\}\}`)

// formatMessage inserts the arguments verbatim, so that authors can search their file for them. A missing argument
// appears as $name.
func formatMessage(lang, key string, args map[string]string) string {
	if lang != catalogue.Italian {
		lang = catalogue.English
	}

	template := catalogue.Minutes.Template(lang, key)
	return placeholderPattern.ReplaceAllStringFunc(template, func(placeholder string) string {
		name := strings.Trim(placeholder, "{.}") // {{.name}}
		if value, ok := args[name]; ok {
			return value
		}
		return "$" + name
	})
}

// maxQuotedLength is the maximum number of characters of an id or a key that a message quotes.
const maxQuotedLength = 40

func shorten(s string) string { return shortenTo(s, maxQuotedLength) }

// shortenTo makes s safe to quote in a message. It truncates s to limit characters plus an ellipsis, and replaces
// double quotes and unprintable characters with "?".
func shortenTo(s string, limit int) string {
	var shortened strings.Builder
	count := 0
	for _, c := range s {
		count++
		if count > limit {
			shortened.WriteRune('…')
			break
		}
		if !unicode.IsPrint(c) || c == '"' {
			c = '?'
		}
		shortened.WriteRune(c)
	}

	return shortened.String()
}

// maxCollectedProblems bounds the memory used for a file with very many mistakes. Further problems are dropped.
const maxCollectedProblems = 1000

// reader holds the state of parsing one minutes file, including the problems found so far.
type reader struct {
	// fileName is the file name that appears in problems.
	fileName string
	problems Problems
	// remarks and contradictions do not make the file invalid. See File.Remarks and File.Contradictions.
	remarks, contradictions Problems
	// yamlLines are the lines of a YAML file that contains a "#", and nil for other files. They are used to detect
	// values that are cut short by a comment.
	yamlLines  [][]byte
	valueCount int        // values read so far, see MaxValues
	yamlRoot   *yaml.Node // the root of the YAML document; nil for JSON
}

// report adds a problem with the given code at node n, which makes the file invalid. args are alternating names and
// values for the message. The values must be safe to log.
func (r *reader) report(n *node, code string, args ...string) {
	r.reportAt(n.line, n.column, n.path(), code, args...)
}

func (r *reader) reportFile(code string, args ...string) { r.reportAt(1, 1, "", code, args...) }

func (r *reader) reportMissingKey(n *node, key, code string, args ...string) {
	r.reportAt(n.line, n.column, joinPath(n.path(), key), code, args...)
}

func (r *reader) remark(n *node, code string, args ...string) {
	r.remarkAt(n.line, n.column, n.path(), code, args...)
}

func (r *reader) reportContradiction(n *node, code string, args ...string) {
	if len(r.contradictions) < MaxProblems {
		r.contradictions = append(r.contradictions, r.newProblem(n.line, n.column, n.path(), code, args...))
	}
}

func (r *reader) reportAt(line, column int, path, code string, args ...string) {
	if len(r.problems) < maxCollectedProblems {
		r.problems = append(r.problems, r.newProblem(line, column, path, code, args...))
	}
}

func (r *reader) remarkAt(line, column int, path, code string, args ...string) {
	if len(r.remarks) < MaxProblems {
		r.remarks = append(r.remarks, r.newProblem(line, column, path, code, args...))
	}
}

func (r *reader) newProblem(line, column int, path, code string, args ...string) Problem {
	p := Problem{Code: code, File: r.fileName, Path: path, Line: line, Column: column}
	if len(args) > 0 {
		p.Args = make(map[string]string, len(args)/2)
		for i := 0; i+1 < len(args); i += 2 {
			p.Args[args[i]] = args[i+1]
		}
	}

	return p
}

// problemAt returns a problem that only a comparison with the record or with other files can find.
func (f *File) problemAt(path, code string, args ...string) Problem {
	line, column := f.Place(path)
	return (&reader{fileName: f.name}).newProblem(line, column, path, code, args...)
}

func (r *reader) err() error {
	if len(r.problems) == 0 {
		return nil
	}
	slices.SortStableFunc(r.problems, func(a, b Problem) int {
		return cmp.Or(cmp.Compare(a.Line, b.Line), cmp.Compare(a.Column, b.Column))
	})
	return r.problems[:min(len(r.problems), MaxProblems)]
}
