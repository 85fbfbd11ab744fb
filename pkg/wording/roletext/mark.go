package roletext

import (
	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/peopletable"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// OfMark returns the case of a mark in the table of people.
func OfMark(mark *apiv1.RoleMark, summary *feedv1.Summary) Case {
	c := Case{
		Judgement: &apiv1.Judgement{Role: mark.Role, Rule: mark.Rule, Reason: mark.Reason}, Summary: summary,
		HasProposed: mark.Proposed, IsQuestioned: mark.Kind == peopletable.Questioned,
	}

	// The table also marks people whom no rule judged. It gives the role None no rule, so that they look like the rest.
	switch {
	case c.reason() == role.Absent:
		c.Judgement.Rule = ruleUnusedVote
	case role.Role(mark.Role) == role.None, c.reason() == role.ParticipationUnknown && mark.Rule == 0:
		c.Judgement.Rule = ruleWithoutVote
	}

	switch {
	case mark.Excused:
		c.Absence = Excused
	case mark.Reason == peopletable.NotAtMeeting:
		c.Absence = NotAtMeeting
	case mark.Reason == peopletable.NotInRoom:
		c.Absence = NotInRoom
	case mark.Kind == peopletable.DidNotVote && c.reason() != role.Absent:
		c.Judgement.Flags = []string{"recused"}
	}
	return c
}

var markKeys = map[string]string{
	"decisive": "role/decisive", "consultative": "role/consultative", "other": "role/other",
	"none": "page/no-say", "left_out": "page/no-say", "absent": "page/mark-absent",
	"did_not_vote": "page/mark-did-not-vote", "questioned": "page/first-word-questioned",
}

// MarkWord names a role or a kind of mark in any text for people.
func MarkWord(lang, kind string) string { return catalogue.Pages.Say(lang, markKeys[kind]) }

// Word names the role of a case. A questioned agreement reads as on the overview, and not by its role.
func Word(lang string, c Case) string {
	if c.isQuestioned() {
		return MarkWord(lang, peopletable.Questioned)
	}
	return MarkWord(lang, c.Judgement.GetRole())
}
