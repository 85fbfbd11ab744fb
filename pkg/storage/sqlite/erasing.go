package sqlite

// #include "erasing.h"
import "C"

import "sync"

// erasingVFS is the file layer (VFS) of databases with SecureDelete (erasing.c). SQLite truncates and deletes
// write-ahead logs, and truncates the database after a VACUUM. The freed blocks keep their content until the file
// system reuses them, so a raw disk image would still contain destroyed keys. This layer overwrites them first.
const erasingVFS = C.ERASING_NAME

// erasingMarker is written at the start of a write-ahead log just before the log is securely erased. A log that starts
// with the marker was being erased during a crash, and all its commits are already in the database.
const erasingMarker = C.ERASING_BEGUN

// registerErasing registers erasingVFS with SQLite on its first call.
var registerErasing = sync.OnceFunc(func() {
	if code := C.tavolo_register_erasing(); code != 0 {
		panic("sqlite: failed to register the VFS for secure deletion") // happens only when memory is exhausted
	}
})
