package operations

import (
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"tavolo/pkg/datadir"
	"tavolo/services/tavolo/terminal"
	. "tavolo/tests/systemtest"
)

// Machine 2 leads, while the proxy prefers gateway 1. The steps share one cluster, because its start is slow.
func TestChecksSeeWholeCluster(t *testing.T) {
	t.Parallel()
	s := startSite(t, Program(t).Path)
	s.makeStandby(s.machines[0])

	s.expectFailedBackupOnBothGateways()
	s.expectProxyCheckFollowsLeader()
}

func (s *site) expectFailedBackupOnBothGateways() {
	t, first, second := s.t, s.machines[0], s.machines[1]
	noFolder := WriteFile(t, filepath.Join(t.TempDir(), "file"), nil)
	nightlyJob := []string{"backup", "--to", noFolder + "/record", "--keys-to", noFolder + "/keys"}
	first.expect(terminal.ExitStandby, "backup/standby", nightlyJob...)
	if status, printed := second.run(nightlyJob...); status == 0 {
		t.Fatalf("the backup into a file succeeded: %s", printed)
	}

	token := strings.TrimSpace(string(ReadFile(t, filepath.Join(first.front.data, datadir.MetricsTokenFile))))
	for _, m := range []*machine{first, second} {
		ExpectTexts(t, "/status on "+m.address, s.status(m), "did not succeed")

		monitoring := s.operator(m)
		monitoring.Transport = withToken{token, monitoring.Transport.(withToken).next}
		if metrics, status := Get(monitoring, s.url()+"/metrics"); status != http.StatusOK ||
			strings.Contains(metrics, "\ntavolo_todo 0\n") {
			t.Errorf("/metrics on %s = %d, %.200s; want a problem", m.address, status, metrics)
		}
	}
}

func (s *site) expectProxyCheckFollowsLeader() {
	passes := func(m *machine, probe string) bool {
		_, status := Get(s.operator(m), s.url()+probe)
		return status == http.StatusOK
	}
	const check = "/livez?majority"

	heal := cutFromLeader(s, s.standby())
	s.until("only the leader's gateway passes the check", busyResumeLimit, func() bool {
		return !passes(s.standby(), check) && passes(s.leader(), check) && passes(s.standby(), "/livez")
	})
	heal()

	for _, m := range []*machine{s.standby(), s.leader()} {
		m.services[singleService].kill()
	}
	s.until("both gateways pass the check while no machine leads", time.Minute, func() bool {
		return passes(s.machines[0], check) && passes(s.machines[1], check)
	})
}
