-- The first tables of accounts.db. The file stores a fingerprint of these statements, so only comments may change here.
-- Times are Unix seconds.

CREATE TABLE account (
	id          TEXT PRIMARY KEY,  -- UUIDv7
	name        BLOB NOT NULL,     -- sealed
	administers INTEGER NOT NULL,  -- 1: everything in every workspace
	created     INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

CREATE TABLE membership (
	account     TEXT NOT NULL REFERENCES account (id),
	workspace   TEXT NOT NULL,
	initiative  TEXT NOT NULL,     -- '': the whole workspace
	participant TEXT NOT NULL,     -- pseudonym; '': no seat
	may         INTEGER NOT NULL,  -- grant; 0: shut out
	owed        BLOB,              -- sealed: what the record does not hold yet
	created     INTEGER NOT NULL,
	PRIMARY KEY (account, workspace, initiative)
) STRICT, WITHOUT ROWID;
CREATE INDEX membership_by_place ON membership (workspace, initiative);

CREATE TABLE invitation (
	id           TEXT PRIMARY KEY, -- UUIDv7
	secret       BLOB NOT NULL UNIQUE, -- SHA-256
	code         BLOB UNIQUE,      -- keyed hash; NULL once it is over
	code_expires INTEGER NOT NULL,
	workspace    TEXT NOT NULL,    -- '': of the first facilitator
	initiative   TEXT NOT NULL,
	session      TEXT NOT NULL,
	may          INTEGER NOT NULL,
	expires      INTEGER NOT NULL,
	uses         INTEGER NOT NULL, -- 0: any number
	used         INTEGER NOT NULL,
	revoked      INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE INDEX invitation_by_place ON invitation (workspace, initiative);

CREATE TABLE device (
	id      TEXT PRIMARY KEY,      -- UUIDv7
	token   BLOB NOT NULL UNIQUE,  -- SHA-256
	kind    TEXT NOT NULL,
	shared  INTEGER NOT NULL,
	account TEXT REFERENCES account (id), -- who is at it; NULL: nobody
	since   INTEGER NOT NULL,
	seen    INTEGER NOT NULL       -- to the hour; of a shared one to the minute, when somebody did something
) STRICT, WITHOUT ROWID;

CREATE TABLE device_person (
	device  TEXT NOT NULL REFERENCES device (id) ON DELETE CASCADE,
	account TEXT NOT NULL REFERENCES account (id),
	PRIMARY KEY (device, account)
) STRICT, WITHOUT ROWID;
CREATE INDEX device_person_by_account ON device_person (account);

CREATE TABLE entry (
	id         BLOB PRIMARY KEY,   -- SHA-256 of what the client chose: the same again enters once
	invitation TEXT NOT NULL,
	account    TEXT NOT NULL,
	device     TEXT NOT NULL,
	created    INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
