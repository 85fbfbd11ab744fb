/*
** An SQLite file layer (VFS) that overwrites blocks before it returns them to the file system. SQLite truncates or
** deletes a file only while it holds locks that keep all readers and writers, in every process, away from the removed
** part. Overwriting here therefore needs no lock of its own.
*/
#include "erasing.h"

/* Copied from sqlite3.h (public domain), which go-sqlite3 does not export. SQLite keeps this layout stable. */
typedef long long int sqlite3_int64;
typedef struct sqlite3_file sqlite3_file;
typedef struct sqlite3_vfs sqlite3_vfs;
typedef void (*sqlite3_syscall_ptr)(void);
typedef struct sqlite3_io_methods {
	int iVersion;
	int (*xClose)(sqlite3_file *);
	int (*xRead)(sqlite3_file *, void *, int iAmt, sqlite3_int64 iOfst);
	int (*xWrite)(sqlite3_file *, const void *, int iAmt, sqlite3_int64 iOfst);
	int (*xTruncate)(sqlite3_file *, sqlite3_int64 size);
	int (*xSync)(sqlite3_file *, int flags);
	int (*xFileSize)(sqlite3_file *, sqlite3_int64 *pSize);
	int (*xLock)(sqlite3_file *, int);
	int (*xUnlock)(sqlite3_file *, int);
	int (*xCheckReservedLock)(sqlite3_file *, int *pResOut);
	int (*xFileControl)(sqlite3_file *, int op, void *pArg);
	int (*xSectorSize)(sqlite3_file *);
	int (*xDeviceCharacteristics)(sqlite3_file *);
	int (*xShmMap)(sqlite3_file *, int iPg, int pgsz, int, void volatile **);
	int (*xShmLock)(sqlite3_file *, int offset, int n, int flags);
	void (*xShmBarrier)(sqlite3_file *);
	int (*xShmUnmap)(sqlite3_file *, int deleteFlag);
} sqlite3_io_methods;
struct sqlite3_file {
	const sqlite3_io_methods *pMethods;
};
struct sqlite3_vfs {
	int iVersion;
	int szOsFile;
	int mxPathname;
	sqlite3_vfs *pNext;
	const char *zName;
	void *pAppData;
	int (*xOpen)(sqlite3_vfs *, const char *zName, sqlite3_file *, int flags, int *pOutFlags);
	int (*xDelete)(sqlite3_vfs *, const char *zName, int syncDir);
	int (*xAccess)(sqlite3_vfs *, const char *zName, int flags, int *pResOut);
	int (*xFullPathname)(sqlite3_vfs *, const char *zName, int nOut, char *zOut);
	void *(*xDlOpen)(sqlite3_vfs *, const char *zFilename);
	void (*xDlError)(sqlite3_vfs *, int nByte, char *zErrMsg);
	void (*(*xDlSym)(sqlite3_vfs *, void *, const char *zSymbol))(void);
	void (*xDlClose)(sqlite3_vfs *, void *);
	int (*xRandomness)(sqlite3_vfs *, int nByte, char *zOut);
	int (*xSleep)(sqlite3_vfs *, int microseconds);
	int (*xCurrentTime)(sqlite3_vfs *, double *);
	int (*xGetLastError)(sqlite3_vfs *, int, char *);
	int (*xCurrentTimeInt64)(sqlite3_vfs *, sqlite3_int64 *);
	int (*xSetSystemCall)(sqlite3_vfs *, const char *zName, sqlite3_syscall_ptr);
	sqlite3_syscall_ptr (*xGetSystemCall)(sqlite3_vfs *, const char *zName);
	const char *(*xNextSystemCall)(sqlite3_vfs *, const char *zName);
};
extern sqlite3_vfs *sqlite3_vfs_find(const char *zVfsName);
extern int sqlite3_vfs_register(sqlite3_vfs *, int makeDflt);
extern void *sqlite3_malloc(int);
extern void sqlite3_free(void *);
enum { SQLITE_OK = 0, SQLITE_ERROR = 1, SQLITE_NOMEM = 7 };
enum { SQLITE_SYNC_FULL = 3, SQLITE_OPEN_READWRITE = 2, SQLITE_OPEN_WAL = 0x00080000 };

/* SQLite sees a sqlite3_file with our methods; the system's own file object follows it in memory. */
#define REAL(f) ((f) + 1)
#define CALL(f, method, ...) REAL(f)->pMethods->method(REAL(f), ##__VA_ARGS__)

static sqlite3_vfs *system_vfs;

/* The first sector is overwritten first: without its header, SQLite ignores a log that a crash left half overwritten. */
enum { sector = 512, piece = 1 << 16 };
static const char zeros[piece];
static const char begun[sector] = ERASING_BEGUN;

/* Overwrites a file from an offset to its end and syncs it. */
static int overwrite(sqlite3_file *real, sqlite3_int64 from) {
	const sqlite3_io_methods *m = real->pMethods;
	sqlite3_int64 size = 0;
	int rc = m->xFileSize(real, &size);
	if (rc != SQLITE_OK || size <= from) return rc;
	if (from == 0) {
		from = size < sector ? size : sector;
		rc = m->xWrite(real, begun, (int)from, 0);
		if (rc == SQLITE_OK) rc = m->xSync(real, SQLITE_SYNC_FULL);
	}
	while (rc == SQLITE_OK && from < size) {
		int n = size - from < piece ? (int)(size - from) : piece;
		rc = m->xWrite(real, zeros, n, from);
		from += n;
	}
	return rc == SQLITE_OK ? m->xSync(real, SQLITE_SYNC_FULL) : rc;
}

static int eraseTruncate(sqlite3_file *f, sqlite3_int64 size) {
	int rc = overwrite(REAL(f), size);
	return rc == SQLITE_OK ? CALL(f, xTruncate, size) : rc;
}

static int eraseClose(sqlite3_file *f) { return CALL(f, xClose); }
static int eraseRead(sqlite3_file *f, void *to, int n, sqlite3_int64 at) { return CALL(f, xRead, to, n, at); }
static int eraseWrite(sqlite3_file *f, const void *data, int n, sqlite3_int64 at) {
	return CALL(f, xWrite, data, n, at);
}
static int eraseSync(sqlite3_file *f, int flags) { return CALL(f, xSync, flags); }
static int eraseFileSize(sqlite3_file *f, sqlite3_int64 *size) { return CALL(f, xFileSize, size); }
static int eraseLock(sqlite3_file *f, int lock) { return CALL(f, xLock, lock); }
static int eraseUnlock(sqlite3_file *f, int lock) { return CALL(f, xUnlock, lock); }
static int eraseCheckReservedLock(sqlite3_file *f, int *held) { return CALL(f, xCheckReservedLock, held); }
static int eraseFileControl(sqlite3_file *f, int op, void *arg) { return CALL(f, xFileControl, op, arg); }
static int eraseSectorSize(sqlite3_file *f) { return CALL(f, xSectorSize); }
static int eraseDeviceCharacteristics(sqlite3_file *f) { return CALL(f, xDeviceCharacteristics); }
static int eraseShmMap(sqlite3_file *f, int region, int size, int extend, void volatile **at) {
	return CALL(f, xShmMap, region, size, extend, at);
}
static int eraseShmLock(sqlite3_file *f, int offset, int n, int flags) { return CALL(f, xShmLock, offset, n, flags); }
static void eraseShmBarrier(sqlite3_file *f) { CALL(f, xShmBarrier); }
static int eraseShmUnmap(sqlite3_file *f, int remove) { return CALL(f, xShmUnmap, remove); }

/* Version 2 supports a write-ahead log but no memory mapping. */
static const sqlite3_io_methods methods = {
	2, eraseClose, eraseRead, eraseWrite, eraseTruncate, eraseSync, eraseFileSize, eraseLock, eraseUnlock,
	eraseCheckReservedLock, eraseFileControl, eraseSectorSize, eraseDeviceCharacteristics,
	eraseShmMap, eraseShmLock, eraseShmBarrier, eraseShmUnmap,
};

static int eraseOpen(sqlite3_vfs *vfs, const char *name, sqlite3_file *f, int flags, int *got) {
	REAL(f)->pMethods = 0;
	int rc = system_vfs->xOpen(system_vfs, name, REAL(f), flags, got);
	f->pMethods = REAL(f)->pMethods ? &methods : 0;
	return rc;
}

/* Overwrites and deletes a log or journal. If overwriting fails, the file stays and the next start tries again. */
static int eraseDelete(sqlite3_vfs *vfs, const char *name, int sync) {
	sqlite3_file *real = sqlite3_malloc(system_vfs->szOsFile);
	int got = 0, rc = SQLITE_OK;
	if (!real) return SQLITE_NOMEM;
	real->pMethods = 0;
	if (system_vfs->xOpen(system_vfs, name, real, SQLITE_OPEN_READWRITE | SQLITE_OPEN_WAL, &got) == SQLITE_OK) {
		rc = overwrite(real, 0);
	}
	if (real->pMethods) real->pMethods->xClose(real);
	sqlite3_free(real);
	return rc == SQLITE_OK ? system_vfs->xDelete(system_vfs, name, sync) : rc;
}

int tavolo_register_erasing(void) {
	static sqlite3_vfs erasing;
	system_vfs = sqlite3_vfs_find(0);
	if (!system_vfs) return SQLITE_ERROR;
	erasing = *system_vfs;
	erasing.zName = ERASING_NAME;
	erasing.szOsFile = (int)sizeof(sqlite3_file) + system_vfs->szOsFile;
	erasing.xOpen = eraseOpen;
	erasing.xDelete = eraseDelete;
	return sqlite3_vfs_register(&erasing, 0);
}
