package gateway

import (
	"context"
	"net/http"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/ops/health"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
)

// metricsHandler returns the handler of /metrics, which serves Prometheus metrics to requests with the metrics token.
// Requests from the local machine need the token too, because behind a proxy all requests come from there.
func (g *Gateway) metricsHandler() reply.Handler {
	prometheusHandler := g.requests.Metrics(func() health.State { return g.Health(context.Background()) })
	return func(w http.ResponseWriter, r *http.Request) error {
		token, _ := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
		switch {
		case g.options.Health == nil || g.options.MetricsToken == "":
			return decider.Refuse("gateway/not-found")
		case !access.SameSecret(token, g.options.MetricsToken):
			return decider.Refuse("account/token-unknown")
		}

		prometheusHandler.ServeHTTP(w, r)
		return nil
	}
}

func (g *Gateway) healthForAdmin(r *http.Request) (zero health.State, err error) {
	caller := access.CallerFrom(r.Context())
	switch {
	case g.options.Health == nil:
		return zero, decider.Refuse("gateway/not-found")
	case !caller.Authenticated():
		return zero, decider.Refuse("account/signed-out")
	case !caller.AdministersWorkspace(""): // only server-wide administrators pass for an empty workspace
		return zero, decider.Refuse("gateway/not-permitted", "method", "Status")
	}

	if g.options.Probe != nil && r.URL.Query().Has("probe") {
		g.options.Probe(r.Context())
	}
	return g.Health(r.Context()), nil
}

// Health returns the server's health. It takes the report from Options.Health, and adds the WebSocket usage, how far
// the read models (views) lag behind the event log, which stores fail, and which services answer.
func (g *Gateway) Health(ctx context.Context) health.State {
	report := g.options.Health()
	report.Pages = g.hub.Usage()

	roll := g.callRoll(ctx, bus.Ledger, bus.Views, bus.People, bus.Ballots, bus.Clerk, bus.Feeds)
	report.Services = &health.Services{Silent: roll.silent}
	if err := roll.stopsMeetings(); err != nil {
		report.Refused = g.replies.RefusalFor(ctx, err)
	}

	for _, workspace := range roll.progress.GetStandings() {
		report.ClockBehind = max(report.ClockBehind, time.Duration(workspace.ClockBehindSeconds)*time.Second)
		if workspace.CurrentUntil != nil {
			viewLag := report.At.Sub(workspace.CurrentUntil.AsTime())
			report.ViewsBehind = max(report.ViewsBehind, viewLag, time.Second) // never 0, which would mean up to date
		}
	}

	findings := roll.failingStores()
	if report.Findings != nil {
		findings = append(findings, report.Findings.Matters...)
	}
	report.Findings = &health.Findings{Matters: findings}

	report.Mail = addMailOfPeopleService(report.Mail, roll.mail)
	return report
}

// addMailOfPeopleService completes the status of e-mail. The people service may run on another machine, and then this
// process knows only of its own alerts.
func addMailOfPeopleService(own health.Mail, other *peoplev1.MailAvailableResponse) health.Mail {
	if !other.GetAvailable() {
		return own
	}

	latest := func(own time.Time, other *timestamppb.Timestamp) time.Time {
		if other != nil && other.AsTime().After(own) {
			return other.AsTime()
		}
		return own
	}
	return health.Mail{
		Set: true, Sent: latest(own.Sent, other.SentAt), Failed: latest(own.Failed, other.FailedAt),
		Answer: max(own.Answer, other.RejectionCodes), UnknownRecipients: int(other.UnknownRecipients),
		RefusedRecipients: int(other.RefusedRecipients), RecipientAnswers: other.RecipientCodes,
	}
}

// serveLiveness serves /livez. With ?majority it fails on a machine that is cut off from its cluster or from the views,
// so that the proxy turns to another gateway. /readyz would not do for that, because it fails on all gateways during
// an election.
func (g *Gateway) serveLiveness(w http.ResponseWriter, r *http.Request) {
	if g.options.ReachesMajority != nil && r.URL.Query().Has("majority") && !g.options.ReachesMajority() {
		reply.WriteJSON(w, http.StatusServiceUnavailable, map[string]string{"status": "cut off"})
		return
	}
	reportAlive(w, r)
}

func reportAlive(w http.ResponseWriter, _ *http.Request) {
	reply.WriteJSON(w, http.StatusOK, map[string]string{"status": "ok"})
}

// serveReadiness serves /readyz. It responds with "ready" if a meeting can be held and the views keep up, and adds
// a warning if the operator should fix something. Its errors contain no personal data.
func (g *Gateway) serveReadiness(w http.ResponseWriter, r *http.Request) error {
	roll := g.callRoll(r.Context(), bus.Ledger, bus.Views, bus.People, bus.Ballots)
	if err := roll.stopsMeetings(); err != nil {
		return withoutStore(err)
	}

	response := map[string]string{"status": "ready"}
	warn := func(err error) {
		sentence := g.replies.SentenceFor(g.replies.RefusalFor(r.Context(), err), reply.Language(r.Header))
		if !strings.Contains(response["warning"], sentence) {
			response["warning"] = strings.TrimSpace(response["warning"] + " " + sentence)
		}
	}

	if len(roll.silent) > 0 {
		warn(decider.Refuse("upkeep/services-silent", "services", strings.Join(roll.silent, ", ")))
	}
	for _, failure := range roll.failedWrites {
		warn(withoutStore(failure))
	}
	if g.options.Warn != nil {
		if err := g.options.Warn(); err != nil {
			warn(err)
		}
	}

	for _, workspace := range roll.progress.Standings {
		if code := workspace.ErrorCode(); isFaultOfOneWorkspace(code) { // a proxy must keep serving the others
			warn(decider.Refuse("gateway/view-stopped"))
		} else if code != "" || workspace.CurrentUntil != nil {
			return decider.Refuse("gateway/views-behind")
		}
		if workspace.ClockBehindSeconds > 0 { // everything works, but the operator should set the clock
			warn(decider.Refuse("gateway/clock-behind"))
		}
	}

	reply.WriteJSON(w, http.StatusOK, response)
	return nil
}

func (g *Gateway) notFound(w http.ResponseWriter, r *http.Request) {
	asPost := *r
	asPost.Method = http.MethodPost
	if _, pattern := g.routes.Handler(&asPost); strings.HasPrefix(pattern, "POST ") {
		w.Header().Set("Allow", http.MethodPost)
		g.replies.Refuse(w, r, decider.Refuse("gateway/method-not-allowed"))
		return
	}

	g.replies.Refuse(w, r, decider.Refuse("gateway/not-found"))
}
