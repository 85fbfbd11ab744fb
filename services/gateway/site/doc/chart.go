package doc

import (
	"bytes"
	"image"
	"image/color"
	"image/png"
)

// This file defines stacked bar charts. Each chart is accompanied by a table with the same figures, so screen readers
// skip the chart. The segments have textures as well as colours, so that they can be told apart in greyscale.

// Chart is a group of stacked bars.
type Chart struct {
	Bars []Bar
	// Key is the chart's legend, with one sample segment for each colour and texture. Screen readers skip it.
	Key []BarSegment
}

// Bar is one stacked bar of a Chart.
type Bar struct {
	Name  string
	Parts []BarSegment
}

// BarSegment is one segment of a stacked bar.
type BarSegment struct {
	Name string
	// Style selects the segment's colour (pages.css) and texture (doc.html). The styles are named after the roles
	// that people can have in a decision: "decisive", "consultative", "none" or "other". Small bars also have
	// "reached", "waiting", "lost" and "rest".
	Style string
	Value int
	// From and Width are the segment's left edge and width in a bar that is 1000 units wide. NewBar sets them.
	From, Width int
}

// NewBar returns a stacked bar whose segments are sized in proportion to their values. Segments with the value 0 are
// dropped. The widths always add up to the full bar, despite rounding.
func NewBar(name string, parts ...BarSegment) Bar {
	total := 0
	for _, part := range parts {
		total += part.Value
	}

	bar := Bar{Name: name}
	leftEdge, runningTotal := 0, 0
	for _, part := range parts {
		if part.Value == 0 {
			continue
		}
		runningTotal += part.Value
		rightEdge := barWidth * runningTotal / total
		part.From, part.Width = leftEdge, rightEdge-leftEdge
		bar.Parts = append(bar.Parts, part)
		leftEdge = rightEdge
	}

	return bar
}

// The rest of this file draws charts as PNG images, for document formats that have no CSS. The images use the same
// colours and textures as the web page.

// barWidth and barHeight are the size of a bar in pixels.
const barWidth, barHeight = 1000, 40

// chartStyles contains the colour and the texture of a bar segment for each BarSegment.Style. They match the web pages
// (pages.css and doc.html).
var chartStyles = map[string]struct {
	colour color.NRGBA
	// isWhite reports whether a pixel belongs to the white texture.
	isWhite func(x, y int) bool
}{
	"decisive":     {color.NRGBA{0x00, 0x67, 0x4a, 0xff}, isSolid},
	"consultative": {color.NRGBA{0xd4, 0x8a, 0x00, 0xff}, func(x, y int) bool { return (x+y)%17 < 7 }},
	"none": {color.NRGBA{0xa3, 0x20, 0x32, 0xff}, func(x, y int) bool {
		dx, dy := x%12-6, y%12-6
		return dx*dx+dy*dy <= 12
	}},
	"other":   {color.NRGBA{0x5b, 0x6f, 0x82, 0xff}, func(_, y int) bool { return y%10 < 7 }},
	"reached": {color.NRGBA{0x00, 0x4d, 0x99, 0xff}, isSolid},
	"waiting": {color.NRGBA{0x9b, 0x82, 0xd0, 0xff}, isSolid},
	"lost":    {color.NRGBA{0xf1, 0xb8, 0xbe, 0xff}, isSolid},
	"rest":    {color.NRGBA{0xf2, 0xf6, 0xfa, 0xff}, isSolid},
}

func isSolid(int, int) bool { return false }

func drawBar(width int, segments ...BarSegment) []byte {
	picture := image.NewPaletted(image.Rect(0, 0, width, barHeight), color.Palette{color.White})
	for _, segment := range segments {
		style := chartStyles[segment.Style]
		colourIndex := uint8(len(picture.Palette))
		picture.Palette = append(picture.Palette, style.colour)
		if style.isWhite == nil { // an unknown style leaves the segment white
			continue
		}

		rightEdge := min(segment.From+segment.Width, width)
		for x := segment.From; x < rightEdge; x++ {
			for y := range barHeight {
				if !style.isWhite(x, y) {
					picture.SetColorIndex(x, y, colourIndex)
				}
			}
		}
	}

	var encoded bytes.Buffer
	_ = png.Encode(&encoded, picture) // writing to a buffer cannot fail
	return encoded.Bytes()
}
