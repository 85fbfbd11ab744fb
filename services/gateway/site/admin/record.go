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

// recordPage builds the page about the record of a department: its size, where it went on from a copy and why, and how
// to check it.
func recordPage(loc doc.Locale, department *apiv1.WorkspaceView, s *history.Standing) doc.Document {
	document := doc.Document{Kind: loc.Say("page/record"), Title: doc.OwnWords(export.DepartmentName(department))}
	document.Blocks = []doc.Block{loc.Paragraph("page/record-size", "n", doc.Itoa(s.Size))}

	var lines []doc.Line
	for _, restored := range s.Restores {
		day := loc.Date(timestamppb.New(restored.At))
		line := doc.Plain(
			loc.Say("page/record-copied", "entry", doc.Itoa(restored.Sequence), "when", day, "kept", doc.Itoa(restored.Kept)) +
				" ",
		)
		if restored.Explanation == "" {
			line = line.Add(loc.Say("page/record-unexplained"))
		} else {
			explanation := catalogue.Sentence("restore_explanation/"+restored.Explanation, string(loc), nil)
			line = append(line, doc.Strong(loc.Say("page/record-explained")+" "+explanation)...)
		}
		lines = append(lines, line)
	}

	if len(lines) == 0 {
		document.Blocks = append(document.Blocks, loc.Note("page/record-whole"))
	} else {
		document.Blocks = append(document.Blocks, doc.Bullets(lines))
	}

	document.Blocks = append(document.Blocks, loc.Section("check", "page/record-check",
		loc.Paragraph("page/record-how"),
		doc.Paragraph(doc.Line{loc.Link("page/record-file", "/v1/workspaces/"+department.GetId()+"/export/history.txt")})))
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
