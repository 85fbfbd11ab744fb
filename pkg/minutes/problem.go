package minutes

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"go.yaml.in/yaml/v3"

	"tavolo/pkg/catalogue"
)

// Problem is one reason for refusing a file. It can be logged: it contains ids, keys, words of the format and
// numbers, never titles, questions, names or texts.
type Problem struct {
	Code         string // stable, e.g. minutes/unknown-key; see Codes
	File         string // the name given to Parse
	Path         string // for example items[0].decision.electorate[3].ballot; "" for the file as a whole
	Line, Column int    // from 1, in characters: the start of the key or the list entry
	Args         map[string]string
}

// Problems are the reasons for refusing a file, in the order of their positions; at most MaxProblems.
type Problems []Problem

// Error returns one line for each problem in English: `FILE:LINE:COLUMN PATH: sentence`.
func (ps Problems) Error() string { return ps.Text("en") }

// Text returns one line for each problem in "it" or "en".
func (ps Problems) Text(lang string) string {
	return strings.Join(convert(ps, func(p Problem) string { return p.Text(lang) }), "\n")
}

// Error returns position, path and the English sentence on one line.
func (p Problem) Error() string { return p.Text("en") }

// Text returns position, path and sentence on one line in "it" or "en".
func (p Problem) Text(lang string) string {
	position := fmt.Sprintf("%s:%d:%d", p.File, p.Line, p.Column)
	if p.Path != "" {
		position += " " + p.Path
	}
	return position + ": " + p.Sentence(lang)
}

// variantMark separates a code from the name of an argument, in the key of a sentence for problems with that argument.
const variantMark = "~"

// variants are the arguments that select another sentence, in order of priority.
var variants = []string{"near", "belongs", "comment", "program"}

// sentenceKeys returns the sorted keys of the sentences about problems, including variants.
var sentenceKeys = sync.OnceValue(func() []string {
	return slices.DeleteFunc(catalogue.Minutes.Codes(catalogue.English), func(key string) bool {
		return !strings.HasPrefix(key, "minutes/")
	})
})

// Sentence returns what is wrong and what to write instead, in Italian ("it") or English (any other value).
func (p Problem) Sentence(lang string) string {
	for _, arg := range variants {
		key := p.Code + variantMark + arg
		if _, given := p.Args[arg]; given && slices.Contains(sentenceKeys(), key) {
			return sentence(lang, key, p.Args)
		}
	}

	if !slices.Contains(sentenceKeys(), p.Code) {
		return p.Code
	}

	return sentence(lang, p.Code, p.Args)
}

var placeholderPattern = regexp.MustCompile(`\{\{\.[a-z_]+\}\}`)

// sentence returns a text of catalogue.Minutes in Italian ("it") or English. Unlike Book.Sentence it inserts arguments
// unchanged, because authors look for them in their file. A missing one appears as $name.
func sentence(lang, key string, args map[string]string) string {
	if lang != catalogue.Italian {
		lang = catalogue.English
	}

	return placeholderPattern.ReplaceAllStringFunc(catalogue.Minutes.Template(lang, key), func(placeholder string) string {
		name := strings.Trim(placeholder, "{.}")
		if value, given := args[name]; given {
			return value
		}
		return "$" + name
	})
}

// Codes lists every code that a Problem can carry, sorted.
func Codes() []string {
	return slices.DeleteFunc(slices.Clone(sentenceKeys()), func(key string) bool {
		return strings.Contains(key, variantMark)
	})
}

// maxQuotedLength is the maximum length of an id or a key in a problem.
const maxQuotedLength = 40

// shorten prepares an id, a key or a file name for a one-line message: it shortens it, and replaces quotation marks and
// characters that do not print.
func shorten(s string) string { return shortenTo(s, maxQuotedLength) }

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

// maxCollectedProblems limits the stored problems of a file that is wrong everywhere.
const maxCollectedProblems = 1000

// reader collects the problems of one file during reading and checking.
type reader struct {
	file       string
	problems   Problems
	remarks    Problems
	lines      [][]byte   // of a YAML text with a "#"
	valueCount int        // values read so far, see MaxValues
	yaml       *yaml.Node // the YAML document, nil for JSON
}

// refuse adds a problem at a node. args are pairs of names and values; the values must be safe to log.
func (r *reader) refuse(n *node, code string, args ...string) {
	r.refuseAt(n.line, n.column, n.path(), code, args...)
}

func (r *reader) refuseAt(line, column int, path, code string, args ...string) {
	if len(r.problems) < maxCollectedProblems {
		r.problems = append(r.problems, r.problem(line, column, path, code, args...))
	}
}

// remarkAt adds a remark, which does not prevent the import but is useful for the author.
func (r *reader) remarkAt(line, column int, path, code string, args ...string) {
	if len(r.remarks) < MaxProblems {
		r.remarks = append(r.remarks, r.problem(line, column, path, code, args...))
	}
}

func (r *reader) problem(line, column int, path, code string, args ...string) Problem {
	p := Problem{Code: code, File: r.file, Path: path, Line: line, Column: column}
	if len(args) > 0 {
		p.Args = make(map[string]string, len(args)/2)
		for i := 0; i+1 < len(args); i += 2 {
			p.Args[args[i]] = args[i+1]
		}
	}

	return p
}

// err returns the problems sorted by position, or nil.
func (r *reader) err() error {
	if len(r.problems) == 0 {
		return nil
	}
	slices.SortStableFunc(r.problems, func(a, b Problem) int {
		return cmp.Or(cmp.Compare(a.Line, b.Line), cmp.Compare(a.Column, b.Column))
	})
	return r.problems[:min(len(r.problems), MaxProblems)]
}
