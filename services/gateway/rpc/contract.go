package rpc

import (
	"errors"
	"fmt"
	"maps"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
)

// Methods returns all API methods, by matching the RPCs in the proto files with the table in methods.go. It fails if
// the two disagree, or if a method other than a command declares no redaction function.
func Methods() ([]*Method, error) { return bindMethods(methodTable) }

// bindMethods pairs every RPC in the proto files with its configuration in table, which is keyed by request type. It
// returns all mismatches as one joined error.
func bindMethods(table map[protoreflect.FullName]*methodConfig) (methods []*Method, err error) {
	unusedConfigs := maps.Clone(table)
	for descriptor := range protoMethods {
		request := descriptor.Input().FullName()
		delete(unusedConfigs, request)

		method, bindErr := bind(descriptor, table[request])
		if bindErr != nil {
			err = errors.Join(err, fmt.Errorf("gateway: configure %s (rpc/methods.go): %w", descriptor.FullName(), bindErr))
			continue
		}
		methods = append(methods, method)
	}

	for request := range unusedConfigs {
		err = errors.Join(err, fmt.Errorf("gateway: rpc/methods.go lists request type %s, which no RPC takes", request))
	}

	return methods, err
}

// protoMethods iterates over all RPC methods that the API's proto files declare.
func protoMethods(yield func(protoreflect.MethodDescriptor) bool) {
	protoregistry.GlobalFiles.RangeFilesByPackage(access.APIPackage, func(file protoreflect.FileDescriptor) bool {
		for i := range file.Services().Len() {
			methods := file.Services().Get(i).Methods()
			for j := range methods.Len() {
				if !yield(methods.Get(j)) {
					return false
				}
			}
		}
		return true
	})
}

// bind combines an RPC's proto descriptor with its configuration from methods.go, and checks that the two agree. config
// may be nil for a command, which then gets the defaults.
func bind(descriptor protoreflect.MethodDescriptor, config *methodConfig) (*Method, error) {
	field := commandField(descriptor.Input())
	isCommand := field != nil
	if isCommand && config == nil {
		request := (&commandv1.Command{}).ProtoReflect().NewField(field).Message().Type()
		receipt := (&commandv1.Receipt{}).ProtoReflect().Type()
		config = &methodConfig{steps: steps{request: request, response: receipt}}
	}
	if !isCommand && (config == nil || config.redact == nil) {
		return nil, errors.New("the method table declares no redaction function for this method")
	}

	method, err := access.NewMethod(descriptor, config.Rules)
	if err != nil {
		return nil, err
	}

	switch {
	case config.response.Descriptor().FullName() != descriptor.Output().FullName():
		return nil, fmt.Errorf("the response must be a %s as in the method table", config.response.Descriptor().FullName())
	case isCommand && method.ReadOnly(), config.isQuery && !method.ReadOnly():
		return nil, errors.New("idempotency_level must be NO_SIDE_EFFECTS for queries, but not for commands")
	}

	return &Method{Method: method, steps: config.steps, commandField: field}, nil
}

// commandFields returns the oneof of tavolo.command.v1.Command, which has one field for each type of command.
func commandFields() protoreflect.OneofDescriptor {
	return (*commandv1.Command)(nil).ProtoReflect().Descriptor().Oneofs().ByName("of")
}

// commandField returns the field of tavolo.command.v1.Command that holds requests of this type, or nil if the request
// is not a command.
func commandField(request protoreflect.MessageDescriptor) protoreflect.FieldDescriptor {
	fields := commandFields().Fields()
	for i := range fields.Len() {
		if fields.Get(i).Message().FullName() == request.FullName() {
			return fields.Get(i)
		}
	}

	return nil
}
