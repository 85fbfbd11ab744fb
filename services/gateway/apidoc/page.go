package apidoc

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"fmt"
	"html/template"
	"strings"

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
		Verbs, Grant            string
		Addresses               []string // REST-style alternatives to Path
		Example                 string   // a request, as JSON
		Messages                []pageMessage
	}
	pageMessage struct {
		Name, Description string
		Fields            []pageField
	}
	pageField struct{ Name, Type, Description string }
	pageStep  struct{ Service, Method, Summary, Example string }
)

// Page returns the first page of the documentation, /docs: the calls of docs/api.md, and links to the pages of ServicePages.
func Page(version string, aliases []Alias) ([]byte, error) {
	services := pageServices(aliases)
	return render("overview", map[string]any{
		"Version": orUnversioned(version), "Steps": pageSteps(services), "Services": services, "Topics": Topics,
	})
}

func pageSteps(services []pageService) (steps []pageStep) {
	byPath := map[string]pageStep{}
	for _, service := range services {
		for _, method := range service.Methods {
			byPath[method.Path] = pageStep{Service: service.Name, Method: method.Name, Summary: firstSentence(method.Description)}
		}
	}

	for _, example := range loadExamples() {
		step := byPath[example.Path]
		step.Example = indent(example.Request)
		steps = append(steps, step)
	}
	return steps
}

// indent returns "" for a method without an example.
func indent(request json.RawMessage) string {
	var indented bytes.Buffer
	_ = json.Indent(&indented, request, "", "  ") // loadExamples has checked the JSON
	return indented.String()
}

// ServicePages returns the reference as one HTML page for each service, by the service's name. They are served below
// /docs/.
func ServicePages(aliases []Alias) (pages map[string][]byte, err error) {
	pages = map[string][]byte{}
	for _, service := range pageServices(aliases) {
		if pages[service.Name], err = render("service", service); err != nil {
			return nil, err
		}
	}

	return pages, nil
}

func render(name string, data any) ([]byte, error) {
	var page bytes.Buffer
	if err := pageTemplate.ExecuteTemplate(&page, name, data); err != nil {
		return nil, fmt.Errorf("apidoc: render page: %w", err)
	}
	return page.Bytes(), nil
}

func pageServices(aliases []Alias) (services []pageService) {
	for _, descriptor := range apiServices() {
		service := pageService{Name: string(descriptor.Name()), Description: comment(descriptor)}
		for _, m := range elements(descriptor.Methods()) {
			service.Methods = append(service.Methods, newPageMethod(m, aliases))
		}
		services = append(services, service)
	}

	book := loadAddresses()
	for _, tag := range book.Tags {
		service := pageService{Name: tag.Name, Description: tag.Description}
		for _, a := range book.Addresses {
			if a.Tag == tag.Name {
				service.Methods = append(service.Methods, newPageAddress(book, a))
			}
		}
		services = append(services, service)
	}

	return services
}

func newPageAddress(book addressBook, a address) pageMethod {
	method := pageMethod{Name: a.ID, Description: a.Summary, Path: a.Path, Verbs: strings.ToUpper(a.Method), Grant: a.Access}
	if len(a.Parameters) == 0 {
		return method
	}

	parameters := pageMessage{Name: "Parameters", Description: "The response is " + strings.Join(a.Types, " or ") + "."}
	for _, key := range a.Parameters {
		parameter := book.Parameters[key]
		description := fmt.Sprint(parameter["description"])
		if value, isShown := parameter["example"]; isShown {
			description += fmt.Sprint(" Example: ", value)
		}
		parameters.Fields = append(parameters.Fields, pageField{
			Name: fmt.Sprint(parameter["name"]), Type: fmt.Sprint("in the ", parameter["in"]), Description: description,
		})
	}
	method.Messages = []pageMessage{parameters}

	return method
}

func newPageMethod(descriptor protoreflect.MethodDescriptor, aliases []Alias) pageMethod {
	method := pageMethod{
		Name: string(descriptor.Name()), Description: comment(descriptor), Path: procedurePath(descriptor),
		Verbs: "POST", Grant: requiredGrant(descriptor), Example: indent(exampleOf(descriptor)),
		Messages: []pageMessage{newPageMessage(descriptor.Input()), newPageMessage(descriptor.Output())},
	}
	if isReadOnly(descriptor) {
		method.Verbs = "POST or GET"
	}
	for _, alias := range aliases {
		if alias.Method == string(descriptor.FullName()) {
			method.Addresses = append(method.Addresses, alias.Path)
		}
	}

	return method
}

func newPageMessage(m protoreflect.MessageDescriptor) pageMessage {
	message := pageMessage{Name: string(m.Name()), Description: comment(m)}
	for _, f := range elements(m.Fields()) {
		message.Fields = append(message.Fields, pageField{Name: f.JSONName(), Type: typeName(f), Description: comment(f)})
	}
	return message
}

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
