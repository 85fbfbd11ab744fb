package doc

import (
	"errors"
	"net/url"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"

	"tavolo/internal/firstpagetext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestCellsFillTheBarAndMergeWhenMany(t *testing.T) {
	full, hollow := firstpagetext.Sign{Kind: "decisive"}, firstpagetext.Sign{Kind: "decisive", Hollow: true}
	for name, c := range map[string]struct {
		full, hollow uint32
		want         []Cell
	}{
		"few leave the bar short": {2, 1, []Cell{{full, "12.50%"}, {full, "12.50%"}, {hollow, "12.50%"}}},
		"many merge":              {30, 20, []Cell{{full, "60.00%"}, {hollow, "40.00%"}}},
	} {
		row := firstpagetext.Row{Runs: []firstpagetext.Run{{Sign: full, Decisions: c.full}, {Sign: hollow, Decisions: c.hollow}}}
		if d := cmp.Diff(c.want, NewCells(row).Cells); d != "" {
			t.Errorf("%s (-want +got):\n%s", name, d)
		}
	}
}

func TestMattersAreDrawnAndWrittenAlike(t *testing.T) {
	page := &apiv1.FirstPage{Rows: []*apiv1.MatterRow{{
		Matter: eventv1.Matter_MATTER_PLANS, Word: "not_confirmed", Decisions: 3, Parts: []*apiv1.RowPart{{
			Kind: "decisive", Decisions: 3, Confirmed: proto.Uint32(1), Latest: []*apiv1.Quote{{Wording: "Buy <coffee>"}},
		}},
	}}}
	document := Document{Blocks: []Block{{Matters: NewMatters(firstpagetext.Writer{Language: "en"}, page, MatterLinks{})}}}

	var html, text strings.Builder
	if err := errors.Join(document.Render(&html, Frame{Lang: "en", Here: &url.URL{}}), Text(&text, document)); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		`aria-label="The minutes say they decided 3 times; 1 confirmed by them"`, "«Buy &lt;coffee&gt;»",
		`<svg class="role-sign decisive" width="12.50%"></svg><svg class="role-sign decisive hollow"`,
	} {
		if !strings.Contains(html.String(), want) {
			t.Errorf("page lacks %q:\n%s", want, &html)
		}
	}
	want := "plans: Not confirmed (3 decisions, 1 confirmed by them)\n  – The minutes say they decided 3 times: «Buy <coffee>»"
	if !strings.Contains(text.String(), want) {
		t.Errorf("text lacks %q:\n%s", want, &text)
	}
}
