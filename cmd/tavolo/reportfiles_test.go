package main

import (
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/eventlog/logproof"
	"tavolo/pkg/formats/signedfigures"
	"tavolo/pkg/testkit/testclock"
	"tavolo/tests/systemtest"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// writeSignedFiles writes the sample file of version 2 as n departments of n servers in 20 regions.
func writeSignedFiles(b *testing.B, dir string, n int) (paths []string) {
	file := must(signedfigures.Open(string(must(os.ReadFile("../../pkg/formats/signedfigures/testdata/version2.txt")))))
	file.AsOf = testclock.Now()
	if err := os.MkdirAll(dir, 0o700); err != nil {
		b.Fatal(err)
	}

	for i := range n {
		department := &file.Departments[0]
		department.ID, department.Name = fmt.Sprint("dsm-", i), fmt.Sprint("Dipartimento ", i)
		for _, view := range department.Detail.Views {
			for _, quarter := range view.Quarters {
				quarter.Region = fmt.Sprintf("%02d", i%20+1)
			}
		}

		paths = append(paths, filepath.Join(dir, fmt.Sprint(i, ".txt")))
		text := must(signedfigures.Sign(file, must(logproof.ReadKey(must(logproof.NewKey())))))
		if err := os.WriteFile(paths[i], []byte(text), 0o600); err != nil {
			b.Fatal(err)
		}
	}
	return paths
}

func BenchmarkReportOf135Files(b *testing.B) {
	dir := b.TempDir()
	paths := writeSignedFiles(b, dir, 135)

	b.Run("floor: verify the signatures", func(b *testing.B) {
		for b.Loop() {
			for _, path := range paths {
				text := string(must(os.ReadFile(path)))
				must(logproof.OpenText(text, strings.SplitN(text, "\n", 3)[1]))
			}
		}
	})
	b.Run("report.docx", func(b *testing.B) {
		for b.Loop() {
			var problems bytes.Buffer
			if run(append([]string{"report", "--out", filepath.Join(dir, "report.docx")}, paths...), io.Discard, &problems) != 0 {
				b.Fatal(problems.String())
			}
		}
	})
}

// BenchmarkPagesOf61Files sends all requests of a page one after the other, where a browser sends some at once.
func BenchmarkPagesOf61Files(b *testing.B) {
	dir := b.TempDir()
	server := must(node.Start(b.Context(), node.Options{
		Dir: dir, Services: node.AllServices, Listen: "127.0.0.1:0", Version: "0.0.0-test",
		Logger: slog.New(slog.DiscardHandler), Limits: systemtest.WithoutRateLimits(),
	}))
	defer func() { _ = server.Close() }()
	writeSignedFiles(b, filepath.Join(dir, datadir.FiguresFolder), 61)
	token := strings.TrimSpace(string(must(os.ReadFile(filepath.Join(dir, datadir.OperatorTokenFile)))))

	type request struct{ method, path, body string }
	list := request{http.MethodPost, apipath.WorkspaceServiceListWorkspaces, `{"otherMachines":true}`}

	for name, requests := range map[string][]request{
		"floor: the list": {list},
		"overview":        {{http.MethodGet, "/territory", ""}},
		"table3":          {{http.MethodGet, "/table3", ""}},
		"report":          {{http.MethodGet, "/report", ""}},
	} {
		load := func(b *testing.B) {
			for _, r := range requests {
				response, body, err := systemtest.Send(b.Context(), http.DefaultClient, r.method,
					"http://"+server.Gateway.Addr()+r.path, r.body, "Authorization", "Bearer "+token, "Content-Type", "application/json")
				if err != nil || response.StatusCode != http.StatusOK {
					b.Fatalf("%s: %v, %s", r.path, err, body)
				}
			}
		}
		b.Run(name, func(b *testing.B) {
			load(b)
			for b.Loop() {
				load(b)
			}
		})
	}
}
