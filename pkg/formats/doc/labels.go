package doc

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/formats/export"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// missingTextKeys maps each reason why a contribution's text is unavailable to the catalogue key of its placeholder.
// Refused and withdrawn words read alike, because a consent is private.
var missingTextKeys = map[apiv1.WordsGone]string{
	apiv1.WordsGone_WORDS_GONE_WITHDRAWN: "page/words-not-reported", apiv1.WordsGone_WORDS_GONE_HIDDEN: "page/words-hidden",
	apiv1.WordsGone_WORDS_GONE_WITHHELD:  "page/words-not-reported",
	apiv1.WordsGone_WORDS_GONE_OF_GROUP:  "page/words-of-group",
	apiv1.WordsGone_WORDS_GONE_FORGOTTEN: "page/words-forgotten",
}

// InLanguage chooses between an Italian and an English text.
func (l Locale) InLanguage(it, en string) string {
	if l.Tag() == "en" {
		return en
	}
	return it
}

// enumValue adapts an enum descriptor and a number to protoreflect.Enum.
type enumValue struct {
	descriptor protoreflect.EnumDescriptor
	number     protoreflect.EnumNumber
}

func (v enumValue) Descriptor() protoreflect.EnumDescriptor { return v.descriptor }
func (v enumValue) Type() protoreflect.EnumType             { return nil } // unused; the interface requires it
func (v enumValue) Number() protoreflect.EnumNumber         { return v.number }

// RoleOrder lists the roles that a person or group can have in a decision, in the order used by charts and tables.
var RoleOrder = []string{"decisive", "consultative", "none", "other"}

// EnumLabel returns the translated name of a protobuf enum value that was read by reflection.
func (l Locale) EnumLabel(enum protoreflect.EnumDescriptor, number protoreflect.EnumNumber) string {
	return l.Label(enumValue{descriptor: enum, number: number})
}

// Constituencies returns the translated names of the stakeholder groups with the given codes, as in "A, B and C".
func (l Locale) Constituencies(codes []string) string {
	var names []string
	for _, code := range codes {
		names = append(names, l.Constituency(code))
	}
	return l.List(names)
}

// Users returns the translated label for "service users". If definition is evidence.Broad, the label also covers
// families and peer support workers. Otherwise it covers service users in the strict sense.
func (l Locale) Users(definition string) string {
	if definition == evidence.Broad {
		return l.Say("page/users-broad")
	}
	return l.Say("page/users-strict")
}

// MissingWords returns the placeholder for a contribution whose text is unavailable, for example because it was
// withdrawn. It returns "" if reason is unspecified.
func (l Locale) MissingWords(reason apiv1.WordsGone) string {
	if key := missingTextKeys[reason]; key != "" {
		return l.Say(key)
	}
	return ""
}

// agreementLabelKeys maps the codes of a five-point agreement scale to the catalogue keys of their labels.
var agreementLabelKeys = map[string]string{
	"1": "page/ask-degree-1", "2": "page/ask-degree-2", "3": "page/ask-degree-3",
	"4": "page/ask-degree-4", "5": "page/ask-degree-5",
}

// ScaleDegree returns the label of a point on the agreement scale, given its code "1" to "5".
func (l Locale) ScaleDegree(code string) string { return l.Say(agreementLabelKeys[code]) }

// RoleValues returns the role codes with their labels, as the allowed values of a column in an export file.
func RoleValues() (values []export.Value) {
	for _, code := range RoleOrder {
		values = append(values, export.Value{Code: code, Labels: export.LabelsFor("role/" + code)})
	}
	return values
}

// RoleName is RoleOnPage with the words of the minutes, which must not change once they are approved.
func (l Locale) RoleName(code string) Line {
	return Line{{Text: l.Say("role/" + code), Strong: true, Role: code}}
}

// RoleMeanings returns the help text that explains the four roles that a person or group can have in a decision.
func (l Locale) RoleMeanings() []Block {
	meaning := func(role, helpKey string) Line { return l.RoleOnPage(role).Add(": " + l.Say(helpKey)) }
	meanings := []Line{
		meaning("decisive", "page/help-decisive"), meaning("consultative", "page/help-consultative"),
		meaning("none", "page/help-none"), meaning("other", "page/help-other"),
	}
	return []Block{l.Paragraph("page/help-roles-what"), Bullets(meanings)}
}

// Label returns the translated name of a protobuf enum value, or "" for the unspecified value.
func (l Locale) Label(value protoreflect.Enum) string {
	keyPrefix, code := catalogue.EnumCode(value)
	if code == "" {
		return ""
	}

	switch keyPrefix { // these two enums have shorter prefixes in the translation catalogue
	case "act_kind":
		keyPrefix = "act"
	case "contribution_kind":
		keyPrefix = "kind"
	}

	return l.Say(keyPrefix + "/" + code)
}

// Constituency returns the translated name of a stakeholder group. A custom group has no translation, so its code is
// used.
func (l Locale) Constituency(code string) string {
	switch {
	case code == "":
		return l.Say("constituency/undeclared")
	case catalogue.Pages.Has("constituency/" + code):
		return l.Say("constituency/" + code)
	}
	return code
}
