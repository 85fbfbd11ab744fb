package admin

import (
	"net/http"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/catalogue"
	"tavolo/pkg/export"
	"tavolo/pkg/history"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
)

// recordPage builds the page about the record of a department: its size, where it went on from a copy and why, and how to
// check it.
func recordPage(l doc.Locale, w *apiv1.WorkspaceView, s *history.Standing) doc.Document {
	document := doc.Document{Kind: l.Say("page/record"), Title: doc.OwnWords(export.DepartmentName(w))}
	document.Blocks = []doc.Block{l.Paragraph("page/record-size", "n", doc.Itoa(s.Size))}

	var lines []doc.Line
	for _, r := range s.Restores {
		day := l.Date(timestamppb.New(r.At))
		line := doc.Plain(
			l.Say("page/record-copied", "entry", doc.Itoa(r.Sequence), "when", day, "kept", doc.Itoa(r.Kept)) + " ",
		)
		if r.Explanation == "" {
			line = line.Add(l.Say("page/record-unexplained"))
		} else {
			why := catalogue.Sentence("restore_explanation/"+r.Explanation, string(l), nil)
			line = append(line, doc.Strong(l.Say("page/record-explained")+" "+why)...)
		}
		lines = append(lines, line)
	}

	if len(lines) == 0 {
		document.Blocks = append(document.Blocks, l.Note("page/record-whole"))
	} else {
		document.Blocks = append(document.Blocks, doc.Bullets(lines))
	}

	document.Blocks = append(document.Blocks, l.Section("check", "page/record-check",
		l.Paragraph("page/record-how"),
		doc.Paragraph(doc.Line{l.Link("page/record-file", "/v1/workspaces/"+w.GetId()+"/export/history.txt")})))
	doc.SetLevels(document.Blocks, 2)

	return document
}

// showRecord shows the members of a department the state of its record.
func showRecord(r *site.Request) error {
	state, err := r.Files.RecordStanding(r.Request)
	if err != nil {
		return err
	}
	department, err := site.LoadDepartment(r)
	if err != nil {
		return err
	}
	return r.Show(http.StatusOK, recordPage(r.Locale(), department, state))
}
