// Package formats groups the files that come in or go out: documents, exports, feeds, minutes files and signed figures.
// Code that reads or writes a format belongs here if more than one part of the program needs it. It takes values and
// bytes, and decides no one's access.
package formats
