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
	doc.Blocks = []Block{para(plain(l.say("page/record-size", "n", n(s.Size))))}
	var lines []Line

	for _, r := range s.Restores {
		line := plain(l.say(
			"page/record-copied", "entry", n(r.Sequence), "when", l.date(timestamppb.New(r.At)), "kept", n(r.Kept),
		) + " ")
		if r.Explanation == "" {
			line = append(line, Piece{Text: l.say("page/record-unexplained")})
		} else {
			why := catalogue.Sentence("restore_explanation/"+r.Explanation, lang, nil)
			line = append(line, strong(l.say("page/record-explained")+" "+why)...)
		}
		lines = append(lines, line)
	}

	if len(lines) == 0 {
		doc.Blocks = append(doc.Blocks, note(l.say("page/record-whole")))
	} else {
		doc.Blocks = append(doc.Blocks, bullets(lines))
	}

	doc.Blocks = append(doc.Blocks, section("check", plain(l.say("page/record-check")),
		para(plain(l.say("page/record-how"))),
		para(Line{{Text: l.say("page/record-file"), Href: "/v1/workspaces/" + w.GetId() + "/export/history.txt"}})))
	level(doc.Blocks, 2)

	return doc
}
