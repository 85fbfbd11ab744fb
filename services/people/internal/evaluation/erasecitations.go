package evaluation

import (
	"fmt"

	"google.golang.org/protobuf/proto"

	"tavolo/services/people/internal/accountdb"
)

// EraseCitations deletes the citations that count only an erased department. A Table 3 that also counts others keeps
// its file and the department's id, and loses its name.
func EraseCitations(tx accountdb.Conn, workspace string) error {
	ids, err := tx.Query(`SELECT id FROM citation WHERE ? IN (SELECT value FROM json_each(departments))`, workspace).Strings()
	if err != nil {
		return err
	}

	for _, id := range ids {
		if err := eraseFromCitation(tx, id, workspace); err != nil {
			return err
		}
	}
	return nil
}

func eraseFromCitation(tx accountdb.Conn, id, workspace string) error {
	citation, err := findCitation(tx, id)
	if err != nil {
		return err
	}

	countsOthers := false
	for _, department := range citation.Departments {
		isLocal := department.SignedAt == nil // another server may use the same id
		if isLocal && department.Id == workspace {
			department.Name = ""
			department.Erased = true
		}
		countsOthers = countsOthers || !department.Erased
	}
	if !countsOthers {
		return tx.Exec(`DELETE FROM citation WHERE id = ?`, id)
	}

	content, err := proto.Marshal(citation)
	if err != nil {
		return fmt.Errorf("encode citation: %w", err)
	}
	return tx.Exec(`UPDATE citation SET content = ? WHERE id = ?`, content, id)
}
