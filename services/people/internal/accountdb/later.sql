-- Every start creates these tables of accounts.db if they are missing, so files of earlier versions need no migration.
-- Times are Unix seconds.

-- Recovery words, devices that came back, and requests to be recognized.
CREATE TABLE IF NOT EXISTS way_back (
	account TEXT PRIMARY KEY REFERENCES account (id),
	secret  BLOB NOT NULL UNIQUE,  -- keyed hash of the words
	created INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS returned (
	device  TEXT NOT NULL REFERENCES device (id) ON DELETE CASCADE,
	account TEXT NOT NULL REFERENCES account (id),
	how     INTEGER NOT NULL,      -- Returned
	known   INTEGER NOT NULL,      -- 1: another device of this person said that it is theirs, or there was none
	created INTEGER NOT NULL,
	PRIMARY KEY (device, account)
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS returned_by_account ON returned (account);

-- The sign-ins about which a person's earlier devices ask her. A row outlasts the new device.
CREATE TABLE IF NOT EXISTS question (
	account TEXT NOT NULL REFERENCES account (id) ON DELETE CASCADE,
	asker   TEXT NOT NULL REFERENCES device (id) ON DELETE CASCADE,
	device  TEXT NOT NULL,         -- the new one
	how     INTEGER NOT NULL,      -- Returned
	kind    TEXT NOT NULL,
	shared  INTEGER NOT NULL,
	created INTEGER NOT NULL,
	mark    TEXT NOT NULL,         -- a UUIDv7 of that moment, to compare with rows that have no time
	kept    INTEGER NOT NULL,      -- when a new device signed the asker out; 0: it is signed in
	PRIMARY KEY (account, asker, device, how)
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS question_by_asker ON question (asker);

CREATE TRIGGER IF NOT EXISTS end_questions AFTER DELETE ON device_person BEGIN
	DELETE FROM question WHERE account = OLD.account AND asker = OLD.device AND kept = 0;
END;

-- The rights that were given in a person's name while her devices asked about a new one.
CREATE TABLE IF NOT EXISTS questioned_right (
	giver       TEXT NOT NULL REFERENCES account (id) ON DELETE CASCADE,
	mark        TEXT NOT NULL,     -- as question.mark
	account     TEXT NOT NULL REFERENCES account (id) ON DELETE CASCADE,
	workspace   TEXT NOT NULL,
	initiative  TEXT NOT NULL,
	former_may  INTEGER,           -- NULL: there was no membership
	former_ends INTEGER NOT NULL   -- as right_term.ends
) STRICT;

CREATE TRIGGER IF NOT EXISTS settle_rights AFTER DELETE ON question BEGIN
	DELETE FROM questioned_right WHERE giver = OLD.account AND giver NOT IN (SELECT account FROM question);
END;

-- Earlier versions kept one request for each device here. Each start moves its rows to the table request.
CREATE TABLE IF NOT EXISTS asked_back (
	device     TEXT PRIMARY KEY REFERENCES device (id) ON DELETE CASCADE,
	workspace  TEXT NOT NULL,
	initiative TEXT NOT NULL,
	name       BLOB NOT NULL,      -- sealed
	refused    INTEGER NOT NULL,
	created    INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

-- Who waits for a facilitator. The last four columns are set only for a newcomer, and complete her invitation.
CREATE TABLE IF NOT EXISTS request (
	id         TEXT PRIMARY KEY,   -- UUIDv7; new with each request, so that an answer is for the name that was shown
	device     TEXT NOT NULL REFERENCES device (id) ON DELETE CASCADE,
	workspace  TEXT NOT NULL,
	initiative TEXT NOT NULL,
	name       BLOB NOT NULL,      -- sealed
	refused    INTEGER NOT NULL,
	created    INTEGER NOT NULL,
	invitation TEXT REFERENCES invitation (id) ON DELETE CASCADE,
	entry      BLOB,               -- as entry.id
	account    TEXT,               -- NULL: she has none yet
	form       BLOB,               -- sealed
	FOREIGN KEY (device, account) REFERENCES device_person (device, account) ON DELETE CASCADE
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS request_by_place ON request (workspace, initiative);
CREATE INDEX IF NOT EXISTS request_by_device ON request (device);

INSERT OR REPLACE INTO request (id, device, workspace, initiative, name, refused, created)
	SELECT device, device, workspace, initiative, name, refused, created FROM asked_back;
DELETE FROM asked_back;

CREATE TRIGGER IF NOT EXISTS refuse_requests AFTER UPDATE OF revoked ON invitation WHEN NEW.revoked BEGIN
	UPDATE request SET refused = 1 WHERE invitation = NEW.id;
END;

-- Invitations that are shown in the room of their session.
CREATE TABLE IF NOT EXISTS invitation_room (
	invitation TEXT PRIMARY KEY REFERENCES invitation (id) ON DELETE CASCADE
) STRICT, WITHOUT ROWID;

-- Personal cards whose words their owners have not replaced.
CREATE TABLE IF NOT EXISTS card (
	account    TEXT PRIMARY KEY REFERENCES account (id) ON DELETE CASCADE,
	secret     BLOB NOT NULL UNIQUE, -- keyed hash of the words
	printed_by TEXT NOT NULL,        -- account; '': the operator
	created    INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

-- Invitations that end with their session.
CREATE TABLE IF NOT EXISTS invitation_meeting (
	invitation TEXT PRIMARY KEY REFERENCES invitation (id) ON DELETE CASCADE
) STRICT, WITHOUT ROWID;

-- The classifications of evaluators.
CREATE TABLE IF NOT EXISTS coding (
	account   TEXT NOT NULL REFERENCES account (id),
	workspace TEXT NOT NULL,
	sample    TEXT NOT NULL,        -- as its address names it
	finished  INTEGER NOT NULL,     -- 0: it goes on
	created   INTEGER NOT NULL,
	PRIMARY KEY (account, workspace, sample)
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS coding_by_sample ON coding (workspace, sample);

CREATE TABLE IF NOT EXISTS coded (
	account   TEXT NOT NULL,
	workspace TEXT NOT NULL,
	sample    TEXT NOT NULL,
	decision  TEXT NOT NULL,
	role      TEXT NOT NULL,
	reason    BLOB NOT NULL,        -- sealed
	at        INTEGER NOT NULL,
	PRIMARY KEY (account, workspace, sample, decision),
	FOREIGN KEY (account, workspace, sample) REFERENCES coding (account, workspace, sample)
) STRICT, WITHOUT ROWID;

-- What evaluators opened (opened), and what administrators opened in groups to which they do not belong (looked).
-- looked has no foreign key to the account: after an administrator's erasure only the name is gone. It also has what
-- programs opened, with the id of their token as the account.
CREATE TABLE IF NOT EXISTS opened (
	workspace  TEXT NOT NULL,
	account    TEXT NOT NULL REFERENCES account (id),
	day        TEXT NOT NULL,       -- yyyy-mm-dd
	initiative TEXT NOT NULL,       -- '': the whole workspace
	kind       TEXT NOT NULL,
	about      TEXT NOT NULL,
	PRIMARY KEY (workspace, account, day, initiative, kind, about)
) STRICT, WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS looked (
	workspace  TEXT NOT NULL,
	account    TEXT NOT NULL,
	day        TEXT NOT NULL,       -- yyyy-mm-dd
	initiative TEXT NOT NULL,
	kind       TEXT NOT NULL,
	about      TEXT NOT NULL,
	at         INTEGER NOT NULL,    -- when it was first opened on that day
	PRIMARY KEY (workspace, account, day, initiative, kind, about)
) STRICT, WITHOUT ROWID;

-- The further workspaces of an invitation.
CREATE TABLE IF NOT EXISTS invitation_place (
	invitation TEXT NOT NULL REFERENCES invitation (id) ON DELETE CASCADE,
	workspace  TEXT NOT NULL,
	PRIMARY KEY (invitation, workspace)
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS invitation_place_by_workspace ON invitation_place (workspace);

-- Planned erasures (leaving), the last use of devices that have expired while their owners are still active (used), and
-- the state of the check for clock jumps (calendar).
CREATE TABLE IF NOT EXISTS leaving (
	id          TEXT PRIMARY KEY,     -- UUIDv7; for a merged seat, the id of the request, a slash and the seat
	account     TEXT NOT NULL,        -- '': of a seat that nobody has an account for, or of a merged seat alone
	workspace   TEXT NOT NULL,        -- '': everywhere
	initiative  TEXT NOT NULL,        -- of such a seat
	participant TEXT NOT NULL,
	why         BLOB,                 -- sealed: who asked, and why; NULL: the person
	asked       INTEGER NOT NULL,
	due         INTEGER NOT NULL,
	begun       INTEGER NOT NULL,     -- 1: it cannot be stopped any more
	again       INTEGER NOT NULL      -- 1: they were forgotten before an older copy was put back
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS leaving_by_account ON leaving (account);

CREATE TABLE IF NOT EXISTS used (
	account TEXT PRIMARY KEY,
	seen    INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE TRIGGER IF NOT EXISTS used_at_last BEFORE DELETE ON device BEGIN
	INSERT INTO used (account, seen) SELECT account, OLD.seen FROM (SELECT OLD.account AS account UNION SELECT account FROM device_person WHERE device = OLD.id) WHERE account IS NOT NULL
		ON CONFLICT (account) DO UPDATE SET seen = max(seen, excluded.seen);
END;

CREATE TABLE IF NOT EXISTS calendar (
	one  INTEGER PRIMARY KEY CHECK (one = 1),
	seen INTEGER NOT NULL, -- the time when it was last looked at, to the hour
	held INTEGER NOT NULL  -- until then nothing is forgotten
) STRICT;

-- Icons on a home screen.
CREATE TABLE IF NOT EXISTS icon (
	secret  BLOB PRIMARY KEY,      -- SHA-256
	account TEXT NOT NULL REFERENCES account (id),
	device  TEXT NOT NULL REFERENCES device (id) ON DELETE CASCADE, -- the icon's own once used; before, that of the browser in which it was made
	used    INTEGER NOT NULL,
	created INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS icon_by_device ON icon (device);

-- Seats that belong to one person.
CREATE TABLE IF NOT EXISTS merged (
	workspace   TEXT NOT NULL,
	initiative  TEXT NOT NULL,
	participant TEXT NOT NULL,     -- the second pseudonym
	first       TEXT NOT NULL,     -- the one as whom the person takes part
	known       INTEGER NOT NULL,  -- 1: the person said that both are theirs
	created     INTEGER NOT NULL,
	PRIMARY KEY (workspace, initiative, participant)
) STRICT, WITHOUT ROWID;

-- The tokens of programs. A time of 0 means never.
CREATE TABLE IF NOT EXISTS token (
	id         TEXT PRIMARY KEY,     -- UUIDv7
	secret     BLOB NOT NULL UNIQUE, -- SHA-256
	name       BLOB NOT NULL,        -- sealed
	may        INTEGER NOT NULL,     -- TokenRight
	workspace  TEXT NOT NULL,
	initiative TEXT NOT NULL,        -- '': none
	created    INTEGER NOT NULL,
	expires    INTEGER NOT NULL,
	used       INTEGER NOT NULL,     -- to the hour
	withdrawn  INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS token_by_workspace ON token (workspace);

-- Passkeys.
CREATE TABLE IF NOT EXISTS passkey (
	id         BLOB PRIMARY KEY,  -- chosen by the authenticator
	account    TEXT NOT NULL REFERENCES account (id),
	credential BLOB NOT NULL,     -- public key, flags and counter: webauthn.Credential as JSON
	kind       TEXT NOT NULL,     -- of the device that created it
	created    INTEGER NOT NULL,
	used       INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS passkey_by_account ON passkey (account);

CREATE TABLE IF NOT EXISTS passkey_challenge (
	challenge TEXT PRIMARY KEY,
	purpose   INTEGER NOT NULL,   -- PasskeyUse
	account   TEXT NOT NULL,      -- '': the owner of the passkey
	session   BLOB NOT NULL,      -- webauthn.SessionData as JSON
	expires   INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS passkey_confirmed (
	device  TEXT PRIMARY KEY REFERENCES device (id) ON DELETE CASCADE,
	account TEXT NOT NULL,
	at      INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS passkey_required (
	workspace TEXT PRIMARY KEY,
	since     INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

-- The last days of rights.
CREATE TABLE IF NOT EXISTS right_term (
	account    TEXT NOT NULL REFERENCES account (id) ON DELETE CASCADE, -- also by an earlier version
	workspace  TEXT NOT NULL,
	initiative TEXT NOT NULL,     -- '': the whole workspace
	ends       INTEGER NOT NULL,  -- Unix seconds; 0: no last day
	used       TEXT NOT NULL,     -- day of the last use, yyyy-mm-dd; '': not known
	PRIMARY KEY (account, workspace, initiative)
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS right_term_by_end ON right_term (ends) WHERE ends > 0;

CREATE TABLE IF NOT EXISTS invitation_term (
	invitation TEXT PRIMARY KEY REFERENCES invitation (id) ON DELETE CASCADE,
	ends       INTEGER NOT NULL   -- when the right ends that it gives
) STRICT, WITHOUT ROWID;

-- Who made an invitation, and who gave a right in a whole workspace. NULL: the operator. No row: not known.
CREATE TABLE IF NOT EXISTS invitation_giver (
	invitation TEXT PRIMARY KEY REFERENCES invitation (id) ON DELETE CASCADE,
	giver      TEXT REFERENCES account (id) ON DELETE CASCADE
) STRICT, WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS right_giver (
	account    TEXT NOT NULL,
	workspace  TEXT NOT NULL,
	initiative TEXT NOT NULL,     -- always ''
	giver      TEXT REFERENCES account (id) ON DELETE CASCADE,
	PRIMARY KEY (account, workspace, initiative),
	FOREIGN KEY (account, workspace, initiative) REFERENCES membership (account, workspace, initiative) ON DELETE CASCADE
) STRICT, WITHOUT ROWID;

-- When a person lost a right to facilitate or to administer.
CREATE TABLE IF NOT EXISTS former_lead (
	account    TEXT NOT NULL REFERENCES account (id) ON DELETE CASCADE,
	workspace  TEXT NOT NULL,
	initiative TEXT NOT NULL,     -- '': the whole workspace
	ended      INTEGER NOT NULL,
	PRIMARY KEY (account, workspace, initiative)
) STRICT, WITHOUT ROWID;

-- The language that a person chose for their pages.
CREATE TABLE IF NOT EXISTS language (
	account TEXT PRIMARY KEY REFERENCES account (id),
	code    TEXT NOT NULL
) STRICT, WITHOUT ROWID;

-- The department's login.
CREATE TABLE IF NOT EXISTS login (
	account TEXT PRIMARY KEY REFERENCES account (id),
	person  BLOB NOT NULL UNIQUE  -- keyed hash of the provider and its id of the person
) STRICT, WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS login_attempt (
	state    TEXT PRIMARY KEY,
	browser  BLOB NOT NULL,       -- SHA-256 of the secret in the browser's cookie
	nonce    TEXT NOT NULL,
	verifier TEXT NOT NULL,       -- of PKCE
	account  TEXT NOT NULL,       -- to link the login to; '': sign in
	expires  INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

-- The channels to people (way), the notices of each channel (tiding), the key that signs browser notifications, and the
-- organisations that are invited to questionnaires.
CREATE TABLE IF NOT EXISTS way (
	id        TEXT PRIMARY KEY,     -- UUIDv7
	account   TEXT NOT NULL REFERENCES account (id),
	browser   INTEGER NOT NULL,     -- 1: a browser; 0: an e-mail address
	address   BLOB NOT NULL,        -- sealed
	language  TEXT NOT NULL,
	asked     INTEGER NOT NULL,     -- 1: the letter that asks whether it is right was sent
	confirmed INTEGER NOT NULL,     -- 0: not yet
	primed    INTEGER NOT NULL,     -- 1: what was there before is known, and is not told
	told      INTEGER NOT NULL,     -- when the last message left
	failures  INTEGER NOT NULL,
	created   INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS way_by_account ON way (account);

CREATE TABLE IF NOT EXISTS tiding (
	way   TEXT NOT NULL REFERENCES way (id) ON DELETE CASCADE,
	key   TEXT NOT NULL,            -- kind, id of the meeting or vote, time
	until INTEGER NOT NULL,
	told  INTEGER NOT NULL,         -- 0: waits
	PRIMARY KEY (way, key)
) STRICT, WITHOUT ROWID;

-- What each channel was last told about a meeting, a task or a proxy.
CREATE TABLE IF NOT EXISTS last_told (
	way     TEXT NOT NULL REFERENCES way (id) ON DELETE CASCADE,
	subject TEXT NOT NULL,          -- the workspace and the id of the meeting, task or vote
	status  TEXT NOT NULL,          -- on, undated or off
	at      INTEGER NOT NULL,       -- the start of the meeting, or the last day of the task
	detail  TEXT NOT NULL,          -- a keyed hash of the place, or of the proxy's holder
	until   INTEGER NOT NULL,
	PRIMARY KEY (way, subject)
) STRICT, WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS push_key (
	only    INTEGER PRIMARY KEY CHECK (only = 1),
	public  TEXT NOT NULL,
	private BLOB NOT NULL           -- sealed
) STRICT;

CREATE TABLE IF NOT EXISTS organisation (
	id            TEXT PRIMARY KEY, -- UUIDv7
	workspace     TEXT NOT NULL,
	questionnaire TEXT NOT NULL,
	respondent    TEXT NOT NULL,    -- # and a number
	address       BLOB,             -- sealed; NULL: the organisation wants no more messages
	code          BLOB NOT NULL,    -- sealed
	language      TEXT NOT NULL,
	sent          INTEGER NOT NULL, -- number of messages that were due when the last one left
	sent_at       INTEGER NOT NULL,
	wrong         INTEGER NOT NULL, -- 1: the mail server says that the address does not exist
	created       INTEGER NOT NULL,
	UNIQUE (workspace, questionnaire, respondent)
) STRICT, WITHOUT ROWID;

-- Questionnaires that facilitators have begun to write.
CREATE TABLE IF NOT EXISTS questionnaire_draft (
	account    TEXT NOT NULL REFERENCES account (id) ON DELETE CASCADE,
	workspace  TEXT NOT NULL,
	initiative TEXT NOT NULL,
	id         TEXT NOT NULL, -- UUIDv7
	title      BLOB NOT NULL, -- sealed
	form       BLOB NOT NULL, -- sealed
	saved      INTEGER NOT NULL,
	PRIMARY KEY (account, workspace, initiative, id)
) STRICT;

-- Cards and confirmations (admission), what each gives (admission_place), and what descends from it (admitted).
CREATE TABLE IF NOT EXISTS admission (
	id          TEXT PRIMARY KEY,  -- UUIDv7
	account     TEXT NOT NULL REFERENCES account (id) ON DELETE CASCADE,
	how         INTEGER NOT NULL,  -- Returned
	admitted_by TEXT,              -- account; '': the operator; NULL: not known
	everywhere  INTEGER NOT NULL,  -- 1: it gives all groups and rights
	created     INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS admission_by_account ON admission (account);

CREATE TABLE IF NOT EXISTS admission_place (
	admission  TEXT NOT NULL REFERENCES admission (id) ON DELETE CASCADE,
	workspace  TEXT NOT NULL,      -- '': the whole installation
	initiative TEXT NOT NULL,      -- '': the whole workspace
	may        INTEGER NOT NULL,   -- the highest grant
	PRIMARY KEY (admission, workspace, initiative)
) STRICT, WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS admitted (
	account   TEXT NOT NULL,
	holder    TEXT NOT NULL,       -- Holder
	admission TEXT NOT NULL REFERENCES admission (id) ON DELETE CASCADE,
	PRIMARY KEY (account, holder, admission)
) STRICT, WITHOUT ROWID;

-- Merges that their person has proved with her recovery words since the last restore.
CREATE TABLE IF NOT EXISTS proved_merge (
	workspace   TEXT NOT NULL,
	initiative  TEXT NOT NULL,
	participant TEXT NOT NULL,
	PRIMARY KEY (workspace, initiative, participant),
	FOREIGN KEY (workspace, initiative, participant) REFERENCES merged (workspace, initiative, participant)
		ON DELETE CASCADE
) STRICT, WITHOUT ROWID;

-- Merges that a facilitator made.
CREATE TABLE IF NOT EXISTS merge_notice (
	workspace   TEXT NOT NULL,
	initiative  TEXT NOT NULL,
	participant TEXT NOT NULL,
	id          TEXT NOT NULL,
	merged_by   TEXT NOT NULL,     -- account; '': the operator, or not known; 'intruder': one whom the person expelled
	PRIMARY KEY (workspace, initiative, participant),
	FOREIGN KEY (workspace, initiative, participant) REFERENCES merged (workspace, initiative, participant)
		ON DELETE CASCADE
) STRICT, WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS dismissed (
	account TEXT NOT NULL REFERENCES account (id) ON DELETE CASCADE,
	notice  TEXT NOT NULL,         -- id of an admission, a merge_notice or an ended_evaluation
	device  TEXT NOT NULL,         -- '': on all devices
	PRIMARY KEY (account, notice, device)
) STRICT, WITHOUT ROWID;

-- Up to version 2.0.0 an erasure spared a seat that had not confirmed its merge. Such a seat gets its week from the upgrade.
UPDATE merged SET created = max(created, unixepoch())
	WHERE NOT known AND EXISTS (SELECT 1 FROM leaving) AND NOT EXISTS (SELECT 1 FROM sqlite_schema WHERE name = 'merge_confirmation');

-- When an account said that a merged seat is its own. Confirmations up to version 2.0.0 have no row.
CREATE TABLE IF NOT EXISTS merge_confirmation (
	account TEXT NOT NULL REFERENCES account (id) ON DELETE CASCADE,
	notice  TEXT NOT NULL,         -- id of a merge_notice
	created INTEGER NOT NULL,
	PRIMARY KEY (account, notice)
) STRICT, WITHOUT ROWID;

-- The secrets that a device entered last, although it may not read the person's other secrets.
CREATE TABLE IF NOT EXISTS entered_secret (
	secret BLOB PRIMARY KEY,       -- keyed hash of its name
	device TEXT NOT NULL REFERENCES device (id) ON DELETE CASCADE
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS entered_secret_by_device ON entered_secret (device);

-- Why a browser's token stopped working. It names no account.
CREATE TABLE IF NOT EXISTS signed_out (
	token BLOB PRIMARY KEY,        -- SHA-256
	why   INTEGER NOT NULL,        -- SignedOut
	at    INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

-- Who made a program's token. NULL: the operator. No row: not known.
CREATE TABLE IF NOT EXISTS token_giver (
	token TEXT PRIMARY KEY REFERENCES token (id) ON DELETE CASCADE,
	giver TEXT REFERENCES account (id) ON DELETE CASCADE
) STRICT, WITHOUT ROWID;

-- Who made a subscription, for each of its places. NULL: an erased person, whose tokens are moved here too.
CREATE TABLE IF NOT EXISTS access_giver (
	id         TEXT NOT NULL,
	workspace  TEXT NOT NULL,      -- '': all
	initiative TEXT NOT NULL,      -- '': the whole workspace
	giver      TEXT REFERENCES account (id) ON DELETE SET NULL,
	PRIMARY KEY (id, workspace, initiative)
) STRICT, WITHOUT ROWID;

-- Offers to administer in another person's place, one for each account of the successor.
CREATE TABLE IF NOT EXISTS handover (
	account         TEXT NOT NULL,
	giver           TEXT NOT NULL REFERENCES account (id) ON DELETE CASCADE,
	workspace       TEXT NOT NULL,
	initiative      TEXT NOT NULL,
	installation    INTEGER NOT NULL, -- 0: only this workspace
	end_invitations INTEGER NOT NULL,
	PRIMARY KEY (account, giver),
	FOREIGN KEY (account, workspace, initiative) REFERENCES membership (account, workspace, initiative) ON DELETE CASCADE
) STRICT, WITHOUT ROWID;

-- Evaluators, the accounts of members as whom a facilitator has recognised them, and the rights that ended for such ties.
CREATE INDEX IF NOT EXISTS membership_of_evaluator ON membership (account) WHERE initiative = '' AND may = 1;

CREATE TABLE IF NOT EXISTS claimed_seat (
	account TEXT NOT NULL REFERENCES account (id) ON DELETE CASCADE,
	holder  TEXT NOT NULL,         -- the member's account
	PRIMARY KEY (account, holder)
) STRICT, WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS ended_evaluation (
	account   TEXT NOT NULL REFERENCES account (id) ON DELETE CASCADE,
	workspace TEXT NOT NULL,
	id        TEXT NOT NULL,       -- UUIDv7
	ended     INTEGER NOT NULL,
	PRIMARY KEY (account, workspace)
) STRICT, WITHOUT ROWID;

-- The conversions of earlier versions' rows that are done.
CREATE TABLE IF NOT EXISTS converted (
	name TEXT PRIMARY KEY
) STRICT, WITHOUT ROWID;

-- The tables that were cited. A citation is printed in papers, so it outlasts the account that created it.
CREATE TABLE IF NOT EXISTS citation (
	id          TEXT PRIMARY KEY,
	account     TEXT REFERENCES account (id) ON DELETE SET NULL, -- against whose limit it counts; NULL: no one's
	departments TEXT NOT NULL,     -- JSON: the sorted ids of all its departments, also those of other servers
	created     INTEGER NOT NULL,
	content     BLOB NOT NULL      -- Citation, which has no name or text of a person
) STRICT;
CREATE INDEX IF NOT EXISTS citation_by_account ON citation (account, created);
