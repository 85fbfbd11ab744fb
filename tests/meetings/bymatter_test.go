package meetings

import (
	"errors"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"tavolo/cmd/tavolo/bench"
	"tavolo/cmd/tavolo/bench/benchhost"
	"tavolo/cmd/tavolo/sampledata"
	"tavolo/pkg/testkit/testrace"
	"tavolo/services/gateway/site"
	. "tavolo/tests/systemtest"
	"tavolo/web/pages"
)

// Each page of the routing table is read by each kind of reader. Wherever it names a role, the same sentence, row,
// column or heading must name a matter or a single decision, unless it only explains the word.
func TestNoPageAddsMattersIntoOneRole(t *testing.T) {
	t.Parallel()
	testrace.Skip(t) // it uses the department of the benchmark

	history := sampledata.History{Years: 1, Groups: 2, Seed: 1, LastYear: time.Now().Year() - 1}
	department, err := bench.OpenDepartment(t.Context(), benchhost.Program{Version: Version},
		filepath.Join(t.TempDir(), "data"), history, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = department.Close() }()
	resources, err := department.Resources()
	if err != nil {
		t.Fatal(err)
	}

	read := func(route, query string) (found []string) {
		i := slices.IndexFunc(resources, func(r bench.Resource) bool { return r.Name == route })
		readers := 0
		for _, reader := range []bench.UserKind{
			bench.Anyone, bench.Participant, bench.Facilitator, bench.Evaluator, bench.Administrator, bench.Operator,
		} {
			page, err := department.Get(t.Context(), reader, resources[i].Path+"?lang=en"+query)
			if errors.Is(err, bench.ErrRefused) {
				continue
			}
			if err != nil {
				t.Errorf("%s for the %s: %v", route, reader, err)
			}
			readers++
			found = append(found, rolesWithoutMatter(string(page))...)
		}
		if readers == 0 {
			t.Errorf("%s refuses every reader, want a page", route)
		}
		return slices.Compact(slices.Sorted(slices.Values(found)))
	}

	for _, route := range pages.Routes(true) {
		isPage := route.Get != nil && route.Kind != site.FileRoute && route.Kind != site.AssetRoute
		if !isPage || strings.Contains(route.Path, "{decision}") {
			continue
		}
		for _, query := range append([]string{""}, furtherViews[route.Path]...) {
			if found := read(route.Path, query); len(found) > 0 {
				t.Errorf("%s%s has roles without a matter: %.160q", route.Path, query, found[:min(len(found), 5)])
			}
		}
	}

	const overallRole = `<h2>All decisions</h2><p>Service users: Decisive in 9 of 12.</p>`
	if len(rolesWithoutMatter(overallRole)) == 0 {
		t.Errorf("found no role of all decisions in %q, want the search to find it", overallRole)
	}
}

// furtherViews has the parameters under which a page shows more roles.
var furtherViews = map[string][]string{
	"/w/{workspace}/i/{initiative}/roles": {"&year=all"}, "/territory": {"&matter=group"},
	"/w/{workspace}/audit/changes": {"&knownAt=" + time.Now().UTC().Format(time.RFC3339)},
	"/report":                      {"&departments=" + sampledata.HistoryWorkspace},
}

var (
	roleWord   = regexp.MustCompile(`(?i)\b(decisive|consultative|no role|no say|decided too|median role)\b`)
	matterWord = regexp.MustCompile(`(?i)\b(plans|planning|(on |^)(the )?services|activities|no matter|other decisions)\b`)
	// definition matches the keys and the sentences that say what a role means.
	definition = regexp.MustCompile(`^(Decisive|Consultative|No say) ?: \D|” (means|is the role of) `)
)

// rolesInOneVote is a heading that the annex of the minutes repeats under each vote.
const rolesInOneVote = "Who had which role"

func rolesWithoutMatter(page string) (found []string) {
	root, _ := html.Parse(strings.NewReader(page)) // reading a string cannot fail
	heading := ""
	for node := range root.Descendants() {
		if isElement(node, "h1", "h2", "h3", "h4") {
			heading = nodeText(node)
		}
		if node.Type != html.TextNode || !roleWord.MatchString(node.Data) || heading == rolesInOneVote {
			continue
		}

		statement := closest(node, "p", "li", "td", "th", "dd", "h2", "summary", "label", "button", "body")
		labels := append(tableLabels(statement), nodeText(statement), heading)
		if !slices.ContainsFunc(labels, matterWord.MatchString) && !isAboutOneDecision(statement) && !explains(statement) {
			found = append(found, heading+": "+nodeText(statement))
		}
	}
	return found
}

func explains(statement *html.Node) bool {
	isAnswer := isElement(statement, "label", "button")
	return isAnswer || strings.Contains(attribute(statement, "class"), "key") || definition.MatchString(nodeText(statement))
}

// isAboutOneDecision reports whether the smallest row or block around a statement that leads to any decision leads to one.
func isAboutOneDecision(statement *html.Node) bool {
	for node := statement; node != nil && !isElement(node, "main", "section"); node = node.Parent {
		decisions := map[string]bool{}
		for inner := range node.Descendants() {
			if _, address, isDecision := strings.Cut(attribute(inner, "href"), "/d/"); isDecision {
				decisions[strings.Split(address, "/")[0]] = true
			}
		}
		if len(decisions) > 0 {
			return len(decisions) == 1
		}
	}
	return false
}

// tableLabels returns the caption and the headings of the row and the column for a statement in a table, and
// the term for one in a description list, with its chart's caption.
func tableLabels(statement *html.Node) (labels []string) {
	if first := statement.Parent.FirstChild; isElement(statement, "dd") && isElement(first, "dt") {
		labels = []string{nodeText(first)}
		if chart := closest(statement, "figure"); chart != nil {
			labels = append(labels, nodeText(chart.FirstChild))
		}
		return labels
	}

	column := func(cell *html.Node) (n int) {
		for ; cell != nil; cell = cell.PrevSibling {
			if isElement(cell, "td", "th") {
				n++
			}
		}
		return n
	}

	cell := closest(statement, "td", "th")
	if cell == nil {
		return nil
	}
	for node := range closest(cell, "table").Descendants() {
		headsRow := attribute(node, "scope") == "row" && node.Parent == cell.Parent
		if isElement(node, "caption") || headsRow || attribute(node, "scope") == "col" && column(node) == column(cell) {
			labels = append(labels, nodeText(node))
		}
	}
	return labels
}

func isElement(node *html.Node, names ...string) bool {
	return node.Type == html.ElementNode && slices.Contains(names, node.Data)
}

func closest(node *html.Node, names ...string) *html.Node {
	for node != nil && !isElement(node, names...) {
		node = node.Parent
	}
	return node
}

func attribute(node *html.Node, name string) string {
	if i := slices.IndexFunc(node.Attr, func(a html.Attribute) bool { return a.Key == name }); i >= 0 {
		return node.Attr[i].Val
	}
	return ""
}

func nodeText(node *html.Node) string {
	var words []string
	for inner := range node.Descendants() {
		if inner.Type == html.TextNode {
			words = append(words, strings.Fields(inner.Data)...)
		}
	}
	return strings.Join(words, " ")
}
