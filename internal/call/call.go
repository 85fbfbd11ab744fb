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
	// Traits apply to every method of the service.
	Traits Trait

	methods []Description
}

// Trait is a bit set of properties of a method, such as Repeatable.
type Trait uint

const (
	// Repeatable marks an idempotent method. The bus resends its requests if the response is late.
	Repeatable Trait = 1 << iota
	// ForGateway marks a method that the gateway has permission to call. If the gateway may call every method of a
	// service, those methods need no mark.
	ForGateway
)

// Description is a Method without its type parameters, so that methods of different types can share a slice or map.
type Description struct {
	Subject           string
	Request, Response protoreflect.MessageType
	Service           *Service
	Traits            Trait
}

// Method is a request of type Request that a service answers with a Response.
type Method[Request, Response proto.Message] struct{ Description }

// Describe returns a method with the NATS subject <prefix>.<name>. Unlike Declare, it does not register the method in
// the service. Use it for subjects that contain an id, which are known only at run time.
func Describe[Request, Response proto.Message](s *Service, name string, traits ...Trait) Method[Request, Response] {
	var request Request
	var response Response
	description := Description{
		Subject: s.Prefix + "." + name, Service: s, Traits: s.Traits,
		Request: request.ProtoReflect().Type(), Response: response.ProtoReflect().Type(),
	}

	for _, trait := range traits {
		description.Traits |= trait
	}

	return Method[Request, Response]{description}
}

// Declare registers and returns a method of the service with the subject <prefix>.<name>. Call it only to initialize
// package variables. It panics if the subject is already registered.
func Declare[Request, Response proto.Message](s *Service, name string, traits ...Trait) Method[Request, Response] {
	method := Describe[Request, Response](s, name, traits...)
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

// Subjects returns the subjects of the declared methods that have a trait.
func (s *Service) Subjects(trait Trait) []string {
	var subjects []string
	for _, method := range s.methods {
		if method.Has(trait) {
			subjects = append(subjects, method.Subject)
		}
	}

	return subjects
}

// Has reports whether the method has a trait.
func (d Description) Has(trait Trait) bool { return d.Traits&trait != 0 }
