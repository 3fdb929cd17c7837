-- Every write is one call of a function. Members of the group role can change no table directly.

-- Raises the error RBnnnn.
CREATE OR REPLACE FUNCTION runbook.fail(code text, message text, hint text DEFAULT '')
RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  RAISE EXCEPTION USING ERRCODE = 'R' || code, MESSAGE = message, HINT = hint;
END $$;

CREATE OR REPLACE FUNCTION runbook.fail_stale(run_id text) RETURNS void LANGUAGE sql AS $$
  SELECT runbook.fail('5009', format('another process has taken over run %s', run_id))
$$;

-- Makes this transaction's commit synchronous. Unless `lease_token` is 0, raises an error if the
-- token is stale, and prevents a takeover until the commit.
CREATE OR REPLACE FUNCTION runbook.begin_write(run_id text, lease_token bigint)
RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  IF current_setting('synchronous_commit') IN ('off', 'local') THEN
    PERFORM set_config('synchronous_commit', 'on', true);
  END IF;
  IF lease_token <> 0 THEN
    PERFORM FROM runbook.run_lease
      WHERE run = run_id AND token = lease_token AND owner IS NOT NULL FOR SHARE;
    IF NOT FOUND THEN
      PERFORM runbook.fail_stale(run_id);
    END IF;
  END IF;
END $$;

CREATE OR REPLACE FUNCTION runbook.after_ms(milliseconds bigint) RETURNS timestamptz LANGUAGE sql AS $$
  SELECT clock_timestamp() + milliseconds * interval '1 millisecond'
$$;

-- Returns the new token, or 0 if another owner's lease is valid. The caller has locked its
-- directory, so an owner that used the same directory is dead. `caller_format` rejects a process
-- that opened the store before a migration. Programs of format 1 do not pass it.
CREATE OR REPLACE FUNCTION runbook.take_run(
  run_id text, new_owner text, new_name bytea, new_host bytea, new_boot text, new_directory text,
  new_pid bigint, duration bigint, stop_after bigint, caller_format bigint DEFAULT 1)
RETURNS bigint LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  held runbook.run_lease;
  last_event bigint;
BEGIN
  PERFORM runbook.begin_write(run_id, 0);
  INSERT INTO runbook.run_lease (run) VALUES (run_id) ON CONFLICT DO NOTHING;
  IF caller_format < (SELECT max(format) FROM runbook.version) THEN
    PERFORM runbook.fail('5003', 'the database has just been migrated for a newer version of runbook',
      'upgrade runbook, then repeat the command');
  END IF;
  SELECT * INTO STRICT held FROM runbook.run_lease WHERE run = run_id FOR UPDATE;
  IF held.owner = new_owner THEN  -- a retry
    PERFORM runbook.renew_run(run_id, held.token, duration, stop_after, false);
    RETURN held.token;
  END IF;
  IF held.owner IS NOT NULL AND held.expires > clock_timestamp()
      AND (held.boot, held.directory) <> (new_boot, new_directory) THEN
    RETURN 0;
  END IF;
  UPDATE runbook.run SET token = held.token + 1 WHERE id = run_id RETURNING head INTO last_event;
  IF held.owner IS NOT NULL AND last_event >= held.first_event THEN
    INSERT INTO runbook.lost_session VALUES (run_id, held.token, held.host, held.boot,
      held.directory, held.pid, held.first_event, last_event, held.stop_by);
  END IF;
  UPDATE runbook.run_lease SET token = held.token + 1, owner = new_owner, name = new_name,
    host = new_host, boot = new_boot, directory = new_directory, pid = new_pid,
    first_event = coalesce(last_event, 0) + 1,
    expires = runbook.after_ms(duration), stop_by = runbook.after_ms(stop_after), is_closing = false
    WHERE run = run_id;
  RETURN held.token + 1;
END $$;

-- An expired lease can be renewed as long as nobody has taken the run.
CREATE OR REPLACE FUNCTION runbook.renew_run(
  run_id text, lease_token bigint, duration bigint, stop_after bigint, by_reaper boolean)
RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM runbook.begin_write(run_id, 0);
  UPDATE runbook.run_lease SET expires = runbook.after_ms(duration),
    stop_by = greatest(stop_by, runbook.after_ms(stop_after)), is_closing = is_closing OR by_reaper
    WHERE run = run_id AND token = lease_token AND owner IS NOT NULL;
  IF NOT FOUND THEN
    PERFORM runbook.fail_stale(run_id);
  END IF;
END $$;

-- The caller's commands have ended. With a stale token, that settles the caller's lost session.
CREATE OR REPLACE FUNCTION runbook.release_run(run_id text, lease_token bigint)
RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM runbook.begin_write(run_id, 0);
  UPDATE runbook.run_lease SET owner = NULL WHERE run = run_id AND token = lease_token;
  IF FOUND THEN  -- other runs need not wait for the named leases of a killed engine to expire
    UPDATE runbook.lease SET holder = '', expires = 'epoch' WHERE holder = run_id;
  END IF;
  UPDATE runbook.run SET token = 0 WHERE id = run_id AND token = lease_token;
  DELETE FROM runbook.lost_session WHERE run = run_id AND token = lease_token;
END $$;

CREATE OR REPLACE FUNCTION runbook.forget_session(run_id text, lease_token bigint, lost_token bigint)
RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM runbook.begin_write(run_id, lease_token);
  DELETE FROM runbook.lost_session WHERE run = run_id AND token = lost_token;
END $$;

-- Takes or renews a named lease. Returns its token, or NULL if another holder has it.
CREATE OR REPLACE FUNCTION runbook.take_lease(
  run_id text, lease_token bigint, lease_name bytea, new_holder text, duration bigint)
RETURNS bigint LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  taken bigint;
BEGIN
  PERFORM runbook.begin_write(run_id, lease_token);
  INSERT INTO runbook.lease AS l VALUES (lease_name, new_holder, 1, runbook.after_ms(duration))
    ON CONFLICT (name) DO UPDATE SET holder = new_holder, expires = runbook.after_ms(duration),
      token = l.token + (l.holder <> new_holder OR l.expires <= clock_timestamp())::integer
    WHERE l.holder = new_holder OR l.expires <= clock_timestamp()
    RETURNING token INTO taken;
  RETURN taken;
END $$;

CREATE OR REPLACE FUNCTION runbook.release_lease(
  run_id text, lease_token bigint, lease_name bytea, old_holder text, old_token bigint)
RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM runbook.begin_write(run_id, lease_token);
  UPDATE runbook.lease SET holder = '', expires = 'epoch'
    WHERE name = lease_name AND holder = old_holder AND token = old_token;
END $$;
