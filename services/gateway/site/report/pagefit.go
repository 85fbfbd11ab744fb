package report

import (
	"unicode/utf8"

	"tavolo/services/gateway/site/doc"
)

// This file estimates the height of a report's summary, so that the signature stays on the first page. All lengths are
// in points, and follow the styles of doc/officereport.go on A4.

const (
	// roomOnFirstPage lies between the summary's heading and the conclusions, without the heading of the list.
	roomOnFirstPage = 480
	heightOfSurvey  = 135
	heightOfBar     = 16

	leadSize, textSize, noteSize = 11, 10, 9
	// lettersTimesSize is the number of letters in a line, multiplied by the size of their type.
	lettersTimesSize = 1080
)

func heightOfText(text string, size, columns int) int {
	const gap = 3
	lines := 1 + utf8.RuneCountInString(text)*size*columns/lettersTimesSize
	return lines*size*5/4 + gap
}

func heightOfList(items []doc.Line) (height int) {
	for _, item := range items {
		height += heightOfText(doc.PlainText(item), textSize, 1)
	}
	return height
}

func heightOfKey(key []doc.KeyEntry) int {
	var text string
	for _, entry := range key {
		if !entry.IsUnused {
			text += "■ " + entry.Word + ": " + entry.Meaning + " "
		}
	}
	return heightOfText(text, noteSize, 1)
}

func heightOfChart(chart doc.Chart) int {
	height := heightOfText(chart.Title, noteSize, 2)
	for _, bar := range chart.Rows {
		height += heightOfBar + heightOfText(doc.PlainText(bar.Values[0]), noteSize, 2)
	}
	return height
}

// roomBelow returns the room that a summary leaves on its page.
func roomBelow(summary []doc.Block) int {
	room := roomOnFirstPage
	for _, block := range summary {
		switch {
		case block.Para != nil:
			room -= heightOfText(doc.PlainText(block.Para.Line), leadSize, 1)
		case block.List != nil:
			room -= heightOfList(block.List.Items)
		case block.Key != nil:
			room -= heightOfKey(block.Key)
		case block.Charts != nil:
			room -= max(heightOfChart(block.Charts[0]), heightOfChart(block.Charts[len(block.Charts)-1]))
		}
	}
	return room
}
