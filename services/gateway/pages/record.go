package pages

import (
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/catalogue"
	"tavolo/pkg/history"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Record builds the page about the record of a department: its size, where it went on from a copy and why, and how to
// check it.
func Record(lang string, w *apiv1.WorkspaceView, s *history.Standing) Doc {
	l := locale(lang)
	doc := Doc{Kind: l.say("page/record"), Title: ownWords(DepartmentName(w))}
	doc.Blocks = []Block{l.Paragraph("page/record-size", "n", n(s.Size))}

	var lines []Line
	for _, r := range s.Restores {
		day := l.date(timestamppb.New(r.At))
		line := plain(l.say("page/record-copied", "entry", n(r.Sequence), "when", day, "kept", n(r.Kept)) + " ")
		if r.Explanation == "" {
			line = line.Add(l.say("page/record-unexplained"))
		} else {
			why := catalogue.Sentence("restore_explanation/"+r.Explanation, lang, nil)
			line = append(line, strong(l.say("page/record-explained")+" "+why)...)
		}
		lines = append(lines, line)
	}

	if len(lines) == 0 {
		doc.Blocks = append(doc.Blocks, l.Note("page/record-whole"))
	} else {
		doc.Blocks = append(doc.Blocks, bullets(lines))
	}

	doc.Blocks = append(doc.Blocks, l.Section("check", "page/record-check",
		l.Paragraph("page/record-how"),
		para(Line{l.Link("page/record-file", "/v1/workspaces/"+w.GetId()+"/export/history.txt")})))
	setLevels(doc.Blocks, 2)

	return doc
}
