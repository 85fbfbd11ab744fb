package sandbox

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"testing"

	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/testkit/testpdf"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// TestMain lets the test binary play the child process.
func TestMain(m *testing.M) {
	if os.Args[len(os.Args)-1] != Subcommand {
		os.Exit(m.Run())
	}

	if err := RunChild(os.Stdin, os.Stdout); err != nil {
		message, status := terminal.DescribeError(err)
		fmt.Fprintln(os.Stderr, message)
		os.Exit(status)
	}
}

func TestReadDocument_UsesSeparateProcess(t *testing.T) {
	data, err := os.ReadFile("../../../pkg/formats/minutesdraft/testdata/consiglio-del-centro.txt")
	if err != nil {
		t.Fatal(err)
	}

	for _, request := range []*apiv1.ReadDocumentRequest{{Name: "verbale.txt", File: data}, {Text: string(data)}} {
		document, err := Read(t.Context(), request)
		if err != nil || document.Day.GetValue() != "2017-02-21" || len(document.Items) != 3 {
			t.Errorf("Read = %v, %v; want the day 2017-02-21 and 3 items", document, err)
		}
	}

	for code, file := range map[string][]byte{
		"draft/picture": []byte("\xff\xd8\xff\xe0"), "draft/no-text": {}, "draft/too-large": make([]byte, 9<<20),
	} {
		if _, err := Read(t.Context(), &apiv1.ReadDocumentRequest{File: file}); decider.CodeOf(err) != code {
			t.Errorf("Read: error %v, want %s", err, code)
		}
	}

	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Read(canceled, &apiv1.ReadDocumentRequest{Text: "Verbale"}); err == nil {
		t.Error("Read with a canceled context succeeded, want an error")
	}
}

func TestReadDocument_RunsPDFiumWithinTheLimits(t *testing.T) {
	const want = "Verbale del comitato"

	document, err := Read(t.Context(), &apiv1.ReadDocumentRequest{File: []byte(testpdf.New(want, ""))})
	if got := document.GetText(); err != nil || got != want {
		t.Errorf("text = %q, %v; want %q", got, err, want)
	}
}

func TestExplainFailure_NamesTheLimit(t *testing.T) {
	for want, err := range map[string]error{
		"draft/too-slow":    explainFailure(&exec.ExitError{}, context.DeadlineExceeded, ""),
		"draft/too-complex": explainFailure(&exec.ExitError{}, nil, "fatal error: runtime: out of memory"),
		"draft/broken":      explainFailure(&exec.ExitError{}, nil, "panic: index out of range"),
	} {
		if got := decider.CodeOf(err); got != want {
			t.Errorf("code = %q, want %q", got, want)
		}
	}
}
