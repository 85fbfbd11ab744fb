package meeting

import (
	"fmt"
	"testing"

	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

func voteRules(server *viewstest.Server) []*apiv1.VoteRule {
	request := &apiv1.ListVoteRulesRequest{Workspace: "dsm", Session: "csm:s1", AtLeastSequence: server.Seq}
	return viewstest.Call(server, query.ListVoteRules, request).Rules
}

func TestEachCommonRuleOpensAsItWasDescribed(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	server.ServePeople("text")
	server.ShowSides("u1")
	server.Do(&commandv1.SetStandingRule{
		Workspace: "dsm", Initiative: "csm", Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_UNANIMITY},
		Source: viewstest.Sealed("statute"),
	})

	var described []string
	for _, offered := range voteRules(server) {
		described = append(described, fmt.Sprintf("%s: %d of %d, %s, stop %t%s",
			offered.Code, offered.UserVoters, offered.Voters, offered.Role, offered.UsersStop, offered.Obstacle))

		id := "csm:s1:" + offered.Code
		server.Do(
			&commandv1.PoseDecision{Workspace: "dsm", Decision: id, Item: "csm:i1", Question: viewstest.Sealed("q")},
			&commandv1.WriteCharter{Workspace: "dsm", Decision: id, Charter: offered.Charter},
			viewstest.As("p1", &commandv1.OpenVoting{Workspace: "dsm", Decision: id}))

		items := server.Session().Items
		opened := items[0].Decisions[len(items[0].Decisions)-1]
		viewstest.Equal(t, "method of "+offered.Code, opened.Charter.Rule.Method, offered.Rule.Method)
	}

	viewstest.Equal(t, "rules", described, []string{
		"standing: 1 of 3, decisive, stop true", "simple: 1 of 3, decisive, stop false",
		"double: 1 of 3, decisive, stop true", "consent: 1 of 3, decisive, stop true",
		"users: 1 of 1, decisive, stop true",
	})
}

func TestRulesThatNeedServiceUsersSayThatNoneIsThere(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	server.Do(&commandv1.UnseatParticipant{Workspace: "dsm", Session: "csm:s1", Participant: "u1"})

	var possible []string
	for _, offered := range voteRules(server) {
		if offered.Obstacle == "" {
			possible = append(possible, offered.Code)
		}
		viewstest.Equal(t, "role under "+offered.Code, offered.Role, "")
	}
	viewstest.Equal(t, "rules without an obstacle", possible, []string{"simple", "consent"})
}
