package views

import (
	"context"
	"database/sql"

	"tavolo/pkg/domain/role"
)

// rules returns the first version of the role rules that gives the roles in these workspaces. Figures that were cited
// with an earlier version keep it until a later rule concerns them.
func (v *Views) rules(ctx context.Context, workspaces ...string) (string, error) {
	version := role.FirstVersion
	for _, ws := range workspaces {
		newest, err := cached(v, ws, "rules", func() (newest sql.NullString, err error) {
			err = v.read(ws).QueryRowContext(ctx, `SELECT max(rules) FROM decision`).Scan(&newest)
			return newest, err
		})
		if err != nil {
			return "", err
		}
		version = max(version, newest.String)
	}

	return version, nil
}

// rules is the same for the departments of a request.
func (s *evidenceQuery) rules(ctx context.Context, v *Views) (string, error) {
	workspaces := make([]string, len(s.departments))
	for i, d := range s.departments {
		workspaces[i] = d.workspace
	}
	return v.rules(ctx, workspaces...)
}
