package keys

import (
	"context"
	"encoding/json"
	"uuid"

	"tavolo/pkg/text/uuids"
)

// Most texts belong to a seat in a group. The names under an evaluator's visit belong to accounts.

// AccountIn identifies an account in one workspace or, if Workspace is empty, in all.
type AccountIn struct{ Account, Workspace string }

// AccountPseudonym returns the id that stands for an account in the log, and as the owner of its texts.
func (s *Store) AccountPseudonym(account string) string {
	return uuids.NewV5(uuid.Nil(), s.Hash("account pseudonym", account)).String()
}

// DestroyAccountKeys destroys the keys of the texts that belong to accounts.
func (s *Store) DestroyAccountKeys(ctx context.Context, accounts []AccountIn) error {
	var owners []string
	for _, account := range accounts {
		if account.Account != "" {
			owners = append(owners, account.Workspace+"/"+s.AccountPseudonym(account.Account))
		}
	}
	if len(owners) == 0 {
		return nil
	}

	list, err := json.Marshal(owners)
	if err != nil {
		return err
	}

	const inList = ` IN (SELECT value FROM json_each(?1))`
	return s.eraseWhere(ctx, `workspace || '/' || subject`+inList+` OR '/' || subject`+inList, string(list))
}
