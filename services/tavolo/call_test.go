package main

import (
	"bytes"
	"io"
	"net/http"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
)

// call sends a request to a server. ok is false if there is no response, or if the server refuses with the code
// refusal.
func call(client *http.Client, base, method string, req, answer proto.Message, headers ...string) (refusal string, ok bool) {
	data, err := protojson.Marshal(req)
	if err != nil {
		return err.Error(), false
	}

	r, err := http.NewRequest(http.MethodPost, base+"/tavolo.api.v1."+method, bytes.NewReader(data))
	if err != nil {
		return err.Error(), false
	}

	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Origin", base)

	for i := 0; i+1 < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}

	response, err := client.Do(r)
	if err != nil {
		return "", false
	}
	defer func() { _ = response.Body.Close() }()

	body, err := io.ReadAll(response.Body)
	if err != nil {
		return "", false
	}

	if response.StatusCode != http.StatusOK {
		return response.Header.Get("Tavolo-Code"), false
	}

	return "", protojson.Unmarshal(body, answer) == nil
}
