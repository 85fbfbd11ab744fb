package main

import (
	"context"
	"os"
	"testing"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// The gateway has a document read in a process of its own, and returns what that process found, or the reason why it
// found nothing.
func TestReadDocument_UsesSeparateProcess(t *testing.T) {
	t.Parallel()

	data, err := os.ReadFile("../../pkg/draft/testdata/consiglio-del-centro.txt")
	if err != nil {
		t.Fatal(err)
	}

	for _, q := range []*apiv1.ReadDocumentRequest{{Name: "verbale.txt", File: data}, {Text: string(data)}} {
		d, err := readDocument(t.Context(), q)
		if err != nil || d.Day.GetValue() != "2017-02-21" || len(d.Items) != 3 {
			t.Errorf("%v, %v", d, err)
		}
	}

	for code, file := range map[string][]byte{"draft/picture": []byte("\xff\xd8\xff\xe0"), "draft/no-text": {}, "draft/too-large": make([]byte, 9<<20)} {
		if _, err := readDocument(t.Context(), &apiv1.ReadDocumentRequest{File: file}); decider.CodeOf(err) != code {
			t.Errorf("%v, want %s", err, code)
		}
	}

	gone, cancel := context.WithCancel(t.Context())
	cancel()

	if _, err := readDocument(gone, &apiv1.ReadDocumentRequest{Text: "Verbale"}); err == nil {
		t.Error("it is read for somebody who has gone")
	}
}
