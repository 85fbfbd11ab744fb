package report

import (
	"strconv"
	"strings"

	"tavolo/internal/paths"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

// maxNamedMonths keeps the first page short; the bar shows which months a fuller record covers.
const maxNamedMonths = 6

func (r report) pathSection() doc.Block {
	path := r.input.MainResults.GetPath()
	blocks := []doc.Block{r.Empty("page/path-empty")}
	if paths.Raised(path.GetAll()) > 0 {
		blocks = []doc.Block{{Table: r.pathTable(path)}}
	}
	if len(path.GetUsers()) > 0 && path.DepartmentsWithoutSides > 0 {
		blocks = append(blocks, r.Note("page/path-without-sides", "n", path.DepartmentsWithoutSides))
	}
	if len(path.GetMonths()) > 0 {
		blocks = append(blocks, doc.Paragraph(r.monthsLine(path.Months)))
	}
	return r.Section("path", "page/path", blocks...)
}

func (r report) pathTable(path *apiv1.Path) *doc.Table {
	columns, funnels := []string{"page/path-step"}, [][]*apiv1.PathStep{}
	if len(path.Users) > 0 {
		columns, funnels = append(columns, "page/path-users", "page/path-others"), append(funnels, path.Users, path.Others)
	}
	if paths.Raised(path.All) > paths.Raised(path.Users)+paths.Raised(path.Others) {
		columns, funnels = append(columns, "page/path-all"), append(funnels, path.All)
	}

	table := r.Table("page/path-what", columns...)
	for i, step := range path.All {
		row := []doc.Line{doc.Plain(r.textWriter(nil).StepName(step.Code))}
		for _, funnel := range funnels {
			row = append(row, r.stepCell(funnel[i], paths.Raised(funnel)))
		}
		table.AddRow(row...)
	}
	return table
}

func (r report) stepCell(step *apiv1.PathStep, raised uint32) doc.Line {
	bar := doc.NewBar(doc.Itoa(step.Reached),
		doc.BarSegment{Style: "reached", Value: int(step.Reached)},
		doc.BarSegment{Style: "waiting", Value: int(step.Waiting)},
		doc.BarSegment{Style: "lost", Value: int(step.Lost)},
		doc.BarSegment{Style: "rest", Value: int(raised - step.Reached - step.Waiting - step.Lost)})
	line := doc.Line{{Bar: &bar}, {Text: doc.Itoa(step.Reached), Strong: true}}

	if step.Waiting > 0 {
		line = append(line, doc.Piece{Text: " · " + r.Say("page/path-waiting", "n", step.Waiting), Quiet: true})
	}
	if step.Lost > 0 {
		line = append(line, doc.Piece{Text: " · " + r.Say("page/path-lost", "n", step.Lost), Quiet: true})
	}
	return line
}

func (r report) monthsLine(months []*apiv1.PathMonth) doc.Line {
	var segments []doc.BarSegment
	var covered []string
	for _, month := range months {
		style := "rest"
		if month.Meetings > 0 {
			style = "reached"
			covered = append(covered, r.monthName(month.Month))
		}
		segments = append(segments, doc.BarSegment{Style: style, Value: 1})
	}

	sentence := r.Say("page/path-months", "n", len(covered), "all", len(months),
		"from", r.monthName(months[0].Month), "to", r.monthName(months[len(months)-1].Month))
	if len(covered) > 0 && len(covered) <= maxNamedMonths && len(covered) < len(months) {
		sentence = strings.TrimSuffix(sentence, ".") + " (" + strings.Join(covered, ", ") + ")."
	}

	bar := doc.NewBar(sentence, segments...)
	return doc.Line{{Bar: &bar}, {Text: sentence}}
}

func (r report) monthName(month string) string {
	year, number, _ := strings.Cut(month, "-")
	n, _ := strconv.Atoi(number)
	return r.Say("page/month-"+doc.Itoa(n)) + " " + year
}
