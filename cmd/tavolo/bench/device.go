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
	"uuid"

	"tavolo/services/gateway/access"
)

// Device simulates a person's phone: one connection, a cookie, and the headers of a browser. It writes HTTP requests
// directly, so that a thousand devices take little processor time from the server being measured.
type Device struct {
	cookie      string // the sign-in cookie as name=value; empty before the person has signed in
	Token       string // a bearer token, set only if the device acts as the server's operator
	Participant string
	address     string
	conn        net.Conn
	reader      *bufio.Reader
}

// Connect opens the connection and sends a first cheap request, because the server closes connections without requests.
func (d *Device) Connect(ctx context.Context, address string) (err error) {
	d.Disconnect()
	if d.conn, err = (&net.Dialer{}).DialContext(ctx, "tcp", address); err != nil {
		return err
	}
	d.address, d.reader = address, bufio.NewReaderSize(d.conn, 2<<10)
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

// Call posts body to an API method, and returns an error unless the status is 200. body is encoded as JSON, unless it
// is a []byte. commandID is empty for a query.
func (d *Device) Call(procedure, commandID string, body any) ([]byte, error) {
	status, response, err := d.Post(procedure, commandID, body)
	if err == nil && status != http.StatusOK {
		err = fmt.Errorf("call %s: HTTP status %d: %s", procedure, status, response)
	}
	return response, err
}

// callWithRetry is like Call, but retries with the same command id while the server is overloaded. Benchmarks use it
// for their setup, so that the setup also completes on a slow machine.
func (d *Device) callWithRetry(procedure, commandID string, body any) ([]byte, error) {
	for attempt := 1; ; attempt++ {
		status, response, err := d.Post(procedure, commandID, body)
		isOverloaded := status == http.StatusServiceUnavailable || status == http.StatusGatewayTimeout ||
			status == http.StatusTooManyRequests

		switch {
		case err == nil && isOverloaded && attempt < maxAttempts:
			time.Sleep(time.Duration(attempt) * time.Second)
		case err == nil && status != http.StatusOK:
			return response, fmt.Errorf("call %s: HTTP status %d: %s", procedure, status, response)
		default:
			return response, err
		}
	}
}

// maxAttempts is how often callWithRetry sends a request at most.
const maxAttempts = 8

// browserHeaders are the fixed headers of a phone's request.
const browserHeaders = "Content-Type: application/json\r\nUser-Agent: Mozilla/5.0 (Linux; Android 10; K) " +
	"AppleWebKit/537.36 (KHTML, like Gecko) Chrome/139.0.0.0 Mobile Safari/537.36\r\nAccept: */*\r\n" +
	"Accept-Language: it-IT,it;q=0.9\r\nSec-Fetch-Site: same-origin\r\nSec-Fetch-Mode: cors\r\n"

// Post sends body to an API method as a handwritten HTTP request, and returns the response's status and body. body is
// encoded as JSON, unless it is a []byte.
func (d *Device) Post(procedure, commandID string, body any) (status int, response []byte, err error) {
	data, isEncoded := body.([]byte)
	if !isEncoded {
		if data, err = json.Marshal(body); err != nil {
			return 0, nil, err
		}
	}

	var request strings.Builder
	fmt.Fprintf(&request, "POST %s HTTP/1.1\r\nHost: %s\r\nOrigin: http://%[2]s\r\nContent-Length: %d\r\n",
		procedure, d.address, len(data))
	request.WriteString(browserHeaders)

	optionalHeaders := [...]struct{ prefix, value string }{
		{"Tavolo-Command-Id: ", commandID}, {"Cookie: ", d.cookie}, {"Authorization: Bearer ", d.Token},
	}
	for _, header := range optionalHeaders {
		if header.value != "" {
			request.WriteString(header.prefix)
			request.WriteString(header.value)
			request.WriteString("\r\n")
		}
	}

	request.WriteString("\r\n")
	request.Write(data)
	return d.roundTrip(request.String())
}

func (d *Device) roundTrip(request string) (status int, response []byte, err error) {
	if _, err := io.WriteString(d.conn, request); err != nil {
		return 0, nil, err
	}

	statusLine, err := d.reader.ReadSlice('\n')
	if err != nil {
		return 0, nil, err
	}

	afterVersion, isHTTP := bytes.CutPrefix(statusLine, []byte("HTTP/1.1 "))
	statusDigits := afterVersion[:min(3, len(afterVersion))]
	if status, err = strconv.Atoi(string(statusDigits)); err != nil || !isHTTP {
		return 0, nil, fmt.Errorf("response has a malformed HTTP status line: %q", statusLine)
	}

	length, isChunked := 0, false
	for { // read the headers; the first line that is not a header is the blank line before the body
		line, err := d.reader.ReadSlice('\n')
		if err != nil {
			return 0, nil, err
		}

		name, value, isHeader := bytes.Cut(bytes.TrimSpace(line), []byte(": "))
		switch {
		case !isHeader && isChunked:
			response, err = d.readChunked()
			return status, response, err
		case !isHeader:
			response = make([]byte, length)
			_, err = io.ReadFull(d.reader, response)
			return status, response, err
		case string(name) == "Content-Length":
			if length, err = strconv.Atoi(string(value)); err != nil {
				return 0, nil, err
			}
		case string(name) == "Transfer-Encoding":
			isChunked = true
		case string(name) == "Set-Cookie" && !bytes.HasPrefix(value, []byte(access.LanguageCookie)):
			cookie, _, _ := bytes.Cut(value, []byte(";"))
			d.cookie = string(cookie)
		}
	}
}

func (d *Device) readChunked() ([]byte, error) {
	response, err := io.ReadAll(httputil.NewChunkedReader(d.reader))
	if err == nil {
		_, err = d.reader.ReadSlice('\n')
	}
	return response, err
}

// NewCommandID returns a random id.
func NewCommandID() string { return uuid.NewV7().String() }

// JSONString returns the value of the first string field with the given name in a JSON response, at any depth. It only
// searches the text, and does not decode escapes.
func JSONString(response []byte, name string) string {
	_, after, _ := strings.Cut(string(response), `"`+name+`":"`)
	value, _, _ := strings.Cut(after, `"`)
	return value
}
