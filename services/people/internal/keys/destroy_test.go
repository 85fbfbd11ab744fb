package keys_test

import (
	"context"
	"testing"
	"time"

	"tavolo/pkg/privacy/erasurelist"
	"tavolo/pkg/storage/sqlq"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/keys"
	. "tavolo/services/people/internal/peopletest"
)

func TestRetriedErasureStillRewritesTheFile(t *testing.T) {
	t.Parallel()
	s := Start(t)
	seal(s, annaSays("Vorrei orari più lunghi."))
	s.Stop()

	store := OK(keys.Open(s.Dir))(t)
	defer store.Close()
	store.Erased = OK(erasurelist.Open(erasurelist.Options{Dir: s.Dir}))(t)
	defer store.Erased.Close()
	db := s.OpenDB("keys.db")
	defer db.Close()
	number := func(query string) (n int) {
		NoError(t, sqlq.Read(t.Context(), db).Query(query).Scan(&n))
		return n
	}
	seats := []*peoplev1.Seat{{Workspace: "dsm", Participant: anna}}

	// The reader keeps the first attempt from finishing after it has destroyed the key.
	reader := OK(db.Read().BeginTx(t.Context(), nil))(t)
	OK(reader.Exec(`SELECT count(*) FROM key`))(t)
	attempt, giveUp := context.WithCancel(t.Context())
	failure := make(chan error)
	go func() { failure <- store.DestroyParticipantKeys(attempt, seats) }()
	for number(`SELECT count(*) FROM key WHERE wrapped_dek IS NULL`) == 0 {
		time.Sleep(time.Millisecond)
	}
	giveUp()
	WantDifferent(t, "the error of the first attempt", <-failure, nil)
	NoError(t, reader.Rollback())

	before := number(`PRAGMA schema_version`) // which each VACUUM raises
	NoError(t, store.DestroyParticipantKeys(t.Context(), seats))
	WantEqual(t, "rewrites by the retry", number(`PRAGMA schema_version`)-before, 1)
}
