package export

import (
	"strings"

	"tavolo/pkg/catalogue"
)

// LabelsFor returns a text of catalogue.Exports in both languages. The arguments are pairs of name and value, and are
// inserted unchanged.
func LabelsFor(key string, pairs ...string) Labels {
	labels := Labels{It: catalogue.Exports.Template(Italian, key), En: catalogue.Exports.Template(English, key)}
	for i := 0; i+1 < len(pairs); i += 2 {
		placeholder, value := "{{."+pairs[i]+"}}", pairs[i+1]
		labels.It = strings.ReplaceAll(labels.It, placeholder, value)
		labels.En = strings.ReplaceAll(labels.En, placeholder, value)
	}

	return labels
}

// NewTable returns a table without rows. Its label is the text table/<table> of catalogue.Exports. A column without
// labels gets column/<table>.<column>, or else column/<column>, and the explanation about/<table>.<column>, if any.
func NewTable(name string, columns []Column) *Table {
	for i := range columns {
		column := &columns[i]
		if column.Labels != (Labels{}) {
			continue
		}

		qualified := name + "." + column.Name
		column.Labels = LabelsFor("column/" + column.Name)
		if catalogue.Exports.Has("column/" + qualified) {
			column.Labels = LabelsFor("column/" + qualified)
		}
		if catalogue.Exports.Has("about/" + qualified) {
			column.About = LabelsFor("about/" + qualified)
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
