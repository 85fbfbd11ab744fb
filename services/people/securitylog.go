package people

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"strings"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
)

// securitySubjects lists the NATS subjects of the requests that are written to the application log. These are sign-ins,
// sign-outs, and changes of secrets and permissions, whether they succeed or fail.
var securitySubjects = []string{
	peoplecall.Enter.Subject, peoplecall.SignOut.Subject, peoplecall.Invite.Subject, peoplecall.RevokeInvitation.Subject,
	peoplecall.Recover.Subject, peoplecall.RequestRecovery.Subject, peoplecall.ConfirmRecovery.Subject,
	peoplecall.SetRecoveryWords.Subject, peoplecall.MakeIcon.Subject, peoplecall.ExpelIntruder.Subject,
	peoplecall.UsePasskey.Subject, peoplecall.RemovePasskey.Subject,
	peoplecall.UseLogin.Subject, peoplecall.RemoveLogin.Subject,
	peoplecall.SetGrant.Subject, peoplecall.WithdrawRight.Subject, peoplecall.RenewRight.Subject,
	peoplecall.StoreToken.Subject, peoplecall.WithdrawToken.Subject,
	peoplecall.HandOver.Subject, peoplecall.AnswerHandover.Subject,
}

// logSecurityEvents wraps the handlers of securitySubjects so that they log each request. A log entry has the
// correlation id but does not identify the person, because membership of a mental health group is health data.
//
// People can see their own sign-ins on their account page.
func logSecurityEvents(log *slog.Logger, endpoints []bus.Endpoint) []bus.Endpoint {
	for i, endpoint := range endpoints {
		if !slices.Contains(securitySubjects, endpoint.Method.Subject) {
			continue
		}

		_, operation, _ := strings.Cut(endpoint.Method.Subject, ".")
		endpoints[i].Handler = func(ctx context.Context, request []byte) ([]byte, error) {
			response, err := endpoint.Handler(ctx, request)
			result := "done"
			if err != nil {
				result = cmp.Or(decider.CodeOf(err), "failed")
			}

			log.InfoContext(ctx, "people: handled a request to sign in, sign out, or change a secret or permission",
				"event", operation, "result", result, "correlation", bus.Correlation(ctx))
			return response, err
		}
	}

	return endpoints
}
