package draft

import (
	"regexp"
	"sync"
)

// pattern returns a regular expression, which it compiles at the first call. Otherwise every start of the program
// would compile all patterns of this package, although few starts read a document.
type pattern func() *regexp.Regexp

// allPatterns lets a test compile each pattern.
var allPatterns []pattern

// lazy returns a pattern for a package variable. An invalid expression panics at its first use.
func lazy(expression string) pattern {
	p := sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expression) })
	allPatterns = append(allPatterns, p)
	return p
}
