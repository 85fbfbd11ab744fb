package report

import (
	"google.golang.org/protobuf/proto"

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
