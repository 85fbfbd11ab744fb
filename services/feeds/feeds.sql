CREATE TABLE fixed (
	what  TEXT PRIMARY KEY,        -- authority: the name in tag: URIs; signing: the Ed25519 seed, sealed
	value BLOB NOT NULL
) STRICT, WITHOUT ROWID;

-- The order of this installation. What an entry says is not here.
CREATE TABLE entry (
	n          INTEGER PRIMARY KEY, -- 1, 2, 3 …
	workspace  TEXT NOT NULL,
	seq        INTEGER NOT NULL,    -- of the commit it tells of
	released   INTEGER NOT NULL,    -- of the commit that released it
	initiative TEXT NOT NULL,
	area       INTEGER NOT NULL,
	outcome    INTEGER NOT NULL,    -- of the first entry about the decision
	UNIQUE (workspace, seq)
) STRICT;
CREATE INDEX entry_by_release ON entry (workspace, released, seq);

CREATE TABLE subscription (
	id      TEXT PRIMARY KEY,       -- UUIDv7
	token   BLOB NOT NULL UNIQUE,   -- SHA-256
	label   BLOB,                   -- sealed
	scope   BLOB NOT NULL,          -- tavolo.feed.v1.FeedScope
	created INTEGER NOT NULL,
	expires INTEGER NOT NULL,
	revoked INTEGER NOT NULL,       -- 0: not
	used    INTEGER NOT NULL,       -- to the minute; 0: never
	uses    INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

CREATE TABLE webhook (
	id           TEXT PRIMARY KEY,  -- UUIDv7
	subscription TEXT NOT NULL REFERENCES subscription (id),
	url          BLOB NOT NULL,     -- sealed: its parameters may be a secret
	secret       BLOB NOT NULL,     -- sealed
	enabled      INTEGER NOT NULL,
	reason       TEXT NOT NULL,     -- why it is not
	cursor       INTEGER NOT NULL,  -- the last n that was delivered or put aside
	failures     INTEGER NOT NULL,  -- for the next one
	next_try     INTEGER NOT NULL,  -- Unix ms; 0: at once
	status       INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

CREATE TABLE dead_letter (
	webhook TEXT NOT NULL REFERENCES webhook (id),
	n       INTEGER NOT NULL,
	status  INTEGER NOT NULL,
	at      INTEGER NOT NULL,
	again   INTEGER NOT NULL,       -- how often it was asked that it be sent again; 0: it is not to be
	PRIMARY KEY (webhook, n)
) STRICT, WITHOUT ROWID;
