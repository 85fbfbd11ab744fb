package signin

import (
	"context"

	"tavolo/services/people/internal/accountdb"
)

// DeleteExpired deletes what unfinished sign-ins have left: attempts at the department's login, challenges for passkeys,
// and the secrets of icons that were never opened. Anyone can create the first two, so each new one also deletes the
// expired ones of its kind.
func DeleteExpired(ctx context.Context, db *accountdb.DB) error {
	return db.Write(ctx, func(tx accountdb.Conn) error {
		for _, table := range []string{"login_attempt", "passkey_challenge"} {
			if err := tx.Exec(`DELETE FROM `+table+` WHERE expires < ?`, db.Now().Unix()); err != nil {
				return err
			}
		}
		return tx.Exec(`DELETE FROM icon WHERE NOT used AND created < ?`, db.Ago(unusedIconLifetime))
	})
}
