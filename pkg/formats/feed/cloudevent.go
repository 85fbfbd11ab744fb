package feed

import (
	"encoding/json"
	"fmt"

	feedv1 "tavolo/proto/tavolo/feed/v1"
)

const (
	// CloudEventType is the HTTP content type of a CloudEvent in structured JSON form.
	CloudEventType = "application/cloudevents+json; charset=utf-8"
	// typePrefix and typeVersion are the start and end of a CloudEvent's type, as in it.tavolo.decision.recorded.v1.
	typePrefix, typeVersion = "it.tavolo.decision.", ".v1"
	testType                = "it.tavolo.webhook.test.v1"
)

type cloudEvent struct {
	SpecVersion string `json:"specversion"`
	ID          string `json:"id"`
	Source      string `json:"source"`
	Type        string `json:"type"`
	Subject     string `json:"subject,omitempty"`
	Time        string `json:"time,omitempty"`
	ContentType string `json:"datacontenttype"`
	Schema      string `json:"dataschema,omitempty"`
	// Sequence is the CloudEvents extension "sequence", and has the entry's number in the feed.
	Sequence string          `json:"sequence,omitempty"`
	Data     json.RawMessage `json:"data"`
}

// CloudEvent encodes a feed entry as a CloudEvent 1.0 in structured JSON form, for webhooks and NATS.
func CloudEvent(site Site, numbered *feedv1.NumberedEntry) ([]byte, error) {
	data, err := JSON(numbered)
	if err != nil {
		return nil, err
	}

	entry := numbered.Entry
	eventType := typePrefix + enumCode(entry.Kind.String(), "ENTRY_KIND_") + typeVersion
	return encodeJSON(cloudEvent{
		SpecVersion: "1.0", ID: entry.Id, Source: Tag(site.Authority, entry.Workspace),
		Type: eventType, Subject: entry.Decision, Time: formatTime(entry.RecordedAt.AsTime()),
		ContentType: "application/json", Data: data,
		Sequence: fmt.Sprintf("%020d", numbered.N), // zero-padded, so that it sorts as text
	})
}

// TestEvent returns the event that tests a webhook. It contains no decision.
func TestEvent(s Site, id string) ([]byte, error) {
	return encodeJSON(cloudEvent{
		SpecVersion: "1.0", ID: id, Source: Tag(s.Authority, "feeds"), Type: testType,
		ContentType: "application/json", Data: json.RawMessage(`{}`),
	})
}
