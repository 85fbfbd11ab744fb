package personal

import (
	"bytes"
	"context"
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/jointdocument"
	"tavolo/pkg/storage/sqlq"
	"tavolo/pkg/text/placeholder"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/entrycontent"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

func listWordings(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListWordingsRequest,
) (*apiv1.ListWordingsResponse, error) {
	group, err := ws.Get(ctx, aggregate.Initiative, req.Initiative)
	if err != nil {
		return nil, err
	}

	wordings, err := wordingsOfSession(ctx, ws, group.ID, req.OfSession)
	if err != nil {
		return nil, err
	}

	var documents []*aggregate.Aggregate
	if req.OfSession == "" {
		if documents, err = ws.GetOrList(ctx, aggregate.JointDocument, "", group.ID); err != nil {
			return nil, err
		}
	}

	resp := &apiv1.ListWordingsResponse{}
	return resp, ws.Decrypter().In(group.Initiative).Truncating().Build(ctx, func(decrypt present.Decrypt) {
		resp.Wordings = joinCopies(wordings, decrypt)
		for _, document := range documents {
			resp.Wordings = append(resp.Wordings, erasablePassages(document.JointDocument, group.Initiative, decrypt)...)
		}
	})
}

// erasablePassages lists each passage once, under its last text that can be read. Its texts share their words, so they
// are erased together.
func erasablePassages(
	document *jointdocument.State, group *initiative.State, decrypt present.Decrypt,
) (views []*apiv1.ErasableWording) {
	byPassage := map[uint32]*apiv1.ErasableWording{}
	for _, passage := range document.Passages {
		view := &apiv1.ErasableWording{Kinds: []string{aggregate.PassageKind}, Earlier: len(passage.CurrentRevisions()) == 0}
		views, byPassage[passage.Number] = append(views, view), view
	}

	for i, revision := range document.Revisions() {
		view := byPassage[revision.Passage]
		if len(revision.Words.Sealed.GetKeyId()) > 0 {
			view.Ids = append(view.Ids, aggregate.Wording{Words: revision.Words}.ID())
		}
		if text := present.PassageWording(document, group, uint32(i+1), decrypt).Text; text != "" && !placeholder.IsGone(text) {
			view.Text = text
		}
	}

	return slices.DeleteFunc(views, func(view *apiv1.ErasableWording) bool { return view.Text == "" })
}

// wordingsOfSession returns the texts that belong to no session if sessionID is empty.
func wordingsOfSession(
	ctx context.Context, ws *store.Workspace, groupID, sessionID string,
) (found aggregate.Wordings, err error) {
	var keys []aggregate.Key
	wordingsByKey, sessionsByKey := map[aggregate.Key]aggregate.Wordings{}, map[aggregate.Key][]string{}
	err = eachStreamOfInitiative(ctx, ws, groupID, func(s stream) error {
		keys, wordingsByKey[s.key] = append(keys, s.key), aggregate.FindWordings(s.commits...)
		return s.noteSessions(sessionsByKey)
	})
	if err != nil {
		return nil, err
	}
	if sessionID != "" && !slices.Contains(keys, aggregate.Key{Kind: aggregate.Session, ID: sessionID}) {
		return nil, decider.Refuse("session/unknown", "session", sessionID)
	}

	for _, key := range keys {
		for _, wording := range wordingsByKey[key] {
			sessions := sessionsByKey[key]
			if ofTask := sessionsByKey[aggregate.Key{Kind: aggregate.Session, ID: wording.Session}]; ofTask != nil {
				sessions = ofTask
			}
			if slices.Contains(sessions, sessionID) || sessionID == "" && len(sessions) == 0 {
				found = append(found, wording)
			}
		}
	}

	slices.SortStableFunc(found, func(a, b aggregate.Wording) int { return a.WrittenAt.Compare(b.WrittenAt) })
	return found, nil
}

// noteSessions adds what the stream says about the sessions that aggregates belong to.
func (s stream) noteSessions(sessionsByKey map[aggregate.Key][]string) error {
	switch s.key.Kind {
	case aggregate.Decision:
		_, sessionID, _ := decision.Split(s.key.ID)
		sessionsByKey[s.key] = []string{sessionID}
	case aggregate.Session:
		meeting := aggregate.NewReadOnly(s.key)
		for i, commit := range s.commits {
			if err := meeting.Apply(s.seqs[i], commit); err != nil {
				return err
			}
		}

		sessionsByKey[s.key] = []string{s.key.ID}
		for _, id := range meeting.Session.Items {
			itemKey := aggregate.Key{Kind: aggregate.Item, ID: id}
			sessionsByKey[itemKey] = append(sessionsByKey[itemKey], s.key.ID)
		}
	}

	return nil
}

// joinCopies omits the texts that are gone, also where a correction has recorded the note about that as a text.
func joinCopies(wordings aggregate.Wordings, decrypt present.Decrypt) (views []*apiv1.ErasableWording) {
	byText := map[string]*apiv1.ErasableWording{}
	for _, wording := range wordings {
		text := decrypt(wording.Words)
		if text == "" || placeholder.IsErased(text) || wording.Kind == aggregate.PassageKind {
			continue
		}

		view := byText[text]
		if view == nil {
			view = &apiv1.ErasableWording{Text: text, Earlier: true}
			views, byText[text] = append(views, view), view
		}
		view.Ids, view.Earlier = append(view.Ids, wording.ID()), view.Earlier && wording.Earlier
		if !slices.Contains(view.Kinds, wording.Kind) {
			view.Kinds = append(view.Kinds, wording.Kind)
		}
	}

	return views
}

// listWordingKeys refuses an id that is not a wording of the initiative, so that its administrator can destroy no other
// key.
func listWordingKeys(
	ctx context.Context, ws *store.Workspace, req *apiv1.WordingKeysRequest,
) (*apiv1.WordingKeysResponse, error) {
	var chosen aggregate.Wordings
	var decisionIDs []string
	err := eachStreamOfInitiative(ctx, ws, req.Initiative, func(s stream) error {
		inStream := aggregate.FindWordings(s.commits...).WithEarlier(req.Wordings)
		chosen = append(chosen, inStream...)
		if len(inStream) > 0 && s.key.Kind == aggregate.Decision {
			decisionIDs = append(decisionIDs, s.key.ID)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}

	for _, id := range req.Wordings {
		if !slices.ContainsFunc(chosen, func(wording aggregate.Wording) bool { return wording.ID() == id }) {
			return nil, decider.Refuse("initiative/wording-unknown")
		}
	}

	resp := &apiv1.WordingKeysResponse{}
	for _, wording := range chosen {
		var isDestroyed bool
		const query = `SELECT EXISTS (SELECT 1 FROM destroyed WHERE key_id = ?)`
		if err := sqlq.On(ctx, ws.DB).Query(query, wording.Sealed.KeyId).Scan(&isDestroyed); err != nil {
			return nil, err
		}
		if !isDestroyed {
			resp.Keys = append(resp.Keys, wording.Sealed.KeyId)
		}
	}

	resp.Decisions, err = filterByEntryTexts(ctx, ws, decisionIDs, resp.Keys)
	return resp, err
}

// filterByEntryTexts returns the decisions whose feed entries show a text with one of the keys.
func filterByEntryTexts(
	ctx context.Context, ws *store.Workspace, decisionIDs []string, keyIDs [][]byte,
) (showing []string, err error) {
	hasKey := func(text decider.Words) bool {
		return slices.ContainsFunc(keyIDs, func(keyID []byte) bool { return bytes.Equal(keyID, text.Sealed.GetKeyId()) })
	}

	for _, id := range decisionIDs {
		isShown, err := isInEntries(ctx, ws, id, hasKey)
		if err != nil {
			return nil, err
		}
		if isShown {
			showing = append(showing, id)
		}
	}
	return showing, nil
}

// isInEntries also looks at the decision as it is now, because its next entry may be released before the erasure. It is
// false for a struck decision, which followers have dropped.
func isInEntries(ctx context.Context, ws *store.Workspace, id string, matches func(decider.Words) bool) (bool, error) {
	latest, err := ws.Get(ctx, aggregate.Decision, id)
	if err != nil || latest.Decision.Phase == decision.Struck {
		return false, err
	}
	if entrycontent.ShowsText(latest.Decision, matches) {
		return true, nil
	}

	query := sqlq.On(ctx, ws.DB).Query(`SELECT entry.seq FROM entry JOIN aggregate ON aggregate.id = decision
		WHERE aggregate.kind = ? AND key = ? AND released > 0`, aggregate.Decision, id)
	released, err := query.Column[int64]()
	if err != nil {
		return false, err
	}

	for _, seq := range released {
		earlier, err := ws.Fold(ctx, latest.Key, seq, nil)
		if err != nil || entrycontent.ShowsText(earlier.Decision, matches) {
			return err == nil, err
		}
	}
	return false, nil
}
