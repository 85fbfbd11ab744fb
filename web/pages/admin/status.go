package admin

import (
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/ops/health"
	"tavolo/pkg/text/catalogue"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/site"
)

// This file serves the operator's status page, which lists the results of the server's health checks. Problems come
// first, with instructions for fixing them.

func statusPage(loc doc.Locale, state health.State) doc.Document {
	document := doc.Document{
		Kind: "Tavolo", Title: loc.Plain("page/status"), Blocks: []doc.Block{loc.Note("page/status-what")},
	}
	var problemSections []doc.Block
	var checksWithAdvice, healthyChecks []doc.Fact

	uses := map[string]int{}
	uniqueID := func(id string) string {
		if uses[id]++; uses[id] > 1 {
			return id + "-" + strconv.Itoa(uses[id])
		}
		return id
	}

	for _, check := range state.RunChecks() {
		checkName := check.Of
		title, text := loc.Say(checkTitleKeys[checkName]), statusText(loc, check)
		switch {
		case check.Todo:
			notice := doc.Block{Para: &doc.Para{Line: emphasizeCommands(text), Class: "notice"}}
			problemSections = append(problemSections, doc.NewSection(uniqueID("status-"+checkName), doc.Plain(title), notice))
		case check.IsOnlyReminder():
			checksWithAdvice = addFinding(checksWithAdvice, title, text)
		default:
			healthyChecks = addFinding(healthyChecks, title, text)
		}
	}

	healthyTitleKey := "page/status-fine"
	if len(problemSections) > 0 {
		healthyTitleKey = "page/status-rest"
		document.Add(doc.NewSection("todo", loc.Plain("page/status-todo", "n", len(problemSections)), problemSections...))
	}
	if len(checksWithAdvice) > 0 {
		document.Add(loc.Section("advice", "page/status-advice", doc.Facts(checksWithAdvice...)))
	}
	document.Add(loc.Section("rest", healthyTitleKey, doc.Facts(healthyChecks...)))

	return document
}

func addFinding(facts []doc.Fact, title, text string) []doc.Fact {
	i := slices.IndexFunc(facts, func(fact doc.Fact) bool { return fact.Name == title })
	if i < 0 {
		i, facts = len(facts), append(facts, doc.Fact{Name: title})
	}
	facts[i].Values = append(facts[i].Values, emphasizeCommands(text))
	return facts
}

func statusSentences(loc doc.Locale, state health.State) map[string][]string {
	sentences := map[string][]string{"todo": {}, "advice": {}, "fine": {}}
	for _, result := range state.RunChecks() {
		severity := "fine"
		if result.Todo {
			severity = "todo"
		} else if result.IsOnlyReminder() {
			severity = "advice"
		}
		sentences[severity] = append(sentences[severity], doc.PlainText(emphasizeCommands(statusText(loc, result))))
	}
	return sentences
}

func emphasizeCommands(text string) (line doc.Line) {
	for i, part := range strings.Split(text, "`") {
		isBetweenBackquotes := i%2 == 1
		line = append(line, doc.Piece{Text: part, Strong: isBetweenBackquotes})
	}
	return line
}

func statusText(loc doc.Locale, check health.Matter) string {
	message := check.Says
	args := maps.Clone(message.Args)
	if day := args["day"]; day != "" {
		args["day"] = loc.FormatDay(day)
	}
	return catalogue.Pages.Sentence(message.Code, string(loc), args)
}

// checkTitleKeys maps the name of each health check to the translation key of its heading on the status page.
var checkTitleKeys = map[string]string{
	"disk": "page/status-disk", "clock": "page/status-clock", "views": "page/status-views",
	"backup": "page/status-backup", "drill": "page/status-drill", "mail": "page/status-mail",
	"push": "page/status-push", "certificate": "page/status-certificate", "witness": "page/status-witness",
	"copies": "page/status-copies", "pages": "page/status-pages",
	"address": "page/status-address", "settings": "page/status-settings", "services": "page/status-services",
}

// showStatus is only for administrators of all workspaces.
func showStatus(r *site.Request) error {
	state, err := r.ServerState(r.Request)
	if err != nil {
		return err
	}
	return r.Show(http.StatusOK, statusPage(r.Locale(), state))
}

func serveStatusJSON(r *site.Request) error {
	state, err := r.ServerState(r.Request)
	if err != nil {
		return err
	}
	reply.WriteJSON(r.Writer, http.StatusOK, statusSentences(r.Locale(), state))
	return nil
}
