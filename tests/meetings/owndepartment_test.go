package meetings

import (
	"net/http"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

func TestTerritoryOmitsTheEvaluatorsOwnDepartment(t *testing.T) {
	t.Parallel()

	operator, _ := publicPlans(t, "user", 3, 10)
	MustCallAs[commandv1.Receipt](operator, &apiv1.ImportMinutesRequest{Name: "b.yaml", File: []byte(`format: tavolo-minutes/1
department: {id: elsewhere}
initiative: {id: group}
session: {id: s1, opened_at: 2026-03-05T16:00:00Z, closed_at: 2026-03-05T18:00:00Z}
participants: [{id: m0, constituency: user}]
items: [{id: i0, title: Orari}]
`)})
	enter := func(person *Browser, invitation *apiv1.InviteRequest, endsEvaluation bool) {
		secret := MustCallAs[apiv1.InvitationMade](operator, invitation).Secret
		MustCallAs[apiv1.MeView](person, &apiv1.EnterRequest{Secret: secret, Name: "Eva", Id: NewID(), EndsEvaluation: endsEvaluation})
	}

	for _, membership := range []*apiv1.InviteRequest{{Workspace: DSM, Initiative: Orari}, {Workspace: DSM}} {
		eva := operator.Server.Browser()
		enter(eva, &apiv1.InviteRequest{Workspace: DSM, Also: []string{"elsewhere"}, Grant: apiv1.Grant_GRANT_READ}, false)
		eva.ExpectPage("/territory", nil, http.StatusOK, "elsewhere", "Plan 0")

		enter(eva, membership, true)
		for _, page := range []string{"/territory", "/report"} {
			eva.ExpectPage(page, nil, http.StatusOK, "elsewhere", "!Plan 0")
		}

		both := &apiv1.ListHeadlinesRequest{Period: &apiv1.EvidencePeriod{Departments: []string{"elsewhere", DSM}}}
		ExpectCode(t, "figures of both departments", eva.Call(both, &apiv1.ListHeadlinesResponse{}), "gateway/not-permitted")
		token := &apiv1.CreateTokenRequest{
			Workspace: DSM, Initiative: membership.Initiative, Name: "Mine", Right: apiv1.TokenRight_TOKEN_RIGHT_FIGURES,
			ExpiresAt: timestamppb.New(testclock.Now().Add(time.Hour)),
		}
		ExpectCode(t, "a member's token for figures", eva.Call(token, &apiv1.CreateTokenResponse{}), "gateway/not-permitted")
	}
	operator.ExpectPage("/w/"+DSM+"/rights", nil, http.StatusOK, "Who can no longer evaluate", "Eva")
}
