package keys

import (
	"context"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/google/uuid"

	"tavolo/internal/sqlq"
	"tavolo/pkg/vault"
)

// pseudonyms returns the pseudonym of each short id, and creates missing ones.
func (s *Store) pseudonyms(ctx context.Context, workspace, initiative string, refs []string) ([]string, error) {
	// A UUIDv7 reveals its creation time. In random order, the third one does not belong to the third short id.
	shuffled := slices.Compact(slices.Sorted(slices.Values(refs)))
	rand.Shuffle(len(shuffled), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })

	byRef := map[string]string{}
	err := sqlq.Write(ctx, s.db, func(tx sqlq.Conn) (err error) {
		register := register{tx, s.indexKey, workspace, initiative}
		for _, ref := range shuffled {
			if byRef[ref], _, err = register.enrol(ref); err != nil {
				return err
			}
		}
		return nil
	})

	pseudonyms := make([]string, len(refs))
	for i, ref := range refs {
		pseudonyms[i] = byRef[ref]
	}

	return pseudonyms, err
}

// NewParticipant returns the next free short id with this letter in the initiative, such as t4, and a new pseudonym
// for it.
func (s *Store) NewParticipant(
	ctx context.Context, workspace, initiative, letter string,
) (ref, pseudonym string, err error) {
	err = sqlq.Write(ctx, s.db, func(tx sqlq.Conn) (err error) {
		register := register{tx, s.indexKey, workspace, initiative}
		for number, isNew := 1, false; !isNew && err == nil; number++ {
			ref = letter + strconv.Itoa(number)
			pseudonym, isNew, err = register.enrol(ref)
		}
		return err
	})

	return ref, pseudonym, err
}

// register has the pseudonyms of one initiative, within a transaction.
type register struct {
	tx                    sqlq.Conn
	indexKey              vault.Key
	workspace, initiative string
}

// enrol returns the pseudonym of a short id, and creates it if there is none.
func (r register) enrol(ref string) (pseudonym string, isNew bool, err error) {
	index := vault.BlindIndex(r.indexKey, r.workspace, r.initiative, ref)
	found, err := r.tx.Query(`SELECT pseudonym FROM participant
		WHERE workspace = ? AND initiative = ? AND blind_index = ?`, r.workspace, r.initiative, index).Find(&pseudonym)
	if err != nil || found {
		return pseudonym, false, err
	}

	pseudonym = uuid.Must(uuid.NewV7()).String()
	return pseudonym, true, r.tx.Exec(`INSERT INTO participant (workspace, initiative, blind_index, pseudonym, created)
		VALUES (?, ?, ?, ?, ?)`, r.workspace, r.initiative, index, pseudonym, time.Now().Unix())
}
