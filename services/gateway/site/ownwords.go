package site

import (
	"net/http"
	"slices"

	"google.golang.org/protobuf/encoding/protojson"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/rpc"
)

// OwnWordsPage links to each session in which the reader contributed words or
// documents, where they can be corrected or withdrawn.
func (st *Site) OwnWordsPage(w http.ResponseWriter, r *http.Request) error {
	v := access.FromContext(r.Context())
	if v.Account == "" {
		return decider.Refuse("account/signed-out")
	}
	if err := v.ForPerson(r.URL.Query().Get(access.FieldPerson)); err != nil {
		return err
	}

	var groups []string
	meetings := map[string][]pages.OwnMeeting{}
	for _, m := range v.Memberships {
		if m.Participant == "" {
			continue
		}

		record, err := rpc.PersonalRecord.Unredacted(r.Context(), st.API, &apiv1.OfOneRequest{
			Workspace: m.Workspace, Initiative: m.Initiative, Participant: m.Participant,
		})
		if err != nil {
			return err
		}

		view, err := rpc.GetInitiative.Call(r.Context(), st.API, &apiv1.GetInitiativeRequest{
			Workspace: m.Workspace, Initiative: m.Initiative,
		})
		if err != nil {
			return err
		}

		said, added := map[string]bool{}, map[string]bool{}
		for _, e := range record.Entries {
			contribution, document := &eventv1.ContributionRecorded{}, &eventv1.DocumentAdded{}
			switch {
			case e.Event == "contribution_recorded" && protojson.Unmarshal([]byte(e.Facts), contribution) == nil &&
				contribution.By == m.Participant:
				said[contribution.Session] = true
			case e.Event == "document_added" && protojson.Unmarshal([]byte(e.Facts), document) == nil &&
				document.By == m.Participant:
				added[e.Id] = true
			}
		}

		if !slices.Contains(groups, record.Title) {
			groups = append(groups, record.Title)
		}

		for _, s := range slices.Backward(view.Sessions) { // latest first
			if said[s.Id] || added[s.Id] {
				meetings[record.Title] = append(meetings[record.Title], pages.OwnMeeting{
					Workspace: m.Workspace, Session: s.Id, Title: s.Title, Said: said[s.Id], Added: added[s.Id],
				})
			}
		}
	}

	return st.ShowDoc(w, r, http.StatusOK, func(lang string) pages.Doc { return pages.OwnWords(lang, groups, meetings) })
}
