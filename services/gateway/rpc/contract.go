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

// Methods returns all API methods. It pairs each RPC in the proto files with its entry in methodTable, and fails if
// they do not match. It also fails if a method that is not a command has no function to redact its response.
func Methods() ([]*Method, error) { return bindMethods(methodTable) }

func bindMethods(table map[protoreflect.FullName]*methodConfig) (methods []*Method, err error) {
	unusedConfigs := maps.Clone(table)
	for descriptor := range protoMethods {
		requestType := descriptor.Input().FullName()
		delete(unusedConfigs, requestType)

		method, bindErr := bind(descriptor, table[requestType])
		if bindErr != nil {
			err = errors.Join(err, fmt.Errorf("gateway: configure %s (rpc/methods.go): %w", descriptor.FullName(), bindErr))
			continue
		}
		methods = append(methods, method)
	}

	for requestType := range unusedConfigs {
		err = errors.Join(err, fmt.Errorf("gateway: no RPC matches the entry %s in rpc/methods.go", requestType))
	}

	return methods, err
}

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

// bind builds a Method from an RPC's proto descriptor and its entry in the method table, and checks that the two agree.
// config may be nil for a command, which then gets the default configuration.
func bind(descriptor protoreflect.MethodDescriptor, config *methodConfig) (*Method, error) {
	field := commandField(descriptor.Input())
	isCommand := field != nil
	if isCommand && config == nil {
		emptyRequest := (&commandv1.Command{}).ProtoReflect().NewField(field).Message()
		emptyReceipt := (&commandv1.Receipt{}).ProtoReflect()
		config = &methodConfig{
			requestType: emptyRequest.Type(), responseType: emptyReceipt.Type(),
		}
	}
	hasRedaction := config != nil && config.redact != nil
	if !isCommand && !hasRedaction {
		return nil, errors.New("the RPC needs an entry in rpc/methods.go with a redaction function for its response")
	}

	method, err := access.NewMethod(descriptor, config.Rules)
	if err != nil {
		return nil, err
	}

	wantResponse := config.responseType.Descriptor().FullName()
	switch {
	case descriptor.Output().FullName() != wantResponse:
		return nil, fmt.Errorf("the RPC's proto response type differs from %s, its type in rpc/methods.go", wantResponse)
	case isCommand && method.ReadOnly(), config.isQuery && !method.ReadOnly():
		return nil, errors.New("a query must set idempotency_level = NO_SIDE_EFFECTS, and a command must not set it")
	}

	return &Method{Method: method, methodPipeline: config.methodPipeline, commandField: field}, nil
}

func commandFields() protoreflect.OneofDescriptor {
	return (*commandv1.Command)(nil).ProtoReflect().Descriptor().Oneofs().ByName("of")
}

func commandField(request protoreflect.MessageDescriptor) protoreflect.FieldDescriptor {
	fields := commandFields().Fields()
	for i := range fields.Len() {
		if fields.Get(i).Message().FullName() == request.FullName() {
			return fields.Get(i)
		}
	}

	return nil
}
