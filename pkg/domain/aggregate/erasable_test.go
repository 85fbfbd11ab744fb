package aggregate

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestEveryTextThatStaysIsErasable(t *testing.T) {
	t.Parallel()

	ofDepartment := []protoreflect.FullName{
		"WorkspaceFounded.name", "WorkspaceDescribed.name", "ContactPublished.contact", "CautionAnswered.text",
		"NoticeEntryWritten.value",
	}
	for name, rule := range sealedTexts {
		_, isErasable := erasableTexts[name]
		if rule.retention == staysAsRecord && !isErasable && !slices.Contains(ofDepartment, name) {
			t.Errorf("%s stays in a group's record, want it in erasableTexts", name)
		}
	}
	for name := range erasableTexts {
		if _, exists := sealedTexts[name]; !exists {
			t.Errorf("erasableTexts lists %s, which is no sealed field", name)
		}
	}
}

func TestErasureTakesEarlierWordingsAlong(t *testing.T) {
	t.Parallel()

	key := func(id string) *eventv1.Sealed { return &eventv1.Sealed{KeyId: []byte(id)} }
	options := func(version string) proto.Message {
		return &eventv1.CharterWritten{Lot: key("lot"), Options: []*eventv1.Option{
			{Id: "a", Title: key("a" + version)}, {Id: "b", Title: key("b" + version)},
		}}
	}
	commit := &eventv1.Commit{}
	for _, fact := range []proto.Message{
		&eventv1.DecisionPosed{Question: key("q1")}, &eventv1.DecisionPosed{Question: key("q2")}, options("1"),
		&eventv1.ProposalAmended{Text: key("m1")}, &eventv1.InquiryMade{Text: key("i1")}, &eventv1.DecisionCorrected{},
		&eventv1.DecisionPosed{Question: key("q3")}, options("2"), &eventv1.InquiryMade{Text: key("i2")},
	} {
		commit.Events = append(commit.Events, eventv1.NewEvent(nil, fact))
	}

	id := func(name string) string { return Wording{Sealed: key(name)}.ID() }

	all := FindWordings(commit)
	chosen := all.WithEarlier([]string{id("q2"), id("a2"), id("i2")})
	if d := cmp.Diff([]string{"a1", "a2", "i2", "q1", "q2"}, keyNames(chosen)); d != "" {
		t.Errorf("WithEarlier (-want +got):\n%s", d)
	}

	if d := cmp.Diff([]string{"m1", "q1", "q2"}, keyNames(all.WithEarlier([]string{id("m1")}))); d != "" {
		t.Errorf("WithEarlier of an amendment (-want +got):\n%s", d)
	}

	standing := slices.DeleteFunc(all, func(w Wording) bool { return w.Earlier })
	if d := cmp.Diff([]string{"a2", "b2", "i1", "i2", "q3"}, keyNames(standing)); d != "" {
		t.Errorf("texts that are not earlier (-want +got):\n%s", d)
	}
}

func TestOldNotebooksTitleReplacesNoLaterOne(t *testing.T) {
	t.Parallel()

	title := func(id string) *eventv1.Sealed { return &eventv1.Sealed{KeyId: []byte(id)} }
	commit := &eventv1.Commit{}
	for _, fact := range []proto.Message{
		&eventv1.ItemProposed{Title: title("old")}, &eventv1.ItemDescribed{Title: title("between")},
		&eventv1.ItemDescribed{Title: title("today")},
		&eventv1.ItemDescribed{Title: title("copy 1"), InSession: "g:s1", KeepsWording: true},
		&eventv1.ItemDescribed{Title: title("copy 2"), InSession: "g:s1", KeepsWording: true},
	} {
		commit.Events = append(commit.Events, eventv1.NewEvent(nil, fact))
	}

	all := FindWordings(commit)
	for erased, want := range map[string][]string{
		"old":    {"old"},
		"copy 2": {"copy 1", "copy 2"},
		"today":  {"between", "copy 1", "copy 2", "old", "today"},
	} {
		chosen := all.WithEarlier([]string{Wording{Sealed: title(erased)}.ID()})
		if d := cmp.Diff(want, keyNames(chosen)); d != "" {
			t.Errorf("erasing %q (-want +got):\n%s", erased, d)
		}
	}

	standing := slices.DeleteFunc(all, func(w Wording) bool { return w.Earlier })
	if d := cmp.Diff([]string{"today"}, keyNames(standing)); d != "" {
		t.Errorf("titles that are not earlier (-want +got):\n%s", d)
	}
}

func keyNames(wordings Wordings) (keys []string) {
	for _, wording := range wordings {
		keys = append(keys, string(wording.Sealed.KeyId))
	}
	return slices.Sorted(slices.Values(keys))
}
