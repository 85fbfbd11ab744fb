package sqlite

// #include "erasing.h"
import "C"

import "sync"

// erasingVFS is the file layer (VFS) of databases with SecureDelete (erasing.c). SQLite truncates and deletes
// write-ahead logs, and truncates the database after a VACUUM. The freed blocks keep their content until the file
// system reuses them, so a raw disk image would still contain destroyed keys. This layer overwrites them first.
const erasingVFS = C.ERASING_NAME

// erasingBegun is the first line of a log whose overwriting a crash interrupted. The database already contains all
// of that log.
const erasingBegun = C.ERASING_BEGUN

var registerErasing = sync.OnceFunc(func() {
	if code := C.tavolo_register_erasing(); code != 0 {
		panic("sqlite: failed to register the erasing file layer") // happens only when memory is exhausted
	}
})
