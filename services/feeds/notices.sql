-- Networks that a token was used from, as keyed hashes.
CREATE TABLE network (
	subscription TEXT NOT NULL,
	hash         BLOB NOT NULL,
	PRIMARY KEY (subscription, hash)
) STRICT, WITHOUT ROWID;

CREATE TABLE day (
	subscription TEXT NOT NULL,
	day          INTEGER NOT NULL,  -- Unix days
	uses         INTEGER NOT NULL,
	PRIMARY KEY (subscription, day)
) STRICT, WITHOUT ROWID;

CREATE TABLE notice (
	subscription TEXT NOT NULL,
	day          INTEGER NOT NULL,
	kind         INTEGER NOT NULL,  -- tavolo.feed.v1.NoticeKind
	at           INTEGER NOT NULL,  -- Unix seconds, to the hour
	times        INTEGER NOT NULL,
	PRIMARY KEY (subscription, day, kind)
) STRICT, WITHOUT ROWID;
