package attachments

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"maps"

	"github.com/pdfcpu/pdfcpu/pkg/pdfcpu"
	"github.com/pdfcpu/pdfcpu/pkg/pdfcpu/model"
	"github.com/pdfcpu/pdfcpu/pkg/pdfcpu/types"

	"tavolo/pkg/domain/decider"
)

// WithoutAuthor returns a PDF without its properties, in which office programs note the name of their user. The title
// stays for screen readers. A few bytes of a PDF can unpack to gigabytes, so call it outside the server's process.
//
// A file with a digital signature or a password stays as it is, because a change would break the signature and needs
// the password. It fails with session/document-damaged if the file cannot be read.
func WithoutAuthor(pdf []byte) ([]byte, error) {
	settings := model.NewStatelessConfiguration() // the default configuration creates a folder in the user's home
	file, err := pdfcpu.Read(context.Background(), bytes.NewReader(pdf), settings)
	switch {
	case errors.Is(err, pdfcpu.ErrWrongPassword), errors.Is(err, pdfcpu.ErrUnsupportedEncryptionFeature):
		return pdf, nil
	case err != nil:
		return nil, decider.Refuse("session/document-damaged")
	}

	mayNameAuthor := false
	for number := range file.Table {
		entries, err := entriesOf(file, number)
		if err != nil {
			return nil, decider.Refuse("session/document-damaged")
		}
		if isSignature := entries["ByteRange"] != nil; isSignature {
			return pdf, nil
		}

		mayNameAuthor = mayNameAuthor || entries["Author"] != nil || entries["Metadata"] != nil
		delete(entries, "Metadata")
	}
	if !mayNameAuthor {
		return pdf, nil
	}

	if file.Info != nil {
		properties, _ := file.DereferenceDict(*file.Info) // the loop has read it
		maps.DeleteFunc(properties, func(key string, _ types.Object) bool { return key != "Title" })
	}

	var cleaned bytes.Buffer
	file.Write.Writer = bufio.NewWriter(&cleaned)
	if pdfcpu.WriteContext(context.Background(), file) != nil || file.Write.Flush() != nil {
		return nil, decider.Refuse("session/document-damaged")
	}
	return cleaned.Bytes(), nil
}

// entriesOf returns nil for an object that is no dictionary and no stream.
func entriesOf(file *model.Context, number int) (types.Dict, error) {
	object, err := file.Dereference(types.IndirectRef{ObjectNumber: types.Integer(number)})
	switch object := object.(type) {
	case types.Dict:
		return object, err
	case types.StreamDict:
		return object.Dict, err
	}
	return nil, err
}
