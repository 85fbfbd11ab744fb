package export

import (
	"slices"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/wording/outcometext"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// This file has the columns that say whose outcome a decision is, and what came of it (docs/rules/requests.md).

// stateValues labels the codes of the columns "outcome" and "state". There, "adopted" also covers a request and a
// decision of others, so its label does not say "approved".
func stateValues(states ...decision.Status) []Value {
	values := labelledValues("outcome/", states...)
	values[slices.Index(states, decision.StatusAdopted)].Labels = LabelsFor("state/adopted")
	return values
}

func outcomeColumns() []Column {
	var labels, answers []Value
	for _, label := range decision.Labels() {
		words := inBothLanguages(func(lang string) string { return outcometext.Label(lang, label) })
		labels = append(labels, Value{string(label), words})
	}
	for _, code := range []string{"yes", "in_part", "no", "answered"} {
		words := inBothLanguages(func(lang string) string { return outcometext.Answer(lang, code) })
		answers = append(answers, Value{code, words})
	}

	// One member's request gives no role, so it has no row.
	kinds := labelledValues("outcome_kind/", decision.KindDecision, decision.KindRequest, decision.KindOutside)
	return slices.Concat(
		codeColumns(kinds, "outcome_kind"), codeColumns(labels, "label"),
		codeColumns(labelledValues("addressee/", "management", "other_body"), "addressee"), columns(Day, "sent_on"),
		codeColumns(answers, "request_answer"), columns(Day, "request_answered_on"),
		codeColumns(labelledValues("answer_source/", "addressee", "written_down"), "answer_source"),
		codeColumns(labelledValues("followed/", "yes", "in_part", "no"), "followed"),
	)
}

// outcomeCells has no reason and no name of a body, because the tables hold no free text.
func outcomeCells(summary *feedv1.Summary) []any {
	request := summary.GetRequest()
	return []any{
		nilIfEmpty(summary.GetKind()), nilIfEmpty(summary.GetLabel()),
		nilIfEmpty(request.Addressee()), dayCell(request.GetSentAt()),
		nilIfEmpty(request.GetAnswer()), dayCell(request.GetAnsweredAt()),
		nilIfEmpty(request.AnswerSource()), enumCell(summary.GetOutside().GetFollowed()),
	}
}

// nextDeadlineCell returns a date, a time or nil.
func nextDeadlineCell(summary *feedv1.Summary) any {
	for _, layout := range []string{time.DateOnly, time.RFC3339} {
		if deadline, err := time.ParseInLocation(layout, summary.GetUntil(), italy.Zone); err == nil {
			return deadline
		}
	}
	return nil
}
