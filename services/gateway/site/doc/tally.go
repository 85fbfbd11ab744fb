package doc

import (
	"fmt"
	"html/template"
	"strings"
)

// maxSingleMarks is the number of decisions above which their marks merge into a bar.
const maxSingleMarks = 12

// Stalled is the class of what is marked in red: a mark, a count, and their entry in a key.
const Stalled = "stalled"

// Tally draws a mark for each of some decisions. Only web pages show it, so the words beside it must say the same.
type Tally struct {
	runs  []markRun
	total uint32
}

type markRun struct {
	class string
	n     uint32
}

// Add appends n marks of one kind, of which the last few can be stalled.
func (t *Tally) Add(kind string, n, stalled uint32) {
	stalled, kind = min(stalled, n), template.HTMLEscapeString(kind)
	t.runs, t.total = append(t.runs, markRun{kind, n - stalled}, markRun{kind + " " + Stalled, stalled}), t.total+n
}

// HTML needs no template, because the country's page has thousands of marks. A bar's widths are attributes, because the
// content security policy forbids inline styles.
func (t *Tally) HTML() template.HTML {
	var marks strings.Builder
	class := "role-tally"
	if t.total > maxSingleMarks {
		class += " merged"
	}

	for _, run := range t.runs {
		switch {
		case t.total <= maxSingleMarks:
			marks.WriteString(strings.Repeat(`<i class="role-sign round `+run.class+`"></i>`, int(run.n)))
		case run.n > 0:
			fmt.Fprintf(&marks, `<svg class="role-sign %s" width="%.1f%%"></svg>`, run.class, 100*float64(run.n)/float64(t.total))
		}
	}
	return template.HTML(`<span class="` + class + `" aria-hidden="true">` + marks.String() + `</span>`)
}
