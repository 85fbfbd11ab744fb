package inventory

import (
	"bytes"
	"context"
	"fmt"
	"path"
	"path/filepath"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/attachments"
	"tavolo/services/people"
)

// textsPerBatch is how many texts wait in memory until their keys are read together.
const textsPerBatch = 500

// workspaceScan opens texts as it meets them. Only the end of the log shows which failures are erasures.
type workspaceScan struct {
	workspace string
	keys      people.KeyInspector
	files     *attachments.Store
	result    *Inventory

	batch    []recordedText
	failures []failure

	destroyedKeys, erasedPeople map[string]bool
	// states has the aggregates whose events take texts back without listing their keys.
	states map[aggregate.Key]*aggregate.Aggregate
}

type recordedText struct {
	privacy.SealedText
	seq    uint64
	commit *eventv1.Commit
}

type failure struct {
	Gap
	// textKeyID differs from KeyID for a name in a text.
	textKeyID []byte
}

func newWorkspaceScan(workspace string, keys people.KeyInspector, files *attachments.Store, into *Inventory) *workspaceScan {
	return &workspaceScan{
		workspace: workspace, keys: keys, files: files, result: into,
		destroyedKeys: map[string]bool{}, erasedPeople: map[string]bool{}, states: map[aggregate.Key]*aggregate.Aggregate{},
	}
}

func (s *workspaceScan) addCommit(ctx context.Context, seq uint64, encoded []byte) error {
	commit := &eventv1.Commit{}
	if err := proto.Unmarshal(encoded, commit); err != nil {
		return fmt.Errorf("%s #%d: %w", s.workspace, seq, err)
	}
	if err := s.noteErasures(seq, commit); err != nil {
		return err
	}

	for _, text := range privacy.SealedTexts(commit) {
		s.batch = append(s.batch, recordedText{text, seq, commit})
	}
	if len(s.batch) < textsPerBatch {
		return nil
	}
	return s.openBatch(ctx)
}

func (s *workspaceScan) noteErasures(seq uint64, commit *eventv1.Commit) error {
	key := aggregate.Key{Kind: aggregate.Kind(commit.Aggregate), ID: commit.AggregateId}
	state := s.states[key]
	if state == nil {
		state = aggregate.NewReadOnly(key)
	}

	for _, event := range commit.Events {
		for _, keyID := range slices.Concat(event.DestroyedKeys(), state.KeysTakenBack(event)) {
			s.destroyedKeys[string(keyID)] = true
		}
		if forgotten := event.GetParticipantForgotten(); forgotten != nil {
			s.erasedPeople[forgotten.Participant] = true
		}
	}

	if key.Kind != aggregate.Decision && key.Kind != aggregate.Initiative {
		return nil
	}
	s.states[key] = state
	return state.Apply(seq, commit)
}

func (s *workspaceScan) openBatch(ctx context.Context) error {
	request := make([]*peoplev1.SealedWords, len(s.batch))
	for i, text := range s.batch {
		request[i] = &peoplev1.SealedWords{Commit: text.commit.Id, Field: text.Field, Sealed: text.Sealed}
	}
	inspections, err := s.keys.Inspect(ctx, s.workspace, request)
	if err != nil {
		return err
	}

	for i, text := range s.batch {
		for _, keyFailure := range inspections[i].Failures {
			s.addFailure(text, keyFailure.KeyID, keyCause(keyFailure), keyFailure.Owner)
		}

		switch {
		case len(inspections[i].Failures) > 0:
		case text.fileName() == "":
			s.result.Texts++
		case ctx.Err() != nil:
			return ctx.Err()
		default:
			s.openFile(text, inspections[i].Text)
		}
	}

	s.batch = s.batch[:0]
	return nil
}

func keyCause(failure people.KeyFailure) Cause {
	switch {
	case failure.IsDestroyed:
		return KeyDestroyed
	case failure.IsMissing:
		return KeyMissing
	}
	return KeyDamaged
}

func (s *workspaceScan) openFile(text recordedText, fileKey string) {
	_, err := s.files.Get(s.workspace, text.commit.AggregateId, text.fileName(), fileKey)
	switch {
	case err == nil:
		s.result.Files++
	case decider.CodeOf(err) == "session/document-lost":
		s.addFailure(text, text.Sealed.KeyId, FileMissing, "")
	default:
		s.addFailure(text, text.Sealed.KeyId, FileDamaged, "")
	}
}

func (s *workspaceScan) addFailure(text recordedText, keyID []byte, cause Cause, keyOwner string) {
	gap := Gap{Workspace: s.workspace, Seq: text.seq, KeyID: keyID, Cause: cause}
	if name := text.fileName(); name != "" {
		gap.File = path.Join(datadir.FilesFolder, filepath.ToSlash(attachments.Path(s.workspace, text.commit.AggregateId, name)))
	}
	for _, owner := range []string{keyOwner, text.owner()} {
		if owner != "" && !slices.Contains(gap.Owners, owner) {
			gap.Owners = append(gap.Owners, owner)
		}
	}

	s.failures = append(s.failures, failure{gap, text.Sealed.KeyId})
}

func (s *workspaceScan) finish(ctx context.Context) (err error) {
	if err := s.openBatch(ctx); err != nil {
		return err
	}

	for _, failure := range s.failures {
		isOfErasedPerson := slices.ContainsFunc(failure.Owners, func(owner string) bool { return s.erasedPeople[owner] })
		if isOfErasedPerson || s.destroyedKeys[string(failure.KeyID)] || s.destroyedKeys[string(failure.textKeyID)] {
			continue
		}

		if failure.Cause == KeyDestroyed {
			if failure.DestroyedAt, err = s.keys.DestroyedAt(ctx, failure.KeyID); err != nil {
				return err
			}
		}
		s.result.Gaps = append(s.result.Gaps, failure.Gap)
	}

	return nil
}

// fileName returns the name of the file whose key the text holds, or "".
func (t recordedText) fileName() string {
	if document, ok := t.Parent.Interface().(*eventv1.DocumentAdded); ok && t.Sealed == document.Key {
		return document.File
	}
	return ""
}

// owner returns the participant whom the event names as the text's owner, or "". The key store cannot always tell,
// because it stores no key for a text that minutes bring in after its owner was erased.
func (t recordedText) owner() string {
	isThisText := func(keyID []byte) bool { return bytes.Equal(keyID, t.Sealed.KeyId) }
	for _, name := range []protoreflect.Name{"by", "participant"} {
		field := t.Parent.Descriptor().Fields().ByName(name)
		if field == nil || field.Kind() != protoreflect.StringKind || field.IsList() {
			continue
		}

		participant := t.Parent.Get(field).String()
		if slices.ContainsFunc(aggregate.TextKeyIDs(participant, []*eventv1.Commit{t.commit}), isThisText) {
			return participant
		}
	}
	return ""
}
