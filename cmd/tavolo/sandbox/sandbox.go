// Package sandbox reads each uploaded file in a process of its own. If the parser hangs or runs out of memory, only
// that process ends. No part of a file is stored or logged, even if parsing fails.
package sandbox

import (
	"context"
	"errors"

	"google.golang.org/protobuf/proto"

	"tavolo/cmd/tavolo/importer"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/minutesdraft"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/attachments"
	"tavolo/services/gateway/site"
	"tavolo/web/pages/questionnaires"
)

type fileKind int

const (
	document fileKind = iota // a ReadDocumentRequest
	list
	limeSurvey
	minutesFile
	attachedPDF
)

// job tells the child process how to read the file that follows it.
type job struct {
	Kind fileKind
	// Name is the name of a minutes file, for its messages.
	Name       string
	LimeSurvey site.LimeSurveyOptions
}

// result is what the child process has read, in the field of the file's kind.
type result struct {
	Document   []byte // a ReadDocumentResponse
	List       string
	LimeSurvey site.LimeSurveyImport
	PDF        []byte
}

// Read returns the draft minutes that it extracts from a document.
func Read(ctx context.Context, request *apiv1.ReadDocumentRequest) (*apiv1.ReadDocumentResponse, error) {
	if len(request.File) > minutesdraft.MaxBytes {
		return nil, minutesdraft.TooLarge(len(request.File), minutesdraft.MaxBytes)
	}
	encoded, err := proto.Marshal(request)
	if err != nil {
		return nil, err
	}

	read, err := runInChild(ctx, job{Kind: document}, encoded)
	if err != nil {
		return nil, err
	}

	response := &apiv1.ReadDocumentResponse{}
	return response, proto.Unmarshal(read.Document, response)
}

// Uploads reads the files of the pages' forms.
var Uploads = site.UploadReaders{
	List: func(ctx context.Context, file []byte) (string, error) {
		read, err := runInChild(ctx, job{Kind: list}, file)
		return read.List, err
	},
	LimeSurvey: func(ctx context.Context, file []byte, options site.LimeSurveyOptions) (site.LimeSurveyImport, error) {
		read, err := runInChild(ctx, job{Kind: limeSurvey, LimeSurvey: options}, file)
		return read.LimeSurvey, err
	},
	PDF: func(ctx context.Context, file []byte) ([]byte, error) {
		read, err := runInChild(ctx, job{Kind: attachedPDF}, file)
		if _, isRefused := errors.AsType[*decider.Refusal](err); isRefused { // a draft's advice to paste the text does not fit
			return nil, decider.Refuse("session/document-damaged")
		}
		return read.PDF, err
	},
}

// maxUncheckedBytes is the size of a minutes file that cannot cost the server more than 30 MB, whatever it contains.
const maxUncheckedBytes = 64 << 10

// CheckMinutes returns the refusal of a large minutes file that has mistakes. The server parses a correct file again.
func CheckMinutes(ctx context.Context, name string, file []byte) error {
	if len(file) <= maxUncheckedBytes {
		return nil
	}
	_, err := runInChild(ctx, job{Kind: minutesFile, Name: name}, file)
	return err
}

func (j job) run(file []byte) (read result, err error) {
	switch j.Kind {
	case document:
		read.Document, err = readDocument(file)
	case list:
		read.List, err = questionnaires.ReadList(file)
	case limeSurvey:
		read.LimeSurvey, err = questionnaires.ReadLimeSurvey(file, j.LimeSurvey)
	case minutesFile:
		_, err = importer.ParseUpload(j.Name, file)
	case attachedPDF:
		read.PDF, err = attachments.WithoutAuthor(file)
	}
	return read, err
}

func readDocument(encodedRequest []byte) ([]byte, error) {
	request := &apiv1.ReadDocumentRequest{}
	if err := proto.Unmarshal(encodedRequest, request); err != nil {
		return nil, err
	}

	response, err := minutesdraft.Answer(request)
	if err != nil {
		return nil, err
	}
	return proto.Marshal(response)
}
