package apidoc

import (
	_ "embed"
	"encoding/json"
	"sync"

	"google.golang.org/protobuf/reflect/protoreflect"
)

// examplesJSON has the requests of a run of docs/api.md, in their order. No other method has an example. To renew it:
//
//	go test ./tests/publishing -run APIGuide -record-examples
//
//go:embed examples.json
var examplesJSON []byte

// example is a request that a server has accepted.
type example struct {
	Path    string
	Request json.RawMessage
}

var loadExamples = sync.OnceValue(func() []example { return decodeEmbedded[[]example]("examples.json", examplesJSON) })

// exampleOf returns a method's last request, on which the later steps build, or nil.
func exampleOf(method protoreflect.MethodDescriptor) (request json.RawMessage) {
	for _, example := range loadExamples() {
		if example.Path == procedurePath(method) {
			request = example.Request
		}
	}
	return request
}
