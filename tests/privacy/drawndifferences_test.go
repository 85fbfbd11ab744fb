package privacy

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// differences collects what differs between worlds, so that one run lists every source that leaks, and each once.
type differences struct{ byPattern map[string]*leak }

// leak is a pattern whose responses differ, with the first that did.
type leak struct {
	readers   map[string]bool
	responses int

	first       source
	lastCommand string
	difference  *difference
}

// difference has the names of two worlds, and what each has around the first place where they differ.
type difference struct{ worlds, excerpts [2]string }

// newDifferences returns a collection that fails the test at its end, unless it is empty.
func newDifferences(t *testing.T) *differences {
	found := &differences{byPattern: map[string]*leak{}}
	t.Cleanup(func() {
		for _, pattern := range slices.Sorted(maps.Keys(found.byPattern)) {
			l := found.byPattern[pattern]
			t.Errorf("%s: %d responses differ, for %s\n%s reads %s %.200s\nafter %.200s\n%17s: %q\n%17s: %q",
				pattern, l.responses, strings.Join(slices.Sorted(maps.Keys(l.readers)), ", "),
				l.first.reader, l.first.path, l.first.body, l.lastCommand,
				l.difference.worlds[0], l.difference.excerpts[0], l.difference.worlds[1], l.difference.excerpts[1])
		}
	})
	return found
}

func (d *differences) isEmpty() bool { return len(d.byPattern) == 0 }

// expectSame takes the response of each server to a request.
func (x *exchange) expectSame(s source, servers []*drawnServer, texts []string) {
	difference := x.firstDifferenceOf(servers, texts)
	if difference == nil {
		return
	}

	l := x.found.byPattern[s.pattern]
	if l == nil {
		l = &leak{readers: map[string]bool{}, first: s, lastCommand: x.lastCommand, difference: difference}
		x.found.byPattern[s.pattern] = l
	}
	l.readers[s.reader] = true
	l.responses++
}

// drawnSecrets matches the secrets of links that a drawn command has made a server choose.
var drawnSecrets = regexp.MustCompile(`("link": ?"|/(ask|when)/[^/]+/[^/]+/)[\w-]+`)

// firstDifferenceOf returns nil if the servers' texts differ only in random parts.
func (x *exchange) firstDifferenceOf(servers []*drawnServer, texts []string) *difference {
	mask := func(piece string) string {
		return maskShortParts(drawnSecrets.ReplaceAllString(x.pseudonyms.Replace(piece), "LINK"))
	}

	for i := 1; i < len(texts); i++ {
		if a, b := withoutRandomParts(texts[0], texts[i], mask); a != b {
			a, b = firstDifference(a, b)
			return &difference{worlds: [2]string{servers[0].world, servers[i].world}, excerpts: [2]string{a, b}}
		}
	}

	return nil
}
