package entries

import (
	"fmt"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/feed"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

func agree(corrects bool) proto.Message {
	return live(&commandv1.RecordAgreement{
		Workspace: "dsm", Decision: viewstest.FirstDecisionID, Item: "csm:i1", Wording: viewstest.Sealed(fmt.Sprint(corrects)),
		LastWord: eventv1.LastWord_LAST_WORD_GROUP, Corrects: corrects,
	})
}

func answerAndCount(confirms bool) (answer, count proto.Message) {
	const id = viewstest.FirstDecisionID
	answer = viewstest.As("u1", &commandv1.AnswerAgreement{Workspace: "dsm", Decision: id, Participant: "u1", Answer: viewstest.Sealed("a")})
	return answer, decidertest.Asked(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_CLERK},
		&commandv1.CountAgreementAnswers{Workspace: "dsm", Decision: id, Answers: []string{decision.AnswerText("u1", confirms)}})
}

func expectSameAfterRebuild(t *testing.T, server *viewstest.Server) {
	t.Helper()
	before := releasedEntries(server)
	server.OpenStore(t.TempDir())
	viewstest.Equal(t, "entries after a rebuild", releasedEntries(server), before)
}

func TestFeedEntries_AnnounceADenialAtTheCount(t *testing.T) {
	t.Parallel()

	first := []string{"recorded decided"}
	for name, test := range map[string]struct {
		confirms  bool
		feedRules uint32
		atCount   []string
	}{
		"a denial":             {false, eventv1.LatestFeedRules, []string{"corrected questioned"}},
		"a confirmation":       {true, eventv1.LatestFeedRules, nil},
		"a denial under 1.6.0": {false, 0, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := publicMeeting(t)
			server.UseFeedRules(test.feedRules)
			answer, count := answerAndCount(test.confirms)

			server.Do(agree(false), closeMeeting("csm:s1"), answer)
			viewstest.Equal(t, "entries after the answer", kindsAndLabels(server), first)
			server.Do(count)
			viewstest.Equal(t, "entries after the count", kindsAndLabels(server), slices.Concat(first, test.atCount))

			for _, entry := range releasedEntries(server)[1:] {
				viewstest.Equal(t, "title", feed.Title("en", entry)[:len("Correction (Questioned)")], "Correction (Questioned)")
				viewstest.Equal(t, "figures", entry.Figures, nil)
			}
			expectSameAfterRebuild(t, server)
		})
	}
}

func TestFeedEntries_IgnoreASideStatedAfterwards(t *testing.T) {
	t.Parallel()

	for feedRules, want := range map[uint32][]string{
		eventv1.LatestFeedRules: {"recorded decided"},
		1:                       {"recorded decided", "corrected decided"},
	} {
		server := publicMeeting(t)
		server.UseFeedRules(feedRules)
		server.Do(agree(false), closeMeeting("csm:s1"))
		server.AppendFact(aggregate.Key{Kind: aggregate.Decision, ID: viewstest.FirstDecisionID}, "x1",
			&eventv1.SidesAdded{Sides: []*eventv1.AddedSide{{Participant: "x1", Constituency: "user"}}})

		viewstest.Equal(t, fmt.Sprint("entries under the rules ", feedRules), kindsAndLabels(server), want)
		expectSameAfterRebuild(t, server)
	}
}

func TestFeedEntries_WaitForAReopenedMeeting(t *testing.T) {
	t.Parallel()

	type commands = []proto.Message
	const second = "csm:s2"
	reopen, first := live(&commandv1.ReopenSession{Workspace: "dsm", Session: "csm:s1"}), []string{"recorded decided"}
	strike := live(&commandv1.StrikeDecision{Workspace: "dsm", Decision: viewstest.FirstDecisionID, Reason: viewstest.Sealed("k")})
	for name, test := range map[string]struct {
		feedRules       uint32
		commands        commands
		atOnce, atClose []string
	}{
		"a correction":             {1, commands{reopen, agree(true)}, nil, []string{"corrected decided"}},
		"a correction under 1.6.0": {0, commands{reopen, agree(true)}, []string{"corrected decided"}, nil},
		"a step":                   {1, commands{reopen, report("", done)}, nil, []string{"followed_up done"}},
		"a strike":                 {1, commands{reopen, strike}, []string{"struck struck"}, nil},
		"corrected, then struck":   {1, commands{reopen, agree(true), strike}, nil, []string{"corrected decided", "struck struck"}},
		"made public again": {
			1, commands{viewstest.Publish(false), report("", done), reopen, viewstest.Publish(true)}, nil, []string{"followed_up done"},
		},
		"another meeting closes": {1, commands{
			reopen, &commandv1.PrepareSession{Workspace: "dsm", Session: second}, &commandv1.OpenSession{Workspace: "dsm", Session: second},
			report(second, done), closeMeeting(second),
		}, nil, []string{"followed_up done"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := publicMeeting(t)
			server.UseFeedRules(test.feedRules)

			server.Do(slices.Concat(commands{agree(false), closeMeeting("csm:s1")}, test.commands)...)
			viewstest.Equal(t, "entries while it is open", kindsAndLabels(server), slices.Concat(first, test.atOnce))
			server.Do(closeMeeting("csm:s1"))
			viewstest.Equal(t, "entries after it", kindsAndLabels(server), slices.Concat(first, test.atOnce, test.atClose))
			expectSameAfterRebuild(t, server)
		})
	}
}

func TestFeedEntries_FollowTheSidesShownToday(t *testing.T) {
	t.Parallel()

	server := viewstest.MeetingWithVoters(t, pseudonyms(map[string]int{"professional": 1, "user": 2}), features...)
	server.ServePeople("A bus on Saturdays")
	arrives := func(person string) proto.Message {
		return &commandv1.SeatParticipants{Workspace: "dsm", Session: "csm:s1", Seats: []*eventv1.ParticipantSeated{{Participant: person}}}
	}
	server.Do(viewstest.Publish(true), &commandv1.SetAgenda{Workspace: "dsm", Session: "csm:s1", Items: []string{"csm:i1"}})
	server.Do(arrives("zz-professional-1"), arrives("zz-user-1"), arrives("zz-user-2"), agree(false), closeMeeting("csm:s1"))
	parties := func() (who []string) {
		for _, role := range releasedEntries(server)[0].Roles {
			who = append(who, role.Who)
		}
		return who
	}

	server.ShowSides("zz-user-1")
	viewstest.Equal(t, "roles while one shows her side", parties(), []string{"standing:present"})
	server.ShowSides("zz-user-2")
	viewstest.Equal(t, "roles once two show it", parties(), []string{"standing:present", "users:shown"})
}

func TestFeedEntries_FollowOnlyWhatThePublicReads(t *testing.T) {
	t.Parallel()

	first, corrected := []string{"recorded decided"}, []string{"recorded decided", "corrected decided"}
	for name, test := range map[string]struct {
		feedRules uint32
		absent    string
		want      []string
	}{
		"a professional was absent":          {eventv1.LatestFeedRules, "zz-professional-1", first},
		"one of two who show their side":     {eventv1.LatestFeedRules, "zz-user-1", corrected},
		"a professional, in an older commit": {2, "zz-professional-1", corrected},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			people := pseudonyms(map[string]int{"professional": 2, "user": 2})
			server := viewstest.MeetingWithVoters(t, people, features...)
			server.ServePeople("A bus on Saturdays")
			server.UseFeedRules(test.feedRules)

			arrivals := &commandv1.SeatParticipants{Workspace: "dsm", Session: "csm:s1"}
			for _, person := range people {
				arrivals.Seats = append(arrivals.Seats, &eventv1.ParticipantSeated{Participant: person.Participant})
			}
			server.Do(viewstest.Publish(true), &commandv1.SetAgenda{Workspace: "dsm", Session: "csm:s1", Items: []string{"csm:i1"}})
			server.ShowSides("zz-user-1")
			server.ShowSides("zz-user-2")
			server.Do(arrivals, agree(false), closeMeeting("csm:s1"))
			server.AppendFact(aggregate.Key{Kind: aggregate.Decision, ID: viewstest.FirstDecisionID}, "x1",
				&eventv1.PresenceNoted{Participant: test.absent})

			viewstest.Equal(t, "entries", kindsAndLabels(server), test.want)
			expectSameAfterRebuild(t, server)
		})
	}
}
