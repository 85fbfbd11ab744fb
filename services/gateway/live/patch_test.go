package live

import (
	"maps"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

// apply implements RFC 7386, section 2, like the client.
func apply(target any, patch any) any {
	changes, ok := patch.(map[string]any)
	if !ok {
		return patch
	}

	object, ok := target.(map[string]any)
	if !ok {
		object = map[string]any{}
	}

	object = maps.Clone(object)
	for name, change := range changes {
		if change == nil {
			delete(object, name)
		} else {
			object[name] = apply(object[name], change)
		}
	}

	return object
}

func jsonValues(depth int) *rapid.Generator[any] {
	simple := rapid.OneOf(rapid.StringMatching("[ab]?").AsAny(), rapid.Bool().AsAny(), rapid.IntRange(0, 2).AsAny())
	if depth == 0 {
		return simple
	}

	return rapid.OneOf(
		simple, rapid.SliceOfN(jsonValues(depth-1), 0, 3).AsAny(),
		rapid.MapOfN(rapid.StringMatching("[a-d]"), jsonValues(depth-1), 0, 4).AsAny(),
	)
}

// Applying a patch must give the new document, and equal documents must give no patch.
func TestMergePatch_ProducesTheNewDocument(t *testing.T) {
	t.Parallel()

	document := rapid.MapOfN(rapid.StringMatching("[a-d]"), jsonValues(3), 0, 4)
	rapid.Check(t, func(t *rapid.T) {
		from, to := document.Draw(t, "from"), document.Draw(t, "to")
		patch := mergePatch(from, to)
		if d := cmp.Diff(any(to), apply(any(from), any(patch))); d != "" {
			t.Fatalf("applying %v to %v (-want +got):\n%s", patch, from, d)
		}
		if same := mergePatch(to, to); len(same) != 0 {
			t.Fatalf("patch from %v to itself = %v, want none", to, same)
		}
		if len(patch) == 0 && cmp.Diff(from, to) != "" {
			t.Fatalf("patch from %v to %v is empty, want a change", from, to)
		}
	})
}

// A client that already has a later version must still reach the last one.
func TestMergePatch_RepeatedPatchesAreHarmless(t *testing.T) {
	t.Parallel()
	document := rapid.MapOfN(rapid.StringMatching("[a-c]"), jsonValues(2), 0, 3)

	rapid.Check(t, func(t *rapid.T) {
		versions := rapid.SliceOfN(document, 2, 5).Draw(t, "versions")
		current := any(versions[rapid.IntRange(0, len(versions)-1).Draw(t, "has")])
		for i := range len(versions) - 1 {
			current = apply(current, any(mergePatch(versions[i], versions[i+1])))
		}
		if d := cmp.Diff(any(versions[len(versions)-1]), current); d != "" {
			t.Fatalf("document after all patches (-want +got):\n%s", d)
		}
	})
}

func TestMergePatch_ContainsOnlyChanges(t *testing.T) {
	t.Parallel()

	from := map[string]any{
		"title": "uno", "seats": []any{"a"}, "session": map[string]any{"id": "s", "phase": "OPEN"}, "gone": "x",
	}
	to := map[string]any{
		"title": "uno", "seats": []any{"a", "b"}, "session": map[string]any{"id": "s", "phase": "CLOSED"},
		"new": map[string]any{"a": "b"},
	}

	want := map[string]any{
		"seats": []any{"a", "b"}, "session": map[string]any{"phase": "CLOSED"}, "gone": nil, "new": map[string]any{"a": "b"},
	}
	if d := cmp.Diff(want, mergePatch(from, to)); d != "" {
		t.Errorf("mergePatch (-want +got):\n%s", d)
	}
}
