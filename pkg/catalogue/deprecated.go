package catalogue

import "io/fs"

// Open returns the Book with the files <language>.json, which are loaded on first use. An unreadable file causes a
// panic.
//
// Deprecated: use the books of this package, such as Pages.
func Open(files fs.FS) Book {
	return newBook(files, func(lang string) string { return lang + ".json" })
}
