package export

import (
	"strings"

	"tavolo/pkg/text/catalogue"
)

func inBothLanguages(say func(lang string) string) Labels {
	return Labels{It: say(Italian), En: say(English)}
}

// LabelsFor returns the Italian and English text for a key of catalogue.Exports. pairs are alternating placeholder
// names and values; the values are inserted without escaping.
func LabelsFor(key string, pairs ...string) Labels {
	labels := inBothLanguages(func(lang string) string { return catalogue.Exports.Template(lang, key) })
	for i := 0; i+1 < len(pairs); i += 2 {
		placeholder, value := "{{."+pairs[i]+"}}", pairs[i+1]
		labels.It = strings.ReplaceAll(labels.It, placeholder, value)
		labels.En = strings.ReplaceAll(labels.En, placeholder, value)
	}

	return labels
}

func joinLabels(first Labels, separator string, second Labels) Labels {
	return Labels{It: first.It + separator + second.It, En: first.En + separator + second.En}
}

// NewTable returns an empty table. It looks up the labels of the table and of its columns in the message catalogue. A
// column that already has labels is left unchanged.
func NewTable(name string, columns []Column) *Table {
	for i := range columns {
		column := &columns[i]
		if column.Labels != (Labels{}) {
			continue
		}

		qualifiedName := name + "." + column.Name
		column.Labels = LabelsFor("column/" + column.Name)
		if catalogue.Exports.Has("column/" + qualifiedName) {
			column.Labels = LabelsFor("column/" + qualifiedName)
		}
		if catalogue.Exports.Has("about/" + qualifiedName) {
			column.About = LabelsFor("about/" + qualifiedName)
		}
	}

	return &Table{Name: name, Labels: LabelsFor("table/" + name), Columns: columns}
}

func labelledValues[Code ~string](prefix string, codes ...Code) (values []Value) {
	for _, code := range codes {
		values = append(values, Value{string(code), LabelsFor(prefix + string(code))})
	}
	return values
}
