package keys

import (
	"context"
	"encoding/hex"
	"log/slog"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/erasurelist"
	"tavolo/pkg/privacy/vault"
	"tavolo/pkg/text/usertext"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/valid"
)

// maxLoggedKeys is the maximum number of key ids in a log line about texts that cannot be decrypted.
const maxLoggedKeys = 5

// encryptionHandler handles the requests to encrypt and decrypt texts, to destroy keys, and to map short ids to
// pseudonyms.
type encryptionHandler struct {
	store *Store
	log   *slog.Logger
}

// Endpoints returns the handlers that encrypt people's names and free texts (Seal), decrypt them (Open), assign
// pseudonyms (Enrol) and destroy keys.
func Endpoints(store *Store, log *slog.Logger) []bus.Endpoint {
	t := encryptionHandler{store, log}
	return []bus.Endpoint{
		bus.Handle(peoplecall.Seal, t.seal),
		bus.Handle(peoplecall.Open, t.open),
		bus.Handle(peoplecall.Enrol, t.enrol),
		bus.Handle(peoplecall.Destroy, t.destroy),
	}
}

// seal encrypts each text of the request (req.Words) with its own new key. A text's Subject is the pseudonym of its
// author. When seal returns, either all keys are on disk or none is.
//
// A retried request creates new keys, at a cost of about 0.3 kB per text. It cannot reuse the keys of the first
// attempt, because it may contain different texts, and because a destroyed key must never come back.
func (t encryptionHandler) seal(ctx context.Context, req *peoplev1.SealRequest) (*peoplev1.SealResponse, error) {
	if err := validateSealRequest(req); err != nil {
		return nil, err
	}
	if err := t.store.Erased.CheckWorkspace(req.Workspace); err != nil {
		return nil, err
	}

	resp := &peoplev1.SealResponse{Sealed: make([]*eventv1.Sealed, len(req.Words))}
	var keysToStore []newKey
	var discarded [][]byte
	for i, text := range req.Words {
		seal := func(owner, plaintext string) (*eventv1.Sealed, error) {
			key := vault.NewKey()
			// The text's place in the event log is authenticated, so that the ciphertext cannot be moved elsewhere.
			place := vault.Place{Workspace: req.Workspace, Commit: text.Commit, Field: text.Field}
			sealed, err := vault.Seal(key, place, plaintext)
			if err != nil {
				return nil, err
			}

			// The key of an erased person is discarded. Imported minutes can contain their texts and names.
			if t.store.Erased.HasParticipant(req.Workspace, owner) {
				discarded = append(discarded, sealed.KeyId)
			} else {
				keyOwner := vault.Owner{Workspace: req.Workspace, Subject: owner, Record: text.Commit + "/" + strconv.Itoa(i)}
				keysToStore = append(keysToStore, newKey{id: vault.KeyID(sealed.KeyId), key: key, owner: keyOwner})
			}
			return sealed, nil
		}

		plaintext, err := sealNames(text, seal)
		if err != nil {
			return nil, err
		}
		if resp.Sealed[i], err = seal(text.Subject, plaintext); err != nil {
			return nil, err
		}
	}

	if size := proto.Size(resp); size > bus.MaxPayload {
		return nil, decider.Refuse("people/answer-too-large",
			"bytes", strconv.Itoa(size), "limit", strconv.Itoa(bus.MaxPayload))
	}

	if err := t.store.destroy(ctx, discarded, nil); err != nil {
		return nil, err
	}
	return resp, t.store.add(ctx, keysToStore)
}

// validateSealRequest validates a request to encrypt texts (req.Words). Its errors give the position of the invalid
// text, counted from 1.
func validateSealRequest(req *peoplev1.SealRequest) error {
	if err := checkBatch(req.Workspace, len(req.Words)); err != nil {
		return err
	}

	for i, text := range req.Words {
		position := i + 1
		switch {
		case !valid.UUID(text.GetCommit()):
			return valid.Malformed("commit", position)
		case text.Subject != "" && !valid.UUID(text.Subject): // the author's id is not encrypted: allow only pseudonyms
			return valid.Malformed("subject", position)
		case !valid.ID(text.Field):
			return valid.Malformed("field", position)
		case !hasValidNames(text):
			return valid.Malformed("names", position)
		case text.Text == "": // not allowed, because decryption returns an empty text to signal a failure
			return decider.Refuse("people/text-empty", "number", strconv.Itoa(position))
		}

		if excessCharacters := usertext.Excess(text.Text, usertext.MaxText); excessCharacters > 0 {
			return decider.Refuse("people/text-too-long", "over", strconv.Itoa(excessCharacters),
				"number", strconv.Itoa(position), "limit", strconv.Itoa(usertext.MaxText))
		}
	}

	return nil
}

func (t encryptionHandler) open(ctx context.Context, req *peoplev1.OpenRequest) (*peoplev1.OpenResponse, error) {
	if err := checkBatch(req.Workspace, len(req.Words)); err != nil {
		return nil, err
	}

	resp, err := t.decrypt(ctx, req)
	if err != nil {
		return nil, err
	}

	cutTexts := map[int]*cutText{}
	sealedNames := &peoplev1.OpenRequest{Workspace: req.Workspace}
	for i, opened := range resp.Words {
		if cut := parseCutText(opened.Text); cut != nil {
			cutTexts[i], sealedNames.Words = cut, append(sealedNames.Words, cut.sealedNames(req.Words[i])...)
		}
	}

	names, err := t.decrypt(ctx, sealedNames)
	if err != nil {
		return nil, err
	}

	nameByKey := map[string]string{}
	for i, name := range names.Words {
		nameByKey[string(sealedNames.Words[i].Sealed.KeyId)] = name.Text
	}
	for i, cut := range cutTexts {
		resp.Words[i] = cut.join(nameByKey)
	}

	for i, opened := range resp.Words {
		if opened.Text != "" {
			opened.FoundNames = t.store.foundNames(req.Workspace, req.Words[i].Sealed.KeyId)
		}
	}

	return resp, nil
}

// decrypt returns each plaintext, or sets Gone if its key was destroyed. A key that the store never had, and that the list
// of erasures does not name, is lost: that result is empty without Gone, because no person erased the text.
//
// If the key exists but decryption fails, the ciphertext was modified, moved to another field, or written by a newer
// version. That result is empty and the failure is only logged, so that one damaged text does not make a whole
// workspace unreadable.
func (t encryptionHandler) decrypt(ctx context.Context, req *peoplev1.OpenRequest) (*peoplev1.OpenResponse, error) {
	keyIDs := make([][]byte, len(req.Words))
	for i, text := range req.Words {
		keyIDs[i] = text.GetSealed().GetKeyId()
	}
	storedByID, err := t.store.find(ctx, keyIDs)
	if err != nil {
		return nil, err
	}

	resp := &peoplev1.OpenResponse{Words: make([]*peoplev1.OpenedWords, len(req.Words))}
	var failedKeyIDs []string
	for i, text := range req.Words {
		keyRow, hasRow := storedByID[string(keyIDs[i])]
		decrypted := &peoplev1.OpenedWords{}
		resp.Words[i] = decrypted
		if isWellFormedID := len(keyIDs[i]) == len(vault.KeyID{}); isWellFormedID && keyRow.wrapped == nil {
			decrypted.Gone = hasRow || t.store.Erased.HasKey(keyIDs[i])
			continue
		}

		if decrypted.Text, err = t.store.openText(keyRow, req.Workspace, text); err != nil {
			failedKeyIDs = append(failedKeyIDs, hex.EncodeToString(keyIDs[i]))
		}
	}

	if len(failedKeyIDs) > 0 {
		loggedIDs := failedKeyIDs[:min(len(failedKeyIDs), maxLoggedKeys)]
		t.log.ErrorContext(ctx, "people: failed to decrypt texts: the event log or the key store is damaged, "+
			"or a newer version encrypted them; compare with a backup", "correlation", bus.Correlation(ctx),
			"texts", len(failedKeyIDs), "keys", strings.Join(loggedIDs, " "))
	}

	return resp, nil
}

func (s *Store) openText(stored storedKey, workspace string, text *peoplev1.SealedWords) (string, error) {
	place := vault.Place{Workspace: workspace, Commit: text.GetCommit(), Field: text.GetField()}
	return s.KEK.Open(stored.owner, stored.wrapped, place, text.GetSealed())
}

// destroy succeeds only when no file of the store contains the keys any more.
func (t encryptionHandler) destroy(
	ctx context.Context, req *peoplev1.DestroyRequest,
) (*peoplev1.DestroyResponse, error) {
	if err := checkCount(max(len(req.Keys), len(req.ReplacedKeys), len(req.Withdrawals), len(req.FoundNames))); err != nil {
		return nil, err
	}

	entries := positionEntries(req.FoundNames)
	for _, w := range req.Withdrawals {
		entries = append(entries, erasurelist.Entry{
			Kind: erasurelist.Kind(w.Kind), IDs: w.Ids, Undone: w.Undone, Sequence: w.Sequence, At: w.RecordedAt,
		})
	}
	if err := t.store.Erased.Add(entries...); err != nil {
		return nil, err
	}

	return &peoplev1.DestroyResponse{}, t.store.destroy(ctx, req.Keys, req.ReplacedKeys)
}

// enrol returns the pseudonym for each short id in req.Refs, and durably creates the missing pseudonyms. A short id is
// a participant's id as people type it, such as "t4". Within an initiative, a short id always maps to the same
// pseudonym. Short ids are compared byte by byte.
func (t encryptionHandler) enrol(ctx context.Context, req *peoplev1.EnrolRequest) (*peoplev1.EnrolResponse, error) {
	if err := checkBatch(req.Workspace, len(req.Refs)+int(req.Unnamed)); err != nil {
		return nil, err
	}
	if err := t.store.Erased.CheckWorkspace(req.Workspace); err != nil {
		return nil, err
	}
	if !valid.ID(req.Initiative) {
		return nil, valid.Malformed("initiative", 0)
	}
	for i, shortID := range req.Refs {
		if !valid.ID(shortID) {
			return nil, valid.Malformed("ref", i+1)
		}
	}

	pseudonyms, err := t.store.pseudonyms(ctx, req.Workspace, req.Initiative, req.Refs, req.Drawn)
	if err != nil {
		return nil, err
	}

	resp := &peoplev1.EnrolResponse{Participants: pseudonyms}
	for range req.Unnamed {
		shortID, pseudonym, err := t.store.NewParticipant(ctx, req.Workspace, req.Initiative, ShortIDLetter)
		if err != nil {
			return nil, err
		}
		resp.ChosenRefs, resp.Participants = append(resp.ChosenRefs, shortID), append(resp.Participants, pseudonym)
	}

	return resp, nil
}

func checkBatch(workspace string, count int) error {
	if err := checkCount(count); err != nil {
		return err
	}
	if !valid.ID(workspace) {
		return valid.Malformed("workspace", 0)
	}
	return nil
}

func checkCount(count int) error {
	if count > valid.MaxItems {
		return decider.Refuse("people/too-many-words",
			"count", strconv.Itoa(count), "limit", strconv.Itoa(valid.MaxItems))
	}
	return nil
}
