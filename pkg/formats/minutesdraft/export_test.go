package minutesdraft

import apiv1 "tavolo/proto/tavolo/api/v1"

// Read extracts a draft from a file.
func Read(name string, data []byte) (*apiv1.ReadDocumentResponse, error) {
	return Answer(&apiv1.ReadDocumentRequest{Name: name, File: data})
}

// Text is Read for pasted text: it extracts a draft of the minutes. The text can be a table copied from a spreadsheet.
func Text(text string) (*apiv1.ReadDocumentResponse, error) {
	return Answer(&apiv1.ReadDocumentRequest{Text: text})
}
