package rights

import (
	"context"
	"database/sql"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/sqlq"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/valid"
)

const (
	// maxTokens is the maximum number of tokens of a workspace that are neither withdrawn nor expired.
	maxTokens = 100
	// maxTokenAge is the longest validity that a token can be given: two years.
	maxTokenAge = 2 * 366 * 24 * time.Hour
)

// apiTokens handles the requests about API tokens, which give programs limited permissions. The gateway looks a token
// up on every request, so revoking it takes effect at once.
type apiTokens struct{ db *accountdb.DB }

func (t apiTokens) store(ctx context.Context, req *peoplev1.KeepTokenRequest) (*apiv1.TokenView, error) {
	now := t.db.Now()
	token, err := newToken(req, now)
	if err != nil {
		return nil, err
	}
	encryptedName, err := t.db.Encrypt(token.Id, accountdb.FieldTokenName, token.Name)
	if err != nil {
		return nil, err
	}

	// ChangeAccess ends the token at once if its creator has lost her right since the gateway checked it.
	return token, t.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		err := tx.Query(`SELECT count(*) FROM token WHERE workspace = ? AND withdrawn = 0 AND expires > ?`,
			token.Workspace, now.Unix()).RequireBelow(maxTokens, decider.Refuse("token/too-many"))
		if err != nil {
			return err
		}

		err = tx.Exec(`INSERT INTO token (id, secret, name, may, workspace, initiative, created, expires, used, withdrawn)
			VALUES (?, ?, ?, ?, ?, ?, ?, ?, 0, 0)`, token.Id, req.Secret, encryptedName, token.Right, token.Workspace,
			token.Initiative, now.Unix(), token.ExpiresAt.AsTime().Unix())
		if err != nil {
			return err
		}

		return tx.Exec(`INSERT INTO token_giver (token, giver) VALUES (?, nullif(?, ''))`, token.Id, req.Account)
	})
}

func newToken(req *peoplev1.KeepTokenRequest, now time.Time) (*apiv1.TokenView, error) {
	settings := req.Token
	isKnownRight := settings.GetRight() != apiv1.TokenRight_TOKEN_RIGHT_UNSPECIFIED &&
		apiv1.TokenRight_name[int32(settings.Right)] != ""
	if !valid.IsSHA256(req.Secret) || !valid.ID(settings.GetWorkspace()) || !isKnownRight {
		return nil, valid.ErrMalformed
	}

	if usertext.Line(settings.Name) == "" {
		return nil, decider.Refuse("token/name-missing")
	}
	name, err := valid.Name(settings.Name)
	if err != nil {
		return nil, err
	}

	lifetime := settings.ExpiresAt.AsTime().Sub(now)
	if settings.ExpiresAt == nil || lifetime <= 0 || lifetime > maxTokenAge {
		return nil, decider.Refuse("token/last-day")
	}
	hasValidScope := settings.Initiative == ""
	if settings.Right.NeedsInitiative() {
		hasValidScope = valid.ID(settings.Initiative)
	}
	if !hasValidScope {
		return nil, decider.Refuse("token/group-missing")
	}

	return &apiv1.TokenView{
		Id: accountdb.NewID(), Name: name, Right: settings.Right, Workspace: settings.Workspace,
		Initiative: settings.Initiative, CreatedAt: timestamppb.New(now), ExpiresAt: settings.ExpiresAt,
	}, nil
}

// identify looks an API token up by the hash of its secret, and records its use. It returns the token's permission and
// scope, but not its name.
//
// It fails with account/token-unknown, token/withdrawn or token/expired.
func (t apiTokens) identify(ctx context.Context, req *peoplev1.IdentifyTokenRequest) (*apiv1.TokenView, error) {
	token := &apiv1.TokenView{}
	var expiresAt, lastUse, withdrawnAt int64
	err := t.db.Read(ctx).Query(
		`SELECT id, may, workspace, initiative, expires, used, withdrawn FROM token WHERE secret = ?`, req.Secret,
	).ScanOr(decider.Refuse("account/token-unknown"),
		&token.Id, &token.Right, &token.Workspace, &token.Initiative, &expiresAt, &lastUse, &withdrawnAt)
	if err != nil {
		return nil, err
	}

	now := t.db.Now()
	switch {
	case withdrawnAt > 0:
		return nil, decider.Refuse("token/withdrawn")
	case expiresAt <= now.Unix():
		return nil, decider.Refuse("token/expired")
	}

	if thisHour := now.Truncate(time.Hour).Unix(); lastUse < thisHour {
		err := t.db.Exec(ctx, `UPDATE token SET used = ?1 WHERE id = ?2 AND used < ?1`, thisHour, token.Id)
		if err != nil { // the request must succeed even if the disk is full
			t.db.Log.Warn("people: failed to store the last use of a token", "error", err)
		}
	}

	return token, nil
}

func (t apiTokens) list(ctx context.Context, req *apiv1.ListTokensRequest) (*apiv1.ListTokensResponse, error) {
	query := t.db.Read(ctx).Query(`SELECT id, name, may, workspace, initiative, created, expires, used, withdrawn
		FROM token WHERE workspace = ? ORDER BY id DESC`, req.Workspace)
	views, err := query.Messages(func(row *sql.Rows, token *apiv1.TokenView) error {
		var encryptedName []byte
		err := row.Scan(&token.Id, &encryptedName, &token.Right, &token.Workspace, &token.Initiative,
			sqlq.Time(&token.CreatedAt), sqlq.Time(&token.ExpiresAt), sqlq.Time(&token.UsedAt), sqlq.Time(&token.WithdrawnAt))
		token.Name = t.db.DecryptTokenName(token.Id, encryptedName)
		return err
	})

	return &apiv1.ListTokensResponse{Tokens: views}, err
}

// programMark keeps a token's name from passing for a person's. The word is the same in all three languages.
const programMark = " (software)"

// facilitators returns the valid tokens that facilitate, because they read all that a facilitator reads.
func (t apiTokens) facilitators(ctx context.Context, workspace string) ([]*apiv1.RightView, error) {
	query := t.db.Read(ctx).Query(`SELECT id, name, initiative FROM token
		WHERE workspace = ? AND may = ? AND withdrawn = 0 AND expires > ? ORDER BY id`,
		workspace, apiv1.TokenRight_TOKEN_RIGHT_FACILITATE, t.db.Now().Unix())

	return query.Messages(func(row *sql.Rows, right *apiv1.RightView) error {
		var encryptedName []byte
		err := row.Scan(&right.Account, &encryptedName, &right.Initiative)
		right.Name, right.Grant = t.db.DecryptTokenName(right.Account, encryptedName)+programMark, apiv1.Grant_GRANT_FACILITATE
		return err
	})
}

// withdraw keeps the time of the first revocation if a token is revoked again.
func (t apiTokens) withdraw(ctx context.Context, req *apiv1.WithdrawTokenRequest) (*apiv1.ListTokensResponse, error) {
	err := t.db.Write(ctx, func(tx accountdb.Conn) error {
		return tx.Query(`UPDATE token SET withdrawn = CASE withdrawn WHEN 0 THEN ? ELSE withdrawn END
			WHERE id = ? AND workspace = ? RETURNING 1`, t.db.Now().Unix(), req.Token, req.Workspace).
			RequireRow(decider.Refuse("token/unknown"))
	})
	if err != nil {
		return nil, err
	}

	return t.list(ctx, &apiv1.ListTokensRequest{Workspace: req.Workspace})
}
