package minutesfile

import (
	"reflect"
	"strconv"
	"strings"

	"tavolo/pkg/text/placeholder"
)

// This file lets an import compare a file with a record that has lost texts and names since. Only a current file replaces
// an erased text, and never a title of the group or of an item, which other meetings share.

// erasureKeeper counts the texts of a file that it discards.
type erasureKeeper struct {
	record         *Recorded
	ignored        int
	replacesErased bool
}

// keepErasedTexts puts the record's note in place of each erased text of f, and the recorded wording in place of
// one that differs only by hidden names. f must be a copy from normalize.
func keepErasedTexts(f *File, recorded *Recorded) *erasureKeeper {
	keeper := &erasureKeeper{record: recorded}
	keep := func(inFile, inRecord any) { keeper.keep(reflect.ValueOf(inFile).Elem(), reflect.ValueOf(inRecord)) }

	if recorded.Session != nil {
		keeper.replacesErased = recorded.IsCurrent
		keep(f, *recorded.Session)
		keeper.replacesErased = false
	}
	if recorded.Initiative != nil {
		keep(&f.Initiative, *recorded.Initiative)
	}
	for i := range f.Items { // they may come from another meeting
		keep(&f.Items[i], recorded.Items[f.Items[i].ID])
		keep(&f.Items[i].Decisions, recorded.decisionsBeside(f.Items[i].ID)) // the file may move one to this item
	}

	return keeper
}

func (r *Recorded) decisionsBeside(itemID string) (decisions []Decision) {
	for _, item := range r.items() {
		if item.ID != itemID {
			decisions = append(decisions, item.Decisions...)
		}
	}
	return decisions
}

// keep walks the whole file, so that a new key needs no code here. It copies what inFile shares with the caller's file.
func (k *erasureKeeper) keep(inFile, recorded reflect.Value) {
	switch inFile.Kind() {
	case reflect.String:
		text, isErased := inFile.String(), placeholder.IsErased(recorded.String())
		fillsErased := isErased && text != "" && !placeholder.IsErased(text)
		switch {
		case fillsErased && k.replacesErased:
		case fillsErased:
			k.ignored++
			inFile.Set(recorded)
		case isErased, k.record.isSameText(text, recorded.String()):
			inFile.Set(recorded)
		}
	case reflect.Struct:
		for i := range inFile.NumField() {
			isNotes := strings.HasSuffix(inFile.Type().Field(i).Name, "Notes") // editNotes compares their paragraphs
			if inFile.Field(i).CanSet() && !isNotes {
				k.keep(inFile.Field(i), recorded.Field(i))
			}
		}
	case reflect.Pointer:
		if !inFile.IsNil() && !recorded.IsNil() {
			copied := reflect.New(inFile.Type().Elem())
			copied.Elem().Set(inFile.Elem())
			inFile.Set(copied)
			k.keep(copied.Elem(), recorded.Elem())
		}
	case reflect.Slice:
		if inFile.Len() > 0 && recorded.Len() > 0 {
			k.keepInList(inFile, recorded)
		}
	}
}

func (k *erasureKeeper) keepInList(inFile, recorded reflect.Value) {
	recordedByID := map[string]reflect.Value{}
	for i := range recorded.Len() {
		recordedByID[elementID(recorded, i)] = recorded.Index(i)
	}

	inFile.Set(reflect.AppendSlice(reflect.Zero(inFile.Type()), inFile))
	for i := range inFile.Len() {
		if counterpart, exists := recordedByID[elementID(inFile, i)]; exists {
			k.keep(inFile.Index(i), counterpart)
		}
	}
}

func elementID(list reflect.Value, i int) string {
	switch element := list.Index(i).Interface().(type) {
	case Item:
		return element.ID
	case Decision:
		return element.ID
	case Option:
		return element.ID
	case Source:
		return element.ID
	case Document:
		return element.URL
	case Act:
		return element.key()
	}
	return strconv.Itoa(i)
}
