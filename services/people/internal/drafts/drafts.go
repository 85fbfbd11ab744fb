// Package drafts stores, encrypted, the questionnaires that facilitators are still writing. Drafts are not in the event
// log. A draft is deleted when its questionnaire opens, when its author's account is deleted, or when it has not been
// saved for 120 days.
package drafts

import (
	"context"
	"database/sql"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/storage/sqlq"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/valid"
)

// draftLifetime is how long a draft is kept after it was last saved.
const draftLifetime = 120 * 24 * time.Hour

// whereAccountAndInitiative is an SQL condition for one account's drafts in one initiative.
const whereAccountAndInitiative = `account = ? AND workspace = ? AND initiative = ?`

// Store saves, reads and deletes questionnaire drafts in accounts.db.
type Store struct{ DB *accountdb.DB }

// Endpoints returns the handlers of this package.
func (s Store) Endpoints() []bus.Endpoint {
	return []bus.Endpoint{bus.Handle(peoplecall.QuestionnaireDrafts, s.handle)}
}

// Expire deletes the drafts that have not been saved for 120 days.
func (s Store) Expire(ctx context.Context) error {
	return s.DB.Exec(ctx, `DELETE FROM questionnaire_draft WHERE saved < ?`, s.DB.Ago(draftLifetime))
}

func (s Store) handle(
	ctx context.Context, req *peoplev1.QuestionnaireDraftsRequest,
) (*peoplev1.QuestionnaireDraftsResponse, error) {
	readsAllWorkspaces := req.Workspace == "" && req.Action == nil // without an action, a request lists drafts
	hasValidScope := readsAllWorkspaces || (valid.ID(req.Workspace) && valid.ID(req.Initiative))
	if !valid.UUID(req.Account) || !hasValidScope {
		return nil, valid.ErrMalformed
	}

	resp := &peoplev1.QuestionnaireDraftsResponse{}
	var err error
	switch action := req.Action.(type) {
	case *peoplev1.QuestionnaireDraftsRequest_Save:
		err = s.save(ctx, req, action.Save)
	case *peoplev1.QuestionnaireDraftsRequest_Delete:
		err = s.DB.Exec(ctx, `DELETE FROM questionnaire_draft WHERE `+whereAccountAndInitiative+` AND id = ?`,
			req.Account, req.Workspace, req.Initiative, action.Delete)
	default:
		resp.Drafts, err = s.read(ctx, req)
	}

	return resp, err
}

func (s Store) save(
	ctx context.Context, req *peoplev1.QuestionnaireDraftsRequest, draft *peoplev1.QuestionnaireDraft,
) error {
	if !valid.UUID(draft.GetId()) {
		return valid.ErrMalformed
	}

	encryptedTitle, err := s.DB.Encrypt(req.Account, accountdb.FieldDraftTitle, draft.Title)
	if err != nil {
		return err
	}
	encryptedForm, err := s.DB.Encrypt(req.Account, accountdb.FieldDraftForm, draft.Form)
	if err != nil {
		return err
	}

	return s.DB.Exec(ctx, `INSERT OR REPLACE INTO questionnaire_draft
		(account, workspace, initiative, id, title, form, saved) VALUES (?, ?, ?, ?, ?, ?, ?)`,
		req.Account, req.Workspace, req.Initiative, draft.Id, encryptedTitle, encryptedForm, s.DB.Now().Unix())
}

// read returns questionnaire drafts of the requesting account. The request selects them:
//   - if it names a draft, read returns that draft with its content (Form);
//   - if it names only an initiative, read returns that initiative's drafts without content;
//   - if it names no workspace, read returns all drafts with content.
func (s Store) read(
	ctx context.Context, req *peoplev1.QuestionnaireDraftsRequest,
) ([]*peoplev1.QuestionnaireDraft, error) {
	draftID := req.GetRead()
	query := s.DB.Read(ctx).Query(`SELECT id, title, iif(id = ?, form, NULL), saved FROM questionnaire_draft
		WHERE `+whereAccountAndInitiative+` AND ? IN ('', id) ORDER BY saved DESC, id DESC`,
		draftID, req.Account, req.Workspace, req.Initiative, draftID)
	if req.Workspace == "" {
		query = s.DB.Read(ctx).Query(`SELECT id, title, form, saved FROM questionnaire_draft
			WHERE account = ? ORDER BY saved DESC, id DESC`, req.Account)
	}

	return query.Messages(func(row *sql.Rows, draft *peoplev1.QuestionnaireDraft) error {
		var encryptedTitle, encryptedForm []byte
		err := row.Scan(&draft.Id, &encryptedTitle, &encryptedForm, sqlq.Time(&draft.SavedAt))
		if err == nil {
			draft.Title, err = s.DB.Decrypt(req.Account, accountdb.FieldDraftTitle, encryptedTitle)
		}
		if err == nil && encryptedForm != nil {
			draft.Form, err = s.DB.Decrypt(req.Account, accountdb.FieldDraftForm, encryptedForm)
		}
		return err
	})
}
