package export

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"io"
	"math"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// SPSS system files (.sav): uncompressed, little-endian, UTF-8. No Go library writes them. The format follows the
// PSPP manual, "System File Format", and a test reads the result with PSPP.
//
// A code becomes a number, its position among the column's values starting from 1, with a label in the chosen
// language. A missing value is system-missing; a hidden count is the user-missing value -9. Texts over 255 bytes
// are truncated between characters.

const (
	// longestText and longestLabel are limits of the format and of SPSS, in bytes.
	longestText  = 255
	longestLabel = 120
	// hiddenCount represents a hidden count.
	hiddenCount = -9
)

// Print formats of SPSS.
const (
	formatA        = 1
	formatF        = 5
	formatDateTime = 22
	formatSDate    = 39 // yyyy/mm/dd
)

// savEpoch is the start of time in SPSS, which counts seconds from it.
var savEpoch = time.Date(1582, 10, 14, 0, 0, 0, 0, time.UTC).Unix()

// savVariable is a column in SPSS form.
type savVariable struct {
	*Column
	short string
	width int // bytes of a text, 0 for a number
	hides bool
	index int // index of its first element, starting from 1
}

func (v *savVariable) elements() int { return max((v.width+7)/8, 1) }

// sav collects records. Writing to it cannot fail.
type sav struct{ bytes.Buffer }

func (s *sav) int32s(values ...int32) {
	for _, x := range values {
		_ = binary.Write(&s.Buffer, binary.LittleEndian, x)
	}
}

func (s *sav) float(x float64) { _ = binary.Write(&s.Buffer, binary.LittleEndian, x) }

// text writes exactly n bytes of text, truncated or padded with spaces.
func (s *sav) text(text string, n int) {
	text = cut(text, n)
	s.WriteString(text)
	s.WriteString(strings.Repeat(" ", n-len(text)))
}

// cut truncates a text to at most n bytes between characters.
func cut(text string, n int) string {
	if len(text) <= n {
		return text
	}
	for n > 0 && !utf8.RuneStart(text[n]) {
		n--
	}
	return text[:n]
}

// cutWords truncates a text to at most n bytes between words and adds an ellipsis.
func cutWords(text string, n int) string {
	const more = "…"
	if len(text) <= n {
		return text
	}

	short := cut(text, n-len(more))
	if at := strings.LastIndexByte(short, ' '); at > 0 {
		short = short[:at]
	}

	return short + more
}

// WriteSAV writes a table with labels in the given language. at is the date of the file.
func WriteSAV(w io.Writer, t *Table, lang string, at time.Time) error {
	if err := t.Check(); err != nil {
		return err
	}

	variables, elements := savVariables(t)
	s := &sav{}
	s.header(t, lang, at, elements)

	for i := range variables {
		s.variable(&variables[i], lang)
	}

	for i := range variables {
		s.valueLabels(&variables[i], lang)
	}

	s.extensions(variables)
	s.int32s(999, 0)

	out := bufio.NewWriter(w)
	if _, err := s.WriteTo(out); err != nil {
		return err
	}

	for _, row := range t.Rows {
		for i := range variables {
			s.cell(&variables[i], row[i])
		}
		if _, err := s.WriteTo(out); err != nil {
			return err
		}
	}

	return out.Flush()
}

func savVariables(t *Table) (variables []savVariable, elements int) {
	for i := range t.Columns {
		v := savVariable{Column: &t.Columns[i], short: "V" + strconv.Itoa(i+1), index: elements + 1}
		for _, row := range t.Rows {
			if _, is := row[i].(Suppressed); is {
				v.hides = true
			}
		}

		if v.Kind == Text {
			v.width = cmp.Or(v.Longest, longestText) // never from the texts: ADD FILES refuses different widths
		}

		elements += v.elements()
		variables = append(variables, v)
	}

	return variables, elements
}

func (s *sav) header(t *Table, lang string, at time.Time, elements int) {
	s.WriteString("$FL2")
	s.text("@(#) SPSS DATA FILE - Tavolo", 60)

	// layout, elements per case, not compressed, no weight, cases
	s.int32s(2, int32(elements), 0, 0, int32(len(t.Rows)))
	s.float(100)
	s.text(at.UTC().Format("02 Jan 06"), 9)
	s.text(at.UTC().Format("15:04:05"), 8)
	s.text(t.In(lang), 64)
	s.Write(make([]byte, 3))
}

func (v *savVariable) format() int32 {
	kind, width, decimals := int32(formatF), int32(8), int32(0)
	switch v.Kind {
	case Text:
		kind, width = formatA, int32(v.width)
	case Decimal:
		width, decimals = 12, 4
	case Day:
		kind, width = formatSDate, 10
	case Moment:
		kind, width = formatDateTime, 20
	}

	return kind<<16 | width<<8 | decimals
}

func (s *sav) variable(v *savVariable, lang string) {
	missing := v.missing()
	label := cut(v.In(lang), longestText)
	s.int32s(2, int32(v.width), 1, int32(len(missing)), v.format(), v.format())
	s.text(v.short, 8)
	s.int32s(int32(len(label)))
	s.text(label, (len(label)+3)/4*4)

	for _, value := range missing {
		s.float(value)
	}

	for range v.elements() - 1 { // continuation records of a long text
		s.int32s(2, -1, 0, 0, 0, 0)
		s.text("", 8)
	}
}

// missing returns the values that SPSS treats as missing, at most three.
func (v *savVariable) missing() (values []float64) {
	if v.hides && v.width == 0 {
		values = append(values, hiddenCount)
	}

	for i := range v.Values {
		if code := v.number(i); v.Numeric && code < 0 {
			values = append(values, code)
		}
	}

	return values
}

// number returns the number that represents a value: its own, or its position.
func (v *savVariable) number(i int) float64 {
	if v.Numeric {
		code, _ := strconv.Atoi(v.Values[i].Code)
		return float64(code)
	}
	return float64(i + 1)
}

func (s *sav) valueLabels(v *savVariable, lang string) {
	type labelled struct {
		value float64
		label string
	}
	var all []labelled

	for i, x := range v.Values {
		all = append(all, labelled{v.number(i), x.In(lang)})
	}

	if v.hides {
		all = append(all, labelled{hiddenCount, LabelsFor("workbook/suppressed").In(lang)})
	}
	if len(all) == 0 || v.width > 0 {
		return
	}

	s.int32s(3, int32(len(all)))
	for _, x := range all {
		label := cutWords(x.label, longestLabel)
		s.float(x.value)
		s.WriteByte(byte(len(label)))
		s.text(label, (len(label)+8)/8*8-1)
	}

	s.int32s(4, 1, int32(v.index))
}

// extensions writes the records that old programs skip: machine information, missing values, measurement levels,
// long names, the encoding.
func (s *sav) extensions(variables []savVariable) {
	const utf8CodePage = 65001
	s.int32s(7, 3, 4, 8, 1, 0, 0, -1, 1, 1, 2, utf8CodePage)
	s.int32s(7, 4, 8, 3)
	s.float(-math.MaxFloat64)
	s.float(math.MaxFloat64)
	s.float(math.Nextafter(-math.MaxFloat64, 0))
	s.int32s(7, 11, 4, int32(3*len(variables)))
	var names []string

	for i := range variables {
		const nominal, scale, left, right = 1, 3, 0, 1
		v := &variables[i]
		switch v.Kind {
		case Text, Code:
			s.int32s(nominal, 16, left)
		default:
			s.int32s(scale, 12, right)
		}
		names = append(names, v.short+"="+v.Name)
	}

	long := strings.Join(names, "\t")
	s.int32s(7, 13, 1, int32(len(long)))
	s.WriteString(long)
	s.int32s(7, 20, 1, 5)
	s.WriteString("UTF-8")
}

func (s *sav) cell(v *savVariable, cell any) {
	switch x := cell.(type) {
	case string:
		if v.Kind == Text {
			s.text(cut(x, v.width), 8*v.elements())
			return
		}
		s.float(v.number(v.value(x)))
	case int:
		s.float(float64(x))
	case float64:
		s.float(x)
	case time.Time:
		if v.Kind == Day {
			y, m, d := x.Date()
			x = time.Date(y, m, d, 0, 0, 0, 0, time.UTC)
		}
		s.float(float64(x.Unix() - savEpoch))
	default: // no value, or a hidden count
		switch _, hides := cell.(Suppressed); {
		case v.Kind == Text && hides:
			s.text(hidden, 8*v.elements())
		case v.Kind == Text:
			s.text("", 8*v.elements())
		case hides:
			s.float(hiddenCount)
		default:
			s.float(-math.MaxFloat64)
		}
	}
}
