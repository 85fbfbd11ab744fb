package apiclient

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"tavolo/cmd/tavolo/node"
)

func TestOperatorToken_GoesToLocalServersOnly(t *testing.T) {
	dir := t.TempDir()
	token, err := node.OperatorToken(dir)
	if err != nil {
		t.Fatal(err)
	}

	for server, want := range map[Server]string{
		{DataDir: dir, URL: "http://127.0.0.1:8420"}:                     token,
		{DataDir: dir, URL: "http://localhost:8420"}:                     token,
		{DataDir: dir, URL: "http://[::1]:8420"}:                         token,
		{DataDir: dir, URL: "https://tavolo.example.it"}:                 "",
		{DataDir: dir, URL: "http://127.0.0.1.example.it"}:               "",
		{DataDir: dir, URL: "127.0.0.1:8420"}:                            "",
		{DataDir: dir, URL: "https://tavolo.example.it", Token: "given"}: "given",
		{DataDir: t.TempDir(), URL: "http://127.0.0.1:1"}:                "",
	} {
		if got, err := server.token(); err != nil || got != want {
			t.Errorf("token for %+v = %q, %v; want %q", server, got, err, want)
		}
	}
}

func TestDownload_RefusesALargerFile(t *testing.T) {
	remote := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, "12345")
	}))
	defer remote.Close()

	server := Server{URL: remote.URL, Token: "given"}
	if data, err := server.Download(t.Context(), "/file", 5); err != nil || string(data) != "12345" {
		t.Errorf("Download(5) = %q, %v; want the whole file", data, err)
	}
	if data, err := server.Download(t.Context(), "/file", 4); err == nil {
		t.Errorf("Download(4) = %q, want an error", data)
	}
}
