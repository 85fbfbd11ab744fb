-- What a cursor has passed while its group was not public, and is sent once the group is public again.
CREATE TABLE IF NOT EXISTS postponed_delivery (
	webhook TEXT NOT NULL REFERENCES webhook (id) ON DELETE CASCADE,
	n       INTEGER NOT NULL REFERENCES entry (n) ON DELETE CASCADE,
	PRIMARY KEY (webhook, n)
) STRICT, WITHOUT ROWID;

-- The rows ignore the list's filter, which they would otherwise reveal.
CREATE TABLE IF NOT EXISTS postponed_news (
	follower   TEXT NOT NULL REFERENCES follower (id) ON DELETE CASCADE,
	workspace  TEXT NOT NULL,
	initiative TEXT NOT NULL,
	cursor     INTEGER NOT NULL,    -- as follower.cursor, for this group
	since      INTEGER NOT NULL,    -- where the period of the list's first summary began; 0: this was a later one
	PRIMARY KEY (follower, workspace, initiative)
) STRICT, WITHOUT ROWID;
