package draft

import (
	"github.com/ledongthuc/pdf"
)

// Positions of the characters on a PDF page (ISO 32000, 9.4). The library's own text extraction adds a line break
// after each piece of text, which subset fonts show as a letter. It also has no widths for characters of two bytes,
// which browsers and Word write.

// character is one character on a page.
type character struct {
	text    string
	x, y, w float64
	size    float64
}

// matrix is the transformation matrix [a b 0; c d 0; e f 1].
type matrix [6]float64

var identity = matrix{1, 0, 0, 1, 0, 0}

func (m matrix) times(n matrix) matrix {
	return matrix{m[0]*n[0] + m[1]*n[2], m[0]*n[1] + m[1]*n[3], m[2]*n[0] + m[3]*n[2], m[2]*n[1] + m[3]*n[3], m[4]*n[0] + m[5]*n[2] + n[4], m[4]*n[1] + m[5]*n[3] + n[5]}
}

// fontMetrics has the properties of a font that text extraction needs.
type fontMetrics struct {
	font   pdf.Font
	encode pdf.TextEncoding
	wide   bool // each character has two bytes
	widths map[int]float64
	usual  float64
}

func newFontMetrics(f pdf.Font) *fontMetrics {
	x := &fontMetrics{font: f, encode: f.Encoder()}
	if x.wide = f.V.Key("Subtype").Name() == "Type0"; !x.wide {
		return x
	}
	below := f.V.Key("DescendantFonts").Index(0)
	x.widths, x.usual = map[int]float64{}, 1000
	if usual := below.Key("DW"); usual.Kind() != pdf.Null {
		x.usual = usual.Float64()
	}
	w := below.Key("W") // either: first [w w w], or: first last w
	for i := 0; i+1 < w.Len(); {
		first := int(w.Index(i).Int64())
		if list := w.Index(i + 1); list.Kind() == pdf.Array {
			for k := range list.Len() {
				x.widths[first+k] = list.Index(k).Float64()
			}
			i += 2
			continue
		}
		for code := first; code <= min(int(w.Index(i+1).Int64()), 1<<16); code++ {
			x.widths[code] = w.Index(i + 2).Float64()
		}
		i += 3
	}
	return x
}

// width returns the width of a character in thousandths of the font size.
func (f *fontMetrics) width(code string) float64 {
	if !f.wide {
		return f.font.Width(int(code[0]))
	}
	if w, known := f.widths[int(code[0])<<8|int(code[1])]; known {
		return w
	}
	return f.usual
}

// textState is the text state that the operators of a page have set.
type textState struct {
	page                   matrix
	face                   *fontMetrics
	size, letter, word     float64
	stretch, leading, rise float64
}

// characters returns the characters of a page in the order in which they were written.
func characters(p pdf.Page) (signs []character) {
	content := p.V.Key("Contents")
	if content.Kind() == pdf.Null {
		return nil
	}
	now, kept := textState{page: identity, stretch: 1}, []textState(nil)
	at, line := identity, identity
	faces := map[string]*fontMetrics{}
	move := func(x, y float64) { line = matrix{1, 0, 0, 1, x, y}.times(line); at = line }
	show := func(raw string) {
		step := 1
		if now.face == nil || now.face.wide {
			step = 2
		}
		for ; now.face != nil && len(raw) >= step; raw = raw[step:] {
			code := raw[:step]
			w := now.face.width(code) / 1000 * now.size
			place := matrix{now.size * now.stretch, 0, 0, now.size, 0, now.rise}.times(at).times(now.page)
			signs = append(signs, character{
				now.face.encode.Decode(code), place[4], place[5], w * now.stretch * place[0] / max(now.size*now.stretch, 1e-9),
				place[3],
			})
			on := w + now.letter
			if code == " " {
				on += now.word
			}
			at = matrix{1, 0, 0, 1, on * now.stretch, 0}.times(at)
		}
	}
	pdf.Interpret(content, func(stack *pdf.Stack, operator string) {
		args := make([]pdf.Value, stack.Len())
		for i := len(args) - 1; i >= 0; i-- {
			args[i] = stack.Pop()
		}
		number := func(i int) float64 {
			if i >= len(args) {
				return 0
			}
			return args[i].Float64()
		}
		given := func() matrix { return matrix{number(0), number(1), number(2), number(3), number(4), number(5)} }
		switch operator {
		case "q":
			kept = append(kept, now)
		case "Q":
			if len(kept) > 0 {
				now, kept = kept[len(kept)-1], kept[:len(kept)-1]
			}
		case "cm":
			now.page = given().times(now.page)
		case "BT":
			at, line = identity, identity
		case "Tm":
			line = given()
			at = line
		case "Td":
			move(number(0), number(1))
		case "TD":
			now.leading = -number(1)
			move(number(0), number(1))
		case "T*":
			move(0, -now.leading)
		case "TL":
			now.leading = number(0)
		case "Tc":
			now.letter = number(0)
		case "Tw":
			now.word = number(0)
		case "Tz":
			now.stretch = number(0) / 100
		case "Ts":
			now.rise = number(0)
		case "Tf":
			if len(args) == 2 {
				name := args[0].Name()
				if faces[name] == nil {
					faces[name] = newFontMetrics(p.Font(name))
				}
				now.face, now.size = faces[name], number(1)
			}
		case "Tj", "'", `"`:
			if operator == `"` {
				now.word, now.letter = number(0), number(1)
			}
			if operator != "Tj" {
				move(0, -now.leading)
			}
			if len(args) > 0 {
				show(args[len(args)-1].RawString())
			}
		case "TJ":
			for i := 0; len(args) > 0 && i < args[0].Len(); i++ {
				if x := args[0].Index(i); x.Kind() == pdf.String {
					show(x.RawString())
				} else {
					at = matrix{1, 0, 0, 1, -x.Float64() / 1000 * now.size * now.stretch, 0}.times(at)
				}
			}
		}
	})
	return signs
}
