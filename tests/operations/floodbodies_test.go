package operations

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"tavolo/pkg/formats/minutesfile"
	"tavolo/services/gateway/edge"
	"tavolo/services/gateway/rpc"
)

// floodBody is one shape of the largest body that a route takes.
type floodBody struct {
	name, query, contentType string
	content                  []byte
	isCompressed             bool
}

const (
	// spareBytes and spareValues are left for the ids beside what fills a body.
	spareBytes, spareValues = 1 << 10, 100
	mostValues              = edge.MaxBodyValues - spareValues
)

// withCompressed adds a compressed copy of each body.
func withCompressed(t *testing.T, bodies []floodBody) []floodBody {
	for _, body := range bodies {
		var packed bytes.Buffer
		writer, _ := gzip.NewWriterLevel(&packed, gzip.BestSpeed) // the level is valid
		_, err := writer.Write(body.content)
		if err := errors.Join(err, writer.Close()); err != nil {
			t.Fatal(err)
		}

		body.name, body.content, body.isCompressed = body.name+", compressed", packed.Bytes(), true
		bodies = append(bodies, body)
	}
	return bodies
}

// largestRequests fills each list, text and file of a method's request in turn, up to the method's limit.
func largestRequests(t *testing.T, method *rpc.Method) []floodBody {
	limit := method.BodyLimit(edge.DefaultLimits)
	size, fields := int(limit.Bytes)-spareBytes, limit.Message.Fields()

	ids := dynamicpb.NewMessage(limit.Message)
	for name, values := range floodIDs {
		if field := fields.ByName(protoreflect.Name(name)); field != nil && field.Kind() == protoreflect.StringKind && !field.IsList() {
			ids.Set(field, protoreflect.ValueOfString(values[0]))
		}
	}
	binaryIDs, binaryErr := proto.Marshal(ids)
	jsonIDs, jsonErr := protojson.Marshal(ids)
	if err := errors.Join(binaryErr, jsonErr); err != nil {
		t.Fatal(err)
	}

	var bodies []floodBody
	add := func(name string, encodedField []byte) {
		bodies = append(bodies, floodBody{name: name, contentType: "application/proto", content: slices.Concat(binaryIDs, encodedField)})
	}
	if limit.FileBytes > 0 {
		for _, file := range largestFiles(int(limit.FileBytes)) {
			add(file.name, encodeField(fields.ByName("file"), file.content))
		}
	}
	for _, filled := range filledFields(limit.Message, size, 2) {
		add(filled.name, filled.content)
	}

	padded := append(jsonIDs, strings.Repeat(" ", size)...)
	bodies = append(bodies, floodBody{name: "spaces", contentType: "application/json", content: padded})
	return withCompressed(t, bodies[:min(len(bodies), floodSize/2)])
}

func encodeField(field protoreflect.FieldDescriptor, content []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(nil, field.Number(), protowire.BytesType), content)
}

// filledFields returns the encoding of each list and text of a message, at about size bytes. It goes depth messages deep.
func filledFields(message protoreflect.MessageDescriptor, size, depth int) (filled []floodBody) {
	for i := range message.Fields().Len() {
		field := message.Fields().Get(i)
		add := func(shape string, content []byte) {
			filled = append(filled, floodBody{name: string(field.Name()) + ": " + shape, content: content})
		}

		isText := field.Kind() == protoreflect.StringKind && floodIDs[string(field.Name())] == nil
		switch empty := encodeField(field, nil); {
		case field.IsList() && !field.IsPacked():
			add("the most entries", bytes.Repeat(empty, min(mostValues, size/len(empty))))
			add("entries in every byte", bytes.Repeat(empty, size/len(empty)))
		case isText:
			add("lines", encodeField(field, bytes.Repeat([]byte("a\n"), size/2)))
		}

		if field.Message() != nil && !field.IsMap() && depth > 0 {
			for _, inner := range filledFields(field.Message(), size, depth-1) {
				add(inner.name, encodeField(field, inner.content))
			}
		}
	}
	return filled
}

// largestFiles returns minutes files at each of their limits, and a text of size bytes.
func largestFiles(size int) []floodBody {
	const voters = 80 // with them the most decisions have nearly the most values
	lines := func(format string, count int) string {
		var text strings.Builder
		for i := range count {
			fmt.Fprintf(&text, format, i)
		}
		return text.String()
	}
	file := func(name, items string) floodBody {
		return floodBody{name: name, content: []byte("format: tavolo-minutes/1\ndepartment: {id: " + floodedDepartment + "}\n" +
			"initiative: {id: casa, title: Casa}\nsession: {id: passato, title: Incontro, opened_at: 2020-03-05T16:00:00+01:00}\n" +
			"participants:\n" + lines("- {id: u%d, constituency: user}\n", voters) + "items:\n" + items)}
	}

	electors := lines("{participant: u%d, standing: binding_vote, ballot: for},", voters)
	vote := "  - {id: d%d, question: Va bene, charter: {rule: {method: majority}}, electorate: [" + electors + "]}\n"
	return []floodBody{
		file("the most votes", "- id: voti\n  title: Voti\n  decisions:\n"+lines(vote, minutesfile.MaxEntries)),
		file("empty items", strings.Repeat("- {}\n", minutesfile.MaxValues-2*spareValues)),
		{name: "a long text", content: bytes.Repeat([]byte("a\n"), size/2)},
	}
}

// largestForms finds the limit of a page by trying, because each handler has its own.
func largestForms(t *testing.T, f *flood, path string) []floodBody {
	const mostText = 2<<20 - spareBytes
	const part = "--x\r\nContent-Disposition: form-data; name=%q\r\n\r\n%s\r\n"
	multipart := func(name, parts string) floodBody {
		return floodBody{name: name, contentType: "multipart/form-data; boundary=x", content: []byte(parts + "--x--\r\n")}
	}
	// With this query a form may carry all forms of its page, and be larger.
	encoded := func(name, fields string) floodBody {
		return floodBody{name: name, query: "?form=1", contentType: "application/x-www-form-urlencoded", content: []byte(fields)}
	}

	largest := func(body func(size int) floodBody) (size int) {
		for size = 8 << 20; size > edge.SmallBodyBytes; size /= 2 {
			status, code, err := f.send(t, f.members[0], path, body(size-spareBytes))
			switch {
			case err != nil:
				t.Fatal(err)
			case code == "gateway/content-type":
				return 0
			case status != http.StatusRequestEntityTooLarge:
				return size - spareBytes
			}
		}
		return size - spareBytes
	}

	var bodies []floodBody
	if size := largest(func(size int) floodBody { return encoded("", strings.Repeat("a", size)) }); size > 0 {
		size = min(size, mostText) // a route that has refused the caller has not told its limit

		var distinct strings.Builder
		for i := 0; i < mostValues && distinct.Len() < size; i++ {
			fmt.Fprintf(&distinct, "&f%d=a", i)
		}
		bodies = append(bodies,
			encoded("the most fields", "_form=1"+distinct.String()),
			encoded("the most forms", strings.Repeat("_form=1+text:&text=a&", min(mostValues/2, size/21))),
			encoded("the most checksums", "_form=1"+strings.Repeat("+a", size/2)),
			encoded("a text to escape", "_form=1+text:&text="+strings.Repeat(`"`, size)))
	}

	if size := largest(func(size int) floodBody { return multipart("", fmt.Sprintf(part, "file", strings.Repeat("a", size))) }); size > 0 {
		emptyPart := fmt.Sprintf(part, "text", "")
		bodies = append(bodies,
			multipart("a file", fmt.Sprintf(part, "file", strings.Repeat("a\n", size/2))),
			multipart("the most parts", strings.Repeat(emptyPart, min(mostValues, size/len(emptyPart)))),
			multipart("a part to escape", fmt.Sprintf(part, "_form", "1 text:")+fmt.Sprintf(part, "text", strings.Repeat(`"`, min(size, mostText)))))
	}
	return withCompressed(t, bodies)
}
