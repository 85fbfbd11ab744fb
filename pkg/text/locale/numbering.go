package locale

import (
	"cmp"
	"strconv"
	"strings"
)

// Numbering is how a list writes the number one: 1, a, A, i or I, and then "." or ")". The zero value means "1.".
type Numbering string

// One returns the style without its Suffix. HTML and OpenDocument name their kinds of numbers so.
func (s Numbering) One() string { return string(cmp.Or(s, "1.")[:1]) }

// Suffix returns the sign after each number.
func (s Numbering) Suffix() string { return string(cmp.Or(s, "1.")[1:]) }

// Label returns what stands before a point, such as "c)" for 3.
func (s Numbering) Label(number int) string {
	label := strconv.Itoa(number)
	switch s.One() {
	case "a":
		label = letters(number)
	case "A":
		label = strings.ToUpper(letters(number))
	case "i":
		label = roman(number)
	case "I":
		label = strings.ToUpper(roman(number))
	}
	return label + s.Suffix()
}

func letters(number int) (text string) {
	for ; number > 0; number = (number - 1) / 26 {
		text = string(rune('a'+(number-1)%26)) + text
	}
	return text
}

func roman(number int) (text string) {
	signs := strings.Fields("m cm d cd c xc l xl x ix v iv i")
	for i, value := range []int{1000, 900, 500, 400, 100, 90, 50, 40, 10, 9, 5, 4, 1} {
		text, number = text+strings.Repeat(signs[i], number/value), number%value
	}
	return text
}
