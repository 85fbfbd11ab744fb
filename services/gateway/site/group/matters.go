package group

import (
	"strings"

	"tavolo/internal/firstpagetext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site/doc"
)

func (req groupRequest) loadMatterRows(period *apiv1.EvidencePeriod) ([]firstpagetext.Row, error) {
	list, err := rpc.ListHeadlines.Call(req.http.Context(), req.http.API, &apiv1.ListHeadlinesRequest{
		Workspace: req.Workspace, Initiative: req.groupID, Period: period, FirstPageOnly: true,
	})
	if err != nil || len(list.Headlines) == 0 {
		return nil, err
	}

	return firstpagetext.Writer{Language: string(req.Locale)}.Rows(list.Headlines[0].FirstPage), nil
}

func (req groupRequest) mattersInWords(rows []firstpagetext.Row) []doc.Block {
	var lines []doc.Line
	for _, row := range rows {
		line := doc.Plain(row.Title+": ").Add("", doc.Strong(row.Word)...).Add(".")
		for _, count := range row.Counts {
			line = line.Add(" " + count.Text.String() + ".")
		}
		if more := strings.TrimSpace(row.Peers + " " + row.AnswersDue); more != "" {
			line = line.Add(" " + more)
		}
		lines = append(lines, line)
	}
	if len(lines) == 0 {
		return nil
	}

	return []doc.Block{
		doc.Bullets(lines), req.Paragraph("page/group-role-unconfirmed"), req.Paragraph("page/group-role-questioned"),
	}
}
