// Package apidoc generates the API documentation from the contract, which is the set of .proto files: OpenAPI 3.1 for
// HTTP, AsyncAPI 3.0 for WebSocket and NATS, and an HTML page. The comments in the .proto files become the
// descriptions, so nothing is written twice. The gateway serves the documents.
//
// Compiled descriptors contain no comments, so this package embeds a descriptor set that has them:
//
//	npx --yes --package=@bufbuild/buf@1.76.0 buf build -o services/gateway/apidoc/api.binpb
//
// A test fails if that file differs from the compiled descriptors.
package apidoc

import (
	"cmp"
	_ "embed"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"sync"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

//go:embed api.binpb
var descriptorSet []byte

// apiPackage is the proto package with the services that the gateway serves.
const apiPackage = "tavolo.api.v1"

// Alias is a REST-style GET path for an API method, as an alternative to its Connect path.
type Alias struct {
	// Method is the full name of the method, such as tavolo.api.v1.RoleService.ListRoles.
	Method string
	// Path is the URL path. Each name in braces is a field of the method's request.
	Path string
	// File is a flag: it is true if this URL path responds with a download of meeting minutes instead of JSON.
	File bool
}

var pathParameterPattern = regexp.MustCompile(`\{([a-z_]+)\}`)

// Fields returns the names of the request fields that appear in braces in a.Path, in order.
func (a Alias) Fields() (names []string) {
	for _, match := range pathParameterPattern.FindAllStringSubmatch(a.Path, -1) {
		names = append(names, match[1])
	}
	return names
}

// Contract returns the .proto files as a FileDescriptorSet with comments, from which buf and protoc generate code.
// Callers must not modify it.
func Contract() []byte { return descriptorSet }

// Files returns the descriptors of the .proto files, including their comments. Like the other embedded files, api.binpb
// can only be invalid in a broken build, so Files panics then.
var Files = sync.OnceValue(func() *protoregistry.Files {
	var set descriptorpb.FileDescriptorSet
	decodeErr := proto.Unmarshal(descriptorSet, &set)
	files, err := protodesc.NewFiles(&set)
	if err := cmp.Or(decodeErr, err); err != nil {
		panic("apidoc: decode api.binpb: " + err.Error() + "; regenerate it with buf build")
	}
	return files
})

func decodeEmbedded[T any](name string, data []byte) (value T) {
	if err := json.Unmarshal(data, &value); err != nil {
		panic("apidoc: decode " + name + ": " + err.Error())
	}
	return value
}

// findMessage returns the descriptor of a message, including its comments.
func findMessage(name string) protoreflect.Descriptor {
	message, err := Files().FindDescriptorByName(protoreflect.FullName(name))
	if err != nil {
		panic("apidoc: api.binpb has no message " + name)
	}
	return message
}

func apiServices() (descriptors []protoreflect.ServiceDescriptor) {
	Files().RangeFilesByPackage(apiPackage, func(f protoreflect.FileDescriptor) bool {
		descriptors = append(descriptors, elements(f.Services())...)
		return true
	})

	slices.SortStableFunc(descriptors, func(a, b protoreflect.ServiceDescriptor) int {
		return cmp.Or(strings.Compare(a.ParentFile().Path(), b.ParentFile().Path()), a.Index()-b.Index())
	})

	return descriptors
}

// descriptorList is one of protoreflect's list types, such as MethodDescriptors.
type descriptorList[T any] interface {
	Len() int
	Get(int) T
}

func elements[T any](list descriptorList[T]) (descriptors []T) {
	for i := range list.Len() {
		descriptors = append(descriptors, list.Get(i))
	}
	return descriptors
}

func comment(d protoreflect.Descriptor) string {
	return strings.Join(strings.Fields(d.ParentFile().SourceLocations().ByDescriptor(d).LeadingComments), " ")
}

func procedurePath(m protoreflect.MethodDescriptor) string {
	return "/" + string(m.Parent().FullName()) + "/" + string(m.Name())
}

func isReadOnly(m protoreflect.MethodDescriptor) bool {
	options, ok := m.Options().(*descriptorpb.MethodOptions)
	return ok && options.GetIdempotencyLevel() == descriptorpb.MethodOptions_NO_SIDE_EFFECTS
}

func takesCommand(m protoreflect.MethodDescriptor) bool {
	command := (*commandv1.Command)(nil).ProtoReflect().Descriptor()
	variants := command.Oneofs().ByName("of").Fields()
	return slices.ContainsFunc(elements(variants), func(variant protoreflect.FieldDescriptor) bool {
		return variant.Message().FullName() == m.Input().FullName()
	})
}

func requiredGrant(m protoreflect.MethodDescriptor) string {
	access, _ := proto.GetExtension(m.Options(), apiv1.E_Access).(*apiv1.Access)
	if access.GetAnyone() {
		return "anyone"
	}
	return strings.ToLower(strings.TrimPrefix(access.GetGrant().String(), "GRANT_"))
}
