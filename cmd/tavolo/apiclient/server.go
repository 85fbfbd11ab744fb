package apiclient

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"path/filepath"
	"strconv"
	"strings"
	"time"
	"uuid"

	"connectrpc.com/connect"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/importer"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/privacy/publishedcounts"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

const (
	// requestTimeout is the timeout of one HTTP request to a server.
	requestTimeout = 60 * time.Second
	// maxResponseBytes limits the response to Call.
	maxResponseBytes = 1 << 20
)

// bearerTransport adds a bearer token, if there is one, and the terminal's language to every request.
type bearerTransport struct {
	token string
	next  http.RoundTripper
}

func (b bearerTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("Accept-Language", terminal.Language())
	if b.token != "" {
		r.Header.Set("Authorization", "Bearer "+b.token)
	}
	return b.next.RoundTrip(r)
}

// Server holds the address of a running Tavolo server and the token for it. Its methods send HTTP requests there.
type Server struct {
	// URL is the server's base URL. If it is empty, the client calls the server that runs on DataDir.
	URL string
	// Token is the bearer token. If it is empty, the client reads the operator's token from DataDir.
	Token   string
	DataDir string
	// Listen is the listen address to use if DataDir does not record one. Empty means defaultListen.
	Listen string
}

// token returns the bearer token for requests, or "" if there is none. It prefers s.Token. The operator's token in the
// data folder is used only for a server on this machine.
func (s Server) token() (string, error) {
	if s.Token != "" {
		return s.Token, nil
	}

	address, err := url.Parse(s.URL)
	isLocal := s.URL == "" || (err == nil && access.IsLoopback(address.Hostname()))
	if !isLocal {
		return "", nil
	}

	token, err := node.ReadToken(filepath.Join(s.DataDir, datadir.OperatorTokenFile))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return "", nil
	case errors.Is(err, fs.ErrPermission):
		return "", terminal.Refuse("cli/needs-sudo", "folder", s.DataDir)
	}

	return token, err
}

func (s Server) baseURL() string {
	if s.URL == "" {
		return s.localURL()
	}
	return strings.TrimRight(s.URL, "/")
}

func (s Server) httpClient() (*http.Client, error) {
	if s.URL == "" && s.Token == "" && !localfile.Exists(s.DataDir) && !IsRunning(s.DataDir) {
		return nil, terminal.Refuse("cli/no-data-folder-or-server", "folder", s.DataDir)
	}
	if err := s.checkRunning(); err != nil {
		return nil, err
	}

	token, err := s.token()
	return &http.Client{Timeout: requestTimeout, Transport: bearerTransport{token, s.transport()}}, err
}

// Client returns a Client that uses the server's HTTP API.
func (s Server) Client() (Client, error) {
	base := s.baseURL()
	address, err := url.Parse(base)
	hasHTTPScheme := err == nil && (address.Scheme == "http" || address.Scheme == "https")
	if !hasHTTPScheme || address.Host == "" {
		return Client{}, terminal.Refuse("cli/server-address-invalid", "address", s.URL)
	}

	client, err := s.httpClient()
	if err != nil {
		return Client{}, err
	}

	api := &httpAPI{client, base}
	importFile := func(ctx context.Context, file importer.File) (*commandv1.Receipt, error) {
		return callHTTP[commandv1.Receipt](ctx, api, apipath.MinutesServiceImportMinutes, &apiv1.ImportMinutesRequest{
			Name: file.Name, File: file.Data, Because: file.Reason,
			SamePerson: file.Answers.SamePerson, Replace: file.Answers.Replace,
		})
	}

	release := func(ctx context.Context, req *peoplev1.ReleaseRequest) error {
		return s.Call(ctx, publishedcounts.Path, req, &peoplev1.ReleaseResponse{})
	}

	return Client{queries{overHTTP: api}, importFile, release}, nil
}

type httpAPI struct {
	client  *http.Client
	baseURL string
}

func callHTTP[Response, Request any](ctx context.Context, api *httpAPI, path string, req *Request) (*Response, error) {
	client := connect.NewClient[Request, Response](api.client, api.baseURL+path)
	response, err := client.CallUnary(ctx, connect.NewRequest(req))
	if err != nil {
		return nil, err
	}
	return response.Msg, nil
}

// Call calls an API procedure and decodes the result into response. If the server rejects the request, the error
// contains the server's message.
func (s Server) Call(ctx context.Context, procedure string, request, response proto.Message) error {
	body, err := protojson.Marshal(request)
	if err != nil {
		return err
	}
	return s.CallJSON(ctx, procedure, body, response)
}

// CallJSON is like Call, but takes a request that is already encoded as JSON.
func (s Server) CallJSON(ctx context.Context, procedure string, request []byte, response proto.Message) error {
	body, err := s.send(ctx, http.MethodPost, procedure, request, maxResponseBytes)
	if err != nil {
		return err
	}
	return protojson.UnmarshalOptions{DiscardUnknown: true}.Unmarshal(body, response)
}

// Download returns the content at a path, truncated to limit bytes.
func (s Server) Download(ctx context.Context, path string, limit int64) ([]byte, error) {
	return s.send(ctx, http.MethodGet, path, nil, limit)
}

func (s Server) send(ctx context.Context, method, path string, body []byte, limit int64) ([]byte, error) {
	client, err := s.httpClient()
	if err != nil {
		return nil, err
	}

	request, err := s.newRequest(ctx, method, path, body)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Tavolo-Command-Id", uuid.NewV7().String())

	response, content, err := fetch(client, request, limit)
	if err != nil || response.StatusCode == http.StatusOK {
		return content, err
	}

	var failure struct{ Message string }
	decodeErr := json.Unmarshal(content, &failure)
	switch {
	case decodeErr != nil || failure.Message == "":
		return nil, terminal.Fail("cli/server-error", "response", response.Status)
	case response.Header.Get("Tavolo-Code") == "account/signed-out":
		return nil, terminal.Refuse("cli/token-missing", "folder", s.DataDir)
	case response.Header.Get("Tavolo-Code") == "gateway/not-permitted":
		return nil, NotPermitted{terminal.Refusal("tavolo: " + failure.Message)}
	case response.StatusCode >= http.StatusInternalServerError:
		return nil, errors.New(failure.Message)
	default:
		return nil, terminal.Refusal("tavolo: " + failure.Message)
	}
}

// NotPermitted is the refusal of a request that the token does not allow.
type NotPermitted struct{ error }

func (e NotPermitted) Unwrap() error { return e.error }

// CheckReady calls /readyz without a token. It returns an error if the server is not ready, and otherwise the server's
// warning, which may be empty.
func (s Server) CheckReady(ctx context.Context) (warning string, err error) {
	const timeout = 8 * time.Second // longer than the gateway's own limit for /readyz

	if err := s.checkRunning(); err != nil {
		return "", err
	}

	request, err := s.newRequest(ctx, http.MethodGet, "/readyz", nil)
	if err != nil {
		return "", err
	}

	const maxBytes = 64 << 10
	client := &http.Client{Timeout: timeout, Transport: bearerTransport{next: s.transport()}}
	response, content, err := fetch(client, request, maxBytes)
	if err != nil {
		return "", err
	}

	var state struct{ Warning, Message string }
	_ = json.Unmarshal(content, &state) // a body that is not JSON leaves both fields empty
	switch {
	case response.StatusCode == http.StatusOK:
		return state.Warning, nil
	case state.Message != "":
		// The server's message already says, in the user's language, why it is not ready. Append its error code.
		return "", fmt.Errorf("%s (%s)", state.Message, response.Header.Get("Tavolo-Code"))
	default:
		return "", terminal.Fail("cli/server-error", "response", response.Status)
	}
}

func (s Server) newRequest(ctx context.Context, method, path string, body []byte) (*http.Request, error) {
	request, err := http.NewRequestWithContext(ctx, method, s.baseURL()+path, bytes.NewReader(body))
	if err != nil {
		return nil, terminal.Refuse("cli/server-address-invalid", "address", s.URL)
	}
	return request, nil
}

func fetch(client *http.Client, request *http.Request, limit int64) (*http.Response, []byte, error) {
	response, err := client.Do(request)
	if err != nil {
		return nil, nil, terminal.Fail("cli/server-silent", "reason", terminal.ConnectErrorReason(err))
	}
	defer response.Body.Close()

	content, err := io.ReadAll(io.LimitReader(response.Body, limit+1))
	if response.StatusCode == http.StatusOK && int64(len(content)) > limit {
		return nil, nil, terminal.Fail("cli/server-too-large", "most", strconv.FormatInt(limit>>10, 10))
	}
	return response, content, err
}
