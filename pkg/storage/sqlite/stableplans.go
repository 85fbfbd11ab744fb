package sqlite

/*
// Declared here, because go-sqlite3 does not export sqlite3.h.
typedef struct sqlite3 sqlite3;
int sqlite3_db_config(sqlite3 *, int option, ...);
int sqlite3_auto_extension(void (*)(void));
#define SQLITE_DBCONFIG_ENABLE_QPSG 1007

static int keepPlans(sqlite3 *db, char **error, const void *api) {
	return sqlite3_db_config(db, SQLITE_DBCONFIG_ENABLE_QPSG, 1, (int *)0);
}

static int registerStablePlans(void) { return sqlite3_auto_extension((void (*)(void))keepPlans); }
*/
import "C"

import "sync"

// registerStablePlans gives every later connection SQLite's "query planner stability guarantee", for which there is no
// pragma. Without it, SQLite looks at the values of parameters, and so compiles a cached statement again for each use.
// With it, a partial index or an index for LIKE is used only if the statement's own text proves that it applies.
var registerStablePlans = sync.OnceFunc(func() {
	if code := C.registerStablePlans(); code != 0 {
		panic("sqlite: failed to register the setting for stable plans") // happens only when memory is exhausted
	}
})
