package people

import (
	"context"
	"database/sql"
	"errors"
	"strconv"
	"time"

	"github.com/google/uuid"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// Tokens with limited rights for programs. Each request of a program asks for its token, so that a withdrawal takes
// effect with the next one. The gateway decides which requests a right covers (services/gateway/access/programs.go).

// tokenSchema of accounts.db. The table is created if it is missing. Times are Unix seconds, 0 for never.
const tokenSchema = `
CREATE TABLE IF NOT EXISTS token (
	id         TEXT PRIMARY KEY,     -- UUIDv7
	secret     BLOB NOT NULL UNIQUE, -- SHA-256
	name       BLOB NOT NULL,        -- sealed
	may        INTEGER NOT NULL,     -- TokenRight
	workspace  TEXT NOT NULL,
	initiative TEXT NOT NULL,        -- '': none
	created    INTEGER NOT NULL,
	expires    INTEGER NOT NULL,
	used       INTEGER NOT NULL,     -- to the hour
	withdrawn  INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS token_by_workspace ON token (workspace);
`

const (
	// maxTokens is the maximum number of tokens of a workspace that are neither withdrawn nor expired.
	maxTokens = 100
	// maxTokenAge is the maximum lifetime of a token.
	maxTokenAge = 2 * 366 * 24 * time.Hour
	tokenField  = "token"
)

func (a *accounts) tokenEndpoints() map[string]bus.Handler {
	return map[string]bus.Handler{
		"people.keep_token": typedHandler(a.keepToken), "people.identify_token": typedHandler(a.identifyToken),
		"people.tokens": typedHandler(a.tokens), "people.withdraw_token": typedHandler(a.withdrawToken),
	}
}

// keepToken stores a new token.
//
// Refusals: account/name-missing, account/name-too-long, token/last-day, token/group-missing, token/too-many.
func (a *accounts) keepToken(ctx context.Context, req *peoplev1.KeepTokenRequest) (*apiv1.TokenView, error) {
	t, now, name := req.Token, a.now(), typed.Line(req.Token.GetName())
	expires := t.GetExpiresAt().AsTime()
	switch over := typed.Over(name, nameCharactersMax); {
	case len(req.Secret) != hashBytes || !isID(t.GetWorkspace()) || apiv1.TokenRight_name[int32(t.Right)] == "" || t.Right == 0:
		return nil, decider.Refuse("people/request-unreadable")
	case name == "":
		return nil, decider.Refuse("token/name-missing")
	case over > 0:
		return nil, decider.Refuse("account/name-too-long", "over", strconv.Itoa(over))
	case t.ExpiresAt == nil || !expires.After(now) || expires.Sub(now) > maxTokenAge:
		return nil, decider.Refuse("token/last-day")
	case (t.Right == apiv1.TokenRight_TOKEN_RIGHT_MINUTES) != (t.Initiative != "") || t.Initiative != "" && !isID(t.Initiative):
		return nil, decider.Refuse("token/group-missing")
	}

	id := uuid.Must(uuid.NewV7()).String()
	sealed, err := a.encrypt(id, tokenField, name)
	if err != nil {
		return nil, err
	}

	err = a.db.Write(ctx, func(tx *sql.Tx) error {
		var n int
		if err := tx.QueryRow(
			`SELECT count(*) FROM token WHERE workspace = ? AND withdrawn = 0 AND expires > ?`, t.Workspace, now.Unix(),
		).Scan(&n); err != nil {
			return err
		}

		if n >= maxTokens {
			return decider.Refuse("token/too-many")
		}

		_, err := tx.Exec(
			`INSERT INTO token (id, secret, name, may, workspace, initiative, created, expires, used, withdrawn)
			VALUES (?, ?, ?, ?, ?, ?, ?, ?, 0, 0)`,
			id, req.Secret, sealed, t.Right, t.Workspace, t.Initiative, now.Unix(), expires.Unix(),
		)

		return err
	})

	return &apiv1.TokenView{
		Id: id, Name: name, Right: t.Right, Workspace: t.Workspace, Initiative: t.Initiative,
		CreatedAt: timestamppb.New(now), ExpiresAt: t.ExpiresAt,
	}, err
}

// identifyToken returns what a token allows, without its name.
//
// Refusals: account/token-unknown, token/withdrawn, token/expired.
func (a *accounts) identifyToken(ctx context.Context, req *peoplev1.IdentifyTokenRequest) (*apiv1.TokenView, error) {
	t, now := &apiv1.TokenView{}, a.now().Unix()
	var expires, used, withdrawn int64
	err := a.db.Read().QueryRowContext(
		ctx, `SELECT id, may, workspace, initiative, expires, used, withdrawn FROM token WHERE secret = ?`, req.Secret,
	).Scan(&t.Id, &t.Right, &t.Workspace, &t.Initiative, &expires, &used, &withdrawn)

	switch {
	case errors.Is(err, sql.ErrNoRows):
		return nil, decider.Refuse("account/token-unknown")
	case err != nil:
		return nil, err
	case withdrawn > 0:
		return nil, decider.Refuse("token/withdrawn")
	case expires <= now:
		return nil, decider.Refuse("token/expired")
	}

	if hour := now - now%3600; used < hour {
		err = a.db.Write(ctx, func(tx *sql.Tx) error {
			_, err := tx.Exec(`UPDATE token SET used = ? WHERE id = ? AND used < ?`, hour, t.Id, hour)
			return err
		})
		if err != nil { // a full disk stops no reader
			a.log.Warn("people: that a token was used is not noted", "error", err)
		}
	}

	return t, nil
}

// tokens lists the tokens of a workspace.
func (a *accounts) tokens(ctx context.Context, req *apiv1.ListTokensRequest) (*apiv1.ListTokensResponse, error) {
	resp := &apiv1.ListTokensResponse{}

	at := func(seconds int64) *timestamppb.Timestamp {
		if seconds == 0 {
			return nil
		}
		return timestamppb.New(time.Unix(seconds, 0))
	}

	return resp, each(ctx, a.db.Read(), func(rows *sql.Rows) error {
		t := &apiv1.TokenView{Workspace: req.Workspace}
		var name []byte
		var created, expires, used, withdrawn int64

		err := rows.Scan(&t.Id, &name, &t.Right, &t.Initiative, &created, &expires, &used, &withdrawn)
		if err != nil {
			return err
		}

		t.CreatedAt, t.ExpiresAt, t.UsedAt, t.WithdrawnAt = at(created), at(expires), at(used), at(withdrawn)
		t.Name, err = a.decrypt(t.Id, tokenField, name)
		resp.Tokens = append(resp.Tokens, t)

		return err
	}, `SELECT id, name, may, initiative, created, expires, used, withdrawn FROM token WHERE workspace = ?
		ORDER BY id DESC`, req.Workspace)
}

// withdrawToken withdraws a token. Withdrawing it again changes nothing.
func (a *accounts) withdrawToken(
	ctx context.Context, req *apiv1.WithdrawTokenRequest,
) (*apiv1.ListTokensResponse, error) {
	if err := a.db.Write(ctx, func(tx *sql.Tx) error {
		done, err := tx.Exec(
			`UPDATE token SET withdrawn = CASE withdrawn WHEN 0 THEN ? ELSE withdrawn END WHERE id = ? AND workspace = ?`,
			a.now().Unix(), req.Token, req.Workspace,
		)
		if err != nil {
			return err
		}

		if n, err := done.RowsAffected(); err != nil || n == 0 {
			return errors.Join(err, decider.Refuse("token/unknown"))
		}

		return nil
	}); err != nil {
		return nil, err
	}

	return a.tokens(ctx, &apiv1.ListTokensRequest{Workspace: req.Workspace})
}
