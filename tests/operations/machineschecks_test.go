package operations

import (
	"testing"
	"time"
)

// Gateway 2 uses the second NATS server, and the views use the first.
func TestProxyCheck_FailsWhileCutOffFromViews(t *testing.T) {
	t.Parallel()

	const check = "/livez?majority"
	s := startSite(t)
	first, second := s.gateways[0], s.gateways[1]

	heal := cutFromFirstServer(s, s.servers[1])
	s.until("only the first gateway passes the check", busyResumeLimit, func() bool {
		return !s.passes(second, check) && s.passes(first, check) && s.passes(second, "/livez")
	})
	heal()

	s.single.kill()
	s.until("both gateways pass the check while the views are stopped", time.Minute, func() bool {
		return s.passes(first, check) && s.passes(second, check)
	})
}
