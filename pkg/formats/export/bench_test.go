package export_test

import (
	"bytes"
	"compress/flate"
	"fmt"
	"io"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/export"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// yearEvaluation returns the evaluation of 61 departments with 20,000 decisions and 180,000 events.
func yearEvaluation() *export.Evaluation {
	evaluation := emptyEvaluation()
	const departments, decisions, events = 61, 20_000, 9

	judgement := func(who string) *apiv1.Judgement {
		return &apiv1.Judgement{
			Who: who, Role: "decisive", RoleAtDecision: "decisive", Reason: "binding_vote", Rule: 9, Power: "5/16",
			Prevent: "1/3", Initiate: "5/7",
		}
	}

	evaluation.Events = make([]export.Events, departments)
	for n := range decisions {
		index, closedAt := n%departments, timestamppb.New(testTime.Add(time.Duration(n)*time.Minute))
		department, item := fmt.Sprintf("dsm-%03d", index), fmt.Sprintf("orari:i%d", n/2)
		evaluation.Roles.Decisions = append(evaluation.Roles.Decisions, &apiv1.DecisionRoles{
			Workspace: department, Initiative: "orari", Session: fmt.Sprint("s", n/4), Id: fmt.Sprint("d", n),
			Outcome: eventv1.Outcome_OUTCOME_ADOPTED, ClosedAt: closedAt,
			Roles: []*apiv1.Judgement{judgement(evidence.Strict), judgement(evidence.Broad)}})
		evaluation.Events[index].Workspace = department

		for range events {
			evaluation.Events[index].List = append(evaluation.Events[index].List, &apiv1.EventView{
				Initiative: "orari", Item: item, Decision: fmt.Sprintf("orari:s%d:d%d", n/4, n), Name: "voting_opened",
				OccurredAt: closedAt, RecordedAt: closedAt, Sequence: uint64(n)})
		}
	}

	return evaluation
}

// BenchmarkWrite writes the files of a year. The floor compresses the finished members of the same file.
func BenchmarkWrite(b *testing.B) {
	evaluation := yearEvaluation()
	for name, write := range map[string]func(io.Writer) error{
		"workbook": func(w io.Writer) error { return export.WriteXLSX(w, evaluation.Document(), "it", true) },
		"package":  func(w io.Writer) error { return export.WritePackage(w, evaluation.Document(), "it") },
	} {
		var written bytes.Buffer
		if err := write(&written); err != nil {
			b.Fatal(err)
		}

		b.Run(name, func(b *testing.B) {
			b.ReportMetric(float64(written.Len())/1e6, "MB")
			for b.Loop() {
				if err := write(io.Discard); err != nil {
					b.Fatal(err)
				}
			}
		})

		b.Run(name+"/floor", func(b *testing.B) { compressMembers(b, written.Bytes()) })
	}
}

func compressMembers(b *testing.B, file []byte) {
	members := unzip(b, file)
	compressor, err := flate.NewWriter(io.Discard, flate.BestSpeed)
	if err != nil {
		b.Fatal(err)
	}

	for b.Loop() {
		for _, content := range members {
			compressor.Reset(io.Discard)
			if _, err := compressor.Write(content); err != nil {
				b.Fatal(err)
			}
		}
	}
}
