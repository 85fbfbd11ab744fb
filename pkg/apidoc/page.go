package apidoc

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"fmt"
	"html/template"

	"google.golang.org/protobuf/reflect/protoreflect"
)

var (
	//go:embed page.html
	pageTemplateSource string
	//go:embed page.css
	styleSheet []byte

	pageTemplate = template.Must(template.New("page").Parse(pageTemplateSource))
)

// Style returns the page's style sheet, which is served as /docs.css. The page contains no inline styles, so that
// the Content Security Policy can forbid them.
func Style() []byte { return styleSheet }

// The data for the page template.
type (
	pageService struct {
		Name, Description string
		Methods           []pageMethod
	}
	pageMethod struct {
		Name, Description, Path string
		Grant                   string // the permission level that the method requires
		ReadOnly                bool
		Addresses               []string // REST-style alternatives to Path
		Example                 string   // an example request, as JSON
		Request, Response       pageMessage
	}
	pageMessage struct {
		Name, Description string
		Fields            []pageField
	}
	pageField struct{ Name, Type, Description string }
)

// Page returns the API reference as an HTML page that needs no JavaScript.
func Page(version string, aliases []Alias) ([]byte, error) {
	services, err := apiServices()
	if err != nil {
		return nil, err
	}

	data := struct {
		Version  string
		Services []pageService
		Topics   []Topic
	}{Version: orUnversioned(version), Topics: Topics}

	for _, descriptor := range services {
		service := pageService{Name: string(descriptor.Name()), Description: comment(descriptor)}
		for _, m := range elements(descriptor.Methods()) {
			method, err := newPageMethod(m, aliases)
			if err != nil {
				return nil, err
			}
			service.Methods = append(service.Methods, method)
		}
		data.Services = append(data.Services, service)
	}

	var page bytes.Buffer
	if err := pageTemplate.Execute(&page, data); err != nil {
		return nil, fmt.Errorf("apidoc: render page: %w", err)
	}

	return page.Bytes(), nil
}

// newPageMethod returns the template data for one API method, including an example request and the method's aliases.
func newPageMethod(descriptor protoreflect.MethodDescriptor, aliases []Alias) (pageMethod, error) {
	exampleJSON, err := example(descriptor.Input())
	if err != nil {
		return pageMethod{}, err
	}

	var indented bytes.Buffer
	if err := json.Indent(&indented, exampleJSON, "", "  "); err != nil {
		return pageMethod{}, fmt.Errorf("apidoc: indent example of %s: %w", descriptor.Name(), err)
	}

	method := pageMethod{
		Name: string(descriptor.Name()), Description: comment(descriptor), Path: procedurePath(descriptor),
		Grant: requiredGrant(descriptor), ReadOnly: isReadOnly(descriptor), Example: indented.String(),
		Request: newPageMessage(descriptor.Input()), Response: newPageMessage(descriptor.Output()),
	}
	for _, alias := range aliases {
		if alias.Method == string(descriptor.FullName()) {
			method.Addresses = append(method.Addresses, alias.Path)
		}
	}

	return method, nil
}

func newPageMessage(m protoreflect.MessageDescriptor) pageMessage {
	message := pageMessage{Name: string(m.Name()), Description: comment(m)}
	for _, f := range elements(m.Fields()) {
		field := pageField{Name: f.JSONName(), Type: typeName(f), Description: comment(f)}
		message.Fields = append(message.Fields, field)
	}
	return message
}

// typeName describes the type of a field for readers, for example "list of Item".
func typeName(f protoreflect.FieldDescriptor) string {
	if f.IsMap() {
		return "map of " + typeName(f.MapValue())
	}

	name := f.Kind().String()
	switch {
	case f.Enum() != nil:
		name = string(f.Enum().Name())
	case f.Message() != nil:
		name = string(f.Message().Name())
	}

	if f.IsList() {
		return "list of " + name
	}

	return name
}
