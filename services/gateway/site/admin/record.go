package admin

import (
	"net/http"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/catalogue"
	"tavolo/pkg/history"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
)

// recordPage builds the page about a department's event log (its "record"). The page shows the log's size, each restore
// from a backup, and how to verify the log.
func recordPage(loc doc.Locale, department *apiv1.WorkspaceView, logState *history.Standing) doc.Document {
	document := departmentPage(loc, "page/record", department, loc.Paragraph("page/record-size", "n", logState.Size))

	var restoreLines []doc.Line
	for _, restore := range logState.Restores {
		day := loc.Date(timestamppb.New(restore.At))
		commitsInBackup := restore.Kept
		text := loc.Say("page/record-copied", "entry", restore.Sequence, "when", day, "kept", commitsInBackup)
		line := doc.Plain(text + " ")
		if restore.Explanation == "" {
			line = line.Add(loc.Say("page/record-unexplained"))
		} else {
			explanation := catalogue.Sentence("restore_explanation/"+restore.Explanation, string(loc), nil)
			line = append(line, doc.Strong(loc.Say("page/record-explained")+" "+explanation)...)
		}
		restoreLines = append(restoreLines, line)
	}

	if len(restoreLines) == 0 {
		document.Add(loc.Note("page/record-whole"))
	} else {
		document.Add(doc.Bullets(restoreLines))
	}

	downloadLink := doc.Line{loc.Link("page/record-file", "/v1/workspaces/"+department.GetId()+"/export/history.txt")}
	document.Add(loc.Section("check", "page/record-check", loc.Paragraph("page/record-how"), doc.Paragraph(downloadLink)))
	doc.SetLevels(document.Blocks, 2)

	return document
}

// showRecord serves the page about the size and integrity of a department's event log.
func showRecord(r *site.Request) error {
	logState, err := r.Files.RecordStanding(r.Request)
	if err != nil {
		return err
	}
	department, err := site.LoadDepartment(r)
	if err != nil {
		return err
	}
	return r.Show(http.StatusOK, recordPage(r.Locale(), department, logState))
}
