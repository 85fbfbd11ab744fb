package doc

// Stacked bars, one below the other for comparison. A table beside each chart contains the same figures, so screen
// readers skip the chart. Textures distinguish the parts in greyscale.

// Chart is a group of stacked bars.
type Chart struct {
	Bars []Bar
	// Key explains the colours and textures; screen readers skip it.
	Key []Part
}

// Bar is a whole that is divided into parts.
type Bar struct {
	Name  string
	Parts []Part
}

// Part is a part of a bar.
type Part struct {
	Name string
	// Style selects a style in pages.css and a texture in doc.html: decisive, consultative, none or other.
	Style string
	Value int
	// From and Width are the position in a bar of width 1000; the function bar sets them.
	From, Width int
}

// NewBar computes the positions of the parts. The last part absorbs rounding errors, so that the bar is always full.
// A bar without values has no parts.
func NewBar(name string, parts ...Part) Bar {
	sum := 0
	for _, p := range parts {
		sum += p.Value
	}

	bar := Bar{Name: name}
	position, cumulated := 0, 0
	for _, p := range parts {
		if p.Value == 0 {
			continue
		}
		cumulated += p.Value
		p.From, p.Width = position, barWidth*cumulated/sum-position
		position += p.Width
		bar.Parts = append(bar.Parts, p)
	}

	return bar
}
