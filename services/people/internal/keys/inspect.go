package keys

import (
	"context"
	"time"

	"tavolo/pkg/storage/sqlq"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// Inspection is the result of decrypting one text and the names in it.
type Inspection struct {
	// Text is empty if the text's own key fails, or if it has names with keys of their own.
	Text string
	// Failures has the text's own key if that fails, and otherwise the failing keys of its names.
	Failures []Failure
}

// Failure describes a key that does not decrypt its text.
type Failure struct {
	KeyID []byte
	// Owner is the pseudonym of the key's owner, if the store or the surrounding text names one.
	Owner string
	// IsMissing is set if the store has no row for the key, and IsDestroyed if the row has no key. If neither is set, the
	// key or the ciphertext is damaged.
	IsMissing, IsDestroyed bool
}

// Inspect decrypts texts as a reader's request does, but tells why each key fails, where a reader only gets a gap.
func (s *Store) Inspect(ctx context.Context, workspace string, texts []*peoplev1.SealedWords) ([]Inspection, error) {
	results, err := s.inspectEach(ctx, workspace, texts)
	if err != nil {
		return nil, err
	}

	var names []*peoplev1.SealedWords
	var textOfName []int
	ownerByKey := map[string]string{}
	for i := range results {
		cut := parseCutText(results[i].Text)
		if cut == nil {
			continue
		}

		results[i].Text = ""
		for _, name := range cut.sealedNames(texts[i]) {
			names, textOfName = append(names, name), append(textOfName, i)
		}
		for _, name := range cut.Names {
			for j := range min(len(name.Copies), len(name.Participants)) {
				ownerByKey[string(name.Copies[j].KeyID)] = name.Participants[j]
			}
		}
	}

	nameResults, err := s.inspectEach(ctx, workspace, names)
	for i, name := range nameResults {
		for _, failure := range name.Failures {
			failure.Owner = ownerByKey[string(failure.KeyID)]
			text := &results[textOfName[i]]
			text.Failures = append(text.Failures, failure)
		}
	}

	return results, err
}

func (s *Store) inspectEach(ctx context.Context, workspace string, texts []*peoplev1.SealedWords) ([]Inspection, error) {
	keyIDs := make([][]byte, len(texts))
	for i, text := range texts {
		keyIDs[i] = text.GetSealed().GetKeyId()
	}
	storedByID, err := s.find(ctx, keyIDs)
	if err != nil {
		return nil, err
	}

	results := make([]Inspection, len(texts))
	for i, text := range texts {
		stored, hasRow := storedByID[string(keyIDs[i])]
		if results[i].Text, err = s.openText(stored, workspace, text); err != nil {
			results[i].Failures = []Failure{{
				KeyID: keyIDs[i], Owner: stored.owner.Subject, IsMissing: !hasRow, IsDestroyed: hasRow && stored.wrapped == nil,
			}}
		}
	}

	return results, nil
}

// DestroyedAt returns the second in which a key was destroyed, or the zero time if it lives or is unknown.
func (s *Store) DestroyedAt(ctx context.Context, keyID []byte) (time.Time, error) {
	const query = `SELECT destroyed_at FROM key WHERE key_id = ? AND destroyed_at IS NOT NULL`

	var seconds int64
	if found, err := sqlq.Read(ctx, s.db).Query(query, keyID).Find(&seconds); err != nil || !found {
		return time.Time{}, err
	}
	return time.Unix(seconds, 0), nil
}
