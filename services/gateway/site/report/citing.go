package report

import (
	"cmp"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/internal/figures"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/tabs"
)

// citeParameter asks for a citation of the selected figures. A change of the filters drops it, so that a citation never
// stands beside other figures than its own.
const citeParameter = "cite"

// citeSection offers to cite a department, or a territory's Table 3. here has the parameters of the page.
func citeSection(s *tabs.Selection, here tabs.Links) (doc.Block, error) {
	loc := s.Locale()
	if !s.URL.Query().Has(citeParameter) {
		link := loc.Link("page/cite-make", here.With(citeParameter, "1").At(s.URL.Path)+"#cite")
		return loc.Section("cite", "page/cite", loc.Paragraph("page/cite-what"), doc.Block{Link: &link}), nil
	}

	request, filter := s.FileRequest(), proto.CloneOf(s.Filter)
	request.URL.RawQuery += "&lang=" + string(loc)
	filter.Period.CaughtUp = true
	snapshot, err := s.Files.Cite(s.Writer, request, filter, s.Territory)
	if err != nil {
		return doc.Block{}, err
	}

	return loc.Section("cite", "page/cite", loc.Copyable("citation", snapshot.Citation),
		doc.Bullets([]doc.Line{{loc.Link("page/cite-page", snapshot.Address)}, {loc.Link("page/cite-file", snapshot.File)}}),
		doc.Paragraph(loc.Labelled("page/cite-sum", doc.Piece{Text: snapshot.SHA256, Code: true})),
	), nil
}

func (in *Input) loadCited(r *site.Request) error {
	if !figures.BeforeMatters(in.Filter.Period) {
		return nil
	}

	ledger, err := rpc.ListRoleLedger.Call(r.Context(), r.API, proto.CloneOf(in.Filter))
	if rows := ledger.GetRows(); len(rows) > 0 {
		in.cited = rows[0]
	}
	return err
}

var medianKeys = map[string]string{
	"decisive": "page/report-median-decisive", "consultative": "page/report-median-consultative",
	"none": "page/report-median-none", "other": "page/report-median-other",
}

// citedFigures shows the role in all decisions together, to which a citation of versions 1 to 3 refers.
func (r report) citedFigures() []doc.Block {
	cited := r.input.cited
	if cited == nil {
		return nil
	}

	median := r.Say(medianKeys[cmp.Or(cited.Role, "other")])
	if cited.TooFew {
		median = r.Say("page/report-too-few")
	}
	blocks := []doc.Block{
		r.Paragraph("page/cited-what"),
		doc.Paragraph(doc.Strong(median).Add(" " + r.Say("page/report-stands-on", "n", cited.Included))),
	}

	if cited.Included > 0 {
		table := r.Table("page/report-role-caption", "page/role", "page/report-n", "page/report-interval")
		for _, share := range cited.Shares {
			table.AddRow(r.RoleName(share.Role), doc.Plain(r.shareText(share.Share)), doc.Plain(r.interval(share.Interval)))
		}
		blocks = append(blocks, doc.Block{Table: table})
	}
	for _, reason := range slices.Sorted(maps.Keys(cited.Excluded)) {
		blocks = append(blocks, doc.Note(r.Say("page/group-not-counted", "n", cited.Excluded[reason])+" "+r.Say("reason/"+reason)))
	}
	return []doc.Block{r.Section("cited", "page/cited", blocks...)}
}
