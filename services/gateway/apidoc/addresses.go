package apidoc

import (
	_ "embed"
	"sync"

	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// addressesJSON describes the addresses for programs that are no methods of the contract. A test of the gateway
// compares it with the routing table.
//
//go:embed addresses.json
var addressesJSON []byte

type addressBook struct {
	Tags      []struct{ Name, Description string }
	Addresses []address
	// Parameters are OpenAPI parameter objects, by the keys that addresses use.
	Parameters map[string]object
}

type address struct {
	ID, Tag, Method, Path, Summary string
	// Access is a grant, "anyone", or the kind of token: "subscription" or "metrics".
	Access string
	// Types are the media types that the response can have.
	Types []string
	// Body names the schema of the response, if it has one: "feed", "entries" or "status".
	Body       string
	Parameters []string
}

var loadAddresses = sync.OnceValue(func() addressBook {
	return decodeEmbedded[addressBook]("addresses.json", addressesJSON)
})

func (b *openAPIBuilder) body(a address) object {
	text := object{"type": "string"}
	listOf := func(items object) object { return object{"type": "array", "items": items} }
	with := func(properties object) object { return object{"type": "object", "properties": properties} }

	switch a.Body {
	case "feed":
		item := with(object{
			"id": text, "url": text, "title": text, "content_text": text, "date_published": text,
			"_tavolo": b.ref((*feedv1.NumberedEntry)(nil).ProtoReflect().Descriptor()),
		})
		return object{"schema": with(object{"version": text, "title": text, "next_url": text, "items": listOf(item)})}
	case "entries":
		return object{"schema": b.ref(findMessage("tavolo.feed.v1.EntryPage"))}
	case "status":
		return object{"schema": with(object{"status": text})}
	}
	return object{}
}

func (b *openAPIBuilder) addressOperation(book addressBook, a address) object {
	parameters := []object{}
	for _, key := range a.Parameters {
		parameters = append(parameters, book.Parameters[key])
	}

	content := object{}
	for _, mediaType := range a.Types {
		content[mediaType] = b.body(a)
	}

	operation := object{
		"operationId": a.ID, "tags": []string{a.Tag}, "summary": firstSentence(a.Summary), "description": a.Summary,
		"parameters": parameters,
		"responses": object{
			"200":     object{"description": firstSentence(a.Summary), "content": content},
			"default": b.Responses.Refusal,
		},
	}

	switch a.Access {
	case "anyone":
		operation["security"] = []object{}
	case "subscription", "metrics":
		operation["security"] = []object{{a.Access: []string{}}}
	default:
		operation["x-tavolo-grant"] = a.Access
	}

	return operation
}
