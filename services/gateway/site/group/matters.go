package group

import (
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/firstpagetext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site/doc"
)

// mattersBox is the template data of the box that gives the role of service users in each matter.
type mattersBox struct {
	Period, Href string
	// Rows has the matters on which the group has decided.
	Rows []firstpagetext.Row
}

// loadMatters returns nil if the group has no recent decision.
func (req groupRequest) loadMatters(group *apiv1.GroupView) (*mattersBox, error) {
	if len(group.UsersRoles) == 0 {
		return nil, nil
	}

	from := timestamppb.New(firstpagetext.RecentSince(time.Now()))
	rows, err := req.loadMatterRows(&apiv1.EvidencePeriod{From: from})
	if err != nil {
		return nil, err
	}

	return &mattersBox{
		Period: req.Say("page/group-role-since", "day", req.Date(from)), Href: req.address("/roles"),
		Rows: slices.DeleteFunc(rows, func(row firstpagetext.Row) bool { return row.Decisions == "" }),
	}, nil
}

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
