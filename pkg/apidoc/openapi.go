package apidoc

import (
	"encoding/json"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
)

// OpenAPI returns the OpenAPI 3.1 document with every method of the contract, as Connect serves it, and the
// aliases.
func OpenAPI(version string, aliases []Alias) ([]byte, error) {
	services, err := apiServices()
	if err != nil {
		return nil, err
	}

	components := &schemas{named: object{}, inRequests: map[protoreflect.FullName]bool{}}
	for _, service := range services {
		for _, method := range methods(service) {
			components.markInRequest(method.Input())
		}
	}

	paths, tags := object{}, []object{}
	for _, service := range services {
		tags = append(tags, object{"name": string(service.Name()), "description": comment(service)})
		for _, method := range methods(service) {
			operations, err := components.operations(method)
			if err != nil {
				return nil, err
			}
			paths[procedure(method)] = operations
			for _, alias := range aliases {
				if alias.Method == string(method.FullName()) {
					paths[alias.Path] = object{"get": components.aliasOperation(alias, method)}
				}
			}
		}
	}

	components.named["Error"] = errorSchema
	components.named["Minutes"] = object{
		"type": "object", "description": "A minutes file, tavolo-minutes/1.",
		"properties": object{"format": object{"const": "tavolo-minutes/1"}},
	}

	return json.MarshalIndent(object{
		"openapi": "3.1.0",
		"info": object{
			"title":   title,
			"version": orUnversioned(version),
			"description": "Evidence of co-production in mental health. Every method is a POST of JSON (or of " +
				"binary protobuf); what changes nothing also answers GET. " +
				"Sequence numbers and other 64-bit numbers are strings. An unknown field is refused. A command " +
				"has its texts in clear; they are sealed at the door.",
		},
		"servers":    []object{{"url": "/"}},
		"tags":       tags,
		"paths":      paths,
		"components": object{"schemas": components.named, "headers": headers, "securitySchemes": securitySchemes},
		"security":   []object{{"operator": []string{}}, {"device": []string{}}},
	}, "", "  ")
}

// securitySchemes describes the two ways to authenticate.
var securitySchemes = object{
	"operator": object{
		"type": "http", "scheme": "bearer",
		"description": "The token in the file operator-token of the data folder: programs of whoever runs Tavolo.",
	},
	"device": object{
		"type": "apiKey", "in": "cookie", "name": "tavolo-device",
		"description": "A browser that somebody is signed in on (__Host-tavolo-device over https). " +
			"What changes something must carry Origin or Sec-Fetch-Site.",
	},
}

func orUnversioned(version string) string {
	if version == "" {
		return "unversioned"
	}
	return version
}

// connectCodes are all codes of the Connect protocol. A test of the gateway compares them with its library.
var connectCodes = []string{"canceled", "unknown", "invalid_argument", "deadline_exceeded",
	"not_found", "already_exists", "permission_denied",
	"resource_exhausted", "failed_precondition", "aborted", "out_of_range", "unimplemented", "internal", "unavailable",
	"data_loss", "unauthenticated"}

// errorSchema describes the body of every refusal.
var errorSchema = object{
	"type": "object",
	"description": "A refusal or failure: the Connect code for programs that know Connect, and one sentence in " +
		"the reader's language (Accept-Language: it, en, or it-x-facile for easy Italian).",
	"required": []string{"code", "message"},
	"properties": object{
		"code":    object{"type": "string", "enum": connectCodes},
		"message": object{"type": "string"},
		"details": object{"type": "array", "items": object{"type": "object", "properties": object{
			"type":  object{"type": "string"},
			"value": object{"type": "string", "contentEncoding": "base64"},
			"debug": object{"type": "object", "description": "The stable code and its arguments.", "properties": object{
				"code": object{"type": "string"},
				"args": object{
					"type":                 "object",
					"additionalProperties": object{"type": "string"},
				},
			}},
		}}},
	},
}

var headers = object{
	"Tavolo-Code": object{
		"description": "The stable code of a refusal: area/what.",
		"schema":      object{"type": "string", "pattern": "^[a-z]+/[a-z0-9-]+$"},
	},
	"Tavolo-Correlation": object{
		"description": "The id under which this request is found in the logs and in the commits that it led to.",
		"schema":      object{"type": "string"},
	},
	"Tavolo-Command-Id": object{
		"description": "The id of the command, to ask again with.",
		"schema":      object{"type": "string", "format": "uuid"},
	},
}

var languageParameter = object{
	"name": "Accept-Language", "in": "header",
	"description": "The language of the sentence of a refusal: it, en, or it-x-facile for easy Italian. Without it: it.",
	"schema":      object{"type": "string"},
}

var personParameter = object{"name": "Tavolo-Person", "in": "header", "schema": object{"type": "string"},
	"description": "The account whose page sends the request. It is refused when another person is signed in on " +
		"the device. Without it: the person who is."}

// operations returns the HTTP operations of a method.
func (s *schemas) operations(method protoreflect.MethodDescriptor) (object, error) {
	sample, err := example(method.Input())
	if err != nil {
		return nil, err
	}

	post := s.operation(method, string(method.Name()))
	parameters := []object{languageParameter, personParameter}
	if takesCommand(method) {
		parameters = append(parameters, object{
			"name": "Tavolo-Command-Id", "in": "header",
			"schema": object{"type": "string", "format": "uuid"},
			"description": "A UUIDv7. The same id again is answered as the first time, so a request whose " +
				"answer was lost can be sent again.",
		})
	}

	post["parameters"] = parameters
	post["requestBody"] = object{"required": true, "content": object{
		"application/json":  object{"schema": s.ref(method.Input()), "example": json.RawMessage(sample)},
		"application/proto": object{"schema": object{"type": "string", "contentMediaType": "application/proto"}},
	}}

	operations := object{"post": post}

	if isReadOnly(method) {
		get := s.operation(method, string(method.Name())+"ByGet")
		get["parameters"] = []object{
			{
				"name": "encoding", "in": "query", "required": true,
				"schema": object{"type": "string", "enum": []string{"json", "proto"}},
			},
			{
				"name": "message", "in": "query", "required": true,
				"description": "The request; base64url with base64=1.",
				"content": object{
					"application/json": object{"schema": s.ref(method.Input()), "example": json.RawMessage(sample)},
				},
			},
			{"name": "base64", "in": "query", "schema": object{"type": "string", "enum": []string{"1"}}},
			languageParameter,
		}
		operations["get"] = get
	}

	return operations, nil
}

// operation returns the parts that all operations of a method share.
func (s *schemas) operation(method protoreflect.MethodDescriptor, id string) object {
	operation := object{
		"operationId":    id,
		"tags":           []string{string(method.Parent().Name())},
		"summary":        firstSentence(comment(method)),
		"description":    comment(method) + "\n\nLeast grant: " + grant(method) + ".",
		"x-tavolo-grant": grant(method),
		"responses": object{
			"200": object{
				"description": firstSentence(comment(method.Output())),
				"content":     jsonContent(s.ref(method.Output())),
			},
			"default": refusalResponse,
		},
	}

	if grant(method) == "anyone" {
		operation["security"] = []object{}
	}

	return operation
}

var refusalResponse = object{
	"description": "Refused, or failed.",
	"headers": object{
		"Tavolo-Code":        object{"$ref": "#/components/headers/Tavolo-Code"},
		"Tavolo-Correlation": object{"$ref": "#/components/headers/Tavolo-Correlation"},
	},
	"content": jsonContent(object{"$ref": "#/components/schemas/Error"}),
}

// aliasOperation returns the operation of an alias.
func (s *schemas) aliasOperation(alias Alias, method protoreflect.MethodDescriptor) object {
	operation := s.operation(method, string(method.Name())+"ByAddress")
	parameters := []object{languageParameter}
	inPath := alias.Fields()
	for i := range method.Input().Fields().Len() {
		field := method.Input().Fields().Get(i)
		parameter := object{
			"name": string(field.Name()), "in": "query", "schema": s.value(field), "description": comment(field),
		}
		if slices.Contains(inPath, string(field.Name())) {
			parameter["in"], parameter["required"] = "path", true
		} else if field.Message() != nil && field.Message().FullName() == timestampName {
			parameter["schema"] = object{"type": "string", "anyOf": []object{{"format": "date-time"}, {"format": "date"}}}
			parameter["description"] = comment(field) + " A day begins at midnight UTC."
		}
		parameters = append(parameters, parameter)
	}

	operation["parameters"] = parameters
	if alias.File {
		operation["responses"] = object{
			"200": object{
				"description": "The file.",
				"content":     jsonContent(object{"$ref": "#/components/schemas/Minutes"}),
			},
			"default": refusalResponse,
		}
	}

	return operation
}

func firstSentence(s string) string {
	if i := strings.Index(s, ". "); i >= 0 {
		return s[:i+1]
	}
	return s
}
