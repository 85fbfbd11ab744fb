package admin

import (
	"net/http"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/eventlog/logproof"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site"
)

func eventLogPage(loc doc.Locale, department *apiv1.WorkspaceView, checkpoint *logproof.Standing) doc.Document {
	document := departmentPage(loc, "page/record", department, loc.Paragraph("page/record-size", "n", checkpoint.Size))

	var restoreLines []doc.Line
	for _, restore := range checkpoint.Restores {
		day := loc.Date(timestamppb.New(restore.At))
		commitsInBackup := restore.Kept
		restoreSentence := loc.Say("page/record-copied", "entry", restore.Sequence, "when", day, "kept", commitsInBackup)
		line := doc.Plain(restoreSentence + " ")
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

	return document
}

func showEventLog(r *site.Request) error {
	checkpoint, err := r.Files.CheckpointForMember(r.Request)
	if err != nil {
		return err
	}
	department, err := site.LoadDepartment(r)
	if err != nil {
		return err
	}
	return r.Show(http.StatusOK, eventLogPage(r.Locale(), department, checkpoint))
}
