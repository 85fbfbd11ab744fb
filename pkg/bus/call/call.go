// Package call describes the requests between Tavolo's services.
//
// Each request is declared once, in the subpackage of the service that handles it, with its NATS subject and the types
// of its request and response. Callers (bus.Call), handlers (bus.Handle) and the NATS grants all use that value, so a
// misspelt name or a wrong type does not compile. This package sends nothing itself.
package call

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// Service describes one service and the request-reply methods that it handles over NATS.
type Service struct {
	// Prefix is the first token of every method's NATS subject, such as "people".
	Prefix string
	// Unreadable is the error code that the service returns for a request that it cannot decode, such as
	// "query/unreadable".
	Unreadable string
	// Flags are set on every method of the service, for example Repeatable if all methods are idempotent.
	Flags Flag

	methods []Description
}

// Flag is a bit mask of a method's properties, such as Repeatable.
type Flag uint

const (
	// Repeatable marks an idempotent method. The bus resends its requests if the response is late.
	Repeatable Flag = 1 << iota
	// ForGateway marks a method that the gateway has permission to call. If the gateway may call every method of a
	// service, those methods need no mark.
	ForGateway
)

// Description holds the NATS subject and the message types of one RPC method. Unlike Method it is not generic, so
// different methods can be stored in one slice or map.
type Description struct {
	Subject           string
	Request, Response protoreflect.MessageType
	Service           *Service
	Flags             Flag
}

// Method is a request of type Request that a service answers with a Response.
type Method[Request, Response proto.Message] struct{ Description }

// Describe builds a Method with the NATS subject <prefix>.<name> and the given flags, such as Repeatable. It does not
// add the method to the service's list, so it suits subjects that contain an id known only at run time.
func Describe[Request, Response proto.Message](s *Service, name string, flags ...Flag) Method[Request, Response] {
	var request Request
	var response Response
	description := Description{
		Subject: s.Prefix + "." + name, Service: s, Flags: s.Flags,
		Request: request.ProtoReflect().Type(), Response: response.ProtoReflect().Type(),
	}

	for _, flag := range flags {
		description.Flags |= flag
	}

	return Method[Request, Response]{description}
}

// Declare registers and returns a method of the service with the subject <prefix>.<name>. Call it only to initialize
// package variables. It panics if the subject is already registered.
func Declare[Request, Response proto.Message](s *Service, name string, flags ...Flag) Method[Request, Response] {
	method := Describe[Request, Response](s, name, flags...)
	if _, exists := s.Find(method.Subject); exists {
		panic("call: subject " + method.Subject + " is declared twice")
	}

	s.methods = append(s.methods, method.Description)

	return method
}

// Wildcard returns the subject that matches every method of the service.
func (s *Service) Wildcard() string { return s.Prefix + ".*" }

// Owns reports whether subject begins with the service's prefix.
func (s *Service) Owns(subject string) bool {
	prefix, _, _ := strings.Cut(subject, ".")
	return prefix == s.Prefix
}

// Methods returns the declared methods, in the order of their declaration.
func (s *Service) Methods() []Description { return slices.Clone(s.methods) }

// Find returns the declared method with the given subject.
func (s *Service) Find(subject string) (Description, bool) {
	i := slices.IndexFunc(s.methods, func(d Description) bool { return d.Subject == subject })
	if i < 0 {
		return Description{}, false
	}

	return s.methods[i], true
}

// Subjects returns the NATS subjects of the service's methods that have the given flag, such as ForGateway.
func (s *Service) Subjects(flag Flag) []string {
	var subjects []string
	for _, method := range s.methods {
		if method.Has(flag) {
			subjects = append(subjects, method.Subject)
		}
	}

	return subjects
}

// Has reports whether the given flag is set on the method.
func (d Description) Has(flag Flag) bool { return d.Flags&flag != 0 }
