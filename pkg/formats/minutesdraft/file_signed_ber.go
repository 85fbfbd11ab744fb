package minutesdraft

import "bytes"

// This file reads the part of BER (ITU-T X.690, 8.1) that signed envelopes use. Package asn1 reads only DER, but a
// program that signs a stream writes no lengths, and cuts the document into pieces.

const (
	berOctetString      = 0x04
	berObjectIdentifier = 0x06
	berSequence         = 0x30
	berConstructed      = 0x20 // the bit of a tag whose content is further values

	maxBERDepth = 32
)

type berValue struct {
	tag     byte
	content []byte
}

// cutBER returns the first value of data, and what follows it. It looks into a value only to find an unstated end.
func cutBER(data []byte, depth int) (value berValue, rest []byte, ok bool) {
	const indefiniteLength, endOfContent = 0x80, "\x00\x00"
	if len(data) < 2 || depth > maxBERDepth {
		return berValue{}, nil, false
	}
	tag, length, data := data[0], int64(data[1]), data[2:]

	if length == indefiniteLength {
		for rest = data; !bytes.HasPrefix(rest, []byte(endOfContent)); {
			if _, rest, ok = cutBER(rest, depth+1); !ok {
				return berValue{}, nil, false
			}
		}
		return berValue{tag, data[:len(data)-len(rest)]}, rest[len(endOfContent):], true
	}

	if digits := length - indefiniteLength; digits > 0 {
		for length = 0; digits > 0; digits-- {
			if len(data) == 0 || length > int64(len(data)) {
				return berValue{}, nil, false
			}
			length, data = length<<8|int64(data[0]), data[1:]
		}
	}
	if length > int64(len(data)) {
		return berValue{}, nil, false
	}
	return berValue{tag, data[:length]}, data[length:], true
}

// child returns the zero value if v has no readable child at that position.
func (v berValue) child(position int) (child berValue) {
	rest := v.content
	for range position + 1 {
		child, rest, _ = cutBER(rest, 0)
	}
	return child
}

// appendOctets appends the bytes of an octet string, whose pieces may consist of pieces again.
func (v berValue) appendOctets(octets []byte, depth int) (_ []byte, ok bool) {
	if v.tag == berOctetString {
		return append(octets, v.content...), true
	}
	if v.tag != berOctetString|berConstructed || depth > maxBERDepth {
		return nil, false
	}

	for rest := v.content; len(rest) > 0; {
		var piece berValue
		piece, rest, _ = cutBER(rest, depth) // an unreadable piece has no tag
		if octets, ok = piece.appendOctets(octets, depth+1); !ok {
			return nil, false
		}
	}
	return octets, true
}
