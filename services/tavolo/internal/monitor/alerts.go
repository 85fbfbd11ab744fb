package monitor

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/upkeep"
	"tavolo/services/tavolo/internal/terminal"
)

// alertRepeatInterval is after how long an unsolved problem is reported again.
const alertRepeatInterval = 7 * 24 * time.Hour

// alertLog has when each problem was last reported, by the name of the check that found it.
type alertLog map[string]time.Time

// due returns the problems to report now, and the log after they are reported. A solved problem leaves the log, so
// that it is reported at once when it returns.
func (l alertLog) due(state upkeep.State) (problems []upkeep.Matter, updated alertLog) {
	updated = alertLog{}
	for _, problem := range state.Todo() {
		check := problem.Of
		if check == "mail" { // this e-mail would not arrive either
			continue
		}

		updated[check] = l[check]
		if state.At.Sub(l[check]) >= alertRepeatInterval {
			problems = append(problems, problem)
			updated[check] = state.At
		}
	}

	return problems, updated
}

// String returns a line per problem.
func (l alertLog) String() string {
	var text strings.Builder
	for _, check := range slices.Sorted(maps.Keys(l)) {
		text.WriteString(check + " " + l[check].UTC().Format(time.RFC3339) + "\n")
	}
	return text.String()
}

// parseAlertLog reads what String wrote. It skips a damaged line, whose problem is then reported again.
func parseAlertLog(text string) alertLog {
	log := alertLog{}
	for line := range strings.Lines(text) {
		check, timestamp, _ := strings.Cut(strings.TrimSpace(line), " ")
		if reportedAt, err := time.Parse(time.RFC3339, timestamp); err == nil {
			log[check] = reportedAt
		}
	}

	return log
}

// SendAlerts sends one e-mail about the new problems that the status page lists, such as a failed backup or a disk
// that fills. If the mail server does not accept the e-mail, the next call sends it.
func (m *Monitor) SendAlerts(recipient, publicURL string) {
	stored := sentAlerts.read(m.Dir)
	problems, updated := parseAlertLog(stored).due(m.State())

	if len(problems) > 0 {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()

		subject := terminal.Sentence("upkeep/alert-title")
		if err := m.Mail.Notify(ctx, recipient, subject, alertText(problems, publicURL)); err != nil {
			m.Logger.Warn("serve: failed to send alert e-mail; retrying later", "problems", len(problems), "error", err)
			return
		}
	}

	if text := updated.String(); strings.TrimSpace(text) != stored {
		if err := sentAlerts.write(m.Dir, text); err != nil {
			m.Logger.Warn("serve: failed to note sent alerts; they may be sent again", "error", err)
		}
	}
}

func alertText(problems []upkeep.Matter, publicURL string) string {
	var lines []string
	for _, problem := range problems {
		lines = append(lines, "* "+terminal.Explain(problem.Says))
	}
	return strings.Join(lines, "\n\n") + "\n\n" + strings.TrimRight(publicURL, "/") + "/status\n"
}
