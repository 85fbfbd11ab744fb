package membership

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
)

// question is something that a facilitator asks a member, and records (docs/rules/ownership.md, section 6).
type question struct {
	// code names the question in addresses and forms.
	code          string
	label, legend string
	choices       []choice
	// answer returns the value of the member's choice, or "" if they have not been asked.
	answer func(*apiv1.ParticipantView) string
	source func(*apiv1.ParticipantView) *apiv1.AnswerSource
}

// choice is one answer. text and hint are keys of the catalogue.
type choice struct {
	value, text, hint string
	// ownWords replaces text in a form, where the member reads the answer as theirs.
	ownWords string
	// consents is nil for a side.
	consents map[string]bool
}

const (
	// sideUnsaid is the answer of a member who prefers not to name a side.
	sideUnsaid = "-"
	// employedSuffix follows the side of a member whom the department employs.
	employedSuffix = "+employed"
	// sideWasWrong is the answer to reasonQuestion that makes a new side a correction.
	sideWasWrong = "mistake"
	// researchVersion is the wording of the consent that names evaluators. The client has a copy in entering/answer.ts.
	researchVersion = 5
)

var sideQuestion = question{
	code: "side", label: "page/person-side", legend: "page/person-side-ask",
	choices: []choice{
		{value: "user", text: "page/side-user", ownWords: "page/own-side-user"},
		{value: "user" + employedSuffix, text: "page/side-user-employed"},
		{value: "family", text: "page/side-family", ownWords: "page/own-side-family"},
		{value: "family" + employedSuffix, text: "page/side-family-employed"},
		{value: "psw", text: "page/side-psw", ownWords: "page/own-side-psw"},
		{value: "psw" + employedSuffix, text: "page/side-psw-employed"},
		{value: "professional", text: "page/side-professional", ownWords: "page/own-side-professional"},
		{value: "director", text: "constituency/director", ownWords: "page/own-side-director"},
		{value: "researcher", text: "constituency/researcher", ownWords: "page/own-side-researcher"},
		{value: "association", text: "constituency/association", ownWords: "page/own-side-association"},
		{value: "institution", text: "constituency/institution", ownWords: "page/own-side-institution"},
		{value: "citizen", text: "constituency/citizen", ownWords: "page/own-side-citizen"},
		{value: sideUnsaid, text: "page/side-unsaid", ownWords: "page/own-side-unsaid"},
	},
	answer: func(member *apiv1.ParticipantView) string {
		switch {
		case sideSource(member) == nil:
			return ""
		case member.EmployedByDepartment && slices.Contains(decision.BroadUsers.Sides(), member.Constituency):
			return member.Constituency + employedSuffix
		}
		return cmp.Or(member.Constituency, sideUnsaid)
	},
	source: sideSource,
}

// reasonQuestion follows sideQuestion if the member has a side already.
var reasonQuestion = question{
	code: "reason", legend: "page/side-reason",
	choices: []choice{
		{value: sideWasWrong, text: "page/side-mistake", hint: "page/side-mistake-hint"},
		{value: "change", text: "page/side-change", hint: "page/side-change-hint"},
	},
}

var minutesQuestion = consentQuestion("minutes", "page/person-minutes", "page/person-minutes-ask",
	initiative.NameInMinutes,
	choice{value: "yes", text: "page/minutes-yes", consents: nameAndWords(true, true)},
	choice{value: "no", text: "page/minutes-no", hint: "page/minutes-no-hint", consents: nameAndWords(false, true)},
	choice{value: "name", text: "page/minutes-name", consents: nameAndWords(true, false)},
	choice{value: "nothing", text: "page/minutes-nothing", consents: nameAndWords(false, false)},
)

var researchQuestion = consentQuestion("research", "page/person-research", "page/person-research-ask",
	initiative.Research,
	choice{value: "yes", text: "page/research-yes", consents: map[string]bool{initiative.Research: true}},
	choice{value: "no", text: "page/research-no", consents: map[string]bool{initiative.Research: false}},
)

// showQuestion is only for a member who has a side.
var showQuestion = consentQuestion("show", "page/person-show", "page/person-show-ask",
	initiative.CapacityBesideName,
	choice{value: "yes", text: "page/show-yes", consents: map[string]bool{initiative.CapacityBesideName: true}},
	choice{value: "no", text: "page/show-no", consents: map[string]bool{initiative.CapacityBesideName: false}},
)

var questions = []question{sideQuestion, showQuestion, minutesQuestion, researchQuestion}

func nameAndWords(name, words bool) map[string]bool {
	return map[string]bool{initiative.NameInMinutes: name, initiative.WordsInMinutes: words}
}

func consentQuestion(code, label, legend, mainConsent string, choices ...choice) question {
	source := func(member *apiv1.ParticipantView) *apiv1.AnswerSource {
		return member.GetConsentSources()[mainConsent]
	}
	answer := func(member *apiv1.ParticipantView) string {
		i := slices.IndexFunc(choices, func(c choice) bool { return c.describes(member) })
		if source(member) == nil || i < 0 {
			return ""
		}
		return choices[i].value
	}

	return question{code: code, label: label, legend: legend, choices: choices, answer: answer, source: source}
}

// describes does not take a missing answer for a no, because only a no keeps the notes about a person out of the minutes.
func (c choice) describes(member *apiv1.ParticipantView) bool {
	for code, given := range c.consents {
		if !access.HasConsent(member.Consents, code, given) {
			return false
		}
	}
	return true
}

func findQuestion(code string) (question, bool) {
	i := slices.IndexFunc(questions, func(q question) bool { return q.code == code })
	if i < 0 {
		return question{}, false
	}
	return questions[i], true
}

func (q question) find(value string) (choice, bool) {
	i := slices.IndexFunc(q.choices, func(c choice) bool { return c.value == value })
	if i < 0 {
		return choice{}, false
	}
	return q.choices[i], true
}

func (q question) answerText(loc doc.Locale, member *apiv1.ParticipantView) string {
	value := q.answer(member)
	if value == "" && q.isBegun(member) {
		return loc.Say("page/person-half-asked")
	}
	if value == "" {
		return loc.Say("page/person-unasked")
	}
	if chosen, ok := q.find(value); ok {
		return loc.Say(chosen.text)
	}
	return loc.Constituency(member.Constituency)
}

// isBegun reports whether a member has given or refused any of the consents that a question covers.
func (q question) isBegun(member *apiv1.ParticipantView) bool {
	return slices.ContainsFunc(member.Consents, func(stated *eventv1.ConsentStated) bool {
		_, isCovered := q.choices[0].consents[stated.Consent]
		return isCovered && !stated.Unasked
	})
}

func (c choice) side() (constituency string, employed bool) {
	if c.value == sideUnsaid {
		return "", false
	}
	return strings.CutSuffix(c.value, employedSuffix)
}

// sideUnsaidStatements returns how an enrolment, which has no empty side of its own, says that the member was asked.
func (c choice) sideUnsaidStatements() []*eventv1.ConsentStated {
	if c.value != sideUnsaid {
		return nil
	}
	return []*eventv1.ConsentStated{{Consent: initiative.CapacityBesideName, Version: initiative.ConsentsVersion}}
}

// sideSource also knows the member who skipped the question: they answered CapacityBesideName instead. Skipping is no
// answer that a facilitator must leave alone.
func sideSource(member *apiv1.ParticipantView) *apiv1.AnswerSource {
	if skipped := member.ConsentSources[initiative.CapacityBesideName]; member.SideSource == nil && !skipped.GetOwn() {
		return skipped
	}
	return member.SideSource
}

// isOwn reports whether only the member can change an answer. That she shows a side is hers if the side is.
func (q question) isOwn(member *apiv1.ParticipantView) bool {
	isHiddenByHer := q.code == showQuestion.code && member.SideSource.GetOwn() && q.answer(member) != "yes"
	isHalfAnswered := q.answer(member) == "" && q.isBegun(member)
	return q.source(member).GetOwn() && !isHalfAnswered || isHiddenByHer
}

// statements leaves out the consents that the member answered themselves, unless the member is the writer. member is
// nil for a new one.
func (c choice) statements(member *apiv1.ParticipantView, writer string) (statements []*eventv1.ConsentStated) {
	for _, code := range slices.Sorted(maps.Keys(c.consents)) {
		mayReplace := !member.GetConsentSources()[code].GetOwn() || member.Participant == writer
		if mayReplace {
			statements = append(statements, &eventv1.ConsentStated{
				Participant: member.GetParticipant(), Consent: code, Given: c.consents[code], Version: wordingVersion(code),
			})
		}
	}
	return statements
}

func wordingVersion(consent string) uint32 {
	if consent == initiative.Research {
		return researchVersion
	}
	return initiative.ConsentsVersion
}

func (p roster) recordAnswer(member *apiv1.ParticipantView, chosen choice, isCorrection bool) proto.Message {
	if chosen.consents != nil {
		return &commandv1.StateConsents{
			Workspace: p.workspace, Initiative: p.initiative(), Participant: member.Participant,
			Consents: chosen.statements(member, p.me),
		}
	}

	constituency, employed := chosen.side()
	return &commandv1.DeclareCapacity{
		Workspace: p.workspace, Initiative: p.initiative(), Participant: member.Participant,
		Constituency: constituency, EmployedByDepartment: employed, Session: p.runningSession(), Corrects: isCorrection,
	}
}

func (p roster) sourceText(member *apiv1.ParticipantView, source *apiv1.AnswerSource) string {
	day := p.Date(source.GetAt())
	switch {
	case source == nil:
		return ""
	case source.InRoom == eventv1.RoomAnswer_ROOM_ANSWER_NOT_OBJECTED:
		return p.Say("page/source-not-objected", "day", day)
	case source.InRoom == eventv1.RoomAnswer_ROOM_ANSWER_SAID:
		return p.Say("page/source-room", "day", day)
	case source.Own:
		return p.Say("page/source-own", "name", p.name(member.Participant), "day", day)
	case source.ByCard:
		return p.Say("page/source-card", "day", day)
	case source.EnteredBy != "":
		return p.Say("page/source-told", "name", p.name(source.EnteredBy), "day", day)
	case source.Entered:
		return p.Say("page/source-told-facilitator", "day", day)
	}

	return p.Say("page/source-imported", "day", day)
}
