package keys

import (
	"context"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"
	"uuid"

	"tavolo/pkg/privacy/vault"
	"tavolo/pkg/storage/sqlq"
	"tavolo/pkg/text/uuids"
)

// ShortIDLetter is the prefix of the short participant ids that this service assigns, as in "t12". It is the same for
// everyone, so that an id does not reveal whether a person is, for example, a service user.
const ShortIDLetter = "t"

func (s *Store) pseudonyms(
	ctx context.Context, workspace, initiative string, shortIDs []string, drawn map[string]string,
) ([]string, error) {
	// A pseudonym is a UUIDv7, which sorts by creation time. Create them in random order, so that sorting them does not
	// reveal which short id each belongs to.
	shuffled := slices.Compact(slices.Sorted(slices.Values(shortIDs)))
	rand.Shuffle(len(shuffled), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })

	pseudonymByShortID := map[string]string{}
	err := sqlq.Write(ctx, s.db, func(tx sqlq.Conn) (err error) {
		table := pseudonymTable{tx: tx, indexKey: s.indexKey, workspace: workspace, initiative: initiative}
		for _, shortID := range shuffled {
			if pseudonymByShortID[shortID], _, err = table.findOrCreate(shortID, drawn[shortID]); err != nil {
				return err
			}
		}
		return nil
	})

	pseudonyms := make([]string, len(shortIDs))
	for i, shortID := range shortIDs {
		pseudonyms[i] = pseudonymByShortID[shortID]
	}

	return pseudonyms, err
}

// NewParticipant allocates the initiative's next free short id that starts with letter, such as t4, and creates a
// pseudonym for it.
func (s *Store) NewParticipant(
	ctx context.Context, workspace, initiative, letter string,
) (shortID, pseudonym string, err error) {
	series := shortIDSeries{workspace, initiative, letter}
	stored, _ := s.lastShortID.Load(series)
	number, _ := stored.(int)

	err = sqlq.Write(ctx, s.db, func(tx sqlq.Conn) (err error) {
		table := pseudonymTable{tx: tx, indexKey: s.indexKey, workspace: workspace, initiative: initiative}
		for isNew := false; !isNew && err == nil; {
			number++
			shortID = letter + strconv.Itoa(number)
			pseudonym, isNew, err = table.findOrCreate(shortID, "")
		}
		return err
	})
	if err == nil {
		s.lastShortID.Store(series, number)
	}

	return shortID, pseudonym, err
}

type shortIDSeries struct{ workspace, initiative, letter string }

// pseudonymTable maps the short ids of one initiative to pseudonyms, within a transaction. Short ids are stored only as
// keyed hashes.
type pseudonymTable struct {
	tx                    sqlq.Conn
	indexKey              vault.Key
	workspace, initiative string
}

func (t pseudonymTable) findOrCreate(shortID, drawn string) (pseudonym string, isNew bool, err error) {
	shortIDHash := vault.BlindIndex(t.indexKey, t.workspace, t.initiative, shortID)
	found, err := t.tx.Query(`SELECT pseudonym FROM participant
		WHERE workspace = ? AND initiative = ? AND blind_index = ?`, t.workspace, t.initiative, shortIDHash).
		Find(&pseudonym)
	if err != nil || found {
		return pseudonym, false, err
	}

	if pseudonym, err = t.unusedPseudonym(drawn); err != nil {
		return "", false, err
	}
	return pseudonym, true, t.tx.Exec(`INSERT INTO participant (workspace, initiative, blind_index, pseudonym, created)
		VALUES (?, ?, ?, ?, ?)`, t.workspace, t.initiative, shortIDHash, pseudonym, time.Now().Unix())
}

// unusedPseudonym returns the pseudonym that a client drew if it is a UUIDv7 that no one in the workspace has, and
// otherwise a new one.
func (t pseudonymTable) unusedPseudonym(drawn string) (string, error) {
	if _, ok := uuids.ParseV7(drawn); ok {
		var initiative string
		isUsed, err := t.tx.Query(`SELECT initiative FROM participant WHERE workspace = ? AND pseudonym = ? LIMIT 1`,
			t.workspace, drawn).Find(&initiative)
		if err != nil || !isUsed {
			return drawn, err
		}
	}
	return uuid.NewV7().String(), nil
}
