package evaluation

import (
	"context"
	"database/sql"
	"fmt"

	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// program is the holder of a token, as the access log names it.
type program struct {
	token, name string
	// creator is empty if the operator created the token, or the creator was erased.
	creator string
	isValid bool
}

// programs returns the tokens with a right that are valid, or have entries in the access log.
func (l accessLog) programs(ctx context.Context, workspace string, right apiv1.TokenRight) (programs []program, err error) {
	query := l.db.Read(ctx).Query(`SELECT token.id, token.name, coalesce(giver, ''), account.name,
			withdrawn = 0 AND expires > ?3 AS valid
		FROM token LEFT JOIN token_giver ON token_giver.token = token.id LEFT JOIN account ON account.id = giver
		WHERE workspace = ?1 AND may = ?2
			AND (valid OR EXISTS (SELECT 1 FROM looked WHERE looked.workspace = ?1 AND looked.account = token.id))
		ORDER BY token.id`, workspace, right, l.db.Now().Unix())

	err = query.Each(func(row *sql.Rows) error {
		var p program
		var giver string
		var encryptedName, encryptedCreator []byte
		if err := row.Scan(&p.token, &encryptedName, &giver, &encryptedCreator, &p.isValid); err != nil {
			return err
		}
		if giver != "" {
			p.creator = l.db.DecryptName(giver, encryptedCreator)
		}

		p.name = l.db.DecryptTokenName(p.token, encryptedName)
		programs = append(programs, p)
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("list the programs of the access log: %w", err)
	}
	return programs, nil
}

func (l accessLog) evaluatingPrograms(ctx context.Context, workspace string) (evaluators []*peoplev1.Evaluator, err error) {
	programs, err := l.programs(ctx, workspace, apiv1.TokenRight_TOKEN_RIGHT_EVALUATE)
	if err != nil {
		return nil, err
	}

	for _, p := range programs {
		opened, err := l.openedPages(ctx, "looked", workspace, p.token)
		if err != nil {
			return nil, err
		}
		evaluators = append(evaluators, &peoplev1.Evaluator{Name: p.creator, Program: p.name, Reads: p.isValid, Opened: opened})
	}
	return evaluators, nil
}
