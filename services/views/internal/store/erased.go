package store

import (
	"context"
	"database/sql"
	"sync"

	"tavolo/internal/sqlq"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// erasedKeys has the ids of the keys of the wordings that administrators have erased. Queries see an erasure before its
// keys are destroyed, and a cache would keep what they read in between.
type erasedKeys struct{ ids sync.Map }

func (e *erasedKeys) load(ctx context.Context, db *sql.DB) error {
	ids, err := sqlq.Column[[]byte](sqlq.On(ctx, db).Query(`SELECT key_id FROM erased`))
	e.add(ids)
	return err
}

func (e *erasedKeys) note(commit *eventv1.Commit) {
	for _, event := range commit.GetEvents() {
		e.add(event.GetWordingForgotten().GetDestroyedKeys())
	}
}

func (e *erasedKeys) add(ids [][]byte) {
	for _, id := range ids {
		e.ids.Store(string(id), true)
	}
}

// covers also holds for any question without its key. That was taken back, or erased after the backup from which the
// record was restored.
func (e *erasedKeys) covers(sealed *peoplev1.SealedWords, opened *peoplev1.OpenedWords) bool {
	_, isErased := e.ids.Load(string(sealed.Sealed.KeyId))
	return isErased || opened.Gone && sealed.Field == "question"
}
