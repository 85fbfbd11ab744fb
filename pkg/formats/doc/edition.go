package doc

import "tavolo/pkg/domain/edition"

// InEdition returns the locale with the words of an edition of the minutes.
func (l Locale) InEdition(number uint32) Locale { return Locale(edition.Language(string(l), number)) }

// Tag returns the language without its edition, as addresses have it.
func (l Locale) Tag() string { return edition.Tag(string(l)) }
