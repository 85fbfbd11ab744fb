package apiclient

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/dynamicpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus/call/apipath"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// removals are no commands, but a check advises them for a damaged value of the feeds.
var removals = []protoreflect.Name{"RevokeSubscription", "EndWebhook"}

// SendCommand sends the API command with the given name, which is matched case-insensitively. fields are the command's
// arguments, each written as name=value. One of the removals gives a nil receipt.
func (s Server) SendCommand(ctx context.Context, name string, fields []string) (*commandv1.Receipt, error) {
	var knownNames []string
	for _, method := range commandMethods() {
		if !strings.EqualFold(string(method.Name()), name) {
			knownNames = append(knownNames, string(method.Name()))
			continue
		}

		request, err := encodeRequest(method.Input(), fields)
		if err != nil {
			return nil, err
		}

		if slices.Contains(removals, method.Name()) {
			return nil, s.CallJSON(ctx, procedure(method), request, dynamicpb.NewMessage(method.Output()))
		}

		receipt := &commandv1.Receipt{}
		return receipt, s.CallJSON(ctx, procedure(method), request, receipt)
	}

	slices.Sort(knownNames)
	return nil, terminal.Refuse("cli/act-unknown", "name", strconv.Quote(name), "names", strings.Join(knownNames, ", "))
}

// commandMethods returns the API methods that are commands, recognized by their Receipt response, and the removals. It
// omits ImportMinutes, which has its own subcommand.
func commandMethods() (commands []protoreflect.MethodDescriptor) {
	api := apiv1.File_tavolo_api_v1_services_proto.Package()
	protoregistry.GlobalFiles.RangeFilesByPackage(api, func(file protoreflect.FileDescriptor) bool {
		for i := range file.Services().Len() {
			methods := file.Services().Get(i).Methods()
			for j := range methods.Len() {
				method := methods.Get(j)
				isCommand := method.Output().FullName() == proto.MessageName(&commandv1.Receipt{})
				isImport := procedure(method) == apipath.MinutesServiceImportMinutes
				if (isCommand && !isImport) || slices.Contains(removals, method.Name()) {
					commands = append(commands, method)
				}
			}
		}
		return true
	})

	return commands
}

func procedure(method protoreflect.MethodDescriptor) string {
	return "/" + string(method.Parent().FullName()) + "/" + string(method.Name())
}

// encodeRequest builds a JSON request from name=value pairs. Strings, enums, texts and timestamps are taken literally;
// all other values must be JSON.
func encodeRequest(message protoreflect.MessageDescriptor, pairs []string) ([]byte, error) {
	fields := message.Fields()
	request := map[string]any{}
	for _, pair := range pairs {
		name, value, hasValue := strings.Cut(pair, "=")
		field := cmp.Or(fields.ByName(protoreflect.Name(name)), fields.ByJSONName(name))
		if !hasValue || field == nil {
			var knownNames []string
			for i := range fields.Len() {
				knownNames = append(knownNames, string(fields.Get(i).Name()))
			}
			return nil, terminal.Refuse("cli/act-field-unknown",
				"pair", strconv.Quote(pair), "act", message.Name(), "fields", strings.Join(knownNames, ", "))
		}

		isJSONString := field.Kind() == protoreflect.StringKind || field.Kind() == protoreflect.EnumKind ||
			hasType(field, &timestamppb.Timestamp{})
		switch {
		case hasType(field, &commandv1.Text{}):
			request[field.JSONName()] = map[string]string{"clear": value}
		case isJSONString && !field.IsList():
			request[field.JSONName()] = value
		case json.Valid([]byte(value)):
			request[field.JSONName()] = json.RawMessage(value)
		default:
			return nil, terminal.Refuse("cli/act-value-invalid", "value", value, "field", name)
		}
	}

	return json.Marshal(request)
}

func hasType(field protoreflect.FieldDescriptor, message proto.Message) bool {
	return field.Message() != nil && field.Message().FullName() == proto.MessageName(message)
}
