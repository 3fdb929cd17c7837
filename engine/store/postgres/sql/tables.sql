-- The tables of format 2. Users' text is bytea, because it may contain NUL or invalid UTF-8 and is
-- covered by hashes. Times that runbook records are milliseconds since 1970.

CREATE TABLE IF NOT EXISTS runbook.version (format integer PRIMARY KEY);
DELETE FROM runbook.version WHERE format < 2;
INSERT INTO runbook.version VALUES (2) ON CONFLICT DO NOTHING;

-- Functions of format 1 that no statement replaces.
DROP FUNCTION IF EXISTS runbook.take_run(text, text, bytea, bytea, text, text, bigint, bigint, bigint),
  runbook.publish_move(text, bigint, text, text, bytea[]);

-- admissions: grows whenever a run is admitted. key_ids: the IDs of the keys that have been used.
CREATE TABLE IF NOT EXISTS runbook.project (
  id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, name text NOT NULL UNIQUE,
  admissions bigint NOT NULL DEFAULT 0, key_ids text[] NOT NULL DEFAULT '{}');

-- token: that of the run's lease, or 0. role and os_user identify the user who started the run.
CREATE TABLE IF NOT EXISTS runbook.run (
  number bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, project bigint NOT NULL,
  id text COLLATE "C" NOT NULL UNIQUE, recipe bytea NOT NULL, file_name bytea NOT NULL,
  name bytea NOT NULL, created bigint NOT NULL, updated bigint NOT NULL, state integer NOT NULL,
  exit integer NOT NULL, head bigint NOT NULL, head_hash bytea NOT NULL, lock bytea NOT NULL,
  child_locks bytea[] NOT NULL, once_for bytea NOT NULL, role text NOT NULL,
  os_user bytea NOT NULL, started_by bytea NOT NULL, token bigint NOT NULL DEFAULT 0)
  WITH (fillfactor = 70);
CREATE INDEX IF NOT EXISTS run_by_time ON runbook.run (project, created, number);
CREATE INDEX IF NOT EXISTS run_by_state ON runbook.run (project, state, created, number);
CREATE INDEX IF NOT EXISTS run_by_file ON runbook.run (project, file_name, created, number);
CREATE INDEX IF NOT EXISTS run_by_user ON runbook.run (project, role, os_user, created, number);
CREATE INDEX IF NOT EXISTS run_by_once_for ON runbook.run (project, once_for) WHERE once_for <> '';

-- Runs that were removed at `time`. origin: the part of run.created that --once-for compares.
CREATE TABLE IF NOT EXISTS runbook.pruned (
  id text COLLATE "C" PRIMARY KEY, project bigint NOT NULL, number bigint NOT NULL,
  recipe bytea NOT NULL, created bigint NOT NULL, updated bigint NOT NULL, state integer NOT NULL,
  exit integer NOT NULL, once_for bytea NOT NULL, origin bytea NOT NULL, time bigint NOT NULL,
  stage integer NOT NULL);
CREATE INDEX IF NOT EXISTS pruned_by_once_for ON runbook.pruned (project, once_for);

-- The events of one commit; a row for each event would double the server's work. run: the run's
-- number. `numbers` has eight values for each event, in the order of the view runbook.event.
CREATE TABLE IF NOT EXISTS runbook.event_batch (
  run bigint NOT NULL, last_sequence bigint NOT NULL, numbers bigint[] NOT NULL,
  steps bytea[] NOT NULL, payloads bytea[] NOT NULL, PRIMARY KEY (run, last_sequence))
  WITH (toast_tuple_target = 8160);
-- Compression would take longer than the commit.
ALTER TABLE runbook.event_batch ALTER numbers SET STORAGE EXTERNAL, ALTER steps SET STORAGE EXTERNAL,
  ALTER payloads SET STORAGE EXTERNAL;

-- The concatenation reads a large array once, instead of once for each subscript.
CREATE OR REPLACE VIEW runbook.event AS
  SELECT b.run, n[i * 8 - 7] AS sequence, n[i * 8 - 6] AS time, n[i * 8 - 5] AS type,
    n[i * 8 - 4] AS state, n[i * 8 - 3] AS kind, n[i * 8 - 2] AS attempt, n[i * 8 - 1] AS body,
    n[i * 8] AS link, e.step, e.payload
  FROM runbook.event_batch b, LATERAL (SELECT b.numbers || '{}' AS n OFFSET 0) AS loaded,
    unnest(b.steps, b.payloads) WITH ORDINALITY AS e (step, payload, i);

CREATE TABLE IF NOT EXISTS runbook.blob (
  project bigint, hash text COLLATE "C", content bytea NOT NULL, PRIMARY KEY (project, hash));

CREATE TABLE IF NOT EXISTS runbook.state (
  id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, project bigint NOT NULL, key bytea NOT NULL,
  value bytea NOT NULL, run text NOT NULL, step bytea NOT NULL, time bigint NOT NULL);
-- A key can be longer than an index entry may be.
CREATE INDEX IF NOT EXISTS state_by_key ON runbook.state (project, substr(key, 1, 500), id);

-- A removed message keeps its row for an hour, without a payload, so that a retry cannot add it again.
CREATE TABLE IF NOT EXISTS runbook.message (
  id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, project bigint NOT NULL, inbox text NOT NULL,
  request text NOT NULL UNIQUE, payload bytea, roles text[] NOT NULL, time timestamptz NOT NULL);
CREATE INDEX IF NOT EXISTS message_by_inbox ON runbook.message (project, inbox)
  WHERE payload IS NOT NULL;

-- Open calls, nonces and their leases are shared by all projects.
CREATE TABLE IF NOT EXISTS runbook.intent (
  run text COLLATE "C", call bigint, project bigint NOT NULL, step bytea NOT NULL,
  primitive bytea NOT NULL, resource bytea NOT NULL, intent bytea NOT NULL, PRIMARY KEY (run, call));
CREATE TABLE IF NOT EXISTS runbook.nonce (
  account bytea, nonce bigint, run text COLLATE "C", call bigint, state integer NOT NULL,
  step bytea NOT NULL, intent bytea NOT NULL, PRIMARY KEY (account, nonce, run, call));
CREATE TABLE IF NOT EXISTS runbook.lease (
  name bytea PRIMARY KEY, holder text NOT NULL, token bigint NOT NULL, expires timestamptz NOT NULL);

-- The right to execute a run. owner: a random ID of the holder; NULL once the lease is released.
-- stop_by: the holder's commands have ended by then. is_closing: the holder is the reaper.
CREATE TABLE IF NOT EXISTS runbook.run_lease (
  run text COLLATE "C" PRIMARY KEY, token bigint NOT NULL DEFAULT 0, owner text, name bytea,
  host bytea, boot text, directory text, pid bigint, first_event bigint, expires timestamptz,
  stop_by timestamptz, is_closing boolean);

-- Leases that were taken over without having been released.
CREATE TABLE IF NOT EXISTS runbook.lost_session (
  run text COLLATE "C", token bigint, host bytea NOT NULL, boot text NOT NULL, directory text NOT NULL,
  pid bigint NOT NULL, first_event bigint NOT NULL, last_event bigint NOT NULL, stop_by timestamptz NOT NULL,
  PRIMARY KEY (run, token));

-- The files in a run's directory. kind: see run_files.h. token: of the lease that wrote the file.
-- A part's data is encrypted unless `is_encrypted` is false; `start` counts plain bytes.
CREATE TABLE IF NOT EXISTS runbook.file (
  run text COLLATE "C", name bytea, token bigint NOT NULL, kind integer NOT NULL,
  mode integer NOT NULL, size bigint NOT NULL, digest text NOT NULL, is_encrypted boolean NOT NULL,
  PRIMARY KEY (run, name));
CREATE TABLE IF NOT EXISTS runbook.file_part (
  run text COLLATE "C", name bytea, start bigint, data bytea NOT NULL, PRIMARY KEY (run, name, start));

-- Step logs, which are masked before they are written.
CREATE TABLE IF NOT EXISTS runbook.log_part (
  run text COLLATE "C", name bytea, start bigint, id bigint GENERATED ALWAYS AS IDENTITY,
  data bytea NOT NULL, PRIMARY KEY (run, name, start));
CREATE INDEX IF NOT EXISTS log_part_by_id ON runbook.log_part (run, id);

-- The events, for people with psql.
CREATE OR REPLACE VIEW runbook.journal AS
  SELECT p.name AS project, r.id AS run, e.sequence, to_timestamp(e.time / 1000.0) AS time, e.type,
    e.state, e.kind, e.attempt, convert_from(e.step, 'UTF8') AS step,
    convert_from(e.payload, 'UTF8') AS payload
  FROM runbook.event e JOIN runbook.run r ON r.number = e.run JOIN runbook.project p ON p.id = r.project;
