package export

import (
	_ "embed"
	"encoding/xml"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"tavolo/pkg/text/catalogue"
)

// This file exports the events of agenda items and decisions for researchers, as a table and in XES (IEEE 1849).

func (e *Evaluation) eventsTable() Table {
	table := *NewTable("events", slices.Concat(
		columns(Text, "workspace", "initiative", "item", "decision", "session"),
		codeColumns(eventValues(), "event"), codeColumns(followUpLabels(), "act"),
		columns(Moment, "occurred_at", "recorded_at"), columns(Integer, "sequence"),
	))
	for _, name := range []string{"item", "decision", "session"} {
		table.column(name).Longest = 0 // remove the length limit, because these ids also contain their parents' ids
	}

	for _, department := range e.Events {
		for _, event := range department.List {
			var followUpCell any
			if _, code := catalogue.EnumCode(event.Act); code != "" {
				followUpCell = code
			}
			table.Rows = append(table.Rows, []any{
				department.Workspace, event.Initiative, event.Item, event.Decision, event.Session, event.Name, followUpCell,
				timeOrZero(event.OccurredAt), timeOrZero(event.RecordedAt), int(event.Sequence),
			})
		}
	}

	return table
}

var (
	// eventValues returns the exported event types with their labels.
	eventValues = sync.OnceValue(func() []Value {
		return labelledValues("event/", "item_proposed", "item_admitted", "item_refused", "item_withdrawn",
			"session_prepared", "session_opened", "session_closed", "session_called_off", "session_reopened",
			"decision_posed", "charter_written", "standing_rule_applied", "voting_opened", "round_begun",
			"proposal_amended", "voting_stopped", "voting_resumed", "voting_cancelled",
			"consensus_claimed", "tally_reported", "voting_closed", "act_recorded", "minutes_contested", "dispute_settled")
	})
	// followUpLabels returns the code and labels of each step that can follow a decision, such as an objection. The
	// message catalogue calls such a step an "act".
	followUpLabels = sync.OnceValue(func() []Value { return labelledValues("act/", codesWithPrefix("act/")...) })
)

func codesWithPrefix(prefix string) (codes []string) {
	for _, key := range catalogue.Codes(catalogue.Italian) {
		if code, ok := strings.CutPrefix(key, prefix); ok {
			codes = append(codes, code)
		}
	}
	return codes
}

// xesHeader opens the <log> element of an XES file, and declares the extensions and the global attributes.
//
//go:embed xes-head.xml
var xesHeader string

type (
	xesAttribute struct {
		Key   string `xml:"key,attr"`
		Value string `xml:"value,attr"`
	}
	xesTrace struct {
		String  []xesAttribute `xml:"string"`
		XMLName xml.Name       `xml:"trace"`
		Events  []xesEvent     `xml:"event"`
	}
	xesEvent struct {
		String     []xesAttribute `xml:"string"`
		Date       xesAttribute   `xml:"date"`
		occurredAt time.Time
	}
)

// Keys of the standard extensions of XES.
const xesName, xesTimestamp = "concept:name", "time:timestamp"

// WriteXES writes the table "events" in XES, the XML format of process mining tools. Each agenda item becomes one trace
// (a sequence of events). Events that belong to no agenda item, such as the opening of a session, are omitted.
func WriteXES(w io.Writer, t *Table, lang string) error {
	agendaItemTraces := buildTraces(t, lang)
	if _, err := io.WriteString(w, xesHeader); err != nil {
		return err
	}

	encoder := xml.NewEncoder(w)
	encoder.Indent(" ", " ")
	title := xesAttribute{xesName, t.Labels.In(lang)}
	stringElement := xml.StartElement{Name: xml.Name{Local: "string"}}
	if err := encoder.EncodeElement(title, stringElement); err != nil {
		return err
	}
	if err := encoder.Encode(agendaItemTraces); err != nil {
		return err
	}

	_, err := io.WriteString(w, "\n</log>")
	return err
}

func buildTraces(t *Table, lang string) []*xesTrace {
	itemColumn, eventColumn, actColumn := t.columnIndex("item"), t.columnIndex("event"), t.columnIndex("act")
	timeColumn := t.columnIndex("occurred_at")

	var orderedTraces []*xesTrace
	tracesByID := map[string]*xesTrace{}
	for _, row := range t.Rows {
		item, _ := row[itemColumn].(string)
		if item == "" {
			continue
		}

		workspace := row[0].(string)
		traceID := workspace + "/" + item
		trace := tracesByID[traceID]
		if trace == nil {
			trace = &xesTrace{String: []xesAttribute{{xesName, traceID}}}
			tracesByID[traceID] = trace
			orderedTraces = append(orderedTraces, trace)
		}

		code, occurredAt := row[eventColumn].(string), row[timeColumn].(time.Time)
		label := t.Columns[eventColumn].label(code, lang)
		if act, ok := row[actColumn].(string); ok {
			label += ": " + t.Columns[actColumn].label(act, lang)
		}

		attributes := []xesAttribute{{xesName, label}, {"code", code}}
		for _, column := range []string{"session", "decision"} {
			if value, _ := row[t.columnIndex(column)].(string); value != "" {
				attributes = append(attributes, xesAttribute{column, value})
			}
		}

		timestamp := xesAttribute{xesTimestamp, formatUTC(occurredAt)}
		trace.Events = append(trace.Events, xesEvent{String: attributes, Date: timestamp, occurredAt: occurredAt})
	}

	for _, trace := range orderedTraces { // sort by when the events occurred, not by when they were recorded
		slices.SortStableFunc(trace.Events, func(a, b xesEvent) int { return a.occurredAt.Compare(b.occurredAt) })
	}

	return orderedTraces
}
