package squaretext

import (
	"slices"

	"tavolo/pkg/domain/followup"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/wording/roletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// KeyEntry explains a fill, which has a Kind and a Word, or else a sign.
type KeyEntry struct {
	Kind, Word string
	Sign       followup.Sign
	Meaning    string
	// IsUnused marks a main role that no square has. Only a key in words defines it.
	IsUnused bool
}

var meaningKeys = map[evidence.RowWord]string{
	evidence.WordDecisive: "page/overview-key-decisive", evidence.WordConsultative: "page/overview-key-consultative",
	evidence.WordNone: "page/overview-key-none", evidence.WordOther: "page/overview-key-other",
	evidence.WordQuestioned: "page/overview-key-questioned",
}

// groupMeaningKeys has the roles whose meaning names who had them.
var groupMeaningKeys = map[evidence.RowWord]string{
	evidence.WordDecisive: "page/overview-group-decisive", evidence.WordConsultative: "page/overview-group-consultative",
	evidence.WordNone: "page/overview-group-none", evidence.WordOther: "page/overview-group-other",
}

var signKeys = map[followup.Sign]string{
	followup.SignDone: "page/sign-done", followup.SignInPart: "page/sign-in-part", followup.SignWaiting: "page/sign-waiting",
	followup.SignOverdue: "page/sign-overdue", followup.SignStopped: "page/sign-stopped", followup.SignDropped: "page/sign-dropped",
	followup.NoSign: "page/sign-unknown",
}

// Key explains the fills of some decisions, and then their signs. It is empty without decisions.
func Key(lang string, parts ...*apiv1.RowPart) []KeyEntry {
	key, runs := RoleKey(lang, parts...), Runs(parts...)
	for _, sign := range followup.Signs {
		// The other roles never have a sign, so its absence says nothing there.
		if slices.ContainsFunc(runs, func(run Run) bool { return run.Sign == sign && hadSay(evidence.RowWord(run.Kind)) }) {
			key = append(key, KeyEntry{Sign: sign, Meaning: catalogue.Pages.Say(lang, signKeys[sign])})
		}
	}
	return key
}

// RoleKey is Key for squares without signs.
func RoleKey(lang string, parts ...*apiv1.RowPart) (key []KeyEntry) {
	if len(parts) == 0 {
		return nil
	}

	for _, kind := range evidence.PartKinds() {
		occurs := slices.ContainsFunc(parts, func(part *apiv1.RowPart) bool { return part.Kind == string(kind) })
		if occurs || hadSay(kind) || kind == evidence.WordNone {
			key = append(key, KeyEntry{
				Kind: string(kind), Word: roletext.MarkWord(lang, string(kind)), Meaning: catalogue.Pages.Say(lang, meaningKeys[kind]),
				IsUnused: !occurs,
			})
		}
	}
	return key
}

// ForGroup rewords a key in place, for squares that show the group's role and not that of service users.
func ForGroup(lang string, key []KeyEntry) []KeyEntry {
	for i, entry := range key {
		if meaning := groupMeaningKeys[evidence.RowWord(entry.Kind)]; meaning != "" {
			key[i].Meaning = catalogue.Pages.Say(lang, meaning)
		}
	}
	return key
}

func hadSay(kind evidence.RowWord) bool {
	return kind == evidence.WordDecisive || kind == evidence.WordConsultative
}
