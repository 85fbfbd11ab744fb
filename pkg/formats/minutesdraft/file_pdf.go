package minutesdraft

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/klippa-app/go-pdfium"
	pdfiumerrors "github.com/klippa-app/go-pdfium/errors"
	"github.com/klippa-app/go-pdfium/references"
	"github.com/klippa-app/go-pdfium/requests"
	"github.com/klippa-app/go-pdfium/webassembly"
	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/experimental"
)

// pdfPadding has the characters that some web servers put before the header of a PDF.
const pdfPadding = " \t\r\n\ufeff"

func isPDF(data []byte) bool {
	return bytes.HasPrefix(bytes.TrimLeft(data, pdfPadding), []byte("%PDF-"))
}

// compilationWorkers does not grow with the machine, because each worker needs memory within the reader's limit.
const compilationWorkers = 2

// pdfiumPool compiles PDFium from WebAssembly when the process reads its first PDF. That takes about four seconds of
// processor time. The interpreter starts at once, but needs half a second for each page, so it could not read a long
// file before the timeout.
var pdfiumPool = sync.OnceValues(func() (pdfium.Pool, error) {
	const features = api.CoreFeaturesV2 | experimental.CoreFeaturesExceptionHandling

	defer runtime.GC() // otherwise the heap would grow to twice the compiler's peak before the next collection

	return webassembly.Init(webassembly.Config{
		Context:       experimental.WithCompilationWorkers(context.Background(), compilationWorkers),
		RuntimeConfig: wazero.NewRuntimeConfig().WithCoreFeatures(features),
		MaxTotal:      1,

		// By default, PDFium would get the whole file system and the output of the process.
		FSConfig: wazero.NewFSConfig(),
		Stdout:   io.Discard,
		Stderr:   io.Discard,
	})
})

func openPDF(data []byte) (*document, error) {
	pool, err := pdfiumPool()
	if err != nil {
		return nil, fmt.Errorf("compile PDFium: %w", err)
	}
	engine, err := pool.GetInstanceWithContext(context.Background())
	if err != nil {
		return nil, fmt.Errorf("start PDFium: %w", err)
	}
	defer engine.Close()

	file, err := engine.OpenDocument(&requests.OpenDocument{File: &data})
	switch {
	case errors.Is(err, pdfiumerrors.ErrPassword), errors.Is(err, pdfiumerrors.ErrSecurity):
		return nil, errEncrypted
	case err != nil:
		return nil, errBroken
	}

	return readPages(engine, file.Document)
}

func readPages(engine pdfium.Pdfium, file references.FPDF_DOCUMENT) (*document, error) {
	pages, err := engine.FPDF_GetPageCount(&requests.FPDF_GetPageCount{Document: file})
	if err != nil {
		return nil, errBroken
	}
	if pages.PageCount > maxPages {
		return nil, tooManyPages(pages.PageCount)
	}

	doc := &document{inferredCells: true}
	length, hasDamagedPage := 0, false
	for index := range pages.PageCount {
		lines, err := readPage(engine, requests.Page{ByIndex: &requests.PageByIndex{Document: file, Index: index}})
		hasDamagedPage = hasDamagedPage || err != nil
		if len(lines) == 0 { // PDFium does not tell a blank page from one whose content it could not decode
			lines = []string{"", unreadable, ""}
		}

		for _, line := range lines {
			doc.lines = append(doc.lines, splitLines(joinAccents(line))...)
			length += utf8.RuneCountInString(strings.ReplaceAll(line, unreadable, ""))
		}
		if length > maxTextLength {
			return nil, tooManyCharacters(length)
		}
	}

	if length == 0 && hasDamagedPage {
		return nil, errBroken
	}
	return doc, nil
}

func readPage(engine pdfium.Pdfium, page requests.Page) ([]string, error) {
	// Flattening turns filled form fields, typed notes and signatures into text of the page.
	_, err := engine.FPDFPage_Flatten(&requests.FPDFPage_Flatten{
		Page: page, Usage: requests.FPDFPage_FlattenUsageNormalDisplay,
	})
	if err != nil {
		return nil, fmt.Errorf("flatten page: %w", err)
	}

	bounds, err := engine.FPDF_GetPageBoundingBox(&requests.FPDF_GetPageBoundingBox{Page: page})
	if err != nil {
		return nil, fmt.Errorf("read page size: %w", err)
	}
	glyphs, err := readGlyphs(engine, page)
	if err != nil {
		return nil, err
	}

	return layOutGlyphs(glyphs, bounds.Rect), nil
}
