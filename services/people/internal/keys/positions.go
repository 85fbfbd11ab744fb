package keys

import (
	"slices"

	"tavolo/pkg/privacy/erasurelist"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// The views find the unmarked occurrences of a name before its key is destroyed. The list of erasures keeps their
// positions, and every decrypted text comes with its own.

func positionEntries(positions []*peoplev1.NamePosition) (entries []erasurelist.Entry) {
	for _, p := range positions {
		entries = append(entries, erasurelist.Entry{Name: erasurelist.NamePosition{
			Key: p.KeyId, Word: p.Word, Words: p.Words, Initiative: p.Initiative, Participants: p.Participants,
			InNotes: p.InNotes,
		}})
	}
	return entries
}

func (s *Store) foundNames(workspace string, keyID []byte) (positions []*peoplev1.NamePosition) {
	isErased := func(participant string) bool { return s.Erased.HasParticipant(workspace, participant) }
	for _, p := range s.Erased.NamesIn(keyID) {
		positions = append(positions, &peoplev1.NamePosition{
			Word: p.Word, Words: p.Words, Initiative: p.Initiative, Participants: p.Participants, InNotes: p.InNotes,
			Erased: slices.ContainsFunc(p.Participants, isErased),
		})
	}
	return positions
}
