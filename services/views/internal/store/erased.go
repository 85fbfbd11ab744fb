package store

import (
	"context"
	"database/sql"
	"sync"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/storage/sqlq"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// erasedKeys has the ids of the keys of the wordings that administrators have erased. Queries see an erasure before its
// keys are destroyed, and a cache would keep what they read in between.
type erasedKeys struct{ ids sync.Map }

func (e *erasedKeys) load(ctx context.Context, db *sql.DB) error {
	ids, err := sqlq.On(ctx, db).Query(`SELECT key_id FROM erased`).Column[[]byte]()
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

// IsErased reports whether an administrator has erased a text. A key can also be gone for other reasons.
func (w *Workspace) IsErased(text decider.Words) bool {
	_, isListed := w.Current().database.erased.ids.Load(string(text.Sealed.GetKeyId()))
	return isListed
}

// readsAsErased holds for every reader if an administrator has erased a text, and for any question without its key. That
// was taken back, or erased after the backup from which the record was restored. For the group it holds for all prose
// without its key, except notes and passages, which are put together later and have gaps of their own.
func (d *Decrypter) readsAsErased(
	ctx context.Context, sealed *peoplev1.SealedWords, opened *peoplev1.OpenedWords, origins origins,
) (bool, error) {
	switch {
	case d.ws.IsErased(decider.Words{Sealed: sealed.Sealed}), opened.Gone && sealed.Field == "question":
		return true, nil
	case !opened.Gone || !isProse(sealed.Field) || !d.reader.MarksErasures():
		return false, nil
	}

	rule, err := d.ruleOf(ctx, sealed, origins)
	return rule != audience.AsNotes && rule != audience.AsPassage, err
}
