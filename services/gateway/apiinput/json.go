package apiinput

import (
	"bytes"
	"cmp"
	"encoding/json"
	"regexp"
	"strconv"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/domain/decider"
)

// These patterns take the position and a field's name from an error of protojson. The rest of it may quote the request.
var (
	positionPattern = regexp.MustCompile(`\(line (\d{1,9}):(\d{1,9})\)`)
	fieldPattern    = regexp.MustCompile(`(?:unknown field "|invalid value for \w+ field )([A-Za-z_]\w{0,63})[":]`)
)

// DecodeJSON parses a request strictly. Its error is a *Fault.
func DecodeJSON(data []byte, request proto.Message) error {
	cursor := request.ProtoReflect().Descriptor().Fields().ByName("after")
	if cursor != nil && cursor.Kind() == protoreflect.Uint64Kind {
		data = feedcall.UnpadCursor(data)
	}

	err := protojson.Unmarshal(data, request)
	if err == nil {
		return nil
	}

	refusal := decider.Refuse("gateway/unreadable", "encoding", "json")
	if field := fieldPattern.FindStringSubmatch(err.Error()); field != nil {
		refusal.Args["field"] = field[1]
	}

	fault := &Fault{Refusal: refusal, Name: "json", Example: "{…}", StandsAlone: true}
	if position := positionPattern.FindStringSubmatch(err.Error()); position != nil {
		refusal.Args["line"], refusal.Args["column"] = position[1], position[2]

		search := jsonSearch{json.NewDecoder(bytes.NewReader(data)), offsetOf(data, position[1], position[2]), fault}
		search.tokens.UseNumber()
		if first, _ := search.tokens.Token(); first == json.Delim('{') && utf8.Valid(data) {
			search.inMessage(request.ProtoReflect().Descriptor(), "", 0)
		}
	}
	return fault
}

// offsetOf converts a line and a column, which counts characters, to an offset in bytes.
func offsetOf(data []byte, line, column string) int64 {
	rest := data
	for n, _ := strconv.Atoi(line); n > 1; n-- {
		_, rest, _ = bytes.Cut(rest, []byte("\n"))
	}
	for n, _ := strconv.Atoi(column); n > 1; n-- {
		_, size := utf8.DecodeRune(rest)
		rest = rest[size:]
	}
	return int64(len(data) - len(rest))
}

// jsonSearch reads JSON up to the token that protojson refused, and writes its field and form into fault. All earlier
// tokens fit the contract. Each method reports whether the search has ended, which it also does at broken JSON.
type jsonSearch struct {
	tokens    *json.Decoder
	refusedAt int64
	fault     *Fault
}

func (s jsonSearch) hasArrived() bool { return s.tokens.InputOffset() > s.refusedAt }

func (s jsonSearch) found(path string, form Form) bool {
	s.fault.Field, s.fault.Form = path, form
	return true
}

func (s jsonSearch) skipToken() (ended bool) {
	_, err := s.tokens.Token()
	return err != nil || s.hasArrived()
}

func (s jsonSearch) inMessage(message protoreflect.MessageDescriptor, path string, depth int) (ended bool) {
	fields := message.Fields()
	for s.tokens.More() {
		token, err := s.tokens.Token()
		key, _ := token.(string)
		field := cmp.Or(fields.ByJSONName(key), fields.ByTextName(key))

		switch {
		case err != nil, depth == maxDepth:
			return true
		case field == nil: // a key that is no identifier could be a person's name
			name := cmp.Or(s.fault.Refusal.Args["field"], "…")
			return s.found(fieldPath(path, name), Form{Name: knownField, Choices: fieldNames(fields)})
		case s.hasArrived():
			return s.found(fieldPath(path, field.JSONName()), Once)
		case s.inValue(field, formOfField, fieldPath(path, field.JSONName()), depth):
			return true
		}
	}
	return s.skipToken()
}

func (s jsonSearch) inValue(
	field protoreflect.FieldDescriptor, formOf func(protoreflect.FieldDescriptor) Form, path string, depth int,
) (ended bool) {
	token, err := s.tokens.Token()
	switch {
	case err != nil:
		return true
	case s.hasArrived():
		return s.found(path, formOf(field))
	case token == json.Delim('['):
		for i := 0; s.tokens.More(); i++ {
			if s.inValue(field, FormOfValue, elementPath(path, i), depth) {
				return true
			}
		}
		return s.skipToken()
	case token == json.Delim('{') && field.IsMap():
		for s.tokens.More() {
			if s.skipToken() || s.inValue(field.MapValue(), FormOfValue, fieldPath(path, "…"), depth) {
				return true
			}
		}
		return s.skipToken()
	case token == json.Delim('{') && field.Message() != nil:
		return s.inMessage(field.Message(), path, depth+1)
	}
	return false
}
