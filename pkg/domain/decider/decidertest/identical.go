package decidertest

import (
	"reflect"

	"google.golang.org/protobuf/runtime/protoimpl"
)

// maxDepth limits how deeply the function identical compares nested values, so that it stops on cyclic values.
const maxDepth = 100

// identical is like reflect.DeepEqual, but ignores the internal caches of protobuf messages. It is only a fast path: if
// it returns false, the slower cmp.Diff may still find the values equal.
func identical(a, b reflect.Value, depth int) bool {
	if !a.IsValid() || !b.IsValid() {
		return a.IsValid() == b.IsValid()
	}
	if depth >= maxDepth || a.Type() != b.Type() {
		return false
	}

	switch a.Kind() {
	case reflect.Pointer:
		return a.Pointer() == b.Pointer() || identical(a.Elem(), b.Elem(), depth+1)
	case reflect.Interface:
		return identical(a.Elem(), b.Elem(), depth+1)
	case reflect.Struct:
		// A protobuf message has two internal caches: its first field, a MessageState, and the field sizeCache.
		isMessage := a.NumField() > 0 && a.Field(0).Type() == reflect.TypeFor[protoimpl.MessageState]()
		for i := range a.NumField() {
			isProtoInternalField := isMessage && i == 0 // protobuf's bookkeeping is the first field
			isSizeCache := isMessage && a.Field(i).Kind() == reflect.Int32 && a.Type().Field(i).Name == "sizeCache"
			if isProtoInternalField || isSizeCache {
				continue
			}
			if !identical(a.Field(i), b.Field(i), depth+1) {
				return false
			}
		}
		return true
	case reflect.Slice, reflect.Array:
		onlyOneIsNil := a.Kind() == reflect.Slice && a.IsNil() != b.IsNil()
		if a.Len() != b.Len() || onlyOneIsNil {
			return false
		}
		for i := range a.Len() {
			if !identical(a.Index(i), b.Index(i), depth+1) {
				return false
			}
		}
		return true
	case reflect.Map:
		if a.Len() != b.Len() || a.IsNil() != b.IsNil() {
			return false
		}
		for key, value := range a.Seq2() {
			if !identical(value, b.MapIndex(key), depth+1) {
				return false
			}
		}
		return true
	case reflect.Func:
		return a.IsNil() && b.IsNil()
	default:
		return a.Equal(b)
	}
}
