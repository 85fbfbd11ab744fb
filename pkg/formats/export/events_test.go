package export_test

import (
	"bytes"
	"encoding/xml"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Each item is one case. Its events are in the order in which they happened, not in which they were recorded.
func TestWriteXES_WritesOneCasePerItem(t *testing.T) {
	t.Parallel()

	event := func(name, item, decision string, days int, act eventv1.ActKind) *apiv1.EventView {
		occurredAt := timestamppb.New(testTime.AddDate(0, 0, days))
		return &apiv1.EventView{
			Name: name, Act: act, Initiative: "csm", Item: item, Decision: decision, Session: "csm:s",
			OccurredAt: occurredAt, RecordedAt: timestamppb.New(testTime), Sequence: uint64(100 - days),
		}
	}

	e := &export.Evaluation{Roles: &apiv1.ListRolesResponse{AsOf: timestamppb.New(testTime)}, Events: []export.Events{
		{Workspace: "a", List: []*apiv1.EventView{
			event("act_recorded", "csm:i1", "csm:s:d", 30, eventv1.ActKind_ACT_KIND_IMPLEMENTED),
			event("voting_closed", "csm:i1", "csm:s:d", 7, 0), event("session_opened", "", "", 6, 0),
			event("item_proposed", "csm:i1", "", 1, 0),
		}},
		{Workspace: "b", List: []*apiv1.EventView{event("item_proposed", "csm:i1", "", 2, 0)}},
	}}

	table := e.DocumentOf("events").Tables[0]
	if err := table.Check(); err != nil || len(table.Rows) != 5 {
		t.Fatalf("events table has %d rows and error %v, want 5 and none", len(table.Rows), err)
	}

	var b bytes.Buffer
	if err := export.WriteXES(&b, &table, export.English); err != nil {
		t.Fatal(err)
	}

	type text struct {
		Key   string `xml:"key,attr"`
		Value string `xml:"value,attr"`
	}

	var log struct {
		Traces []struct {
			String []text `xml:"string"`
			Events []struct {
				String []text `xml:"string"`
				Date   text   `xml:"date"`
			} `xml:"event"`
		} `xml:"trace"`
	}
	if err := xml.Unmarshal(b.Bytes(), &log); err != nil {
		t.Fatal(err)
	}

	var got []string
	for _, trace := range log.Traces {
		got = append(got, trace.String[0].Value)
		for _, e := range trace.Events {
			got = append(got, e.String[0].Value+" "+e.Date.Value[:10])
		}
	}

	day := func(days int) string { return testTime.AddDate(0, 0, days).UTC().Format("2006-01-02") }
	assertEqual(t, "cases and events", got, []string{
		"a/csm:i1", "Item proposed " + day(1), "Voting closed " + day(7), "Follow-up recorded: Carried out " + day(30),
		"b/csm:i1", "Item proposed " + day(2),
	})
}
