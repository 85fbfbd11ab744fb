package privacy

import (
	"fmt"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/tests/systemtest"
)

const statusOK = "200 "

func (g *preparedGroup) parameters() map[string][]string {
	return map[string][]string{
		"workspace": {exchangeWorkspace}, "initiative": {exchangeGroup}, "session": {exchangeSession},
		"item": {exchangeItem}, "decision": exchangeDecisions, "questionnaire": exchangeQuestionnaires, "question": {"q1"},
		"who":         {"users:strict", "constituency:professional", g.people[firstPerson], "u1"},
		"participant": {g.people[firstPerson], g.people[len(g.people)-1]},
		"file":        {"tavolo-data.zip", "tavolo-votes.json", "events.xes"}, // the first has all tables
	}
}

func (srv *exchangeServer) readAll(reader string) map[string]string {
	srv.T.Helper()
	return srv.readAbout(reader, exchangeDecisions...)
}

func (srv *exchangeServer) readAbout(reader string, decisions ...string) map[string]string {
	srv.T.Helper()

	parameters := srv.group.parameters()
	parameters["decision"] = decisions
	sources := srv.ReadEverything(srv.group.readers[reader], "en", parameters)
	pseudonyms := numberPeople(srv.group.people)
	for source, text := range sources {
		sources[source] = strings.ReplaceAll(pseudonyms.Replace(text), srv.Node.Gateway.Addr(), "HOST")
	}

	return sources
}

// numberPeople replaces pseudonyms with numbers. Otherwise shortRandomParts would make all people alike.
func numberPeople(people []string) *strings.Replacer {
	var pairs []string
	for i, person := range people {
		pairs = append(pairs, person, fmt.Sprint("person-", i))
	}
	return strings.NewReplacer(pairs...)
}

func (srv *exchangeServer) openVote() string {
	srv.T.Helper()
	vote := MustCallAs[apiv1.DecisionView](srv.Operator(),
		&apiv1.GetDecisionRequest{Workspace: exchangeWorkspace, Decision: exchangeDecisions[0]})
	return fmt.Sprint(vote.Electors, vote.Ballots)
}
