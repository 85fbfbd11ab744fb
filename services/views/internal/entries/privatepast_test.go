package entries

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/aggregate"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

func TestFeedEntries_NeedAPublicGroupAtTheirFirstRelease(t *testing.T) {
	t.Parallel()

	type commands = []proto.Message
	public := &commandv1.SetPublication{Workspace: "dsm", Initiative: "csm", Public: true}
	hideNames := &commandv1.SetPublication{Workspace: "dsm", Initiative: "csm", Public: true, MinutesWithoutNames: new(true)}
	private, withPast := viewstest.Publish(false), viewstest.Publish(true)
	agreed, closed, step := agree(false), closeMeeting("csm:s1"), report("", done)
	reopened := live(&commandv1.ReopenSession{Workspace: "dsm", Session: "csm:s1"})
	request := func(id, inPlaceOf string) proto.Message {
		return live(&commandv1.RecordAgreement{
			Workspace: "dsm", Decision: id, Item: "csm:i1", Wording: viewstest.Sealed("request"),
			LastWord: eventv1.LastWord_LAST_WORD_MANAGEMENT, InPlaceOf: inPlaceOf,
		})
	}
	asked, granted, reworded := request(viewstest.FirstDecisionID, ""), live(report("", yes)), request("csm:s1:d2", viewstest.FirstDecisionID)

	for name, test := range map[string]struct {
		commands commands
		want     []string
	}{
		"public before the close":      {commands{agreed, public, closed}, []string{"recorded decided"}},
		"public after the close":       {commands{agreed, closed, public, step}, nil},
		"private only at the close":    {commands{public, agreed, private, closed, public, step}, nil},
		"closed again in public":       {commands{agreed, closed, public, reopened, agree(true), closed}, nil},
		"reworded in public":           {commands{asked, closed, granted, public, reworded}, nil},
		"another setting changes":      {commands{agreed, closed, public, hideNames}, nil},
		"the past is published":        {commands{agreed, closed, public, step, withPast}, []string{"recorded done"}},
		"public, private, then public": {commands{public, agreed, closed, private, step, public}, []string{"recorded decided", "followed_up done"}},
		"a published past stays so":    {commands{agreed, closed, withPast, private, public, step}, []string{"recorded decided", "followed_up done"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := viewstest.Meeting(t, features...)
			server.ServePeople("A bus on Saturdays")

			for _, command := range test.commands {
				server.Do(proto.Clone(command))
			}
			viewstest.Equal(t, "entries", kindsAndLabels(server), test.want)
			expectSameAfterRebuild(t, server)
		})
	}
}

func TestFeedEntries_KeepWhatAnEarlierVersionPublished(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	server.ServePeople("A bus on Saturdays")
	server.UseFeedRules(1)
	server.Do(agree(false), closeMeeting("csm:s1"))
	server.AppendFact(aggregate.Key{Kind: aggregate.Initiative, ID: "csm"}, "x1", &eventv1.PublicationSet{Public: true})

	viewstest.Equal(t, "entries", kindsAndLabels(server), []string{"recorded decided"})
	expectSameAfterRebuild(t, server)
}
