package privacy

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/italy"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// The record of the test of names: a meeting in which every text names every kind of member.

const (
	consenting, neverAsked, former = "Annetta Zorzelli", "Bortolo Quaglierini", "Cesira Vantaggiato"
	renamed, merged, latecomer     = "Dorotea Malaspighi", "Fiorenzo Trabucchi", "Evaristo Pellizzoni"
	erased, newName                = "Ildegarda Scaccabarozzi", "Gelsomina Nuovetti"
	// erasedTwin is merged with erased, and no request for erasure names her.
	erasedTwin = "Teodolinda Barbarisi"

	// Each text begins with one of these words, so that the test can tell that it arrived.
	inDecisions, inOtherTexts = "Delibera", "Appunto"

	managementLink = "segreto-della-direzione"

	otherGroup, surveyOfOrganisations = "altro", "casa:enti"
	jointDocument                     = "casa:testo"
	passageVote, correctedDecision    = exchangeSession + ":passo", exchangeSession + ":corretto"
	// passageOutside is what outsiders read of a passage that was revised.
	passageOutside = inDecisions + ": […] cura l’orto con […], ogni lunedì."
)

var typedNames = []string{consenting, neverAsked, former, renamed, merged, erased, erasedTwin, latecomer}

var keepingRefusedNames = []string{"Option.title", "OpenQuestionnaire.sender", "OpenQuestionnaire.reply_to"}

// namingRecord sends commands through the gateway, with names in all their texts.
type namingRecord struct {
	*exchangeServer
	// names go into each text.
	names  []string
	idOf   map[string]string
	filled map[protoreflect.FullName]bool
	// candidates, if any, replace names in the fields that keep a refused name.
	candidates []string
}

func (r *namingRecord) device(reader string) *Browser {
	return &Browser{Server: r.Browser().Server, Client: r.group.readers[reader]}
}

func (r *namingRecord) send(sender string, commands ...proto.Message) {
	r.T.Helper()

	for _, command := range commands {
		message, word := command.ProtoReflect(), inOtherTexts
		if message.Descriptor().Fields().ByName("decision") != nil {
			word = inDecisions
		}
		message.Set(message.Descriptor().Fields().ByName("workspace"), protoreflect.ValueOfString(exchangeWorkspace))
		r.fillTexts(message, word+" per "+strings.Join(r.names, ", "))

		if code := r.device(sender).Call(command, &commandv1.Receipt{}); code != "" {
			r.T.Errorf("%T from the %s was refused with %s, want success", command, sender, code)
		}
		r.readGroup()
	}
}

// fillTexts puts text into the empty prose fields of a command.
func (r *namingRecord) fillTexts(command protoreflect.Message, text string) {
	EachProseField(command, func(message protoreflect.Message, field protoreflect.FieldDescriptor) {
		if message.Has(field) {
			return
		}

		value := ClearText(text)
		switch {
		case field.Name() == "url":
			value = ClearText("https://example.org/" + strings.ReplaceAll(strings.Join(r.names, "/"), " ", "-"))
		case r.candidates != nil && slices.Contains(keepingRefusedNames, FieldName(field)):
			value = ClearText(inOtherTexts + " di " + strings.Join(r.candidates, ", "))
		}
		message.Set(field, protoreflect.ValueOfMessage(value.ProtoReflect()))
		r.filled[field.FullName()] = true
	})
}

func (r *namingRecord) readGroup() *apiv1.InitiativeView {
	return MustCallAs[apiv1.InitiativeView](r.Operator(), &apiv1.GetInitiativeRequest{
		Workspace: exchangeWorkspace, Initiative: exchangeGroup, AtLeastSequence: r.LastSequence(),
	})
}

func (r *namingRecord) enrol(group string, names ...string) {
	for _, name := range names {
		r.send("administrator", &commandv1.EnrolParticipants{
			Initiative: group, ByName: true,
			Enrolments: []*commandv1.Enrolment{{Name: ClearText(name), Constituency: "user"}},
		})
	}
	for _, member := range r.readGroup().Participants {
		r.idOf[member.Name] = member.Participant
	}
}

func (r *namingRecord) prepareMeeting() {
	const group, session, item = exchangeGroup, exchangeSession, exchangeItem
	const meeting = eventv1.SessionKind_SESSION_KIND_MEETING
	tomorrow := timestamppb.New(r.Options.Clock().Add(20 * time.Hour))

	r.enrol(group, consenting, neverAsked, former, renamed, merged, erased, erasedTwin)
	for _, consent := range []string{"name_in_minutes", "words_in_minutes"} {
		r.as(r.idOf[consenting], &commandv1.StateConsents{
			Workspace: exchangeWorkspace, Initiative: group, Participant: r.idOf[consenting],
			Consents: []*eventv1.ConsentStated{{Participant: r.idOf[consenting], Consent: consent, Given: true}},
		})
	}

	var seats []*eventv1.ParticipantSeated
	for _, person := range r.group.people {
		seats = append(seats, &eventv1.ParticipantSeated{Participant: person})
	}

	r.send("administrator",
		&commandv1.PublishPlaces{Initiative: group, Public: true}, &commandv1.AnswerCaution{Caution: "few_users"})
	r.send("facilitator",
		&commandv1.DescribeInitiative{Initiative: group},
		&commandv1.WriteLetterhead{Initiative: group, Texts: []*commandv1.LetterheadText{
			{Part: eventv1.LetterheadPart_LETTERHEAD_PART_HEADING}, {Part: eventv1.LetterheadPart_LETTERHEAD_PART_CLOSING},
			{Part: eventv1.LetterheadPart_LETTERHEAD_PART_SIGNATURES},
		}},
		&commandv1.SetStandingRule{Initiative: group, Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}},
		&commandv1.PrepareSession{Session: "casa:prossimo", Kind: meeting, StartsAt: tomorrow},
		&commandv1.PrepareSession{Session: "casa:disdetto", Kind: meeting, StartsAt: tomorrow},
		&commandv1.CallOffSession{Session: "casa:disdetto"},
		&commandv1.PrepareSession{Session: session, Kind: meeting},
		&commandv1.DescribeSession{Session: session, Kind: meeting},
		&commandv1.ProposeItem{Item: "casa:respinta", ProposedBy: r.idOf[consenting]},
		&commandv1.RefuseItem{Item: "casa:respinta"},
		&commandv1.ProposeItem{Item: item, ProposedBy: r.idOf[consenting]},
		&commandv1.AdmitItem{Item: item},
		&commandv1.DescribeItem{Item: item, ProposedBy: r.idOf[consenting]},
		&commandv1.LinkAttachment{Item: item},
		&commandv1.SetAgenda{Session: session, Items: []string{item}},
		&commandv1.OpenSession{Session: session},
		&commandv1.SeatParticipants{Session: session, Seats: seats},
	)
}

func (r *namingRecord) talk() {
	const group, session, item, document = exchangeGroup, exchangeSession, exchangeItem, jointDocument
	const comment = eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL
	ada := r.idOf["Ada"]

	r.send("member",
		&commandv1.RecordContributions{
			Item: item, Session: session, Contributions: []*commandv1.Contribution{{By: ada, Kind: comment}},
		},
		&commandv1.WordContribution{Item: item, Session: session, Number: 1, By: ada, Kind: comment},
		&commandv1.ReportUnloggedDecision{Initiative: group, By: ada, TakenOn: "2020-01-31"},
	)
	r.send("facilitator",
		&commandv1.GiveFloor{Item: item, Session: session, Participant: ada},
		&commandv1.ReturnFloor{Item: item, Session: session, Participant: ada, Kind: comment},
		&commandv1.HideContribution{Item: item, Session: session, Number: 2},
		&commandv1.TakeNotes{Session: session, Item: item, Edits: []*commandv1.ParagraphEdit{{Paragraph: "p1"}}},
		&commandv1.TakeTask{Initiative: group, Participant: ada, Session: session, Item: item},
		&commandv1.ChangeTask{Initiative: group, Number: 1},
		&commandv1.CreateJointDocument{Jointdocument: document},
		&commandv1.StateSources{Item: item, Session: session, Sources: []*commandv1.NewSource{{
			People: &eventv1.ConsultedSource{
				Questionnaire: "casa:carta", FromMinutes: true, Answered: 7,
				Asked: []*eventv1.ConstituencyCount{{Constituency: "user", People: 9}},
			},
			Reply: &commandv1.NewReply{Reply: eventv1.AnswerReply(1)},
		}}},
	)
	r.send("administrator", &commandv1.ForgetContribution{Item: item, Session: session, Number: 2})
	r.send("member",
		&commandv1.WritePassage{Jointdocument: document, By: ada},
		&commandv1.TablePassage{Jointdocument: document, Passage: 1, Item: item, By: ada},
	)
}

func (r *namingRecord) ask() {
	answered, cancelled := exchangeQuestionnaires[0], exchangeQuestionnaires[1]
	for _, id := range exchangeQuestionnaires {
		r.send("facilitator", &commandv1.OpenQuestionnaire{
			Questionnaire: id, Item: exchangeItem, Anonymity: eventv1.Anonymity_ANONYMITY_NAMED,
			Respondents: eventv1.Respondents_RESPONDENTS_GROUP, ClosesAt: timestamppb.New(r.Options.Clock().Add(time.Hour)),
			Questions: []*commandv1.NewQuestion{
				{Kind: eventv1.QuestionKind_QUESTION_KIND_TEXT},
				{Kind: eventv1.QuestionKind_QUESTION_KIND_ONE, Options: []*commandv1.NewOption{{}, {Title: ClearText("No")}}},
			},
		})
	}

	r.send("facilitator", &commandv1.OpenQuestionnaire{
		Questionnaire: surveyOfOrganisations, Anonymity: eventv1.Anonymity_ANONYMITY_NAMED,
		Respondents: eventv1.Respondents_RESPONDENTS_LISTED, ClosesAt: timestamppb.New(r.Options.Clock().Add(time.Hour)),
		Questions:  []*commandv1.NewQuestion{{Kind: eventv1.QuestionKind_QUESTION_KIND_NUMBER}},
		Recipients: &commandv1.NewRecipients{Organisations: []*commandv1.NewOrganisation{{}}},
	})

	ada := r.idOf["Ada"]
	r.send("facilitator", &commandv1.CorrectWording{Questionnaire: answered, Question: "q1"})
	r.send("member", &commandv1.SubmitAnswers{
		Questionnaire: answered, Respondent: ada, Answers: []*commandv1.GivenAnswer{{Question: "q1", By: ada}},
	})
	r.send("facilitator",
		&commandv1.CloseQuestionnaire{Questionnaire: answered},
		&commandv1.PublishReply{Questionnaire: answered, Reply: eventv1.AnswerReply(1)},
		&commandv1.CancelQuestionnaire{Questionnaire: cancelled},
	)
}

// decide records an agreement that goes to the management, an outside decision, an amended vote and an election.
func (r *namingRecord) decide() {
	const item = exchangeItem
	agreement, outside, vote, election := exchangeDecisions[0], exchangeDecisions[1], exchangeDecisions[2], exchangeDecisions[3]
	ada, people, linkHash := r.idOf["Ada"], r.group.people, sha256.Sum256([]byte(managementLink))
	charter := func(method eventv1.Method) *eventv1.Charter {
		return &eventv1.Charter{
			Rule: &eventv1.Rule{Method: method}, Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
			Ratification: eventv1.Ratification_RATIFICATION_MERIT,
		}
	}

	r.send("facilitator",
		&commandv1.RecordAgreement{
			Decision: agreement, Item: item, Present: people, LastWord: eventv1.LastWord_LAST_WORD_MANAGEMENT,
			OtherBody: &commandv1.Text{},
		},
		&commandv1.RecordAgreement{Decision: agreement + "-town", Item: item, Present: people},
		&commandv1.RecordMemberRequest{Decision: agreement + "-member", Item: item, By: ada},
		&commandv1.RecordFollowUp{Decision: agreement + "-member", Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_PASSED_ON},
		&commandv1.RecordFollowUp{
			Decision: agreement + "-town", InSession: exchangeSession, Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_IN_PART,
		},
		&commandv1.RequestConfirmation{Decision: agreement, LinkHash: linkHash[:]},
		&commandv1.RecordFollowUp{Decision: agreement, Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_SENT},
		&commandv1.ExplainRequest{Initiative: exchangeGroup, Decision: agreement},
		&commandv1.NameManagement{Initiative: exchangeGroup, LinkHash: linkHash[:]},
		&commandv1.RecordOutsideDecision{
			Decision: outside, Item: item, Present: people, Hearing: commandv1.Hearing_HEARING_ONLY_TOLD,
		},

		&commandv1.PoseDecision{Decision: vote, Item: item},
		&commandv1.AmendProposal{Decision: vote},
		&commandv1.WriteCharter{Decision: vote, Charter: charter(eventv1.Method_METHOD_MAJORITY)},
		&commandv1.OpenVoting{Decision: vote},
		&commandv1.CastBallots{
			Decision: vote, Ballots: []*eventv1.BallotCast{{Participant: people[0], Choice: eventv1.Choice_CHOICE_FOR}},
		},
		&commandv1.CloseVoting{Decision: vote},
		&commandv1.RecordAct{Decision: vote, Act: &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_FINAL_ACT, SameAsOutcome: true}},
		&commandv1.RecordAct{Decision: vote, Act: &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_REVERSED, By: ada}},

		&commandv1.PoseDecision{Decision: election, Item: item},
		&commandv1.WriteCharter{Decision: election, Charter: charter(eventv1.Method_METHOD_ONE), Options: []*commandv1.Option{
			{Id: "a", Title: ClearText(consenting)}, {Id: "b", Title: ClearText(renamed)}, {Id: "c"},
		}},
		&commandv1.OpenVoting{Decision: election},
		&commandv1.CastBallots{Decision: election, Ballots: []*eventv1.BallotCast{{
			Participant: people[0], Selection: &eventv1.Selection{Marks: []*eventv1.Mark{{Option: "b", Number: 1}}},
		}}},
		&commandv1.CloseVoting{Decision: election},

		&commandv1.PoseDecision{Decision: exchangeSession + ":annullato", Item: item},
		&commandv1.OpenVoting{Decision: exchangeSession + ":annullato", Electors: []*eventv1.Elector{BindingElector(ada)}},
		&commandv1.CancelVoting{Decision: exchangeSession + ":annullato"},
		&commandv1.PoseDecision{Decision: correctedDecision, Item: item},
		&commandv1.PoseDecision{Decision: exchangeSession + ":tolto", Item: item},
		&commandv1.StrikeDecision{Decision: exchangeSession + ":tolto"},
	)

	r.send("evaluator", &commandv1.MakeInquiry{Decision: vote}, &commandv1.RecordVisit{
		Initiative: exchangeGroup, Day: italy.Day(r.Options.Clock()), Asked: 3, DecidedWithoutThem: new(true),
		Organisation: ClearText("Ateneo"),
	})
	r.send("facilitator", &commandv1.AnswerInquiry{Decision: vote, Number: 1})
	r.send("member", &commandv1.ContestMinutes{Decision: vote, By: ada})
	r.send("facilitator", &commandv1.SettleDispute{Decision: vote, By: r.idOf["Gino"], ContestedBy: ada})
	r.send("member",
		&commandv1.AnswerSettlement{Decision: vote, By: ada}, &commandv1.WithdrawDispute{Decision: vote, By: ada})
}

// voteOnPassage adopts a passage whose second revision reuses words of the first, before and after its names.
func (r *namingRecord) voteOnPassage() {
	const item, document = "casa:passo", jointDocument
	ada := r.idOf["Ada"]
	passage := func(verb, day string) *commandv1.Text {
		return ClearText(fmt.Sprintf("%s: %s %s l’orto con %s, ogni %s.", inDecisions, consenting, verb, renamed, day))
	}

	r.send("facilitator", &commandv1.ProposeItem{Item: item, ProposedBy: ada},
		&commandv1.SetAgenda{Session: exchangeSession, Items: []string{item}, Append: true})
	r.send("member",
		&commandv1.WritePassage{Jointdocument: document, By: ada, Text: passage("zappa", "sabato")},
		&commandv1.WritePassage{Jointdocument: document, By: ada, Passage: 2, Replaces: []uint32{2}, Text: passage("cura", "lunedì")},
		&commandv1.TablePassage{Jointdocument: document, Passage: 2, Item: item, By: ada},
	)
	r.send("facilitator",
		&commandv1.PoseDecision{Decision: passageVote, Item: item},
		&commandv1.OpenVoting{Decision: passageVote, Electors: []*eventv1.Elector{BindingElector(ada)}},
		&commandv1.CloseVoting{Decision: passageVote},
	)
}

// shareDocuments leaves one photo shown, one hidden and one erased.
func (r *namingRecord) shareDocuments() {
	for range 3 {
		r.device("member").UploadPhoto(exchangeWorkspace, exchangeSession, inOtherTexts+" per "+strings.Join(typedNames, ", "))
	}
	r.send("facilitator", &commandv1.HideDocument{Session: exchangeSession, Number: 2})
	r.send("administrator", &commandv1.ForgetDocument{Session: exchangeSession, Number: 3})
}

// endOtherGroup founds a group whose title names its members, who join afterwards.
func (r *namingRecord) endOtherGroup() {
	r.send("administrator", &commandv1.OpenInitiative{Initiative: otherGroup})
	r.enrol(otherGroup, typedNames...)
	r.send("administrator",
		&commandv1.SetPublication{Initiative: otherGroup, Public: true, WithPast: true}, &commandv1.EndInitiative{Initiative: otherGroup})
}

// handOutLinks returns what visitors open: a questionnaire, a date poll and an invitation.
func (r *namingRecord) handOutLinks() (paths []string, invitation string) {
	const id = "casa:prossimo"
	later := func(hours time.Duration) *timestamppb.Timestamp {
		return timestamppb.New(r.Options.Clock().Add(hours * time.Hour))
	}

	r.send("facilitator",
		&commandv1.PrepareSession{Session: "casa:quando"},
		&commandv1.AskDates{Session: "casa:quando", StartsAt: []*timestamppb.Timestamp{later(48), later(72)}},
		&commandv1.OpenQuestionnaire{
			Questionnaire: id, ClosesAt: later(1), Sender: ClearText("La rete"), ReplyTo: ClearText("rete@example.org"),
			Anonymity: eventv1.Anonymity_ANONYMITY_TOTALS, Respondents: eventv1.Respondents_RESPONDENTS_LINK,
			Questions: []*commandv1.NewQuestion{{Kind: eventv1.QuestionKind_QUESTION_KIND_NUMBER}},
		},
	)

	survey := MustCallAs[apiv1.ListQuestionnairesResponse](r.Operator(),
		&apiv1.ListQuestionnairesRequest{Workspace: exchangeWorkspace, Questionnaire: id}).Questionnaires[0]
	poll := MustCallAs[apiv1.SessionView](r.Operator(),
		&apiv1.GetSessionRequest{Workspace: exchangeWorkspace, Session: "casa:quando"}).Dates
	made := MustCallAs[apiv1.InvitationMade](r.device("facilitator"), &apiv1.InviteRequest{
		Workspace: exchangeWorkspace, Initiative: exchangeGroup, Session: id, Grant: apiv1.Grant_GRANT_TAKE_PART,
	})
	return []string{
		"/ask/" + exchangeWorkspace + "/" + id + "/" + survey.Link, "/when/" + exchangeWorkspace + "/casa:quando/" + poll.Link,
	}, made.Secret
}

// correct runs after the meeting.
func (r *namingRecord) correct() {
	now := timestamppb.New(r.Options.Clock())
	pose := &commandv1.PoseDecision{Workspace: exchangeWorkspace, Decision: correctedDecision, Item: exchangeItem}

	r.send("facilitator",
		&commandv1.PrepareSession{Session: "casa:prima"},
		&commandv1.OpenSession{Session: "casa:prima"},
		&commandv1.CloseSession{Session: "casa:prima"},
		&commandv1.CorrectDecision{Decision: correctedDecision, Steps: []*commandv1.Command{commandv1.NewCommand(pose)}},
		&commandv1.CorrectSession{
			Session: "casa:prima", Kind: eventv1.SessionKind_SESSION_KIND_MEETING, OpenedAt: now, ClosedAt: now,
		},
	)
	r.send("administrator", &commandv1.ForgetNotes{Session: exchangeSession, Paragraphs: []string{"p1"}})

	earlier := MustCallAs[apiv1.ListWordingsResponse](r.device("administrator"),
		&apiv1.ListWordingsRequest{Workspace: exchangeWorkspace, Initiative: exchangeGroup, OfSession: "casa:prima"})
	r.send("administrator", &commandv1.ForgetWording{Initiative: exchangeGroup, Wordings: earlier.Wordings[0].Ids[:1]})
}

// changeMembers runs after the texts are written.
func (r *namingRecord) changeMembers() {
	r.enrol(exchangeGroup, latecomer)
	r.send("facilitator", &commandv1.EndMembership{Initiative: exchangeGroup, Participant: r.idOf[former]})
	r.asFacilitator(
		&commandv1.NameParticipant{
			Workspace: exchangeWorkspace, Initiative: exchangeGroup, Participant: r.idOf[renamed], Name: ClearText(newName),
		},
		&commandv1.MergeSeats{
			Workspace: exchangeWorkspace, Initiative: exchangeGroup, Participant: r.idOf[merged], With: r.idOf[neverAsked],
		},
	)
	MustCallAs[apiv1.MergeSeatsResponse](r.Operator(), &apiv1.MergeSeatsRequest{
		Workspace: exchangeWorkspace, Initiative: exchangeGroup, Participant: r.idOf[erased], With: r.idOf[erasedTwin],
	})
	MustCallAs[apiv1.ForgetPersonResponse](r.Operator(), &apiv1.ForgetPersonRequest{
		Workspace: exchangeWorkspace, Initiative: exchangeGroup, Participant: r.idOf[erased], AtOnce: true,
		Reason: inOtherTexts + " per " + strings.Join(r.names, ", "),
	})
	for _, name := range []string{erased, erasedTwin} {
		Until(r.T, "the name is erased", func() bool { return FindParticipant(r.readGroup(), r.idOf[name]).Name == "" })
	}

	r.names[slices.Index(r.names, renamed)] = newName
	r.names = slices.DeleteFunc(r.names, func(name string) bool { return name == erased || name == erasedTwin })
}
