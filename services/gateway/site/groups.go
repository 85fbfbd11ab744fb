package site

import (
	"cmp"
	"net/http"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/rpc"
)

// GroupForms shows the working groups of a plenary. Facilitators add groups and deal people out, participants choose one,
// and speakers report.
func GroupForms(st *Site, r *http.Request, in pages.FormReader) (formPage, error) {
	plenary, err := st.querySession(r)
	if err != nil {
		return formPage{}, err
	}

	id := plenary.Session.Id
	initiative, _, _ := strings.Cut(id, ":")
	group, err := st.textGroup(r, initiative)
	if err != nil {
		return formPage{}, err
	}

	all, err := rpc.ListWorkingGroups.Call(r.Context(), st.API, &apiv1.ListWorkingGroupsRequest{
		Workspace: in.Workspace, Session: id, AtLeastSequence: minimumSequence(r),
	})
	item := plenary.CurrentItem

	if len(plenary.Items) > 0 {
		item = cmp.Or(item, plenary.Items[0].Id)
	}

	return formPage{
		page: func(lang string, in pages.FormReader) pages.FormPage {
			return pages.WorkingGroups(lang, in, group, plenary.Session, all.GetGroups(), item)
		},
		command: func(f pages.SubmittedForm) proto.Message {
			switch f.Do {
			case pages.DoAddGroup:
				command, _ := f.ID()
				return &commandv1.PrepareSession{
					Workspace: in.Workspace, Session: newID(initiative, "s", command), PartOf: id,
					Title: rpc.ClearText(typed.Line(f.Text)), Kind: eventv1.SessionKind_SESSION_KIND_WORKING_GROUP,
					StartsAt: plenary.Session.StartsAt,
				}
			case pages.DoDealOut:
				deal := &commandv1.AssignWorkingGroups{Workspace: in.Workspace, Session: id}
				for _, g := range all.GetGroups() {
					deal.Groups = append(deal.Groups, g.Session.Id)
				}
				return deal
			case pages.DoChooseGroup:
				return &commandv1.ChooseWorkingGroup{
					Workspace: in.Workspace, Session: id, Participant: in.Me, Group: f.Who,
				}
			case pages.DoReport:
				report := &commandv1.Contribution{
					By: in.Me, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_REPORT, Text: rpc.ClearText(f.Text), ReportsOn: f.Who,
				}
				return &commandv1.RecordContributions{
					Workspace: in.Workspace, Item: item, Session: id, Contributions: []*commandv1.Contribution{report},
				}
			}

			return nil
		},
	}, err
}
