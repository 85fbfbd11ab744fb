package public

import (
	"cmp"
	"io"

	"tavolo/internal/figures/paths"
	"tavolo/internal/privacy/publiclist"
	"tavolo/pkg/headlinetext"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/cautiontext"
	"tavolo/services/gateway/site/doc"
)

var figuresTemplate = doc.NewTemplate(listFiles, "figures.html", "roles.html")

// figuresPage has the figures of all years about a department's public groups, as members may read them. It has none of
// the department's answers to cautions, which were written for evaluators.
type figuresPage struct {
	Title, ListAddress string
	Roles              roleNotes
	// Basis is empty if no decision counts.
	Basis    string
	Path     []string
	Cautions []string
}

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
		Title:       r.Say("page/public-figures-title", "name", typed.Isolate(cmp.Or(department.Name, department.Id))),
		ListAddress: publiclist.Address(filter, ""),
	}
	result, err := loadResult(r, filter, &apiv1.ListHeadlinesRequest{})
	if result != nil {
		page.describe(r.Locale(), result)
	}
	return page, err
}

func (p *figuresPage) describe(loc doc.Locale, result *result) {
	writer := headlinetext.Writer{Language: string(loc)}

	p.Roles = newRoleNotes(loc, result)
	p.Basis, p.Path = writer.DescribeSample(result.Basis), pathLines(loc, writer, result.Path.GetAll())
	for _, caution := range cautiontext.Shown(result.Headline) {
		p.Cautions = append(p.Cautions, writer.DescribeWarning(caution))
	}
}

func pathLines(loc doc.Locale, writer headlinetext.Writer, steps []*apiv1.PathStep) (lines []string) {
	if paths.Raised(steps) == 0 {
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
