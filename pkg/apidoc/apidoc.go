// Package apidoc generates the API documents from the contract: OpenAPI 3.1 for HTTP, AsyncAPI 3.0 for the live
// meeting and NATS, and an HTML page for people. The comments in the .proto files become the descriptions, so
// nothing is written twice.
//
// Compiled descriptors contain no comments. Therefore a descriptor set with comments is embedded beside this file:
//
//	npx --yes --package=@bufbuild/buf@1.75.0 buf build -o pkg/apidoc/api.binpb
//
// A test fails if it differs from the compiled contract.
//
// The gateway serves the documents.
package apidoc

import (
	"cmp"
	_ "embed"
	"fmt"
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

// Alias is a short address of a method, for people who type addresses.
type Alias struct {
	// Method is the full name of the method: tavolo.api.v1.RoleService.ListRoles.
	Method string
	// Path is the address. Names in braces are fields of the method's request.
	Path string
	// File means that the response is the minutes file itself, without the message around it.
	File bool
}

var pathParameter = regexp.MustCompile(`\{([a-z_]+)\}`)

// Fields returns the names in braces, in order.
func (a Alias) Fields() (names []string) {
	for _, m := range pathParameter.FindAllStringSubmatch(a.Path, -1) {
		names = append(names, m[1])
	}
	return names
}

// Files returns the contract with its comments.
var Files = sync.OnceValues(func() (*protoregistry.Files, error) {
	var set descriptorpb.FileDescriptorSet
	if err := proto.Unmarshal(descriptorSet, &set); err != nil {
		return nil, fmt.Errorf("apidoc: decode api.binpb: %w; regenerate it with buf build", err)
	}

	files, err := protodesc.NewFiles(&set)
	if err != nil {
		return nil, fmt.Errorf("apidoc: resolve api.binpb: %w; regenerate it with buf build", err)
	}

	return files, nil
})

// apiServices returns the API's services in the order of the contract.
func apiServices() (descriptors []protoreflect.ServiceDescriptor, err error) {
	files, err := Files()
	if err != nil {
		return nil, err
	}

	files.RangeFilesByPackage(apiPackage, func(f protoreflect.FileDescriptor) bool {
		descriptors = append(descriptors, elements(f.Services())...)
		return true
	})

	slices.SortStableFunc(descriptors, func(a, b protoreflect.ServiceDescriptor) int {
		return cmp.Or(strings.Compare(a.ParentFile().Path(), b.ParentFile().Path()), a.Index()-b.Index())
	})

	return descriptors, nil
}

// descriptorList is a list of the contract, such as the methods of a service.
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

// comment returns the contract's comment on d as one paragraph.
func comment(d protoreflect.Descriptor) string {
	location := d.ParentFile().SourceLocations().ByDescriptor(d)
	return strings.Join(strings.Fields(location.LeadingComments), " ")
}

func procedurePath(m protoreflect.MethodDescriptor) string {
	return "/" + string(m.Parent().FullName()) + "/" + string(m.Name())
}

// isReadOnly reports whether the contract marks a method as free of side effects.
func isReadOnly(m protoreflect.MethodDescriptor) bool {
	o, ok := m.Options().(*descriptorpb.MethodOptions)
	return ok && o.GetIdempotencyLevel() == descriptorpb.MethodOptions_NO_SIDE_EFFECTS
}

func takesCommand(m protoreflect.MethodDescriptor) bool {
	bodies := (*commandv1.Command)(nil).ProtoReflect().Descriptor().Oneofs().ByName("of").Fields()
	return slices.ContainsFunc(elements(bodies), func(body protoreflect.FieldDescriptor) bool {
		return body.Message().FullName() == m.Input().FullName()
	})
}

// requiredGrant returns the lowest grant that a method requires, as the contract names it: read, take_part, facilitate,
// administer, or anyone if none is required.
func requiredGrant(m protoreflect.MethodDescriptor) string {
	access, _ := proto.GetExtension(m.Options(), apiv1.E_Access).(*apiv1.Access)
	if access.GetAnyone() {
		return "anyone"
	}
	return strings.ToLower(strings.TrimPrefix(access.GetGrant().String(), "GRANT_"))
}
