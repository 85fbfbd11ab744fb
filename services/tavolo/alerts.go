package main

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/upkeep"
)

// Alerts are e-mails to the operator about what /status lists as a problem of the machine: a failed or missing backup,
// a disk that fills, a certificate that expires. One e-mail covers all new problems.

const (
	alertNote = "alerts"
	// alertInterval is how often the state is checked.
	alertInterval = 10 * time.Minute
	// alertAgain is after how long an unsolved problem is reported again.
	alertAgain = 7 * 24 * time.Hour
)

// alerts has when each problem was last reported, by the check that found it.
type alerts map[string]time.Time

// due returns the problems to report now, and what will have been reported afterwards. A solved problem is forgotten,
// so that it is reported at once when it returns.
func (a alerts) due(state upkeep.State) (now []upkeep.Matter, after alerts) {
	after = alerts{}
	for _, m := range state.Todo() {
		if m.Of == "mail" { // this e-mail would not arrive either
			continue
		}
		last := a[m.Of]
		if state.At.Sub(last) >= alertAgain {
			now, last = append(now, m), state.At
		}
		after[m.Of] = last
	}

	return now, after
}

// String writes a line per problem. readAlerts reads them, and skips a damaged line: its problem is then reported
// again.
func (a alerts) String() string {
	var text strings.Builder
	for _, of := range slices.Sorted(maps.Keys(a)) {
		text.WriteString(of + " " + a[of].UTC().Format(time.RFC3339) + "\n")
	}
	return text.String()
}

func readAlerts(text string) alerts {
	a := alerts{}
	for line := range strings.Lines(text) {
		of, at, _ := strings.Cut(strings.TrimSpace(line), " ")
		if last, err := time.Parse(time.RFC3339, at); err == nil {
			a[of] = last
		}
	}

	return a
}

// sendAlerts reports new problems by e-mail. If the mail server does not accept the e-mail, the next check sends it.
func (h *node) sendAlerts(p nodeOptions, state upkeep.State) {
	was := readNote(h.dir, alertNote)
	problems, after := readAlerts(was).due(state)
	if len(problems) > 0 {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		if err := p.Mail.Notify(
			ctx, p.AlertTo, sentence("upkeep/alert-title", language(), nil), alertText(problems, p.PublicURL),
		); err != nil {
			h.logger.Warn(
				"serve: the operator could not be warned by e-mail; tried again later", "problems", len(problems), "error", err,
			)
			return
		}
	}

	if text := after.String(); strings.TrimSpace(text) != was {
		if err := writeNote(h.dir, alertNote, text); err != nil {
			h.logger.Warn("serve: a warning by e-mail could not be noted and may be sent again", "error", err)
		}
	}
}

func alertText(problems []upkeep.Matter, publicURL string) string {
	var lines []string
	for _, m := range problems {
		lines = append(lines, "* "+sentence(m.Says.Code, language(), m.Says.ArgsIn(language())))
	}
	return strings.Join(lines, "\n\n") + "\n\n" + strings.TrimRight(publicURL, "/") + "/status\n"
}
