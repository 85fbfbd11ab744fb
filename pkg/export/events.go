package export

import (
	"encoding/xml"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"tavolo/pkg/catalogue"
)

// The events of items and decisions for research, as a table and as an event log for process mining tools (XES,
// IEEE 1849). A case is an agenda item, from its proposal to the follow-up of its decisions.

func (e *Evaluation) events() Table {
	t := *NewTable("events", []Column{
		column("workspace", Text),
		column("initiative", Text),
		column("item", Text),
		column("decision", Text),
		column("session", Text),
		column("event", Code, eventWords()...),
		column("act", Code, actWords()...),
		column("occurred_at", Moment),
		column("recorded_at", Moment),
		column("sequence", Integer),
	})

	for i := range t.Columns[2:5] {
		t.Columns[2+i].Longest = 0 // full ids
	}

	for _, d := range e.Events {
		for _, x := range d.List {
			var act any
			if _, code := catalogue.Coded(x.Act); code != "" {
				act = code
			}
			t.Rows = append(t.Rows, []any{d.Workspace, x.Initiative, x.Item, x.Decision, x.Session, x.Name, act, instant(x.OccurredAt), instant(x.RecordedAt), int(x.Sequence)})
		}
	}

	return t
}

var (
	eventWords = sync.OnceValue(func() []Value {
		return coded("event/", "item_proposed", "item_admitted", "item_refused", "item_withdrawn",
			"session_prepared", "session_opened", "session_closed", "session_called_off", "session_reopened",
			"decision_posed", "charter_written", "standing_rule_applied", "voting_opened", "round_begun",
			"proposal_amended", "voting_stopped", "voting_resumed", "voting_cancelled",
			"consensus_claimed", "tally_reported", "voting_closed", "act_recorded", "minutes_contested", "dispute_settled")
	})
	actWords = sync.OnceValue(func() []Value { return coded("act/", actCodes()...) })
)

func actCodes() (codes []string) {
	for _, code := range catalogue.Codes(catalogue.Italian) {
		if act, is := strings.CutPrefix(code, "act/"); is {
			codes = append(codes, act)
		}
	}
	return codes
}

type (
	xesLog struct {
		XMLName    xml.Name       `xml:"log"`
		Version    string         `xml:"xes.version,attr"`
		Features   string         `xml:"xes.features,attr"`
		Space      string         `xml:"xmlns,attr"`
		Extensions []xesExtension `xml:"extension"`
		Globals    []xesGlobal    `xml:"global"`
		Classifier xesClassifier  `xml:"classifier"`
		Name       xesText        `xml:"string"`
		Traces     []*xesTrace    `xml:"trace"`
	}
	xesExtension struct {
		Name   string `xml:"name,attr"`
		Prefix string `xml:"prefix,attr"`
		URI    string `xml:"uri,attr"`
	}
	xesGlobal struct {
		Scope  string    `xml:"scope,attr"`
		String []xesText `xml:"string"`
		Date   []xesText `xml:"date"`
	}
	xesClassifier struct {
		Name string `xml:"name,attr"`
		Keys string `xml:"keys,attr"`
	}
	xesText struct {
		Key   string `xml:"key,attr"`
		Value string `xml:"value,attr"`
	}
	xesTrace struct {
		String []xesText  `xml:"string"`
		Events []xesEvent `xml:"event"`
	}
	xesEvent struct {
		String []xesText `xml:"string"`
		Date   xesText   `xml:"date"`
		at     time.Time
	}
)

// WriteXES writes the table of events as an event log. Events have names in the given language and their stable
// code. Events of sessions belong to no item and are omitted.
func WriteXES(w io.Writer, t *Table, lang string) error {
	at := func(name string) int {
		return slices.IndexFunc(t.Columns, func(c Column) bool { return c.Name == name })
	}

	item, event, act, when := at("item"), at("event"), at("act"), at("occurred_at")
	const name = "concept:name"
	log := xesLog{Version: "1849.2016", Features: "", Space: "http://www.xes-standard.org/",
		Extensions: []xesExtension{{"Concept", "concept", "http://www.xes-standard.org/concept.xesext"}, {"Time", "time", "http://www.xes-standard.org/time.xesext"}},
		Globals:    []xesGlobal{{Scope: "trace", String: []xesText{{name, ""}}}, {Scope: "event", String: []xesText{{name, ""}}, Date: []xesText{{"time:timestamp", time.Unix(0, 0).UTC().Format(time.RFC3339)}}}},
		Classifier: xesClassifier{"Event", name}, Name: xesText{name, t.Labels.In(lang)}}
	cases := map[string]*xesTrace{}

	for _, row := range t.Rows {
		id, _ := row[item].(string)
		if id == "" {
			continue
		}

		id = row[0].(string) + "/" + id
		trace := cases[id]
		if trace == nil {
			trace = &xesTrace{String: []xesText{{name, id}}}
			cases[id] = trace
			log.Traces = append(log.Traces, trace)
		}

		x := xesEvent{at: row[when].(time.Time)}
		says := t.Columns[event].label(row[event].(string), lang)
		if code, is := row[act].(string); is {
			says += ": " + t.Columns[act].label(code, lang)
		}

		x.String, x.Date = []xesText{{name, says}, {"code", row[event].(string)}}, xesText{"time:timestamp", x.at.UTC().Format(time.RFC3339)}
		for _, column := range []string{"session", "decision"} {
			if value, _ := row[at(column)].(string); value != "" {
				x.String = append(x.String, xesText{column, value})
			}
		}

		trace.Events = append(trace.Events, x)
	}

	for _, trace := range log.Traces { // chronological order, independent of when the events were recorded
		slices.SortStableFunc(trace.Events, func(a, b xesEvent) int { return a.at.Compare(b.at) })
	}

	if _, err := io.WriteString(w, xml.Header); err != nil {
		return err
	}

	e := xml.NewEncoder(w)
	e.Indent("", " ")
	return e.Encode(log)
}
