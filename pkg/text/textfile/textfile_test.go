package textfile_test

import (
	"strings"
	"testing"

	"tavolo/pkg/text/textfile"
)

func TestDecode_MarkThenUTF8ThenWindows(t *testing.T) {
	t.Parallel()

	longStart := strings.Repeat("verbale ", 10_000)
	for name, c := range map[string]struct {
		data, want    string
		wantIsWindows bool
	}{
		"nothing":               {"", "", false},
		"UTF-8":                 {"più", "più", false},
		"UTF-8 with a mark":     {"\ufeffpiù", "più", false},
		"damaged, with a mark":  {"\ufeffpiù\xe0", "più\xe0", false},
		"UTF-16, little-endian": {"\xff\xfes\x00\xec\x00", "sì", false},
		"UTF-16, big-endian":    {"\xfe\xff\x00s\x00\xec", "sì", false},
		"Windows":               {"l\x92et\xe0, 5 \x80", "l’età, 5 €", true},
		"Windows, late accent":  {longStart + "pi\xf9", longStart + "più", true},
	} {
		got, isWindows := textfile.Decode([]byte(c.data))
		if string(got) != c.want || isWindows != c.wantIsWindows {
			t.Errorf("%s: Decode = %.40q, %t; want %.40q, %t", name, got, isWindows, c.want, c.wantIsWindows)
		}
	}
}
