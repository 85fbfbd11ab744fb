package privacy

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

// The ballots of five service users and seven professionals, For or Against. Three of each side exchange theirs.
const usersOutvoted, threeExchanged = "AAAAAFFFFFFF", "FFFAAAAAFFFF"

// importNthVote imports a meeting of a group that votes in the first three quarters of each year.
func importNthVote(server *NodeServer, firstYear, n int, ballots string) {
	server.T.Helper()

	var people, electorate string
	for i, ballot := range ballots {
		people += fmt.Sprintf("{id: m%d, constituency: %s},", i, map[bool]string{true: "user", false: "professional"}[i < 5])
		electorate += fmt.Sprintf("{participant: m%d, standing: binding_vote, ballot: %s},",
			i, map[rune]string{'F': "for", 'A': "against"}[ballot])
	}

	server.ImportMinutes(fmt.Appendf(nil, `format: tavolo-minutes/1
department: {id: %s, name: DSM, region: Umbria}
initiative: {id: piano, title: Piano, scope: strategic_planning, stage: design}
session: {id: s%[2]d, kind: meeting, opened_at: %[3]sT16:00:00Z, closed_at: %[3]sT18:00:00Z}
participants: [%[4]s]
items:
  - {id: i%[2]d, title: Punto, decision: {id: d, question: Si chiude, charter: {rule: {method: majority}}, electorate: [%[5]s]}}
`, exchangeWorkspace, n, fmt.Sprintf("%d-%02d-05", firstYear+n/3, 1+n%3*3), people, electorate))
}

func startWithFirstVote(t *testing.T, firstYear int) (server *NodeServer, evaluator *Browser) {
	t.Helper()

	now := testclock.Now().UTC().Truncate(time.Second)
	server = StartServer(t, node.Options{
		Clock: func() time.Time { return now }, Limits: WithoutRateLimits(), CheckpointInterval: time.Hour,
	})
	importNthVote(server, firstYear, 0, usersOutvoted)

	invitation := &apiv1.InviteRequest{Workspace: exchangeWorkspace, Grant: apiv1.Grant_GRANT_READ}
	evaluator = server.Browser()
	evaluator.Enter(MustCallAs[apiv1.InvitationMade](server.Operator(), invitation).Secret, "Eva")
	return server, evaluator
}

// An evaluator learns that service users are outvoted, but of no single vote that they lost it.
func TestExchangedSecretsInASpanOfTwoYears(t *testing.T) {
	t.Parallel()

	const votes = 6
	firstYear := testclock.Now().Year() - 2
	prepared, evaluator := startWithFirstVote(t, firstYear)
	prepared.Stop()

	read := func(exchangedVote int) map[string]string {
		srv := startFromCopy(t, prepared.Options)
		var decisions []string
		for n := 1; n < votes; n++ {
			importNthVote(srv.NodeServer, firstYear, n, map[bool]string{true: threeExchanged, false: usersOutvoted}[n == exchangedVote])
			decisions = append(decisions, fmt.Sprintf("piano:s%d:d", n))
		}

		ExpectTexts(t, "overview", srv.Read(evaluator.Client, "en", http.MethodGet, "/w/"+exchangeWorkspace+"/audit", ""),
			"lost more than two thirds")
		sources := srv.ReadEverything(evaluator.Client, "en", map[string][]string{
			"workspace": {exchangeWorkspace}, "initiative": {"piano"}, "decision": decisions, "who": {"users:strict"},
			"file": {"tavolo-data.zip"},
		})
		for source, text := range sources {
			sources[source] = strings.ReplaceAll(text, srv.Node.Gateway.Addr(), "HOST")
		}
		return sources
	}

	original := read(-1)
	for _, n := range []int{1, votes - 1} {
		expectSameReading(t, fmt.Sprint("evaluator, vote ", n), original, read(n))
	}
}

func TestNoRequestMovesASpanOfYears(t *testing.T) {
	t.Parallel()

	firstYear := testclock.Now().Year() - 3
	server, evaluator := startWithFirstVote(t, firstYear)
	for n := 1; n < 12; n++ {
		importNthVote(server, firstYear, n, usersOutvoted)
	}
	server.Operator().SendAll(&commandv1.SetPublication{Workspace: exchangeWorkspace, Initiative: "piano", Public: true, WithPast: true})

	year := func(n int) *timestamppb.Timestamp {
		return timestamppb.New(time.Date(firstYear+n, time.January, 1, 0, 0, 0, 0, italy.Zone))
	}
	firstTwoYears := []time.Time{year(0).AsTime(), year(2).AsTime()}
	for name, c := range map[string]struct {
		period     *apiv1.EvidencePeriod
		onlyPublic bool
		want       []time.Time
	}{
		"the whole record":          {want: firstTwoYears},
		"the first two years":       {period: &apiv1.EvidencePeriod{From: year(0), To: year(2)}, want: firstTwoYears},
		"the second and third year": {period: &apiv1.EvidencePeriod{From: year(1), To: year(3)}},
		"from the second year":      {period: &apiv1.EvidencePeriod{From: year(1)}},
		"as of a day in the future": {period: &apiv1.EvidencePeriod{AsOf: year(5)}, want: firstTwoYears},
		"a citation":                {period: &apiv1.EvidencePeriod{KnownAt: timestamppb.New(server.Options.Clock())}},
		"only the public groups":    {onlyPublic: true},
	} {
		list := MustCallAs[apiv1.ListHeadlinesResponse](evaluator,
			&apiv1.ListHeadlinesRequest{Workspace: exchangeWorkspace, Period: c.period, OnlyPublic: c.onlyPublic})

		var got []time.Time
		for _, span := range list.Headlines[0].Ballots {
			if span.Measure == "won" {
				got = append(got, span.From.AsTime(), span.To.AsTime())
			}
		}
		if d := cmp.Diff(c.want, got); d != "" {
			t.Errorf("%s: ends of the spans (-want +got):\n%s", name, d)
		}
	}
}
