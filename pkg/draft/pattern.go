package draft

import (
	"regexp"
	"sync"
)

// pattern returns a regular expression, which it compiles at the first call. Compiling the hundred of this package takes
// 12 ms and 3 MB. Every start of the program would pay for that, although few read a document.
type pattern func() *regexp.Regexp

// allPatterns lets a test compile each pattern.
var allPatterns []pattern

// lazy returns a pattern for a package variable. An invalid expression panics at its first use.
func lazy(expression string) pattern {
	p := sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expression) })
	allPatterns = append(allPatterns, p)
	return p
}
