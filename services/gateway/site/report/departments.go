package report

import (
	"net/http"
	"slices"
	"strings"

	"tavolo/internal/firstpagetext"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/tabs"
)

var departmentsTemplate = tabs.NewTemplate(templates, "sheet.html", "departments.html")

// departmentsTab compares the departments of a territory, matter by matter.
type departmentsTab struct {
	Notice doc.Line
	Maps   []regionMap
	MapKey doc.Line
	Sheet  sheet
}

func showDepartments(s *tabs.Selection) error {
	r, err := loadTerritoryTab(s)
	if err != nil {
		return err
	}

	var content departmentsTab
	var places []doc.Block
	departments, answer := r.firstPageDepartments(), s.URL.Query().Get("answer")
	switch {
	case answer != "":
		if departments, content.Notice, err = r.answering(s, departments, answer); err != nil {
			return err
		}
	case !s.Links.Query.Has("ws") && !strings.HasPrefix(s.Links.Place, "region/"):
		places = r.places(s.Territory, departments, s.Matters())
		if s.Links.Place == "" {
			content.Maps, content.MapKey = r.regionMaps(s.Territory, departments, s.Matters())
		}
	}

	content.Sheet = r.comparison(departments, s.Matters(), places...)
	return s.Show(http.StatusOK, s.Page(tabs.Departments, departmentsTemplate, content, "answer", answer))
}

// answering keeps the departments that Table 3 counts under an answer, such as "role/none".
func (r territoryReport) answering(
	s *tabs.Selection, departments []firstpagetext.Department, answer string,
) ([]firstpagetext.Department, doc.Line, error) {
	table, err := loadTable3(s)
	if err != nil {
		return nil, nil, err
	}
	i := slices.IndexFunc(table.Rows, func(row *apiv1.Table3Row) bool { return row.Item+"/"+row.Option == answer })
	if i < 0 {
		return nil, nil, decider.Refuse("gateway/bad-parameter", "parameter", "answer")
	}

	row := table.Rows[i]
	notice := r.Labelled("page/t3-answer-of", doc.Piece{
		Text: r.Say(questionKeys[row.Item]) + " " + r.optionName(row), Href: table3Address(s.Links),
	})
	return slices.DeleteFunc(departments, func(d firstpagetext.Department) bool { return !slices.Contains(row.Departments, d.ID) }),
		notice, nil
}

// comparison counts the departments by their word in each matter, and lists them by name.
func (r territoryReport) comparison(
	departments []firstpagetext.Department, matters []eventv1.Matter, places ...doc.Block,
) sheet {
	if len(departments) == 0 {
		return newSheet(r.Empty("page/region-no-departments"))
	}

	total := r.mattersTable("page/places-caption", "page/places-where", matters)
	r.addPlace(total, doc.Plain(r.input.Name), departments, matters)

	var drawn []*apiv1.MatterRow
	each := r.mattersTable("page/first-summary-caption", "page/territory-department", matters)
	for _, d := range departments {
		worded := r.firstPageWriter().Department(d)
		name := doc.Line{{Text: d.Name, Href: r.departmentAddress(d.ID)}, {Text: " " + worded.Signed + " " + worded.Gap, Quiet: true}}
		if d.Page == nil {
			each.AddRow(append([]doc.Line{name}, slices.Repeat(r.Lines("page/region-cannot-tell"), len(matters))...)...)
			continue
		}
		drawn = append(drawn, r.addMatters(each, name, d.Page, matters)...)
	}

	content := newSheet(r.Section("places", "page/places-title", append([]doc.Block{{Table: total}}, places...)...),
		r.Section("departments", "page/departments-each", doc.Block{Table: each}))
	content.Key = r.firstPageWriter().Key(drawn...)
	return content
}

// places folds a table of the regions and, for the country, one for each division into areas.
func (r territoryReport) places(
	whole *files.Territory, departments []firstpagetext.Department, matters []eventv1.Matter,
) (folds []doc.Block) {
	add := func(title string, codes []string) {
		table := r.mattersTable("page/places-caption", "page/places-where", matters)
		for _, code := range codes {
			part := whole.Part(code)
			if there := within(part, departments); len(there) > 0 {
				link := doc.Piece{Text: r.InLanguage(part.It, part.En), Href: r.input.links.InTerritory(code).Page(tabs.Departments)}
				r.addPlace(table, doc.Line{link}, there, matters)
			}
		}
		folds = append(folds, doc.Block{Fold: &doc.Collapsible{Title: title, Blocks: []doc.Block{{Table: table}}}})
	}

	var regions []string
	for _, tile := range slices.Concat(tileRows...) {
		if tile.code != "" {
			regions = append(regions, "region/"+tile.code)
		}
	}
	slices.Sort(regions)
	add(r.Say("page/places-regions"), append(regions, "region/unknown"))
	if whole.Code != "" {
		return folds
	}

	for _, partition := range whole.Partitions {
		var codes []string
		for _, area := range partition.Areas {
			codes = append(codes, partition.List+"/"+area.Code)
		}
		add(r.Say("page/places-areas", "n", len(codes)), append(codes, partition.List+"/unknown"))
	}
	return folds
}

func (r report) addPlace(table *doc.Table, name doc.Line, departments []firstpagetext.Department, matters []eventv1.Matter) {
	cells := []doc.Line{name}
	for _, matter := range matters {
		var cell doc.Line
		for _, count := range r.countByWord(departments, matter) {
			if count.departments > 0 {
				cell = cell.Add(" ", doc.Piece{Text: count.String(), Role: "role-sign counted " + count.kind})
			}
		}
		cells = append(cells, cell)
	}
	table.AddRow(cells...)
}
