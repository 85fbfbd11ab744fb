package evidencetest

import (
	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
)

// RoleRow returns the row of Table 3 that counts the departments with a role, or nil.
func RoleRow(table *evidence.Table, r role.Role) *evidence.Row {
	for i := range table.Rows {
		if row := &table.Rows[i]; row.Item == "role" && row.Option == string(r) {
			return row
		}
	}
	return nil
}
