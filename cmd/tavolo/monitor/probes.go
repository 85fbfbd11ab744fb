package monitor

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/ops/health"
)

const (
	// probeTimeout limits each request to another server.
	probeTimeout = 10 * time.Second
	// probeValidity is how long the results of a Probe without problems stand. Each probe signs in to the mail server.
	probeValidity = time.Hour
	// certificateWarningPeriod is how long before its expiry the proxy's certificate is a problem. Caddy renews it much
	// earlier.
	certificateWarningPeriod = 14 * 24 * time.Hour
)

// Probe runs the slow checks, which ask the proxy and the mail server, read the newest backup and walk the data
// folders. State reports their results until the next Probe.
func (m *Monitor) Probe(ctx context.Context) {
	probeCtx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()

	settings := ReadSettings(m.Dir)
	var address, mail, owners []health.Matter
	var probes sync.WaitGroup
	probes.Go(func() { address = probeAddress(probeCtx, settings) })
	probes.Go(func() { mail = m.probeMail(probeCtx) })
	probes.Go(func() { m.probeBackup(probeCtx) })
	for _, dir := range m.dataDirs() {
		owners = append(owners, CheckOwner(dir)...)
	}
	probes.Wait()

	if ctx.Err() == nil {
		findings := slices.Concat(address, mail, owners)
		m.probed.Store(&findings)
		m.probedAt.Store(time.Now().Unix())
	}
}

// ProbeIfDue runs Probe unless a recent one found no problem.
func (m *Monitor) ProbeIfDue(ctx context.Context) {
	last := m.probed.Load()
	isRecent := last != nil && time.Since(time.Unix(m.probedAt.Load(), 0)).Abs() < probeValidity
	if !isRecent || slices.ContainsFunc(*last, func(finding health.Matter) bool { return finding.Todo }) {
		m.Probe(ctx)
	}
}

// CheckOwner reports a file in a data folder that would keep Tavolo from starting, because another user owns it.
func CheckOwner(dir string) []health.Matter {
	file, found := datadir.ForeignFile(dir)
	if !found {
		return nil
	}
	return problem("disk", decider.Refuse("upkeep/foreign-file",
		"file", file, "user", datadir.UserName(datadir.Owner(dir)), "folder", datadir.ShellQuote(dir)))
}

func probeAddress(ctx context.Context, settings Settings) (findings []health.Matter) {
	address := strings.TrimRight(settings.PublicURL, "/")
	if address == "" {
		return nil
	}

	response, err := getWithoutRedirects(ctx, address+"/livez")
	switch {
	case err != nil:
		return problem("address", decider.Refuse("upkeep/address-silent",
			"address", address, "reason", terminal.ConnectErrorReason(err), "listen", settings.Listen))
	case response.StatusCode != http.StatusOK:
		return problem("address", decider.Refuse("upkeep/address-wrong",
			"address", address, "response", response.Status, "listen", settings.Listen))
	case response.TLS == nil:
		return advice("address", "upkeep/address-unencrypted", "address", address)
	}

	expiry := response.TLS.PeerCertificates[0].NotAfter
	day := italy.Day(expiry)
	if time.Until(expiry) < certificateWarningPeriod {
		findings = problem("certificate", decider.Refuse("upkeep/address-certificate-ends", "address", address, "day", day))
	} else {
		findings = passed("address", "upkeep/address", "address", address, "day", day)
	}

	if !settings.TLS && !settings.TrustsProxy {
		findings = append(findings, advice("address", "upkeep/proxy-untrusted")...)
	}
	return findings
}

// getWithoutRedirects returns the response with its body closed. Following a redirect would hide a wrong URL.
func getWithoutRedirects(ctx context.Context, address string) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, err
	}
	request.Close = true

	client := http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	response, err := client.Do(request)
	if err != nil {
		return nil, err
	}

	return response, response.Body.Close()
}

// probeMail sends nothing.
func (m *Monitor) probeMail(ctx context.Context) []health.Matter {
	if m.Mail == nil || m.Mail.Hold.Err() != nil {
		return nil
	}

	if err := m.Mail.Probe(ctx); err != nil {
		return problem("mail", decider.Refuse("upkeep/mail-silent",
			"server", m.Mail.Server, "reason", terminal.ConnectErrorReason(err)))
	}
	return passed("mail", "upkeep/mail-reachable", "server", m.Mail.Server)
}
