package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"

	"github.com/google/uuid"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
)

// operatorClient calls a running Tavolo as its operator.
type operatorClient struct {
	Server string `help:"Address of the running Tavolo." default:"http://127.0.0.1:8420"`
	Data   string `help:"Data folder of the running Tavolo, whose operator's token is shown." default:"./tavolo-data" type:"path"`
	Token  string `help:"The operator's token. Default: the file operator-token of the data folder, for a server on this machine."`
}

// call calls a method of the API, "package.Service/Method", with a request in JSON. A refusal has the text that the
// server returned.
func (o operatorClient) call(ctx context.Context, method string, body []byte, answer proto.Message) error {
	said, err := o.send(ctx, http.MethodPost, "/"+method, body, 1<<20)
	if err != nil {
		return err
	}
	return (protojson.UnmarshalOptions{DiscardUnknown: true}).Unmarshal(said, answer)
}

// file returns the content at a path, truncated to the given number of bytes.
func (o operatorClient) file(ctx context.Context, path string, most int64) ([]byte, error) {
	return o.send(ctx, http.MethodGet, path, nil, most)
}

func (o operatorClient) send(ctx context.Context, how, path string, body []byte, most int64) ([]byte, error) {
	token, err := source{Data: o.Data, Server: o.Server, Token: o.Token}.token()
	if err != nil {
		return nil, err
	}

	r, err := http.NewRequestWithContext(ctx, how, strings.TrimRight(o.Server, "/")+path, bytes.NewReader(body))
	if err != nil {
		return nil, refuse("tavolo: %s is no address of a server. Write one such as http://127.0.0.1:8420.", o.Server)
	}

	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Tavolo-Command-Id", uuid.Must(uuid.NewV7()).String())

	response, err := (&http.Client{Timeout: requestTimeout, Transport: bearer{token}}).Do(r)
	if err != nil {
		return nil, failure(
			"the server does not answer (%s). Check the address and that it is running", connectErrorReason(err),
		)
	}

	defer func() { _ = response.Body.Close() }()

	said, err := io.ReadAll(io.LimitReader(response.Body, most))
	if err != nil {
		return nil, err
	}

	if response.StatusCode != http.StatusOK {
		var why struct{ Message string }
		if json.Unmarshal(said, &why) != nil || why.Message == "" {
			return nil, failure("the server answers %s", response.Status)
		}
		if response.StatusCode >= http.StatusInternalServerError {
			return nil, errors.New(why.Message)
		}
		return nil, refused{"tavolo: " + why.Message}
	}

	return said, nil
}

// callMessage is call for a message, with a method named "Service/Method".
func (o operatorClient) callMessage(ctx context.Context, method string, request, answer proto.Message) error {
	body, err := protojson.Marshal(request)
	if err != nil {
		return err
	}
	return o.call(ctx, "tavolo.api.v1."+method, body, answer)
}
