package privacy

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/formats/feed"
	"tavolo/pkg/testkit/longrun"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

// compareSequels holds the same votes on two servers, where two people have each other's ballot, and lets everything
// happen that can follow a decision. Whatever singles out one of them, such as a corrected ballot, must not show it.
// The clock stands still, so the clerk's commands are refused; they change no ballot.
func (g *preparedGroup) compareSequels(t *testing.T) {
	var servers [2]*exchangeServer
	for i := range servers {
		servers[i] = startFromCopy(t, g.options)
		servers[i].group = g
		servers[i].declareSides(drawSecrets(0, len(g.people)).sides)
	}

	for n, sequel := range Sequels() {
		way := sequel.On
		if !way.HasBallots() {
			way = ByHands
		}

		var readings [2]map[string]string
		for i, srv := range servers {
			outcome := srv.NewOutcome(n, g.people, []string{g.people[i], g.people[3], g.people[4]})
			outcome.Reach(way)

			readings[i] = map[string]string{}
			read := func(command proto.Message, _ bool) {
				when := fmt.Sprintf("%03d %s, after %T: ", len(readings[i]), sequel.Name, command)
				for source, text := range srv.readOutcome(outcome) {
					readings[i][when+source] = text
				}
			}
			read(&commandv1.CloseSession{}, false)
			if err := sequel.Play(outcome, Player{After: read, Wait: func(time.Duration) {}}); err != nil {
				readings[i]["refusal"] = err.Error()
			}
		}
		expectSameReading(t, "outsiders", readings[0], readings[1])
	}

	var ids []string
	for n, sequel := range Sequels() {
		if longrun.Enabled() || strings.Contains(sequel.Name, "ballot") {
			ids = append(ids, servers[0].NewOutcome(n, g.people, nil).ID)
		}
	}
	for _, reader := range []string{"public", "association"} {
		for _, srv := range servers {
			srv.AwaitFeeds()
		}
		expectSameReading(t, reader, servers[0].readAbout(reader, ids...), servers[1].readAbout(reader, ids...))
	}
}

// readOutcome returns what the public and an evaluator read about one outcome.
func (srv *exchangeServer) readOutcome(o Outcome) map[string]string {
	srv.T.Helper()

	view := &apiv1.GetDecisionRequest{Workspace: o.Workspace, Decision: o.ID}
	roles := &apiv1.ListRolesRequest{Workspace: o.Workspace, Decision: o.ID}
	texts := map[string]string{}
	for _, s := range []source{
		{reader: "public", method: http.MethodGet, path: feed.Page(o.Workspace, o.ID)},
		apiQuery("evaluator", view),
		apiQuery("evaluator", roles),
	} {
		text := srv.Read(srv.group.readers[s.reader], "en", s.method, s.path, s.body)
		texts[s.reader+" "+s.path] = strings.ReplaceAll(numberPeople(srv.group.people).Replace(text), srv.Node.Gateway.Addr(), "HOST")
	}
	return texts
}
