package edge

import (
	"bytes"
	"mime"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// countValues estimates the fields and list entries of a body without decoding it, because two bytes of an empty message
// or a form's field take hundreds once they are decoded. A malformed body has at most that many before its fault.
func countValues(body []byte, contentType string, message protoreflect.MessageDescriptor) int {
	mediaType, params, _ := mime.ParseMediaType(contentType)
	switch {
	case message != nil && mediaType == protoType:
		return countProtoValues(body, message, protowire.DefaultRecursionLimit)
	case message != nil:
		return countJSONValues(body)
	case params["boundary"] != "" && mediaType == "multipart/form-data":
		return bytes.Count(body, []byte("--"+params["boundary"]))
	}
	return bytes.Count(body, []byte("&"))
}

func countJSONValues(body []byte) (count int) {
	inString := false
	for i := 0; i < len(body); i++ {
		switch c := body[i]; {
		case c == '\\':
			i++
		case c == '"':
			inString = !inString
		case !inString && (c == ',' || c == '{' || c == '['):
			count++
		}
	}
	return count
}

func countProtoValues(body []byte, message protoreflect.MessageDescriptor, depthLeft int) (count int) {
	for len(body) > 0 && depthLeft > 0 {
		number, wireType, length := protowire.ConsumeField(body)
		if length < 0 {
			break
		}

		count++
		if field := message.Fields().ByNumber(number); field != nil && wireType == protowire.BytesType {
			_, _, tagLength := protowire.ConsumeTag(body)
			content, _ := protowire.ConsumeBytes(body[tagLength:])
			switch {
			case field.Message() != nil:
				count += countProtoValues(content, field.Message(), depthLeft-1)
			case field.IsPacked():
				count += len(content)
			}
		}
		body = body[length:]
	}
	return count
}
