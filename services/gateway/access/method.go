package access

import (
	"errors"
	"fmt"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"

	"tavolo/pkg/apidoc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// accountService is the service for accounts and invitations.
const accountService = "AccountService"

// APIPrefix precedes the name of a service in the full name of a method.
const APIPrefix = "tavolo.api.v1."

// FeedService is the service for subscriptions of feeds.
const FeedService = "FeedService"

// APIPackage contains the services of the API.
const APIPackage = "tavolo.api.v1"

// Method describes one RPC.
type Method struct {
	Descriptor    protoreflect.MethodDescriptor
	Procedure     string // the path: /tavolo.api.v1.RoleService/Why
	Grant         apiv1.Grant
	anyone        bool // needs no authentication
	Input, Output protoreflect.MessageType
	// Command is the field of the command envelope for the request; nil for other methods.
	Command protoreflect.FieldDescriptor
	// QuerySubject is the NATS subject of a query; "" for other methods.
	QuerySubject string
	// ReadsDocument marks ReadDocument, which Options.Read handles and which stores nothing.
	ReadsDocument bool
	// Account marks the methods of accountService and FeedService.
	Account bool
}

// ReadOnly reports whether the method changes nothing, so that GET is allowed.
func (m *Method) ReadOnly() bool {
	o, ok := m.Descriptor.Options().(*descriptorpb.MethodOptions)
	return ok && o.GetIdempotencyLevel() == descriptorpb.MethodOptions_NO_SIDE_EFFECTS
}

// Imports reports whether the method is ImportMinutes, which has a large body and runs Options.Import.
func (m *Method) Imports() bool {
	return m.Command == nil && m.QuerySubject == "" && !m.Account && !m.ReadsDocument
}

// HasLists reports whether a request contains a list that grows with the number
// of people, such as an electorate, seats or ballots.
func (m *Method) HasLists() bool {
	fields := m.Descriptor.Input().Fields()
	for i := range fields.Len() {
		if f := fields.Get(i); f.IsList() && f.Message() != nil {
			return true
		}
	}
	return false
}

// Methods returns all methods of the API by full name.
func Methods() (map[string]*Method, error) {
	methods := map[string]*Method{}
	var failed error

	protoregistry.GlobalFiles.RangeFilesByPackage(APIPackage, func(file protoreflect.FileDescriptor) bool {
		for i := range file.Services().Len() {
			service := file.Services().Get(i)
			for j := range service.Methods().Len() {
				m, err := newMethod(service.Methods().Get(j))
				if err != nil {
					failed = errors.Join(failed, err)
					continue
				}
				methods[string(m.Descriptor.FullName())] = m
			}
		}

		return true
	})

	return methods, failed
}

func newMethod(d protoreflect.MethodDescriptor) (*Method, error) {
	m := &Method{Descriptor: d, Procedure: "/" + string(d.Parent().FullName()) + "/" + string(d.Name())}
	var err error
	if m.Grant, m.anyone, err = declaredAccess(d); err != nil {
		return nil, err
	}
	if m.Input, err = protoregistry.GlobalTypes.FindMessageByName(d.Input().FullName()); err != nil {
		return nil, fmt.Errorf("gateway: %s: %w", d.FullName(), err)
	}
	if m.Output, err = protoregistry.GlobalTypes.FindMessageByName(d.Output().FullName()); err != nil {
		return nil, fmt.Errorf("gateway: %s: %w", d.FullName(), err)
	}

	of := (*commandv1.Command)(nil).ProtoReflect().Descriptor().Oneofs().ByName("of").Fields()
	for i := range of.Len() {
		if of.Get(i).Message().FullName() == d.Input().FullName() {
			m.Command = of.Get(i)
		}
	}

	if service := d.Parent().Name(); service == accountService || service == FeedService {
		m.Account = true
		return m, nil
	}

	if _, ok := SpeakerRules[d.Name()]; !ok && m.Grant == apiv1.Grant_GRANT_TAKE_PART {
		return nil, fmt.Errorf("gateway: %s: it is not said who may speak in it for whom; add a row to voices", d.FullName())
	}

	_, imports := m.Input.Zero().Interface().(*apiv1.ImportMinutesRequest)
	_, receipt := m.Output.Zero().Interface().(*commandv1.Receipt)
	if writes := m.Command != nil || imports; writes != receipt || writes == m.ReadOnly() {
		return nil, fmt.Errorf(
			"gateway: %s: a command is answered by a Receipt, and only a question is NO_SIDE_EFFECTS", d.FullName(),
		)
	}

	_, m.ReadsDocument = m.Input.Zero().Interface().(*apiv1.ReadDocumentRequest)
	if m.Command == nil && !imports && !m.ReadsDocument {
		m.QuerySubject = apidoc.Question(d)
	}

	return m, nil
}
