package overhttp

import (
	"bufio"
	"compress/gzip"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/formats/minutesdraft"
	"tavolo/pkg/formats/minutesfile"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway"
	"tavolo/services/gateway/rpc"
	. "tavolo/tests/gatewaytest"
)

func TestBodySizeIsLimited(t *testing.T) {
	t.Parallel()

	importedBytes := 0
	server := StartWith(t, gateway.Options{
		Import: func(_ context.Context, req *apiv1.ImportMinutesRequest, _ rpc.ImportPermit) (*commandv1.Receipt, error) {
			importedBytes = len(req.File)
			return &commandv1.Receipt{}, nil
		},
	})

	const refuseItem = apipath.ItemServiceRefuseItem
	withReason := func(size int) string {
		return `{"workspace":"dsm","item":"orari:i","reason":{"clear":"` + strings.Repeat("🚌", size/len("🚌")) + `"}}`
	}
	server.Post(refuseItem, withReason(60<<10)).WantOK()
	server.Post(refuseItem, withReason(64<<10)).WantRefusal(http.StatusRequestEntityTooLarge, "gateway/too-large")

	unknownLength := io.MultiReader(strings.NewReader(withReason(1 << 20)))
	chunked, err := http.NewRequestWithContext(t.Context(), http.MethodPost, server.URL(refuseItem), unknownLength)
	if err != nil {
		t.Fatal(err)
	}
	chunked.Header = Header("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(chunked)
	if err != nil || response.StatusCode != http.StatusRequestEntityTooLarge {
		t.Fatalf("1 MiB in chunks: got %v, %v; want status 413", response, err)
	}
	_ = response.Body.Close()

	var compressed strings.Builder
	writer := gzip.NewWriter(&compressed)
	if _, err := writer.Write(make([]byte, 64<<20)); err != nil || writer.Close() != nil {
		t.Fatal(err)
	}
	server.Post(refuseItem, compressed.String(), "Content-Encoding", "gzip").
		WantRefusal(http.StatusRequestEntityTooLarge, "gateway/too-large")
	server.WantCommands(1)

	file := base64.StdEncoding.EncodeToString(make([]byte, minutesfile.MaxBytes))
	server.Post(apipath.MinutesServiceImportMinutes, `{"name":"a","file":"`+file+`"}`).WantOK()
	if importedBytes != minutesfile.MaxBytes {
		t.Errorf("imported %d bytes, want %d", importedBytes, minutesfile.MaxBytes)
	}
	for procedure, limit := range map[string]int{
		apipath.MinutesServiceImportMinutes: minutesfile.MaxBytes, apipath.MinutesServiceReadDocument: minutesdraft.MaxBytes,
		apipath.MinutesServicePreviewMinutes: minutesfile.MaxBytes,
	} {
		server.Post(procedure, compressed.String(), "Content-Encoding", "gzip").
			WantRefusal(http.StatusRequestEntityTooLarge, "gateway/file-too-large").WantBody(fmt.Sprint("most=", limit>>20))
	}

	server.Get(apipath.RoleServiceWhy + "?encoding=json&message=" + strings.Repeat("a", 32<<10)).
		WantStatus(http.StatusRequestHeaderFieldsTooLarge)
	server.Get("/livez", "X-Long", strings.Repeat("a", 1<<20)).WantStatus(http.StatusRequestHeaderFieldsTooLarge)
}

// dialTCP opens a connection to the gateway that lasts for at most a minute.
func dialTCP(t *testing.T, server *Server) net.Conn {
	t.Helper()

	conn, err := net.Dial("tcp", server.Gateway.Addr())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })

	if err := conn.SetDeadline(time.Now().Add(time.Minute)); err != nil {
		t.Fatal(err)
	}

	return conn
}

// sendRaw sends bytes unchanged and returns the status line; "" if the connection closed without a response.
func sendRaw(t *testing.T, server *Server, request string) string {
	t.Helper()

	conn := dialTCP(t, server)
	defer func() { _ = conn.Close() }()

	if _, err := io.WriteString(conn, request); err != nil {
		return ""
	}
	line, _ := bufio.NewReader(conn).ReadString('\n')

	return strings.TrimSpace(line)
}

func postHead(server *Server, path string) string {
	return "POST " + path + " HTTP/1.1\r\nHost: " + server.Gateway.Addr() + "\r\nContent-Type: application/json\r\n"
}

func shortHeaderTimeout(limits *gateway.Limits) { limits.Edge.HeaderTimeout = 200 * time.Millisecond }

func TestMalformedRequestsAreRejected(t *testing.T) {
	t.Parallel()

	server := Start(t, shortHeaderTimeout)
	head := postHead(server, openSession)
	for name, request := range map[string]string{
		"two lengths":                head + "Content-Length: 39\r\nContent-Length: 5\r\n\r\n" + sessionBody,
		"a negative length":          head + "Content-Length: -1\r\n\r\n" + sessionBody,
		"an endless length":          head + "Content-Length: 99999999999999999999\r\n\r\n" + sessionBody,
		"an unknown transfer coding": head + "Transfer-Encoding: identity, chunked\r\n\r\n0\r\n\r\n",
		"chunks of no size":          head + "Transfer-Encoding: chunked\r\n\r\nzz\r\n" + sessionBody,
		"a line break in a header":   head + "X-A: b\nContent-Length : 39\r\n\r\n" + sessionBody,
		"no host":                    "GET /livez HTTP/1.1\r\n\r\n",
		"two hosts":                  "GET /livez HTTP/1.1\r\nHost: 127.0.0.1\r\nHost: evil.example\r\n\r\n",
		"another protocol":           "\x16\x03\x01\x02\x00",
	} {
		if status := sendRaw(t, server, request); strings.Contains(status, " 2") {
			t.Errorf("request with %s: got %s, want a refusal", name, status)
		}
	}

	server.WantCommands(0)
}

func TestSlowHeadersTimeOut(t *testing.T) {
	t.Parallel()

	// Single bytes keep the connection alive unless the total time is limited.
	conn := dialTCP(t, Start(t, shortHeaderTimeout))
	_, err := io.WriteString(conn, "GET /livez HTTP/1.1\r\nX-Slow: ")
	for err == nil {
		time.Sleep(20 * time.Millisecond)
		_, err = io.WriteString(conn, "a")
	}

	if errors.Is(err, os.ErrDeadlineExceeded) {
		t.Error("the connection is open after a minute, want it closed")
	}
}

func TestSlowBodyTimesOut(t *testing.T) {
	t.Parallel()

	server := Start(t, func(limits *gateway.Limits) { limits.Edge.BodyTimeout = 50 * time.Millisecond })
	for path, want := range map[string]string{openSession: "408", "/v1/nothing": "404"} {
		request := postHead(server, path) + "Authorization: Bearer " + OperatorToken + "\r\nContent-Length: 39\r\n\r\n{"
		if got := sendRaw(t, server, request); !strings.Contains(got, want) {
			t.Errorf("half a body to %s: got %q, want status %s", path, got, want)
		}
	}
}

func TestSlowQueryOutlivesTheBodyTimeout(t *testing.T) {
	t.Parallel()

	const timeout = time.Second
	server := Start(t, func(limits *gateway.Limits) { limits.Edge.BodyTimeout = timeout })
	Respond(server, query.Power, func(*apiv1.PowerRequest) (*apiv1.PowerResponse, error) {
		time.Sleep(timeout + timeout/5)
		return &apiv1.PowerResponse{}, nil
	})

	queryPower(server).WantOK()
}
