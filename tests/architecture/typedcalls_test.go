package architecture

import (
	"fmt"
	"go/ast"
	"go/token"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"tavolo/pkg/bus/call"
	"tavolo/pkg/bus/call/ballotcall"
	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	_ "tavolo/proto/tavolo/api/v1" // registers the services of the API
)

// testsWireFormat reports whether a file may spell subjects and method names: it declares them, or it tests that
// they stay as other programs know them.
func testsWireFormat(file string) bool {
	return strings.HasPrefix(file, "pkg/bus/call/") || path.Base(file) == "wire_test.go" ||
		strings.HasPrefix(file, "pkg/bus/") && isTest(file) || strings.HasPrefix(file, "tests/architecture/")
}

// callMatcher returns a test for the subjects between services and the methods of the API, from their declarations.
func callMatcher() func(literal string) bool {
	isSubject := map[string]bool{}
	for _, service := range []*call.Service{query.Service, peoplecall.Service, feedcall.Service, ballotcall.Service} {
		isSubject[service.Prefix+"."], isSubject[service.Prefix+".*"] = true, true
		for _, method := range service.Methods() {
			isSubject[method.Subject] = true
		}
	}

	var services []string
	protoregistry.GlobalFiles.RangeFilesByPackage("tavolo.api.v1", func(file protoreflect.FileDescriptor) bool {
		for i := range file.Services().Len() {
			services = append(services, string(file.Services().Get(i).Name()))
		}
		return true
	})

	subjectOfWorkspace := regexp.MustCompile(`^(cmd|changed|left)\.`)
	method := regexp.MustCompile(`\b(` + strings.Join(services, "|") + `)[./]([A-Z]|$)`)

	return func(literal string) bool {
		namesService := slices.ContainsFunc(services, func(service string) bool { return strings.Contains(literal, service) })
		return isSubject[literal] || subjectOfWorkspace.MatchString(literal) || namesService && method.MatchString(literal)
	}
}

func TestCallsAreNotNamedByLiterals(t *testing.T) {
	t.Parallel()

	namesCall := callMatcher()
	for _, planted := range []string{"query.why", "people.", "cmd.dsm", "RoleService.Why", "/tavolo.api.v1.RoleService/Why"} {
		if !namesCall(planted) {
			t.Errorf("the pattern misses %q, want a match", planted)
		}
	}

	files := token.NewFileSet()
	for _, file := range slices.DeleteFunc(projectFiles(t, ".go"), testsWireFormat) {
		ast.Inspect(parseFile(t, files, file), func(node ast.Node) bool {
			literal, ok := node.(*ast.BasicLit)
			if ok && literal.Kind == token.STRING && namesCall(literal.Value[1:len(literal.Value)-1]) {
				t.Errorf("%s: %.70s names a call, want its declaration", files.Position(literal.Pos()), literal.Value)
			}
			return true
		})
	}
}

// Each line of the package that ends in "wrong" must be a compile error, and no other.
func TestWrongCallsDoNotCompile(t *testing.T) {
	t.Parallel()

	const file = "tests/architecture/testdata/wrongcalls/wrongcalls.go"
	build := exec.Command("go", "build", "-gcflags=-e", "./"+path.Dir(file))
	build.Dir = root
	output, _ := build.CombinedOutput()

	for i, line := range strings.Split(readFile(t, file), "\n") {
		got := strings.Contains(string(output), fmt.Sprintf("wrongcalls.go:%d:", i+1))
		if want := strings.HasSuffix(line, "// wrong"); got != want {
			t.Errorf("line %d is a compile error: %v, want %v\n%s", i+1, got, want, output)
		}
	}
}
