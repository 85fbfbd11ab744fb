package monitor

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/ops/health"
)

// alertRepeatInterval is the time after which a problem that persists is e-mailed again.
const alertRepeatInterval = 7 * 24 * time.Hour

// alertLog holds when each problem was last e-mailed to the operator. The key is the code of its message.
type alertLog map[string]time.Time

// due returns the problems that should be e-mailed now. It also returns the updated log, which the caller stores after
// sending. That log omits solved problems, so a recurrence is reported at once.
func (l alertLog) due(state health.State) (problems []health.Matter, updated alertLog) {
	updated = alertLog{}
	for _, problem := range state.Todo() {
		code := problem.Says.Code
		updated[code] = l[code]
		if state.At.Sub(l[code]) >= alertRepeatInterval {
			problems = append(problems, problem)
			updated[code] = state.At
		}
	}

	return problems, updated
}

// String formats the log for storage, with one line per problem.
func (l alertLog) String() string {
	var text strings.Builder
	for _, check := range slices.Sorted(maps.Keys(l)) {
		text.WriteString(check + " " + l[check].UTC().Format(time.RFC3339) + "\n")
	}
	return text.String()
}

// parseAlertLog skips damaged lines, so their problems are reported again.
func parseAlertLog(text string) alertLog {
	log := alertLog{}
	for line := range strings.Lines(text) {
		code, timestamp, _ := strings.Cut(strings.TrimSpace(line), " ")
		if reportedAt, err := time.Parse(time.RFC3339, timestamp); err == nil {
			log[code] = reportedAt
		}
	}

	return log
}

// SendAlerts e-mails the operator about problems such as a failed backup or a nearly full disk. It skips problems that
// were reported recently. If sending fails, the next call tries again.
func (m *Monitor) SendAlerts(ctx context.Context, state health.State, recipient, publicURL string) {
	if m.Mail.Hold.Err() != nil || ctx.Err() != nil {
		return
	}

	storedAlertLog := sentAlerts.read(m.Dir)
	problems, updatedLog := parseAlertLog(storedAlertLog).due(state)

	if len(problems) > 0 {
		ctx, cancel := context.WithTimeout(ctx, time.Minute)
		defer cancel()

		subject := terminal.Sentence("upkeep/alert-title")
		if err := m.Mail.Notify(ctx, recipient, subject, alertText(problems, publicURL)); err != nil {
			m.Logger.Warn("serve: failed to send alert e-mail; retrying later", "problems", len(problems), "error", err)
			return
		}
	}

	if text := updatedLog.String(); strings.TrimSpace(text) != storedAlertLog {
		if err := sentAlerts.write(m.Dir, text); err != nil {
			m.Logger.Warn("serve: failed to store which alerts were sent; they may be sent again", "error", err)
		}
	}
}

func alertText(problems []health.Matter, publicURL string) string {
	var lines []string
	for _, problem := range problems {
		lines = append(lines, "* "+terminal.Explain(problem.Says))
	}
	return strings.Join(lines, "\n\n") + "\n\n" + strings.TrimRight(publicURL, "/") + "/status\n"
}
