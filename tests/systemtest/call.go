package systemtest

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tavolo/services/gateway"
	"tavolo/services/gateway/rpc"
)

// APIMethods returns every method of the API.
var APIMethods = sync.OnceValue(func() []*rpc.Method {
	methods, err := rpc.Methods()
	if err != nil {
		panic(err)
	}
	return methods
})

// Procedure returns the path of the one method that takes a request of this type.
func Procedure(request proto.Message) string { return methodFor(request).Procedure }

func methodFor(request proto.Message) *rpc.Method {
	for _, method := range APIMethods() {
		if method.Descriptor.Input().FullName() == proto.MessageName(request) {
			return method
		}
	}
	panic(fmt.Sprintf("no method of the API takes a %T", request))
}

// WithoutRateLimits returns limits under which a test may send requests as fast as it can.
func WithoutRateLimits() *gateway.Limits {
	limits := gateway.DefaultLimits
	limits.Edge.DeviceBurst, limits.Edge.DeviceQueryBurst, limits.Edge.Burst = 1e6, 1e6, 1e6
	return &limits
}

// NewPhone returns a client that stores cookies and has connections of its own.
func NewPhone() *http.Client {
	jar, _ := cookiejar.New(nil) // never returns an error
	return &http.Client{Jar: jar, Timeout: time.Minute, Transport: &http.Transport{}}
}

// OperatorClient returns a client that sends the operator's token of a data folder.
func OperatorClient(t *testing.T, dataDir string) *http.Client {
	t.Helper()
	return &http.Client{Transport: Bearer(MustReadToken(t, dataDir)), Timeout: TestTimeout}
}

// Send sends a request, and returns the response and its body. headers are pairs of name and value; the body is JSON
// unless they say otherwise.
func Send(
	ctx context.Context, client *http.Client, method, url, body string, headers ...string,
) (*http.Response, []byte, error) {
	request, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return nil, nil, err
	}

	if method == http.MethodPost {
		request.Header.Set("Content-Type", "application/json")
	}
	for header := range slices.Chunk(headers, 2) {
		request.Header.Set(header[0], header[1])
	}

	response, err := client.Do(request)
	if err != nil {
		return nil, nil, err
	}
	defer response.Body.Close()

	data, err := io.ReadAll(response.Body)
	return response, data, err
}

// MustSend is Send for a server that must respond.
func MustSend(t *testing.T, client *http.Client, method, url, body string, headers ...string) (*http.Response, []byte) {
	t.Helper()
	response, data, err := Send(t.Context(), client, method, url, body, headers...)
	if err != nil {
		t.Fatal(err)
	}
	return response, data
}

// TryCall calls the method that takes the request, as a page of the server at base does. It returns the code of a
// refusal, or an error if there is neither a refusal nor a response.
func TryCall(client *http.Client, base string, request, response proto.Message, headers ...string) (string, error) {
	body, err := protojson.Marshal(request)
	if err != nil {
		return "", err
	}

	headers = append(headers, "Origin", base)
	result, data, err := Send(context.Background(), client, http.MethodPost, base+Procedure(request), string(body),
		headers...)
	switch {
	case err != nil:
		return "", err
	case result.StatusCode == http.StatusOK:
		return "", protojson.Unmarshal(data, response)
	case result.Header.Get("Tavolo-Code") == "":
		return "", fmt.Errorf("%s without a code: %s", result.Status, data)
	}

	return result.Header.Get("Tavolo-Code"), nil
}

// Call is TryCall for a server that may be down. ok reports whether the call succeeded.
func Call(client *http.Client, base string, request, response proto.Message, headers ...string) (code string, ok bool) {
	code, err := TryCall(client, base, request, response, headers...)
	return code, code == "" && err == nil
}

// MustCall is TryCall for a call that must succeed.
func MustCall(t *testing.T, client *http.Client, base string, request, response proto.Message) {
	t.Helper()
	if code, err := TryCall(client, base, request, response); code != "" || err != nil {
		t.Fatalf("%T: refusal %q, error %v; want success", request, code, err)
	}
}

// Bearer is a transport that sends a token, and asks for English as the command line does in tests.
type Bearer string

// RoundTrip implements http.RoundTripper.
func (token Bearer) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("Accept-Language", "en")
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+string(token))
	}
	return http.DefaultTransport.RoundTrip(r)
}
