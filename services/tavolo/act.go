package main

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// actCmd runs one command of the API in a running Tavolo as its operator, under the same rules as for every client.
// The server refuses acts that only a participant may do, and gives the reason.
type actCmd struct {
	Act  string   `arg:"" help:"What to do, by its name in the API, such as CancelVoting, DescribeSession, CallOffSession, ReopenSession, HandOverLead, SettleDispute. A name that there is not lists them all."`
	With []string `arg:"" optional:"" name:"field=value" help:"What it needs: workspace=dsm decision=orari:s:d reason='Opened by mistake'."`
	operatorClient
}

func (c *actCmd) Run(ctx context.Context, t *terminal) error {
	m, all := findAct(c.Act)
	if m == nil {
		return refuse("tavolo: there is no act called %q. These there are: %s.", c.Act, strings.Join(all, ", "))
	}

	body, err := buildRequest(m.Input(), c.With)
	if err != nil {
		return err
	}

	receipt := &commandv1.Receipt{}
	if err := c.operatorClient.call(ctx, string(m.Parent().FullName())+"/"+string(m.Name()), body, receipt); err != nil {
		return err
	}

	switch {
	case receipt.GetAwaitsAnswer():
		_, err = say(t.out, "Proposed: number %d in the record. The dispute goes on until whoever raised it answers.\n", receipt.Sequence)
	case receipt.Commits == 0:
		_, err = say(t.out, "It was so already.\n")
	default:
		_, err = say(t.out, "Done: number %d in the record.\n", receipt.Sequence)
	}

	return err
}

// findAct finds a command of the API by its name, ignoring case; found is nil if there is none. all lists the names
// of all commands.
func findAct(name string) (found protoreflect.MethodDescriptor, all []string) {
	receipt := (&commandv1.Receipt{}).ProtoReflect().Descriptor().FullName()
	protoregistry.GlobalFiles.RangeFilesByPackage(apiv1.File_tavolo_api_v1_services_proto.Package(), func(file protoreflect.FileDescriptor) bool {
		for i := range file.Services().Len() {
			methods := file.Services().Get(i).Methods()
			for j := range methods.Len() {
				m := methods.Get(j)
				// ImportMinutes has a subcommand of its own.
				if m.Output().FullName() != receipt || m.Name() == "ImportMinutes" {
					continue
				}
				all = append(all, string(m.Name()))
				if strings.EqualFold(string(m.Name()), name) {
					found = m
				}
			}
		}

		return true
	})

	slices.Sort(all)
	return found, all
}

// buildRequest builds a JSON request from name=value pairs. Strings, enums, texts and timestamps are taken literally;
// all other values must be JSON.
func buildRequest(of protoreflect.MessageDescriptor, typed []string) ([]byte, error) {
	text := (&commandv1.Text{}).ProtoReflect().Descriptor().FullName()
	request := map[string]any{}
	for _, pair := range typed {
		name, value, ok := strings.Cut(pair, "=")
		f := of.Fields().ByName(protoreflect.Name(name))
		if f == nil {
			f = of.Fields().ByJSONName(name)
		}

		if !ok || f == nil {
			var names []string
			for i := range of.Fields().Len() {
				names = append(names, string(of.Fields().Get(i).Name()))
			}
			return nil, refuse("tavolo: %q is not understood. %s takes these, each as name=value: %s.", pair, of.Name(), strings.Join(names, ", "))
		}

		switch {
		case f.Message() != nil && f.Message().FullName() == text:
			request[f.JSONName()] = map[string]string{"clear": value}
		case !f.IsList() && (f.Kind() == protoreflect.StringKind || f.Kind() == protoreflect.EnumKind || f.Message() != nil && f.Message().FullName() == "google.protobuf.Timestamp"):
			request[f.JSONName()] = value
		case json.Valid([]byte(value)):
			request[f.JSONName()] = json.RawMessage(value)
		default:
			return nil, refuse("tavolo: %s is no value for %s. Write it as JSON: a number, true, or [\"a\", \"b\"].", value, name)
		}
	}

	return json.Marshal(request)
}
