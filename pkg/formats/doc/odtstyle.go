package doc

import "fmt"

// automaticStyle returns the name of a style with these properties, which it defines if the file has none yet.
func (f *odt) automaticStyle(attributes, properties string) string {
	definition := attributes + ">" + properties
	if f.styleNames[definition] == "" {
		f.styleNames[definition] = "A" + Itoa(len(f.styleNames))
		fmt.Fprintf(f.Styles, `<style:style style:name="%s" %s</style:style>`, f.styleNames[definition], definition)
	}
	return f.styleNames[definition]
}

func (f *odt) proseStyle(properties string) string {
	return f.automaticStyle(`style:family="paragraph" style:parent-style-name="Prose"`, properties)
}
