-- What the views keep of one workspace. Everything here can be dropped and rebuilt from the log; no name and no text is here in clear.

-- One line an aggregate. The sequence of its first commit stands for its long id in the other tables: small, and the same in every replay.
CREATE TABLE IF NOT EXISTS aggregate (
  id   INTEGER PRIMARY KEY,
  kind TEXT NOT NULL,
  key  TEXT NOT NULL,
  UNIQUE (kind, key)
) STRICT;

-- The commits of each aggregate, in order: what is folded for one aggregate, now or as it stood at an earlier moment.
CREATE TABLE IF NOT EXISTS record (
  aggregate INTEGER NOT NULL,
  seq       INTEGER NOT NULL,
  body      BLOB NOT NULL,
  PRIMARY KEY (aggregate, seq)
) STRICT, WITHOUT ROWID;

-- The aggregate of each commit that may have texts, so that the group of any sealed text is known.
CREATE TABLE IF NOT EXISTS origin (
  commit_id TEXT NOT NULL,
  aggregate INTEGER NOT NULL,
  seq       INTEGER NOT NULL,
  PRIMARY KEY (commit_id, seq)
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS origin_by_aggregate ON origin (aggregate, seq);

-- Finds aggregates by a fact of their current state; see tables.Links.
CREATE TABLE IF NOT EXISTS link (
  relation  TEXT NOT NULL,
  target    TEXT NOT NULL,              -- full id of an aggregate, or a pseudonym
  at        INTEGER NOT NULL,           -- unix ms, 0 unless the relation has a time
  aggregate INTEGER NOT NULL,
  PRIMARY KEY (relation, target, at, aggregate)
) STRICT, WITHOUT ROWID;

-- One line a decision: what lists and filters need.
CREATE TABLE IF NOT EXISTS decision (
  aggregate  INTEGER PRIMARY KEY,
  initiative TEXT NOT NULL,
  session    TEXT NOT NULL,             -- full id
  own        TEXT NOT NULL,             -- own id
  item       INTEGER NOT NULL,          -- aggregate of the item, 0 when the decision was struck
  phase      INTEGER NOT NULL,
  outcome    INTEGER NOT NULL,
  stated     INTEGER NOT NULL,          -- the outcome that minutes written elsewhere state, 0 when none
  closed_at  INTEGER NOT NULL,          -- unix ms, 0 while open
  last_at    INTEGER NOT NULL,          -- unix ms of the latest thing that the stored roles take into account
  due_end    INTEGER NOT NULL,          -- unix ms from which implementation is late, 0 when nothing is due
  kind       INTEGER NOT NULL,          -- of the session
  first_seq  INTEGER NOT NULL,
  held_here  INTEGER NOT NULL,          -- 1 when the vote was held in Tavolo
  posed_at   INTEGER NOT NULL,          -- unix ms
  opened_at  INTEGER NOT NULL,          -- unix ms, 0 while nobody may vote
  question   BLOB,                      -- sealed
  question_commit TEXT NOT NULL,
  titles     BLOB,                      -- tavolo.people.v1.OpenRequest, with words alone: sealed, of the options that won, then of those that were level, then the text that replaced the question; NULL: none
  summary    BLOB NOT NULL,             -- tavolo.api.v1.DecisionSummary, without any text
  matter     INTEGER NOT NULL DEFAULT 0, -- a decision.MatterClaim
  asked      INTEGER NOT NULL DEFAULT 0 -- a questionnaire prepared it: 2 if users whom the department does not employ were asked, 1 if only others of the broad view
) STRICT;
CREATE INDEX IF NOT EXISTS decision_by_session ON decision (session);
CREATE INDEX IF NOT EXISTS decision_by_initiative ON decision (initiative, posed_at, first_seq);
CREATE INDEX IF NOT EXISTS decision_by_item ON decision (item);
CREATE INDEX IF NOT EXISTS decision_by_close ON decision (closed_at);
CREATE INDEX IF NOT EXISTS decision_by_last ON decision (last_at);

-- Who had which role in a closed decision, as of everything known: persons and groups in one row, for they are written and read together. An implementation that is
-- late by the clock is added when it is read.
CREATE TABLE IF NOT EXISTS judged (
  decision INTEGER PRIMARY KEY,
  roles    BLOB NOT NULL                -- tavolo.api.v1.DecisionRoles, with its roles alone
) STRICT;

-- What decisions are grouped by: one line an initiative (scope, area, stage) and one a session (kind, when it began, whether users sat in it).
CREATE TABLE IF NOT EXISTS facet (
  aggregate  INTEGER PRIMARY KEY,
  key        TEXT NOT NULL UNIQUE,      -- id of the initiative, or full id of the session
  initiative TEXT NOT NULL,
  scope      INTEGER NOT NULL,
  area       INTEGER NOT NULL,
  stage      INTEGER NOT NULL,
  kind       INTEGER NOT NULL,          -- 0 for an initiative
  opened_at  INTEGER NOT NULL,          -- unix ms, 0 for an initiative and for a session that did not begin
  strict_attended TEXT NOT NULL,        -- whether a user in the strict sense came: yes, no, or empty if unknown
  broad_attended  TEXT NOT NULL         -- the same for a user in the broad sense
) STRICT;
CREATE INDEX IF NOT EXISTS facet_by_opening ON facet (opened_at);

-- The scope, area and stage of an initiative for the commits from since to until, exclusive.
CREATE TABLE IF NOT EXISTS label (
  initiative TEXT NOT NULL,
  since      INTEGER NOT NULL,
  until      INTEGER NOT NULL,
  at         INTEGER NOT NULL,          -- unix ms
  scope      INTEGER NOT NULL,
  area       INTEGER NOT NULL,
  stage      INTEGER NOT NULL,
  advises    INTEGER NOT NULL,          -- 1 if others usually have the last word
  PRIMARY KEY (initiative, since)
) STRICT, WITHOUT ROWID;

-- What feeds tell of: one line for each commit of a decision that an association would want to know of, released or not. It is released by the commit
-- itself when the initiative is public, or later by the commit that publishes it; in the order (released, seq).
CREATE TABLE IF NOT EXISTS entry (
  seq      INTEGER PRIMARY KEY,         -- of the commit
  decision INTEGER NOT NULL,            -- aggregate
  initiative INTEGER NOT NULL,          -- aggregate
  kind     INTEGER NOT NULL,            -- 0: a step that is not chosen
  stands   INTEGER NOT NULL,            -- 1: after it the decision is closed
  waits    INTEGER NOT NULL,            -- 1: it cannot be released before its meeting has closed
  private  INTEGER NOT NULL DEFAULT 0,  -- 1: it would have been the decision's first release, but the initiative was private
  held     INTEGER NOT NULL,            -- aggregate of the open meeting that can still undo this step, 0: none
  acts     TEXT NOT NULL,               -- the follow-ups that it tells of, to compare with the last entry
  sent     INTEGER NOT NULL,            -- 1: after it the decision is a request that has left the group in its present words
  changes_sending INTEGER NOT NULL,     -- 1: it changed that, under feed rules that announce it
  digest   TEXT NOT NULL,               -- of what the public reads after it, to compare with a correction; '' unless it stands
  released INTEGER NOT NULL,            -- sequence of the commit that released it, 0: none
  released_at INTEGER NOT NULL DEFAULT 0, -- unix ns at which that commit was recorded; 0 unless it is a later one
  about    INTEGER NOT NULL             -- seq of the first entry chosen for release about the decision, 0 while this one is not chosen
) STRICT;
CREATE INDEX IF NOT EXISTS entry_by_release ON entry (released, seq);
CREATE INDEX IF NOT EXISTS entry_by_decision ON entry (decision, seq);
CREATE INDEX IF NOT EXISTS entry_by_wait ON entry (waits, decision);
CREATE INDEX IF NOT EXISTS entry_by_privacy ON entry (private, decision) WHERE private = 1;
CREATE INDEX IF NOT EXISTS entry_by_hold ON entry (held) WHERE held > 0;
CREATE INDEX IF NOT EXISTS entry_by_kind ON entry (kind, released, seq);
CREATE INDEX IF NOT EXISTS entry_by_initiative ON entry (initiative, seq);

-- The roles of groups in closed decisions once more, a narrow row each, in the order in which pages are read.
CREATE TABLE IF NOT EXISTS ledger (
  who        TEXT NOT NULL,             -- a group
  closed_at  INTEGER NOT NULL,
  decision   INTEGER NOT NULL,
  initiative TEXT NOT NULL,
  kind       INTEGER NOT NULL,
  role       TEXT NOT NULL,
  reason     TEXT NOT NULL,
  PRIMARY KEY (who, closed_at, decision)
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS ledger_by_role ON ledger (who, initiative, role, closed_at);

-- The same counted by month, so that a median over a year reads no decision. No line counts nothing.
CREATE TABLE IF NOT EXISTS tally (
  who        TEXT NOT NULL,
  initiative TEXT NOT NULL,             -- empty: all of them together
  month      INTEGER NOT NULL,          -- since the year 0, in Italy
  kind       INTEGER NOT NULL,
  role       TEXT NOT NULL,
  reason     TEXT NOT NULL,
  n          INTEGER NOT NULL,
  PRIMARY KEY (who, initiative, month, kind, role, reason)
) STRICT, WITHOUT ROWID;

-- What figures, findings and trends need of each aggregate (evidence.Part), so that nobody folds a year to see it. What was said of an item has a line a session.
CREATE TABLE IF NOT EXISTS part (
  initiative TEXT NOT NULL,
  aggregate  INTEGER NOT NULL,
  session    TEXT NOT NULL,             -- full id, of what was said of an item; empty: of the aggregate itself
  since      INTEGER NOT NULL,          -- unix ms of the earliest thing in it
  last_at    INTEGER NOT NULL,          -- unix ms of the latest thing in it
  beside_at  INTEGER NOT NULL,          -- unix ms of the latest thing elsewhere that it takes into account, 0: none
  body       BLOB NOT NULL,             -- empty: it adds nothing as things stand
  PRIMARY KEY (initiative, aggregate, session)
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS part_by_change ON part (initiative, last_at);

-- Who came onto the roll of an initiative, or changed for whom they sit, and when.
CREATE TABLE IF NOT EXISTS enrolment (
  initiative  TEXT NOT NULL,
  at          INTEGER NOT NULL,         -- unix ns
  seq         INTEGER NOT NULL,
  participant TEXT NOT NULL,            -- pseudonym
  sits_for    TEXT NOT NULL,            -- for whom; see evidence.Entered
  PRIMARY KEY (initiative, at, seq, participant)
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS enrolment_of ON enrolment (initiative, participant, at, seq);

-- How far each initiative has come: its last commit, the latest moment that anything in it happened at, and its first vote.
CREATE TABLE IF NOT EXISTS pulse (
  initiative TEXT PRIMARY KEY,
  seq        INTEGER NOT NULL,
  last_at    INTEGER NOT NULL,          -- unix ms
  voted_at   INTEGER NOT NULL           -- unix ns, 0: nobody voted
) STRICT, WITHOUT ROWID;

-- The aggregates that a start page may show, and until when (tables.ShownUntil). Others have no line.
CREATE TABLE IF NOT EXISTS home (
  aggregate  INTEGER PRIMARY KEY,
  initiative TEXT NOT NULL,
  until      INTEGER NOT NULL           -- unix ms
) STRICT;
CREATE INDEX IF NOT EXISTS home_by_until ON home (initiative, until);

-- The last commit of each initiative after which open start pages read again.
CREATE TABLE IF NOT EXISTS home_change (
  initiative TEXT PRIMARY KEY,
  seq        INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

-- Keys of words that were corrected or taken back: at each start people is asked again to destroy them, because an older key store may have been put back.
CREATE TABLE IF NOT EXISTS destroyed (
  key_id     BLOB PRIMARY KEY,
  correction BLOB                       -- the first key of the texts that replaced it; NULL: it is erased
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS destroyed_by_correction ON destroyed (correction) WHERE correction IS NOT NULL;

-- The names that members had until they took another or were erased. Their keys are also in the table destroyed.
CREATE TABLE IF NOT EXISTS former_name (
  seq         INTEGER NOT NULL,         -- of the commit that ended it
  initiative  TEXT NOT NULL,
  participant TEXT NOT NULL,
  name        BLOB NOT NULL,            -- SealedWords
  PRIMARY KEY (seq, participant)
) STRICT, WITHOUT ROWID;

-- The further keys of a correction that wrote several texts.
CREATE TABLE IF NOT EXISTS successor (
  key_id     BLOB PRIMARY KEY,
  correction BLOB NOT NULL
) STRICT, WITHOUT ROWID;

-- The latest statement about each consent, publication and erased file, for the list of erasures.
CREATE TABLE IF NOT EXISTS withdrawal (
  kind        TEXT NOT NULL,
  ids         TEXT NOT NULL,            -- a JSON array
  undone      INTEGER NOT NULL,
  seq         INTEGER NOT NULL,
  recorded_at INTEGER NOT NULL,         -- Unix microseconds
  PRIMARY KEY (kind, ids)
) STRICT, WITHOUT ROWID;

-- The keys of the wordings and titles that an administrator has erased. They are also in the table destroyed.
CREATE TABLE IF NOT EXISTS erased (
  key_id     BLOB PRIMARY KEY,
  initiative TEXT NOT NULL,
  seq        INTEGER NOT NULL,          -- of the erasure
  erased_at  INTEGER NOT NULL,          -- unix ms
  written_at INTEGER NOT NULL           -- unix ms
) STRICT, WITHOUT ROWID;

-- One row for each thing in the lists of a group, in the order in which their pages are read.
CREATE TABLE IF NOT EXISTS listed (
  aggregate  INTEGER PRIMARY KEY,
  initiative TEXT NOT NULL,
  kind       TEXT NOT NULL,             -- of the aggregate
  key        TEXT NOT NULL,             -- its full id
  at         INTEGER NOT NULL,          -- unix ms; the date that lists show
  state      TEXT NOT NULL,             -- a code; that of a decision does not say whether it is overdue
  until      INTEGER NOT NULL,          -- unix ms from which a decision is overdue or an open meeting past, 0: never
  label      TEXT NOT NULL,             -- of a decision; it does not say whether it is overdue
  due        INTEGER NOT NULL,          -- unix ms from which its label is overdue, 0: never
  part       TEXT NOT NULL,             -- of the public page that lists a decision, or empty
  part_at    INTEGER NOT NULL,          -- unix ms; the date by which that part is sorted
  files      INTEGER NOT NULL,          -- pictures and PDFs of a session
  seq        INTEGER NOT NULL           -- last commit that may have changed the row or a text; search continues from it
) STRICT;
CREATE INDEX IF NOT EXISTS listed_by_date ON listed (initiative, kind, at, aggregate, state, until, files, label, due, part, part_at);
CREATE INDEX IF NOT EXISTS listed_by_change ON listed (initiative, seq);
