package rights_test

import (
	"slices"
	"testing"

	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/text/placeholder"
	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/services/people/internal/peopletest"
)

func readerNames(s *Server) (names []string) {
	for _, right := range Must(s, peoplecall.ListReaders, &apiv1.ListRightsRequest{Workspace: "dsm"}).Rights {
		names = append(names, right.Name)
	}
	return names
}

func TestReadersIncludeOnlyValidTokensThatFacilitate(t *testing.T) {
	t.Parallel()
	s, _, _ := StartWithGroup(t)
	people := readerNames(s)

	createTokens(s, "")
	WantEqual(t, "readers with a token of each kind", readerNames(s), append(slices.Clone(people), "Gestionale (software)"))

	s.AdvanceClock(2 * Week)
	WantEqual(t, "readers after the tokens' last day", readerNames(s), people)

	s.Exec("accounts.db", `UPDATE token SET expires = ?, withdrawn = 1`, s.Now().Add(Week).Unix())
	WantEqual(t, "readers after the tokens' withdrawal", readerNames(s), people)
}

func TestTokenWithADamagedNameIsStillListed(t *testing.T) {
	t.Parallel()
	s, _, _ := StartWithGroup(t)
	people := readerNames(s)
	secrets := createTokens(s, "")

	s.Exec("accounts.db", `UPDATE token SET name = x'00'`)

	WantEqual(t, "readers", readerNames(s), append(people, placeholder.Lost+" (software)"))
	tokens := Must(s, peoplecall.ListTokens, &apiv1.ListTokensRequest{Workspace: "dsm"}).Tokens
	WantEqual(t, "number of tokens", len(tokens), len(secrets))
	WantEqual(t, "name", tokens[0].Name, placeholder.Lost)
}
