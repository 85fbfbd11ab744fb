package minutesdraft

import (
	"bytes"
	"encoding/base64"
	"regexp"
)

// A .p7m file is a document inside a signature (CAdES). Each further signer may wrap it again. Tavolo reads the
// document, and does not check the signature.

// signedDataType is the encoded object identifier 1.2.840.113549.1.7.2, with which the envelope begins.
const signedDataType = "\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x07\x02"

const maxSignatureLayers = 8

var signatureEndings = regexp.MustCompile(`(?i)(\.p7m)+$`)

func withoutSignatures(data []byte) ([]byte, error) {
	for range maxSignatureLayers + 1 {
		envelope, isSigned := signedEnvelope(data)
		if !isSigned {
			return data, nil
		}

		var ok bool
		if data, ok = signedContent(envelope); !ok {
			return nil, errBroken
		}
		if len(data) == 0 {
			return nil, errOnlySignature
		}
	}

	return nil, errBroken
}

// signedContent returns the document in an envelope (RFC 5652, 5.1 and 5.2), which is empty if the signature is
// detached. It parses neither certificates nor signers, and ignores what follows the envelope.
func signedContent(envelope []byte) (content []byte, ok bool) {
	contentInfo, _, ok := cutBER(envelope, 0)
	if !ok {
		return nil, false
	}

	signedData := contentInfo.child(1).child(0)
	encapsulated := signedData.child(2)
	if encapsulated.child(0).tag != berObjectIdentifier {
		return nil, false
	}

	explicit := encapsulated.child(1)
	if isDetached := explicit.tag == 0; isDetached {
		return nil, true
	}
	return explicit.child(0).appendOctets(nil, 0)
}

var pemBoundary = regexp.MustCompile(`-----(?:BEGIN|END) [A-Z0-9 ]+-----`)

// signedEnvelope also accepts an envelope in Base64, with or without a PEM header, as some signing programs save it.
func signedEnvelope(data []byte) (envelope []byte, ok bool) {
	data = bytes.TrimLeft(data, pdfPadding)
	if bytes.HasPrefix(data, []byte("MI")) || bytes.HasPrefix(data, []byte("-----")) {
		digits := bytes.Join(bytes.Fields(pemBoundary.ReplaceAll(data, nil)), nil)
		// What was decoded before an error still shows that this is an envelope, which then counts as damaged.
		data, _ = base64.StdEncoding.AppendDecode(nil, digits)
	}

	const maxHeaderBytes = 6
	start := data[:min(len(data), maxHeaderBytes+len(signedDataType))]
	return data, bytes.Contains(start, []byte(signedDataType)) && start[0] == berSequence
}
