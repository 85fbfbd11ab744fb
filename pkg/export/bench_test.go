package export_test

import (
	"archive/zip"
	"bytes"
	"compress/flate"
	"fmt"
	"io"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// year returns the evaluation of 61 departments with 20,000 decisions and 180,000 events.
func year() *export.Evaluation {
	e := &export.Evaluation{Table3: &apiv1.GetTable3Response{}, Roles: &apiv1.ListRolesResponse{AsOf: timestamppb.New(at)},
		Findings:   &apiv1.ListFindingsResponse{},
		Workspaces: &apiv1.ListWorkspacesResponse{}, Departments: &apiv1.ListRoleLedgerResponse{}}
	const departments, decisions, events = 61, 20_000, 9

	judged := func(who string) *apiv1.Judgement {
		return &apiv1.Judgement{
			Who: who, Role: "decisive", RoleAtDecision: "decisive", Reason: "binding_vote", Rule: 9, Power: "5/16",
			Prevent: "1/3", Initiate: "5/7",
		}
	}

	e.Events = make([]export.Events, departments)
	for n := range decisions {
		in, when := n%departments, timestamppb.New(at.Add(time.Duration(n)*time.Minute))
		department, item := fmt.Sprintf("dsm-%03d", in), fmt.Sprintf("orari:i%d", n/2)
		e.Roles.Decisions = append(e.Roles.Decisions, &apiv1.DecisionRoles{Workspace: department, Initiative: "orari",
			Session: fmt.Sprint("s", n/4), Id: fmt.Sprint("d", n),
			Outcome: eventv1.Outcome_OUTCOME_ADOPTED, ClosedAt: when,
			Roles: []*apiv1.Judgement{judged(evidence.Strict), judged(evidence.Broad)}})
		e.Events[in].Workspace = department

		for range events {
			e.Events[in].List = append(e.Events[in].List, &apiv1.EventView{Initiative: "orari", Item: item,
				Decision: fmt.Sprintf("orari:s%d:d%d", n/4, n), Name: "voting_opened",
				OccurredAt: when, RecordedAt: when, Sequence: uint64(n)})
		}
	}

	return e
}

// BenchmarkWrite writes the files of a year. The floor compresses the finished members of the same file.
func BenchmarkWrite(b *testing.B) {
	e := year()
	for _, file := range []struct {
		name  string
		write func(w io.Writer) error
	}{
		{"workbook", func(w io.Writer) error { return export.WriteXLSX(w, e.Document(), "it", true) }},
		{"package", func(w io.Writer) error { return export.WritePackage(w, e.Document(), "it") }},
	} {
		var written bytes.Buffer
		if err := file.write(&written); err != nil {
			b.Fatal(err)
		}

		b.Run(file.name, func(b *testing.B) {
			b.ReportMetric(float64(written.Len())/1e6, "MB")
			for b.Loop() {
				if err := file.write(io.Discard); err != nil {
					b.Fatal(err)
				}
			}
		})

		b.Run(file.name+"/floor", func(b *testing.B) { compressMembers(b, written.Bytes()) })
	}
}

func compressMembers(b *testing.B, file []byte) {
	r, err := zip.NewReader(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		b.Fatal(err)
	}

	var members [][]byte
	for _, f := range r.File {
		in, err := f.Open()
		if err != nil {
			b.Fatal(err)
		}
		content, err := io.ReadAll(in)
		if err != nil {
			b.Fatal(err)
		}
		members = append(members, content)
	}

	out, err := flate.NewWriter(io.Discard, flate.BestSpeed)
	if err != nil {
		b.Fatal(err)
	}

	for b.Loop() {
		for _, content := range members {
			out.Reset(io.Discard)
			if _, err := out.Write(content); err != nil {
				b.Fatal(err)
			}
		}
	}
}
