package bench

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httputil"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"
)

// Device is a person's phone as the server sees it: one connection, a cookie, and requests like those of a browser.
// It writes HTTP by hand, so that a thousand devices cost the machine little beside the server that is measured.
type Device struct {
	cookie      string // name=value; empty before the person has entered
	Token       string // the operator's token; empty for people
	Participant string // the person's pseudonym
	address     string
	conn        net.Conn
	answers     *bufio.Reader
}

// Connect opens the connection and sends a first cheap request, because the server closes connections without requests.
func (d *Device) Connect(ctx context.Context, address string) (err error) {
	d.Disconnect()
	if d.conn, err = (&net.Dialer{}).DialContext(ctx, "tcp", address); err != nil {
		return err
	}
	d.address, d.answers = address, bufio.NewReaderSize(d.conn, 2<<10)
	_, _, err = d.roundTrip("GET /livez HTTP/1.1\r\nHost: " + address + "\r\n\r\n")
	return err
}

// Disconnect closes the connection, if there is one.
func (d *Device) Disconnect() {
	if d.conn != nil {
		_ = d.conn.Close()
		d.conn = nil
	}
}

// Ask calls an API method with body as JSON; it sends a []byte unchanged. id is the id of a command, empty for a
// query.
func (d *Device) Ask(method, id string, body any) ([]byte, error) {
	status, answer, err := d.Post(method, id, body)
	if err == nil && status != http.StatusOK {
		err = fmt.Errorf("%s: %d %s", method, status, answer)
	}
	return answer, err
}

// askWithRetry is ask for the preparation of a benchmark: while the server is too busy, it retries under the same id, so
// that the benchmark also completes on a slow machine.
func (d *Device) askWithRetry(method, id string, body any) ([]byte, error) {
	for try := 1; ; try++ {
		status, answer, err := d.Post(method, id, body)
		switch busy := status == http.StatusServiceUnavailable || status == http.StatusGatewayTimeout ||
			status == http.StatusTooManyRequests; {
		case err == nil && busy && try < maxAsks:
			time.Sleep(time.Duration(try) * time.Second)
		case err == nil && status != http.StatusOK:
			return answer, fmt.Errorf("%s: %d %s", method, status, answer)
		default:
			return answer, err
		}
	}
}

// maxAsks is the maximum number of tries.
const maxAsks = 8

// Post is Ask that also returns the status of a refusal.
func (d *Device) Post(method, id string, body any) (status int, answer []byte, err error) {
	data, ready := body.([]byte)
	if !ready {
		if data, err = json.Marshal(body); err != nil {
			return 0, nil, err
		}
	}

	var b strings.Builder
	fmt.Fprintf(
		&b,
		"POST /tavolo.api.v1.%s HTTP/1.1\r\nHost: %s\r\nOrigin: http://%s\r\nContent-Type: application/json\r\nContent-Length: %d\r\n",
		method, d.address, d.address, len(data),
	)
	b.WriteString("User-Agent: Mozilla/5.0 (Linux; Android 10; K) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/139.0.0.0 Mobile Safari/537.36\r\n" +
		"Accept: */*\r\nAccept-Language: it-IT,it;q=0.9\r\nSec-Fetch-Site: same-origin\r\nSec-Fetch-Mode: cors\r\n")

	for _, h := range [...]struct{ name, value string }{
		{"Tavolo-Command-Id: ", id}, {"Cookie: ", d.cookie}, {"Authorization: Bearer ", d.Token},
	} {
		if h.value != "" {
			b.WriteString(h.name)
			b.WriteString(h.value)
			b.WriteString("\r\n")
		}
	}

	b.WriteString("\r\n")
	b.Write(data)
	return d.roundTrip(b.String())
}

// roundTrip sends a request as it is, stores a new cookie, and returns the status and the body of the response.
func (d *Device) roundTrip(request string) (status int, answer []byte, err error) {
	if _, err := io.WriteString(d.conn, request); err != nil {
		return 0, nil, err
	}

	first, err := d.answers.ReadSlice('\n')
	if err != nil {
		return 0, nil, err
	}

	code, ok := bytes.CutPrefix(first, []byte("HTTP/1.1 "))
	if status, err = strconv.Atoi(string(code[:min(3, len(code))])); err != nil || !ok {
		return 0, nil, fmt.Errorf("an answer that begins %q", first)
	}

	length := 0
	for {
		line, err := d.answers.ReadSlice('\n')
		if err != nil {
			return 0, nil, err
		}

		name, value, more := bytes.Cut(bytes.TrimSpace(line), []byte(": "))
		switch {
		case !more && length < 0:
			answer, err = d.readChunked()
			return status, answer, err
		case !more:
			answer = make([]byte, length)
			_, err = io.ReadFull(d.answers, answer)
			return status, answer, err
		case string(name) == "Content-Length":
			if length, err = strconv.Atoi(string(value)); err != nil {
				return 0, nil, err
			}
		case string(name) == "Transfer-Encoding":
			length = -1
		case string(name) == "Set-Cookie":
			cookie, _, _ := bytes.Cut(value, []byte(";"))
			d.cookie = string(cookie)
		}
	}
}

// readChunked reads a chunked body and the empty line after it.
func (d *Device) readChunked() ([]byte, error) {
	answer, err := io.ReadAll(httputil.NewChunkedReader(d.answers))
	if err == nil {
		_, err = d.answers.ReadSlice('\n')
	}
	return answer, err
}

// NewCommandID returns a random id.
func NewCommandID() string { return uuid.Must(uuid.NewV7()).String() }

// TextIn returns the first string value with this name in a JSON response, at any depth.
func TextIn(answer []byte, name string) string {
	_, after, _ := strings.Cut(string(answer), `"`+name+`":"`)
	value, _, _ := strings.Cut(after, `"`)
	return value
}
