package textfile_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/text/textfile"
)

func TestRows_FindsSeparatorAndCells(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		text string
		want [][]string
	}{
		"commas in cells":          {"a;b\r\nc;d, e, f, g\r\n", [][]string{{"a", "b"}, {"c", "d, e, f, g"}}},
		"a comma in every line":    {"a, b; c\nd;1,5", [][]string{{"a, b", "c"}, {"d", "1,5"}}},
		"a comma in the title too": {"a, b\nc;d;e, f\ng;h;i, j", [][]string{{"a, b"}, {"c", "d", "e, f"}, {"g", "h", "i, j"}}},
		"semicolons in cells":      {"a,b\nc,d; e; f; g", [][]string{{"a", "b"}, {"c", "d; e; f; g"}}},
		"quoted semicolons":        {"a,\"b;c\"\nd, \"e;f\"", [][]string{{"a", "b;c"}, {"d", "e;f"}}},
		"tabs win a tie":           {"a;b\t\tc,d", [][]string{{"a;b", "", "c,d"}}},
		"a stray tab":              {"a;b\t\nc;d", [][]string{{"a", "b\t"}, {"c", "d"}}},
		"names, one with a comma":  {"a, b\nc", [][]string{{"a, b"}, {"c"}}},
		"a declared separator":     {"sep=,\r\na;b,c", [][]string{{"a;b", "c"}}},
		"empty lines":              {"\ra,b\r\r\rc,d\r", [][]string{nil, {"a", "b"}, nil, nil, {"c", "d"}}},
		"a cell of several lines":  {"\"a\n\nb\";c\nd;e", [][]string{{"a\n\nb", "c"}, {"d", "e"}}},
		"quotes in a name":         {"\"a\" b;c\nd;\"e\"", [][]string{{`"a" b`, "c"}, {"d", "e"}}},
		"an unclosed quote":        {"a;\"b\nc;d\n", [][]string{{"a", `"b`}, {"c", "d"}}},
	} {
		if d := cmp.Diff(c.want, slices.Collect(textfile.Rows(c.text))); d != "" {
			t.Errorf("%s: Rows (-want +got):\n%s", name, d)
		}
	}
}
