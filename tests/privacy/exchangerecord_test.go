package privacy

import (
	"net/http"
	"os/exec"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/bench"
	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// The ids in the meeting of the exchange test.
const (
	exchangeWorkspace, exchangeGroup, exchangeSession = "riunione-0", "casa", "casa:dopo"
	exchangeItem                                      = "casa:proposta"
)

var (
	exchangeDecisions      = []string{"casa:dopo:palese", "casa:dopo:lati", "casa:dopo:segreto", "casa:dopo:aperto"}
	exchangeQuestionnaires = []string{"casa:totali", "casa:intere"}
)

// preparedGroup is the data folder of a stopped server with a group, and a client for each kind of reader. Its
// copies have the same pseudonyms, keys and cookies.
type preparedGroup struct {
	options node.Options
	people  []string
	readers map[string]*http.Client
}

func prepareGroup(t *testing.T) *preparedGroup {
	t.Helper()

	now := testclock.Now().UTC().Truncate(time.Second)
	notices, mailServer := OpenInbox(t)
	options := node.Options{
		Clock: func() time.Time { return now }, Limits: WithoutRateLimits(), CheckpointInterval: time.Hour,
		Mail: mailServer, NoticeCheckInterval: 50 * time.Millisecond,
	}
	meeting := startProbedMeeting(t, options, bench.MeetingSize{People: 9, Items: 1})
	operator := meeting.Operator()

	inDepartment := func(grant apiv1.Grant) *http.Client {
		invitation := MustCallAs[apiv1.InvitationMade](operator,
			&apiv1.InviteRequest{Workspace: exchangeWorkspace, Grant: grant})
		device := meeting.Browser()
		device.Enter(invitation.Secret, "Ivo")
		return device.Client
	}
	withToken := func(token string) *http.Client { return &http.Client{Transport: Bearer(token)} }
	program := func(right apiv1.TokenRight, initiative string) *http.Client {
		return withToken(MustCallAs[apiv1.CreateTokenResponse](operator, &apiv1.CreateTokenRequest{
			Workspace: exchangeWorkspace, Initiative: initiative, Name: "Programma", Right: right,
			ExpiresAt: timestamppb.New(now.AddDate(0, 1, 0)),
		}).Secret)
	}

	readers := map[string]*http.Client{"public": {}, "operator": operator.Client}
	readers["facilitator"] = meeting.Enter("GRANT_FACILITATE", "Gino").Client
	readers["observer"] = meeting.Enter("GRANT_READ", "Olga").Client
	readers["member"] = meeting.Enter("GRANT_TAKE_PART", "Ada").Client
	standIn := meeting.Enter("GRANT_TAKE_PART", "Bruno") // the last of the people
	readers["stand-in and companion"] = standIn.Client
	readers["evaluator"] = inDepartment(apiv1.Grant_GRANT_READ)
	readers["administrator"] = inDepartment(apiv1.Grant_GRANT_ADMINISTER)
	readers["figures token"] = program(apiv1.TokenRight_TOKEN_RIGHT_FIGURES, "")
	readers["feeds token"] = program(apiv1.TokenRight_TOKEN_RIGHT_FEEDS, "")
	readers["minutes token"] = program(apiv1.TokenRight_TOKEN_RIGHT_MINUTES, exchangeGroup)
	readers["facilitating token"] = program(apiv1.TokenRight_TOKEN_RIGHT_FACILITATE, exchangeGroup)
	readers["evaluating token"] = program(apiv1.TokenRight_TOKEN_RIGHT_EVALUATE, "")

	meeting.Record(
		&commandv1.SetPublication{Workspace: exchangeWorkspace, Initiative: exchangeGroup, Public: true, WithPast: true},
		&commandv1.CloseSession{Workspace: exchangeWorkspace, Session: meeting.Room.Session},
	)
	readers["association"] = withToken(meeting.Subscribe(`{}`).Token)
	meeting.askForNotices(standIn, notices)
	meeting.Stop()

	meeting.Options.Mail = nil
	return &preparedGroup{options: meeting.Options, people: meeting.Room.People, readers: readers}
}

// exchangeServer is a server that held the meeting with one assignment of the secrets.
type exchangeServer struct {
	*probedMeeting
	group *preparedGroup
}

func startFromCopy(t *testing.T, options node.Options) *exchangeServer {
	t.Helper()

	original := options.Dir
	options.Dir = t.TempDir()
	if output, err := exec.Command("cp", "-a", original+"/.", options.Dir).CombinedOutput(); err != nil { // with modes
		t.Fatalf("copy the data folder: %v: %s", err, output)
	}

	server := &NodeServer{T: t, Options: options, Room: &bench.Meeting{Workspace: exchangeWorkspace}}
	server.Start()
	t.Cleanup(server.Stop)

	return &exchangeServer{probedMeeting: &probedMeeting{MeetingServer: &MeetingServer{NodeServer: server}}}
}

func (g *preparedGroup) holdMeeting(t *testing.T, secrets secrets) *exchangeServer {
	t.Helper()

	srv := startFromCopy(t, g.options)
	srv.group = g
	srv.discuss(secrets)
	srv.vote(secrets)
	srv.answer(secrets.answers)
	srv.beginVote(secrets.secretBallots[firstPerson])

	srv.AwaitViews()

	return srv
}

// closeMeeting lets its decisions leave the group.
func (srv *exchangeServer) closeMeeting() {
	srv.T.Helper()
	srv.asFacilitator(&commandv1.CloseSession{Workspace: exchangeWorkspace, Session: exchangeSession})
	srv.AwaitEntries(srv.Subscribe(`{}`).Token, len(exchangeDecisions)-1) // the open vote has no entry yet
}

func (srv *probedMeeting) as(participant string, command proto.Message) {
	srv.T.Helper()
	srv.RecordAs(&eventv1.Actor{Participant: participant, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}, command)
}

func (srv *exchangeServer) asFacilitator(commands ...proto.Message) {
	srv.T.Helper()
	for _, command := range commands {
		srv.RecordAs(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}, command)
	}
}

func (srv *exchangeServer) declareSides(sides []string) {
	srv.T.Helper()
	for i, person := range srv.group.people {
		srv.as(person, sideDeclared(person, sides[i]))
	}

	// A rule that counts sides needs a service user and a professional who show theirs.
	for _, person := range srv.group.people[thirdPerson+1 : thirdPerson+3] {
		srv.as(person, sideShown(person, true))
	}
}

// discuss declares the sides and opens the meeting. The speaker proposes an item, speaks about it, and chooses a
// companion.
func (srv *exchangeServer) discuss(secrets secrets) {
	srv.T.Helper()

	const workspace = exchangeWorkspace
	people := srv.group.people
	var seats []*eventv1.ParticipantSeated
	for _, person := range people {
		seats = append(seats, &eventv1.ParticipantSeated{Participant: person})
	}
	srv.declareSides(secrets.sides)

	srv.asFacilitator(
		&commandv1.PrepareSession{
			Workspace: workspace, Session: exchangeSession, Kind: eventv1.SessionKind_SESSION_KIND_MEETING,
			Title: ClearText("Incontro"),
		},
		&commandv1.OpenSession{Workspace: workspace, Session: exchangeSession},
		&commandv1.SeatParticipants{Workspace: workspace, Session: exchangeSession, Seats: seats},
	)

	speaker, helper := people[secrets.speaker], people[len(people)-1]
	srv.as(speaker, &commandv1.ChooseTutor{
		Workspace: workspace, Initiative: exchangeGroup, Participant: speaker, Tutor: helper,
	})
	srv.as(speaker, &commandv1.ProposeItem{
		Workspace: workspace, Item: exchangeItem, Title: ClearText("Il sabato"), ProposedBy: speaker,
	})
	srv.asFacilitator(
		&commandv1.AdmitItem{Workspace: workspace, Item: exchangeItem, Reason: ClearText("Riguarda tutti.")},
		&commandv1.SetAgenda{Workspace: workspace, Session: exchangeSession, Items: []string{exchangeItem}},
		&commandv1.HandOverLead{Workspace: workspace, Session: exchangeSession, Participant: helper},
		&commandv1.RecordContributions{
			Workspace: workspace, Item: exchangeItem, Session: exchangeSession, Contributions: []*commandv1.Contribution{{
				By: speaker, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL, Seconds: 95, Text: ClearText("Apriamo."),
			}},
		},
	)
}

// vote holds an open vote, one that counts the sides separately, and a secret one. In the second the two people vote
// alike, because the group reads its totals by side.
func (srv *exchangeServer) vote(secrets secrets) {
	srv.T.Helper()

	alike := slices.Clone(secrets.openBallots)
	alike[firstPerson], alike[secondPerson] = eventv1.Choice_CHOICE_FOR, eventv1.Choice_CHOICE_FOR

	simple := &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}
	srv.holdVote(exchangeDecisions[0], &eventv1.Charter{Rule: simple}, secrets.openBallots)
	srv.holdVote(exchangeDecisions[1], &eventv1.Charter{Rule: majorityOfEachSide()}, alike)
	srv.holdVote(exchangeDecisions[2], &eventv1.Charter{Rule: simple, Boxed: true}, secrets.secretBallots)
}

func majorityOfEachSide() *eventv1.Rule {
	majority := &eventv1.Threshold{Of: &eventv1.Threshold_Majority{Majority: true}}
	return &eventv1.Rule{Method: eventv1.Method_METHOD_CONSTITUENCIES, Constituencies: []*eventv1.ConstituencyRule{
		{Of: []string{"user"}, Threshold: majority, Base: eventv1.Base_BASE_CAST},
		{Of: []string{"professional"}, Threshold: majority, Base: eventv1.Base_BASE_CAST},
	}}
}

// beginVote leaves a vote open in which only the first person has voted. Until the close, no total may show the choice
// or the side.
func (srv *exchangeServer) beginVote(choice eventv1.Choice) {
	srv.T.Helper()

	id, voter := exchangeDecisions[3], srv.group.people[firstPerson]
	srv.openVoting(id, &eventv1.Charter{Rule: majorityOfEachSide()})
	srv.as(voter, &commandv1.CastBallots{
		Workspace: exchangeWorkspace, Decision: id, Ballots: []*eventv1.BallotCast{{Participant: voter, Choice: choice}},
	})
}

func (srv *exchangeServer) openVoting(id string, charter *eventv1.Charter) {
	srv.T.Helper()

	const workspace = exchangeWorkspace
	closesAt := timestamppb.New(srv.Options.Clock().Add(20 * time.Hour))
	charter.Electorate = &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE}
	srv.asFacilitator(
		&commandv1.PoseDecision{Workspace: workspace, Decision: id, Item: exchangeItem, Question: ClearText("Apriamo?")},
		&commandv1.WriteCharter{Workspace: workspace, Decision: id, Charter: charter},
		&commandv1.OpenVoting{Workspace: workspace, Decision: id, ClosesAt: closesAt},
	)
}

func (srv *exchangeServer) holdVote(id string, charter *eventv1.Charter, choices []eventv1.Choice) {
	srv.T.Helper()

	const workspace = exchangeWorkspace
	srv.openVoting(id, charter)

	for i, voter := range srv.group.people {
		if charter.Boxed {
			srv.as(voter, &commandv1.CastSecretBallot{
				Workspace: workspace, Decision: id, Participant: voter, Choice: choices[i],
			})
			continue
		}
		srv.as(voter, &commandv1.CastBallots{
			Workspace: workspace, Decision: id, Ballots: []*eventv1.BallotCast{{Participant: voter, Choice: choices[i]}},
		})
	}

	srv.asFacilitator(&commandv1.CloseVoting{Workspace: workspace, Decision: id})
}

// answer holds a questionnaire with totals only and one with whole answers. Each has a follow-up question.
func (srv *exchangeServer) answer(answers []string) {
	srv.T.Helper()

	const one = eventv1.QuestionKind_QUESTION_KIND_ONE
	for n, anonymity := range []eventv1.Anonymity{
		eventv1.Anonymity_ANONYMITY_TOTALS, eventv1.Anonymity_ANONYMITY_ANONYMOUS,
	} {
		id := exchangeQuestionnaires[n]
		options := func() []*commandv1.NewOption {
			return []*commandv1.NewOption{{Title: ClearText("Sì")}, {Title: ClearText("No")}}
		}
		srv.asFacilitator(&commandv1.OpenQuestionnaire{
			Workspace: exchangeWorkspace, Questionnaire: id, Title: ClearText("Il sabato"), Anonymity: anonymity,
			Respondents: eventv1.Respondents_RESPONDENTS_GROUP, ClosesAt: timestamppb.New(srv.Options.Clock().Add(time.Hour)),
			Questions: []*commandv1.NewQuestion{
				{Kind: one, Text: ClearText("Vieni?"), Options: options()},
				{Kind: one, Text: ClearText("Di mattina?"), Options: options(), AskedIf: 1, AnyOf: []uint32{1}},
			},
		})

		for i, respondent := range srv.group.people {
			given := []*commandv1.SecretAnswer{{Question: "q1", Options: []string{answers[i]}}}
			if answers[i] == "1" {
				given = append(given, &commandv1.SecretAnswer{Question: "q2", Options: []string{"2"}})
			}
			srv.as("", &commandv1.SubmitSecretAnswers{
				Workspace: exchangeWorkspace, Questionnaire: id, Respondent: respondent, Answers: given,
			})
		}

		srv.asFacilitator(&commandv1.CloseQuestionnaire{Workspace: exchangeWorkspace, Questionnaire: id})
	}
}
