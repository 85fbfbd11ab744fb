package export

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// This file writes SPSS system files (.sav), uncompressed, little-endian and in UTF-8, because no Go library does. It
// follows "System File Format" in the PSPP manual, and a test reads the result with PSPP.
//
// A non-numeric code is stored as its 1-based position among the column's values, with a label in the chosen language.
// A missing value is system-missing, and a suppressed count is the user-missing value -9. A text over 255 bytes ends
// after a whole word, with an ellipsis.

const (
	// These are limits of the format and of SPSS, in bytes.
	maxTextBytes      = 255
	maxLabelBytes     = 120
	maxFileLabelBytes = 64
	// savSuppressed is written in place of a count that is hidden for privacy. The file declares it as a missing value.
	savSuppressed = -9
	// savSystemMissing is the number with which SPSS marks an empty numeric cell.
	savSystemMissing = -math.MaxFloat64
)

// The record types of an SPSS file.
const recordVariable, recordValueLabels, recordLabelledVariables, recordExtension, recordEnd = 2, 3, 4, 7, 999

// Print formats of SPSS.
const (
	spssTextFormat     = 1  // A
	spssNumberFormat   = 5  // F
	spssDateTimeFormat = 22 // DATETIME
	spssDateFormat     = 39 // SDATE: yyyy/mm/dd
)

// savEpoch is the Unix time of 14 October 1582. SPSS stores a time as the number of seconds since then.
var savEpoch = time.Date(1582, 10, 14, 0, 0, 0, 0, time.UTC).Unix()

// savVariable is a column of a table as an SPSS variable.
type savVariable struct {
	*Column
	shortName     string // V1, V2 and so on, because the basic record allows only 8 bytes for a name
	width         int    // width in bytes of a text column; 0 for a numeric column
	hasSuppressed bool
	index         int // 1-based position of the variable's first 8-byte element in a row
}

func (v *savVariable) elementCount() int { return max((v.width+7)/8, 1) }

// savWriter buffers the records of an SPSS file in memory, so its methods cannot fail.
type savWriter struct{ bytes.Buffer }

func (s *savWriter) writeInts(values ...int32) {
	_ = binary.Write(&s.Buffer, binary.LittleEndian, values)
}

func (s *savWriter) writeFloat(x float64) { _ = binary.Write(&s.Buffer, binary.LittleEndian, x) }

func (s *savWriter) writeText(text string, n int) {
	text = truncate(text, n)
	s.WriteString(text + strings.Repeat(" ", n-len(text)))
}

// truncate shortens text to at most n bytes without splitting a UTF-8 character.
func truncate(text string, n int) string {
	if len(text) <= n {
		return text
	}
	for n > 0 && !utf8.RuneStart(text[n]) {
		n--
	}
	return text[:n]
}

func truncateAtWord(text string, n int) string {
	const ellipsis = "…"
	if len(text) <= n {
		return text
	}

	short := truncate(text, n-len(ellipsis))
	if space := strings.LastIndexFunc(short, unicode.IsSpace); space > 0 {
		short = short[:space]
	}

	return short + ellipsis
}

// WriteSAV writes a table as an SPSS file, with labels in the given language.
func WriteSAV(w io.Writer, t *Table, lang string, createdAt time.Time) error {
	if err := t.Check(); err != nil {
		return err
	}

	variables, elementsPerRow := savVariables(t)
	records := &savWriter{}
	records.writeHeader(t, lang, createdAt, elementsPerRow)
	for i := range variables {
		records.writeVariable(&variables[i], lang)
	}
	for i := range variables {
		records.writeValueLabels(&variables[i], lang)
	}
	records.writeExtensions(variables)
	records.writeInts(recordEnd, 0)

	buffered := bufio.NewWriter(w) // each WriteTo below empties records, so that the next row can reuse it
	if _, err := records.WriteTo(buffered); err != nil {
		return err
	}

	for _, row := range t.Rows {
		for i := range variables {
			records.writeCell(&variables[i], row[i])
		}
		if _, err := records.WriteTo(buffered); err != nil {
			return err
		}
	}

	return buffered.Flush()
}

func savVariables(t *Table) (variables []savVariable, elementsPerRow int) {
	for i := range t.Columns {
		v := savVariable{Column: &t.Columns[i], shortName: "V" + strconv.Itoa(i+1), index: elementsPerRow + 1}
		v.hasSuppressed = slices.ContainsFunc(t.Rows, func(row []any) bool { return row[i] == Suppressed{} })
		if v.Kind == Text {
			// The width does not depend on the data, because SPSS can merge only files with equal widths.
			v.width = cmp.Or(v.Longest, maxTextBytes)
		}

		elementsPerRow += v.elementCount()
		variables = append(variables, v)
	}

	return variables, elementsPerRow
}

// writeHeader counts in elements, which are 8 bytes of row data each.
func (s *savWriter) writeHeader(t *Table, lang string, createdAt time.Time, elementsPerRow int) {
	s.WriteString("$FL2") // magic number
	s.writeText("@(#) SPSS DATA FILE - Tavolo", 60)

	const layoutCode, uncompressed, noWeightVariable = 2, 0, 0
	s.writeInts(layoutCode, int32(elementsPerRow), uncompressed, noWeightVariable, int32(len(t.Rows)))
	s.writeFloat(100) // compression bias, unused
	s.writeText(createdAt.UTC().Format("02 Jan 06"), 9)
	s.writeText(createdAt.UTC().Format("15:04:05"), 8)
	s.writeText(truncateAtWord(t.Labels.In(lang), maxFileLabelBytes), maxFileLabelBytes)
	s.Write(make([]byte, 3)) // padding
}

// format returns the variable's SPSS print format: one byte each for the type, the width and the decimals.
func (v *savVariable) format() int32 {
	formatType, width, decimals := int32(spssNumberFormat), int32(8), int32(0)
	switch v.Kind {
	case Text:
		formatType, width = spssTextFormat, int32(v.width)
	case Decimal:
		width, decimals = 12, 4
	case Day:
		formatType, width = spssDateFormat, 10
	case Moment:
		formatType, width = spssDateTimeFormat, 20
	}

	return formatType<<16 | width<<8 | decimals
}

func (s *savWriter) writeVariable(v *savVariable, lang string) {
	missing := v.missingValues()
	label := truncateAtWord(v.Labels.In(lang), maxTextBytes)
	printFormat, writeFormat := v.format(), v.format() // SPSS wants one format for display and one for export
	const hasLabel = 1
	s.writeInts(recordVariable, int32(v.width), hasLabel, int32(len(missing)), printFormat, writeFormat)
	s.writeText(v.shortName, 8)
	s.writeInts(int32(len(label)))
	s.writeText(label, (len(label)+3)/4*4) // padded to a multiple of 4 bytes

	for _, value := range missing {
		s.writeFloat(value)
	}

	// A long text needs an otherwise empty continuation record for each further 8 bytes.
	const continuationWidth = -1
	for range v.elementCount() - 1 {
		s.writeInts(recordVariable, continuationWidth, 0, 0, 0, 0)
		s.writeText("", 8)
	}
}

// missingValues returns the numbers that SPSS must treat as missing in this variable: the marker for suppressed counts,
// and any negative numeric codes. SPSS allows at most three.
func (v *savVariable) missingValues() (values []float64) {
	if isNumber := v.width == 0; isNumber && v.hasSuppressed {
		values = append(values, savSuppressed)
	}

	for i := range v.Values {
		if code := v.numericCode(i); v.Numeric && code < 0 {
			values = append(values, code)
		}
	}

	return values
}

// numericCode returns the number that SPSS stores for v.Values[i]. That is the code itself if the column's codes are
// numeric, and otherwise i+1.
func (v *savVariable) numericCode(i int) float64 {
	if v.Numeric {
		code, _ := strconv.Atoi(v.Values[i].Code)
		return float64(code)
	}
	return float64(i + 1)
}

func (s *savWriter) writeValueLabels(v *savVariable, lang string) {
	type valueLabel struct {
		value float64
		label string
	}
	var valueLabels []valueLabel
	for i, value := range v.Values {
		valueLabels = append(valueLabels, valueLabel{v.numericCode(i), value.In(lang)})
	}

	if v.hasSuppressed {
		valueLabels = append(valueLabels, valueLabel{savSuppressed, LabelsFor("workbook/suppressed").In(lang)})
	}
	if isText := v.width > 0; isText || len(valueLabels) == 0 {
		return
	}

	s.writeInts(recordValueLabels, int32(len(valueLabels)))
	for _, entry := range valueLabels {
		label := truncateAtWord(entry.label, maxLabelBytes)
		s.writeFloat(entry.value)
		s.WriteByte(byte(len(label)))
		paddedSize := (1 + len(label) + 7) / 8 * 8 // the length byte and the label, rounded up to a multiple of 8
		s.writeText(label, paddedSize-1)
	}

	const variableCount = 1 // the labels apply only to v
	s.writeInts(recordLabelledVariables, variableCount, int32(v.index))
}

func (s *savWriter) writeExtensions(variables []savVariable) {
	// Each record starts with its subtype, the size of an element and the number of elements.
	const machineIntegers, machineFloats, displayParameters, longVariableNames, characterEncoding = 3, 4, 11, 13, 20

	const noMachineCode, ieee754, compressionCode, littleEndian, utf8CodePage = -1, 1, 1, 2, 65001
	s.writeInts(recordExtension, machineIntegers, 4, 8)
	s.writeInts(1, 0, 0) // version of the writing program
	s.writeInts(noMachineCode, ieee754, compressionCode, littleEndian, utf8CodePage)

	s.writeInts(recordExtension, machineFloats, 8, 3) // the system-missing, the highest and the lowest value
	s.writeFloat(savSystemMissing)
	s.writeFloat(math.MaxFloat64)
	s.writeFloat(math.Nextafter(-math.MaxFloat64, 0))

	s.writeInts(recordExtension, displayParameters, 4, int32(3*len(variables))) // measure, width and alignment of each
	var names []string
	for i := range variables {
		const nominal, scale, left, right = 1, 3, 0, 1
		v := &variables[i]
		switch v.Kind {
		case Text, Code:
			s.writeInts(nominal, 16, left)
		default:
			s.writeInts(scale, 12, right)
		}
		names = append(names, v.shortName+"="+v.Name)
	}

	longNames := strings.Join(names, "\t")
	s.writeInts(recordExtension, longVariableNames, 1, int32(len(longNames)))
	s.WriteString(longNames)

	s.writeInts(recordExtension, characterEncoding, 1, int32(len("UTF-8")))
	s.WriteString("UTF-8")
}

func (s *savWriter) writeCell(v *savVariable, cell any) {
	switch value := cell.(type) {
	case string:
		if v.Kind == Text {
			s.writeText(truncateAtWord(value, v.width), 8*v.elementCount())
			return
		}
		s.writeFloat(v.numericCode(v.valueIndex(value)))
	case int:
		s.writeFloat(float64(value))
	case float64:
		s.writeFloat(value)
	case time.Time:
		if v.Kind == Day {
			value = withoutTime(value)
		}
		s.writeFloat(float64(value.Unix() - savEpoch))
	case Suppressed:
		if v.Kind == Text {
			s.writeCell(v, suppressedMarker)
		} else {
			s.writeFloat(savSuppressed)
		}
	default:
		if v.Kind == Text {
			s.writeCell(v, "")
		} else {
			s.writeFloat(savSystemMissing)
		}
	}
}
