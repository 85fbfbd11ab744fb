package apidoc

import (
	"cmp"
	_ "embed"
	"encoding/json"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
)

// openAPIOutline is the hand-written part of the OpenAPI document, which the .proto files do not describe. A test of
// the gateway compares its error codes with those of Connect.
//
//go:embed openapi.json
var openAPIOutline []byte

// openAPIBuilder builds the OpenAPI document. Its exported fields are decoded from openAPIOutline.
type openAPIBuilder struct {
	schemas
	Document   object
	Parameters struct{ Language, Person, CommandID, Encoding, Base64 object } // shared headers and query parameters
	Responses  struct{ File, Refusal object }
}

// OpenAPI returns the OpenAPI 3.1 document. It has every API method at its Connect path, the given aliases, and
// the other addresses for programs.
func OpenAPI(version string, aliases []Alias) ([]byte, error) {
	services, book := apiServices(), loadAddresses()
	builder := decodeEmbedded[openAPIBuilder]("openapi.json", openAPIOutline)
	builder.schemas = schemas{
		byName:         nestedObject(builder.Document, "components", "schemas"),
		usedInRequests: map[protoreflect.FullName]bool{},
	}
	for _, service := range services {
		for _, method := range elements(service.Methods()) {
			builder.markInRequest(method.Input()) // first, because the schemas of requests have no required fields
		}
	}

	paths, tags := object{}, []object{}
	for _, service := range services {
		tags = append(tags, object{"name": string(service.Name()), "description": comment(service)})
		for _, method := range elements(service.Methods()) {
			paths[procedurePath(method)] = builder.pathItem(method)
			for _, alias := range aliases {
				if alias.Method == string(method.FullName()) {
					paths[alias.Path] = object{"get": builder.aliasOperation(alias, method)}
				}
			}
		}
	}

	for _, tag := range book.Tags {
		tags = append(tags, object{"name": tag.Name, "description": tag.Description})
	}
	for _, a := range book.Addresses {
		paths[a.Path] = object{a.Method: builder.addressOperation(book, a)}
	}

	builder.Document["tags"], builder.Document["paths"] = tags, paths
	nestedObject(builder.Document, "info")["version"] = orUnversioned(version)
	return json.MarshalIndent(builder.Document, "", "  ")
}

func orUnversioned(version string) string { return cmp.Or(version, "unversioned") }

func (b *openAPIBuilder) pathItem(method protoreflect.MethodDescriptor) object {
	requestContent := object{"schema": b.ref(method.Input())}
	if request := exampleOf(method); request != nil {
		requestContent["example"] = request
	}

	parameters := []object{b.Parameters.Language, b.Parameters.Person}
	if takesCommand(method) {
		parameters = append(parameters, b.Parameters.CommandID)
	}

	postOperation := b.baseOperation(method, string(method.Name()))
	postOperation["parameters"] = parameters
	postOperation["requestBody"] = object{"required": true, "content": object{
		"application/json":  requestContent,
		"application/proto": object{"schema": object{"type": "string", "contentMediaType": "application/proto"}},
	}}
	operations := object{"post": postOperation}

	if isReadOnly(method) {
		messageParameter := object{
			"name": "message", "in": "query", "required": true, "description": "The request; base64url with base64=1.",
			"content": object{"application/json": requestContent},
		}
		getOperation := b.baseOperation(method, string(method.Name())+"ByGet") // operation ids must be unique
		getOperation["parameters"] = []object{
			b.Parameters.Encoding, messageParameter, b.Parameters.Base64, b.Parameters.Language,
		}
		operations["get"] = getOperation
	}

	return operations
}

func (b *openAPIBuilder) baseOperation(method protoreflect.MethodDescriptor, id string) object {
	operation := object{
		"operationId":    id,
		"tags":           []string{string(method.Parent().Name())},
		"summary":        firstSentence(comment(method)),
		"description":    comment(method) + "\n\nLeast grant: " + requiredGrant(method) + ".",
		"x-tavolo-grant": requiredGrant(method),
		"responses": object{
			"200": object{
				"description": firstSentence(comment(method.Output())),
				"content":     object{"application/json": object{"schema": b.ref(method.Output())}},
			},
			"default": b.Responses.Refusal,
		},
	}

	if method.Input().Fields().ByName("webhook") != nil || method.Name() == "AddWebhook" || method.Name() == "ListSubscriptions" {
		operation["security"] = []object{{"subscription": []string{}}, {"operator": []string{}}, {"device": []string{}}}
	}
	if requiredGrant(method) == "anyone" {
		operation["security"] = []object{} // an empty list means that no authentication is needed
	}

	return operation
}

func (b *openAPIBuilder) aliasOperation(alias Alias, method protoreflect.MethodDescriptor) object {
	operation := b.baseOperation(method, string(method.Name())+"ByAddress")
	parameters := []object{b.Parameters.Language}
	pathFields := alias.Fields()
	for _, field := range elements(method.Input().Fields()) {
		if field.Message() != nil && field.Message().FullName() != timestampName {
			continue // an address cannot carry a message
		}

		parameter := object{
			"name": string(field.Name()), "in": "query", "schema": b.valueSchema(field), "description": comment(field),
		}
		if slices.Contains(pathFields, string(field.Name())) {
			parameter["in"], parameter["required"] = "path", true
		} else if field.Message() != nil && field.Message().FullName() == timestampName {
			parameter["schema"] = object{"type": "string", "anyOf": []object{{"format": "date-time"}, {"format": "date"}}}
			parameter["description"] = comment(field) + " A day is that of Italy, and is included."
		}
		parameters = append(parameters, parameter)
	}

	operation["parameters"] = parameters
	if alias.File {
		operation["responses"] = object{"200": b.Responses.File, "default": b.Responses.Refusal}
	}

	return operation
}

func firstSentence(s string) string {
	if i := strings.Index(s, ". "); i >= 0 {
		return s[:i+1]
	}
	return s
}
