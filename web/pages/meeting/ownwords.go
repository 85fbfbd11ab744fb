package meeting

import (
	"net/http"
	"slices"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

// ownContributions says whether the current user contributed text or documents to one session.
type ownContributions struct {
	Workspace, Session, Title string
	HasText, HasDocuments     bool
}

func ownContributionsPage(
	loc doc.Locale, groupTitles []string, meetingsByGroup map[string][]ownContributions,
) doc.Document {
	document := doc.Document{
		Kind: "Tavolo", Title: loc.Plain("page/own-words"), Blocks: []doc.Block{loc.Paragraph("page/own-words-what")},
	}
	for i, groupTitle := range groupTitles {
		var lines []doc.Line
		for _, meeting := range meetingsByGroup[groupTitle] {
			lines = append(lines, meeting.line(loc))
		}
		if len(lines) > 0 {
			document.Add(doc.NewSection("group-"+doc.Itoa(i+1), doc.UserText(groupTitle), doc.Bullets(lines)))
		}
	}

	if len(document.Blocks) == 1 {
		document.Add(loc.Empty("page/own-words-none"))
	}

	return document
}

func (s ownContributions) line(loc doc.Locale) doc.Line {
	title := doc.Piece{Text: s.Title, Verbatim: true}
	if s.Title == "" {
		title = doc.Piece{Text: loc.Say("page/session")}
	}

	sessionPath := "/w/" + s.Workspace + "/s/" + s.Session
	line := doc.Line{title, {Text: ": "}}
	if s.HasText {
		line = append(line, loc.Link("page/own-words-said", sessionPath+"/words"))
	}
	if s.HasText && s.HasDocuments {
		line = line.Add(", ")
	}
	if s.HasDocuments {
		line = append(line, loc.Link("page/own-words-added", sessionPath+"/documents"))
	}
	return line
}

func showOwnContributions(r *site.Request) error {
	if r.Caller().Account == "" {
		return decider.Refuse("account/signed-out")
	}
	// On a shared device, refuse a link that was rendered for another account.
	if err := r.AccessContext().CheckPageAccount(r.URL.Query().Get(access.FieldPerson)); err != nil {
		return err
	}

	var groupTitles []string
	meetingsByGroup := map[string][]ownContributions{}
	for _, membership := range r.Caller().Memberships {
		if membership.Participant == "" { // the caller has access to the group but does not take part in it
			continue
		}

		response, err := loadOwnMeetings(r, membership)
		if err != nil {
			return err
		}

		groupTitle := response.Title
		if !slices.Contains(groupTitles, groupTitle) {
			groupTitles = append(groupTitles, groupTitle)
		}
		meetings := contributionsBySession(membership.Workspace, response)
		meetingsByGroup[groupTitle] = append(meetingsByGroup[groupTitle], meetings...)
	}

	return r.Show(http.StatusOK, ownContributionsPage(r.Locale(), groupTitles, meetingsByGroup))
}

// loadOwnMeetings covers all of the caller's merged seats.
func loadOwnMeetings(r *site.Request, membership *apiv1.Membership) (*apiv1.OfOneResponse, error) {
	ctx := access.AsCaller(r.Context())
	group, err := rpc.GetInitiative.Unredacted(ctx, r.API, &apiv1.GetInitiativeRequest{
		Workspace: membership.Workspace, Initiative: membership.Initiative, WithoutLists: true, Recent: true,
	})
	if err != nil {
		return nil, err
	}

	all := &apiv1.OfOneResponse{}
	for _, seat := range access.SeatsOf(group, membership.Participant) {
		ofSeat, err := rpc.OwnMeetings.Unredacted(ctx, r.API, &apiv1.OfOneRequest{
			Workspace: membership.Workspace, Initiative: membership.Initiative, Participant: seat,
		})
		if err != nil {
			return nil, err
		}
		all.Title, all.Entries = ofSeat.Title, append(all.Entries, ofSeat.Entries...)
	}
	return all, nil
}

func contributionsBySession(workspace string, response *apiv1.OfOneResponse) (meetings []ownContributions) {
	for _, entry := range slices.Backward(response.Entries) {
		i := slices.IndexFunc(meetings, func(m ownContributions) bool { return m.Session == entry.Id })
		if i < 0 {
			i = len(meetings)
			meetings = append(meetings, ownContributions{Workspace: workspace, Session: entry.Id, Title: entry.Title})
		}

		meeting := &meetings[i]
		meeting.HasText = meeting.HasText || entry.Event == "contribution_recorded"
		meeting.HasDocuments = meeting.HasDocuments || entry.Event == "document_added"
	}

	return meetings
}
