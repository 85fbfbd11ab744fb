package minutesdraft

import (
	"regexp"
	"sync"
)

// pattern is a function that returns a regular expression, and compiles the expression at its first call. Compiling
// lazily saves time at program start, because most runs never read a document.
type pattern func() *regexp.Regexp

// allPatterns lists every pattern of the package, so that a test can check that each one compiles.
var allPatterns []pattern

// lazy returns a pattern that compiles the expression at its first use, and panics then if the expression is invalid.
// Call it only to initialize package variables: it appends to allPatterns, a list for tests, without a lock.
func lazy(expression string) pattern {
	p := sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expression) })
	allPatterns = append(allPatterns, p)
	return p
}
