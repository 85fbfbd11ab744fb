package aggregate

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// sealedTexts has the owner and the retention of every encrypted field in the events, keyed by "Message.field".
// Erasure, retention and the download of a person's own data all read it. A test checks that no field is missing.
var sealedTexts = map[protoreflect.FullName]textRule{
	// Names.
	"ParticipantEnrolled.ref":       {ownerInFieldParticipant, goesWithOwner},
	"ParticipantEnrolled.name":      {ownerInFieldParticipant, goesWithOwner},
	"ParticipantNamed.name":         {ownerInFieldParticipant, goesWithOwner},
	"DatesAnswered.name":            {ownedByActor, expiresWithWords},
	"QuestionnaireCreated.sender":   {ownedByActor, goesWithOwner},
	"QuestionnaireCreated.reply_to": {ownedByActor, goesWithOwner},

	// The signature of an evaluator's visit.
	"VisitRecorded.evaluator":      {ownedByAccount, staysAsSignature},
	"VisitRecorded.organisation":   {ownedByAccount, staysAsSignature},
	"VisitRecorded.right_given_by": {ownedByAccount, staysAsSignature},

	// What people said, answered and added.
	"ContributionRecorded.text": {ownerInFieldBy, forgottenAsWords},
	"ContributionWorded.text":   {ownedBySpeaker, forgottenAsWords},
	"NamedAnswer.text":          {ownerInFieldBy, forgottenAsWords},
	"ReleasedText.text":         {ownedByGroup, forgottenAsWords},
	"QuestionnaireClosed.rows":  {ownedByGroup, forgottenAsWords},
	"DocumentAdded.title":       {ownerInFieldBy, forgottenAsDocument},
	"DocumentAdded.key":         {ownerInFieldBy, forgottenAsDocument},
	"ParagraphWritten.text":     {ownedByGroup, forgottenAsNotes},
	"NameWritten.name":          {ownerInFieldParticipant, forgottenAsNotes},

	// Reasons, disputes, reports and inquiries.
	"UnloggedDecisionReported.text": {ownerInFieldBy, expiresWithWords},
	"RequestExplained.reason":       {ownedByActor, expiresWithWords},
	"InitiativeEnded.reason":        {ownedByActor, expiresWithWords},
	"MembershipEnded.reason":        {ownerInFieldParticipant, expiresWithWords},
	"AttendanceCorrected.reason":    {ownedByActor, expiresWithWords},
	"SessionCalledOff.reason":       {ownedByActor, expiresWithWords},
	"DocumentHidden.reason":         {ownedByActor, expiresWithWords},
	"ItemAdmitted.reason":           {ownedByActor, expiresWithWords},
	"ItemRefused.reason":            {ownedByActor, expiresWithWords},
	"ContributionHidden.reason":     {ownedByActor, expiresWithWords},
	"ActRecorded.reason":            {ownedByObjector, expiresWithWords},
	"DecisionCorrected.reason":      {ownedByActor, expiresWithWords},
	"DecisionStruck.reason":         {ownedByActor, expiresWithWords},
	"VotingCancelled.reason":        {ownedByActor, expiresWithWords},
	"QuestionnaireCancelled.reason": {ownedByActor, expiresWithWords},
	"PassageTabled.objection":       {ownerInFieldBy, expiresWithWords},
	"InquiryMade.text":              {ownedByActor, expiresWithWords},
	"InquiryAnswered.text":          {ownedByActor, expiresWithWords},
	"MinutesContested.text":         {ownerInFieldBy, expiresWithWords},
	"DisputeSettled.text":           {ownerInFieldBy, expiresWithWords},
	"SettlementProposed.text":       {ownerInFieldBy, expiresWithWords},
	"SettlementDeclined.text":       {ownerInFieldBy, expiresWithWords},

	// What a person wrote for the group to work with.
	"TaskTaken.text":         {ownerInFieldParticipant, goesWithOwner},
	"ItemProposed.title":     {ownedByProposer, goesWithOwner},
	"ItemDescribed.title":    {ownedByProposer, goesWithOwner},
	"AttachmentLinked.title": {ownerInFieldBy, goesWithOwner},
	"AttachmentLinked.url":   {ownerInFieldBy, goesWithOwner},
	"PassageWritten.text":    {ownerInFieldBy, goesWithOwner},

	// Erasures.
	"RetentionStated.basis":        {ownedByGroup, staysAsAccount},
	"ParticipantForgotten.reason":  {ownedByGroup, staysAsAccount},
	"ContributionForgotten.reason": {ownedByActor, staysAsAccount},
	"DocumentForgotten.reason":     {ownedByActor, staysAsAccount},
	"NotesForgotten.reason":        {ownedByActor, staysAsAccount},
	"WordingForgotten.reason":      {ownedByActor, staysAsAccount},

	// Secrets of the server.
	"DatesAsked.link":          {ownedByGroup, staysAsSecret},
	"QuestionnaireOpened.link": {ownedByGroup, staysAsSecret},
	"CharterWritten.lot":       {ownedByGroup, staysAsSecret},

	// Secret answers, whose authors the log does not name.
	"AgreementAnswered.answer": {ownedByActor, expiresWithWords},

	// The group's record.
	"WorkspaceFounded.name":        {ownedByGroup, staysAsRecord},
	"ContactPublished.contact":     {ownedByGroup, staysAsRecord},
	"NoticeEntryWritten.value":     {ownedByGroup, staysAsRecord},
	"WorkspaceDescribed.name":      {ownedByGroup, staysAsRecord},
	"CautionAnswered.text":         {ownedByGroup, staysAsRecord},
	"InitiativeOpened.title":       {ownedByGroup, staysAsRecord},
	"InitiativeDescribed.title":    {ownedByGroup, staysAsRecord},
	"LetterheadWritten.text":       {ownedByGroup, staysAsRecord},
	"StandingRuleSet.source":       {ownedByGroup, staysAsRecord},
	"SessionPrepared.title":        {ownedByGroup, staysAsRecord},
	"SessionPrepared.place":        {ownedByGroup, staysAsRecord},
	"SessionDescribed.title":       {ownedByGroup, staysAsRecord},
	"SessionDescribed.place":       {ownedByGroup, staysAsRecord},
	"SessionCorrected.title":       {ownedByGroup, staysAsRecord},
	"SessionCorrected.place":       {ownedByGroup, staysAsRecord},
	"DecisionPosed.question":       {ownedByGroup, staysAsRecord},
	"CharterWritten.ratifier":      {ownedByGroup, staysAsRecord},
	"ActRecorded.ratifier":         {ownedByGroup, staysAsRecord},
	"Option.title":                 {ownedByGroup, staysAsRecord},
	"ProposalAmended.text":         {ownedByGroup, staysAsRecord},
	"QuestionnaireCreated.title":   {ownedByGroup, staysAsRecord},
	"Question.text":                {ownedByGroup, staysAsRecord},
	"AnswerOption.title":           {ownedByGroup, staysAsRecord},
	"QuestionnaireCreated.purpose": {ownedByGroup, staysAsRecord},
	"WordingCorrected.text":        {ownedByGroup, staysAsRecord},
	"Organisation.name":            {ownedByGroup, staysAsRecord},
	"ReplyPublished.text":          {ownedByGroup, staysAsRecord},
	"Theme.text":                   {ownedByGroup, staysAsRecord},
	"StatedSource.title":           {ownedByGroup, staysAsRecord},
	"JointDocumentCreated.title":   {ownedByGroup, staysAsRecord},
	"JointDocumentCreated.source":  {ownedByGroup, staysAsRecord},
	"PassageWritten.stated_in":     {ownedByGroup, staysAsRecord},
}

func ruleOfText(field protoreflect.FieldDescriptor) textRule { return sealedTexts[textName(field)] }

func textName(field protoreflect.FieldDescriptor) protoreflect.FullName {
	return protoreflect.FullName(field.ContainingMessage().Name() + "." + field.Name())
}

type textRule struct {
	owner textOwnership
	retention
}

// retention has either the kind of personal data whose period ends a text, or the reason why the text stays.
type retention struct {
	class eventv1.PersonalData
	// hasOwnCommand is set if the clerk deletes the text with a command that its aggregate records. Otherwise it only has
	// the key destroyed, and the text reads as empty.
	hasOwnCommand bool
	staysBecause  string
}

var (
	expiresWithWords    = retention{class: eventv1.PersonalData_PERSONAL_DATA_WORDS}
	forgottenAsWords    = retention{class: eventv1.PersonalData_PERSONAL_DATA_WORDS, hasOwnCommand: true}
	forgottenAsDocument = retention{class: eventv1.PersonalData_PERSONAL_DATA_DOCUMENTS, hasOwnCommand: true}
	forgottenAsNotes    = retention{class: eventv1.PersonalData_PERSONAL_DATA_NOTES, hasOwnCommand: true}
	goesWithOwner       = retention{class: eventv1.PersonalData_PERSONAL_DATA_PEOPLE, hasOwnCommand: true}

	staysAsRecord    = retention{staysBecause: "without it, what the group asked and decided could not be understood"}
	staysAsAccount   = retention{staysBecause: "it accounts for an erasure"}
	staysAsSignature = retention{staysBecause: "a reader must know who vouches for a visit"}
	staysAsSecret    = retention{staysBecause: "it is random, and says nothing about a person"}
)

// textOwnership says who owns an encrypted text in an event, for example its speaker. Erasing the owner erases the
// text.
type textOwnership string

const (
	// ownedByGroup marks texts that belong to the group, such as questions and titles. Erasing a person keeps them.
	ownedByGroup textOwnership = "group"
	// ownedByAccount marks texts that belong to an account without a seat. The people service erases them with it.
	ownedByAccount textOwnership = "account"
	// ownedByActor marks texts that belong to the person who sent the command, such as the reason for a cancellation.
	ownedByActor textOwnership = "actor"
	// ownedBySpeaker marks texts that belong to the speaker of a contribution. The speaker is named by the earlier
	// event that recorded the contribution.
	ownedBySpeaker textOwnership = "speaker"
	// ownedByProposer marks the title of an agenda item. Erasing the person who proposed the item also erases the
	// title, unless the group has accepted the item for an agenda.
	ownedByProposer textOwnership = "proposer"
	// ownedByObjector marks the reason for an objection. It belongs to the objector, even if someone else recorded it.
	ownedByObjector textOwnership = "objector"
	// These two constants mark a text that has its owner's id in a sibling protobuf field, "by" or "participant".
	ownerInFieldBy, ownerInFieldParticipant textOwnership = "by", "participant"
)
