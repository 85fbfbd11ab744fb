package doc

import (
	"bytes"
	"image"
	"image/color"
	"image/png"
)

// Charts as images for files without a style sheet. They have the colours and textures of the page, so that the
// parts are distinct in greyscale too.

// barWidth and barHeight are the size of a bar in pixels.
const barWidth, barHeight = 1000, 40

// chartStyles contains the colours of pages.css and the textures of doc.html.
var chartStyles = map[string]struct {
	colour color.NRGBA
	// white reports whether a pixel belongs to the texture.
	white func(x, y int) bool
}{
	"decisive":     {color.NRGBA{0x00, 0x67, 0x4a, 0xff}, func(int, int) bool { return false }},
	"consultative": {color.NRGBA{0xd4, 0x8a, 0x00, 0xff}, func(x, y int) bool { return (x+y)%17 < 7 }},
	"none": {color.NRGBA{0xa3, 0x20, 0x32, 0xff}, func(x, y int) bool {
		dx, dy := x%12-6, y%12-6
		return dx*dx+dy*dy <= 12
	}},
	"other": {color.NRGBA{0x5b, 0x6f, 0x82, 0xff}, func(_, y int) bool { return y%10 < 7 }},
}

// drawBar returns a PNG image of parts side by side, width pixels wide.
func drawBar(width int, parts ...Part) []byte {
	picture := image.NewPaletted(image.Rect(0, 0, width, barHeight), color.Palette{color.White})
	for _, p := range parts {
		style := chartStyles[p.Style]
		colourIndex := uint8(len(picture.Palette))
		picture.Palette = append(picture.Palette, style.colour)
		for x := p.From; x < min(p.From+p.Width, width); x++ {
			for y := range barHeight {
				if style.white != nil && !style.white(x, y) {
					picture.SetColorIndex(x, y, colourIndex)
				}
			}
		}
	}

	var b bytes.Buffer
	_ = png.Encode(&b, picture) // writing to a buffer cannot fail
	return b.Bytes()
}
