package live

import "reflect"

// mergePatch returns the fields in which two objects differ: null for a removed one, the difference for an object
// in both, and otherwise the new value. A list is replaced as a whole, as RFC 7386 requires. Objects must not
// contain null, which a merge patch cannot express; protojson writes none.
func mergePatch(from, to map[string]any) map[string]any {
	return diffObjects(from, to, func(_ string, before, after any) (any, bool) {
		return diffValues(before, after, mergePatch)
	})
}

// diffObjects returns null for each removed field, the value of each added one, and the result of diff for the others.
func diffObjects(from, to map[string]any, diff func(name string, before, after any) (any, bool)) map[string]any {
	changes := map[string]any{}
	for name := range from {
		if _, remains := to[name]; !remains {
			changes[name] = nil
		}
	}

	for name, after := range to {
		if before, existed := from[name]; !existed {
			changes[name] = after
		} else if change, differs := diff(name, before, after); differs {
			changes[name] = change
		}
	}

	return changes
}

// diffValues returns the patch between two objects, and otherwise the new value.
func diffValues(before, after any, patch func(from, to map[string]any) map[string]any) (change any, differs bool) {
	if sharesMemory(before, after) {
		return nil, false
	}

	oldObject, wasObject := before.(map[string]any)
	newObject, isObject := after.(map[string]any)
	if wasObject && isObject {
		changes := patch(oldObject, newObject)
		return changes, len(changes) > 0
	}

	return after, !reflect.DeepEqual(before, after)
}
