package accountdb

import (
	"fmt"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// endTokensWithoutCreator withdraws each token that facilitates or evaluates, and that its creator could not create now.
// DB.ChangeAccess calls it before it commits, whichever change took her right. Her erasure deletes the row in token_giver.
//
// An administrator of a department facilitates all its groups, so no such token lets her evaluate a group against the
// rule in evaluators.go.
func (tx *Tx) endTokensWithoutCreator() error {
	err := tx.Exec(`UPDATE token SET withdrawn = ?1 WHERE withdrawn = 0 AND expires > ?1 AND may IN (?2, ?3)
		AND NOT EXISTS (SELECT 1 FROM token_giver AS made WHERE made.token = token.id
			AND (made.giver IS NULL OR `+HoldsGrant("made.giver", "token.workspace", "token.initiative", "?4")+`))`,
		tx.db.Now().Unix(), apiv1.TokenRight_TOKEN_RIGHT_FACILITATE, apiv1.TokenRight_TOKEN_RIGHT_EVALUATE,
		apiv1.Grant_GRANT_ADMINISTER)
	if err != nil {
		return fmt.Errorf("end the tokens of former administrators: %w", err)
	}
	return nil
}
