package report

import (
	"slices"

	"tavolo/internal/firstpagetext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/tabs"
)

// tileRows places the regions roughly as they lie. The two autonomous provinces count in their region.
var tileRows = [][]struct{ code, short string }{
	{{"02", "VdA"}, {"03", "LOM"}, {"04", "TAA"}, {"05", "VEN"}, {"06", "FVG"}},
	{{"01", "PIE"}, {"07", "LIG"}, {"08", "EMR"}, {}, {}},
	{{}, {"09", "TOS"}, {"10", "UMB"}, {"11", "MAR"}, {}},
	{{}, {}, {"12", "LAZ"}, {"13", "ABR"}, {}},
	{{"20", "SAR"}, {}, {"15", "CAM"}, {"14", "MOL"}, {"16", "PUG"}},
	{{}, {}, {}, {"17", "BAS"}, {}},
	{{}, {}, {"19", "SIC"}, {"18", "CAL"}, {}},
}

// regionMap shows the departments of each region by their word in one matter.
type regionMap struct {
	Title string
	Tiles []tile
}

// tile is empty for the sea, and has no Href for a region without departments.
type tile struct {
	Short, Href string
	Cells       doc.Cells
}

func (r territoryReport) regionMaps(
	country *files.Territory, departments []firstpagetext.Department, matters []eventv1.Matter,
) (all []regionMap, key doc.Line) {
	for _, matter := range matters {
		drawn := regionMap{Title: r.firstPageWriter().Title(matter)}
		for _, place := range slices.Concat(tileRows...) {
			next, code := tile{Short: place.short}, "region/"+place.code
			if there := within(country.Part(code), departments); len(there) > 0 {
				next.Href = r.input.links.InTerritory(code).Page(tabs.Departments)
				next.Cells = r.tileCells(r.regionName(place.code), there, matter)
			}
			drawn.Tiles = append(drawn.Tiles, next)
		}
		all = append(all, drawn)
	}

	for _, count := range r.countByWord(nil, matters[0]) {
		key = key.Add(" ", doc.Piece{Text: count.word, Role: "role-sign " + count.kind})
	}
	return all, key
}

func (r report) tileCells(region string, departments []firstpagetext.Department, matter eventv1.Matter) doc.Cells {
	bar := doc.Cells{Alt: region}
	for _, count := range r.countByWord(departments, matter) {
		if count.departments > 0 {
			width := doc.Itoa(100*count.departments/len(departments)) + "%"
			bar.Cells = append(bar.Cells, doc.Cell{Sign: firstpagetext.Sign{Kind: count.kind}, Width: width})
			bar.Alt += ". " + count.String()
		}
	}
	return bar
}

// wordCount is the number of departments that have the same word in a matter.
type wordCount struct {
	// kind is the name of the word's sign.
	kind, word  string
	departments int
}

func (c wordCount) String() string { return c.word + ": " + doc.Itoa(c.departments) }

// countByWord counts as the first page of a territory does on plans: any word that names no role is "cannot tell".
func (r report) countByWord(departments []firstpagetext.Department, matter eventv1.Matter) (counts []wordCount) {
	rest := wordCount{kind: "untold", word: r.Say("page/region-cannot-tell"), departments: len(departments)}
	for _, kind := range []string{"decisive", "consultative", "none"} {
		count := wordCount{kind: kind}
		count.word, _ = r.firstPageWriter().Word(kind)
		for _, d := range departments {
			if rowOn(matter, d.Page).Word == kind {
				count.departments++
			}
		}
		counts, rest.departments = append(counts, count), rest.departments-count.departments
	}
	return append(counts, rest)
}

func within(place *files.Territory, departments []firstpagetext.Department) []firstpagetext.Department {
	return slices.DeleteFunc(slices.Clone(departments), func(d firstpagetext.Department) bool {
		return !slices.ContainsFunc(place.Departments, func(view *apiv1.WorkspaceView) bool { return view.Id == d.ID })
	})
}
