package public

import (
	"cmp"
	"io"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/publiclist"
	"tavolo/pkg/readmodel/itempaths"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/headlinetext"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site"
	"tavolo/web/pages/internal/overview"
)

var figuresTemplate = doc.NewTemplate(listFiles, "figures.html", "roles.html")

// figuresPage has the figures of all years about a department's public groups, as members may read them. It has none of
// the department's answers to cautions, which were written for evaluators.
type figuresPage struct {
	Title, ListAddress string
	Roles              roleNotes
	// Matters counts the groups' roles in each matter, and Key explains them.
	Matters []matterCounts
	Key     []doc.KeyEntry
	// Basis is empty if no decision counts.
	Basis    string
	Path     []string
	Cautions []string
}

type matterCounts struct{ Title, Counts string }

func (p figuresPage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, figuresTemplate, doc.Head{Title: p.Title}, p)
}

func showFigures(r *site.Request) error {
	return r.ShowPublic(func() (doc.Page, error) { return loadFigures(r) })
}

func loadFigures(r *site.Request) (doc.Page, error) {
	filter, departments, err := loadList(r, r.Workspace())
	if err != nil {
		return nil, err
	}

	department := departments[0]
	page := figuresPage{
		Title:       r.Say("page/public-figures-title", "name", usertext.Isolate(cmp.Or(department.Name, department.Id))),
		ListAddress: publiclist.Address(filter, ""),
	}
	headline, err := loadHeadline(r, filter, &apiv1.ListHeadlinesRequest{})
	if headline != nil {
		page.describe(r.Locale(), headline)
	}
	return page, err
}

func (p *figuresPage) describe(loc doc.Locale, headline *apiv1.Headline) {
	p.Roles.Denials, p.Key = denials(loc, headline.FirstPage), groupKey(loc, overviewtext.Parts(headline.FirstPage))
	for _, row := range headline.FirstPage.GetRows() {
		title := overviewtext.Writer{Language: string(loc)}.Title(row.Matter)
		p.Matters = append(p.Matters, matterCounts{Title: title, Counts: overview.RoleCounts(loc, row)})
	}

	writer := headlinetext.Writer{Language: string(loc)}
	p.Basis, p.Path = writer.DescribeDecisions(headline.Basis), pathLines(loc, writer, headline.Path.GetAll())
	for _, caution := range headline.Cautions {
		p.Cautions = append(p.Cautions, writer.DescribeWarning(caution))
	}
}

func pathLines(loc doc.Locale, writer headlinetext.Writer, steps []*apiv1.PathStep) (lines []string) {
	if itempaths.Raised(steps) == 0 {
		return nil
	}

	for _, step := range steps {
		line := writer.StepName(step.Code) + ": " + doc.Itoa(step.Reached)
		if step.Waiting > 0 {
			line += " · " + loc.Say("page/path-waiting", "n", step.Waiting)
		}
		if step.Lost > 0 {
			line += " · " + loc.Say("page/path-lost", "n", step.Lost)
		}
		lines = append(lines, line)
	}
	return lines
}
