package group

import (
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/firstpagetext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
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
	list, err := rpc.ListHeadlines.Call(req.http.Context(), req.http.API, &apiv1.ListHeadlinesRequest{
		Workspace: req.Workspace, Initiative: req.groupID, Period: &apiv1.EvidencePeriod{From: from}, FirstPageOnly: true,
	})
	if err != nil || len(list.Headlines) == 0 {
		return nil, err
	}

	box := &mattersBox{Period: req.Say("page/group-role-since", "day", req.Date(from)), Href: req.address("/roles")}
	for _, row := range list.Headlines[0].FirstPage.GetRows() {
		if row.Decisions > 0 {
			box.Rows = append(box.Rows, firstpagetext.Writer{Language: string(req.Locale)}.Row(row))
		}
	}
	return box, nil
}
