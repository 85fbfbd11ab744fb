package report

import (
	"io"

	"tavolo/services/gateway/site/doc"
)

var printedTemplate = doc.NewTemplate(templates, "firstpage.html", "printed.html")

// printedReport is a department's report. As a web page it draws First; its Document has the same in words.
type printedReport struct {
	doc.Document
	First   firstPage
	Annexes []doc.Block
}

// Render implements doc.Page.
func (p printedReport) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, printedTemplate, doc.Head{Title: doc.PlainText(p.Title), Crumb: p.Crumb}, p)
}
