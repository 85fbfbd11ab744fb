package doctor

import (
	"context"
	"net/http"
	"strings"
	"time"

	"tavolo/services/people"
	"tavolo/services/tavolo/internal/localfile"
	"tavolo/services/tavolo/internal/monitor"
	"tavolo/services/tavolo/internal/terminal"
)

// certificateWarningPeriod is how long before its expiry a TLS certificate is reported as a problem. The Caddy proxy
// normally renews it much earlier.
const certificateWarningPeriod = 14 * 24 * time.Hour

// checkAddress requests the public URL through the reverse proxy, as a browser would, and checks its TLS certificate.
func checkAddress(ctx context.Context, settings monitor.Settings) (findings []Finding) {
	address := strings.TrimRight(settings.PublicURL, "/")
	if address == "" {
		return singleFinding(Advice, terminal.Text("cli/serve-local-only"))
	}

	response, err := getWithoutRedirects(ctx, address+"/livez")
	switch {
	case err != nil:
		return singleFinding(Problem, terminal.Text("cli/doctor-address-silent",
			"address", address, "reason", terminal.ConnectErrorReason(err), "listen", settings.Listen))
	case response.StatusCode != http.StatusOK:
		return singleFinding(Problem, terminal.Text("cli/doctor-address-wrong",
			"address", address, "response", response.Status, "listen", settings.Listen))
	case response.TLS == nil:
		return singleFinding(Advice, terminal.Text("cli/doctor-address-unencrypted", "address", address))
	}

	expiry := response.TLS.PeerCertificates[0].NotAfter
	day := expiry.Local().Format(time.DateOnly)
	if time.Until(expiry) < certificateWarningPeriod {
		findings = singleFinding(Problem, terminal.Text("cli/doctor-certificate-ends", "address", address, "day", day))
	} else {
		findings = singleFinding(Fine, terminal.Text("cli/doctor-address", "address", address, "day", day))
	}

	proxyTerminatesTLS := !settings.TLS
	if proxyTerminatesTLS && !settings.TrustsProxy {
		findings = append(findings, Finding{Advice, terminal.Text("cli/doctor-proxy-untrusted")})
	}
	return findings
}

// getWithoutRedirects sends a GET request and returns the response with its body closed. It does not follow redirects,
// because they would hide a wrong URL.
func getWithoutRedirects(ctx context.Context, address string) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, err
	}

	client := http.Client{
		Timeout:       probeTimeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	response, err := client.Do(request)
	if err != nil {
		return nil, err
	}

	return response, response.Body.Close()
}

// checkMail connects to the mail server and signs in. It sends nothing.
func (d Doctor) checkMail(ctx context.Context, settings monitor.Settings) []Finding {
	if settings.SMTP == "" {
		return singleFinding(Advice, terminal.Text("cli/doctor-mail-none"))
	}

	mail := people.Mail{Server: settings.SMTP, From: settings.SMTPFrom, User: d.SMTPUser, Password: d.SMTPPassword}
	if settings.SMTPLoginFile != "" {
		var err error
		if mail.User, mail.Password, err = localfile.ReadLogin(settings.SMTPLoginFile); err != nil {
			return singleFinding(Problem, explain(err))
		}
	}

	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	if err := mail.Probe(ctx); err != nil {
		return singleFinding(Problem, terminal.Text("cli/doctor-mail-silent",
			"server", settings.SMTP, "reason", terminal.ConnectErrorReason(err)))
	}

	return singleFinding(Fine, terminal.Text("cli/doctor-mail", "server", settings.SMTP))
}
