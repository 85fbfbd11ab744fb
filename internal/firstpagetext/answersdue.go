package firstpagetext

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/internal/daywords"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// AnswersDue says when members' secret answers about these rows will count. It returns "" if no agreement waits for
// that. The sentence promises no answers, because the record does not know of every member whether she has a phone.
func (w Writer) AnswersDue(rows ...*apiv1.MatterRow) string {
	var dues []*apiv1.AnswersDue
	matters := map[int][]eventv1.Matter{}
	for _, row := range rows {
		if row.GetAnswersDue() == nil {
			continue
		}
		i := slices.IndexFunc(dues, func(due *apiv1.AnswersDue) bool { return proto.Equal(due, row.AnswersDue) })
		if i < 0 {
			i, dues = len(dues), append(dues, row.AnswersDue)
		}
		matters[i] = append(matters[i], row.Matter)
	}

	var sentences []string
	for i, due := range dues {
		key := "page/first-due-day"
		switch {
		case due.Day == "":
			key = "page/first-due-later"
		case due.AwaitsAgreements:
			key = "page/first-due-agreements"
		}
		sentences = append(sentences, w.say(key, "on", w.onMatters(matters[i]), "day", daywords.Deadline(w.Language, due.Day)))
	}
	if slices.ContainsFunc(dues, (*apiv1.AnswersDue).GetAwaitsCount) {
		sentences = append(sentences, w.say("page/first-due-count"))
	}
	return join(" ", sentences...)
}

// answersDueInShort is about the first row that is not confirmed and waits for answers.
func (w Writer) answersDueInShort(page *apiv1.FirstPage) string {
	notConfirmed, _ := byConfirmation(page)
	for _, row := range notConfirmed {
		if day := row.AnswersDue.GetDay(); day != "" {
			return w.say("page/region-due-day", "day", daywords.Deadline(w.Language, day))
		}
		if row.AnswersDue != nil {
			return w.say("page/region-due-later")
		}
	}
	return ""
}

// byConfirmation separates the rows whose word is "Not confirmed" from the others.
func byConfirmation(page *apiv1.FirstPage) (notConfirmed, others []*apiv1.MatterRow) {
	for _, row := range page.GetRows() {
		if row.Word == "not_confirmed" {
			notConfirmed = append(notConfirmed, row)
		} else {
			others = append(others, row)
		}
	}
	return notConfirmed, others
}
