-- Ticks of schedules that could not start a run. A row is obsolete once a run has its once_for.
CREATE TABLE IF NOT EXISTS runbook.tick (
  project bigint, job text, schedule text NOT NULL, recipe bytea NOT NULL, once_for bytea,
  time bigint NOT NULL, state text NOT NULL, reason bytea NOT NULL, blocked_by text NOT NULL,
  deadline bigint NOT NULL, PRIMARY KEY (project, job, once_for));

-- Adds or updates a tick, and keeps the newest 1000 of its schedule.
CREATE OR REPLACE FUNCTION runbook.put_tick(
  project_id bigint, new_job text, new_schedule text, new_recipe bytea, new_once_for bytea,
  new_time bigint, new_state text, new_reason bytea, new_blocked_by text, new_deadline bigint)
RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM runbook.begin_write('', 0);
  INSERT INTO runbook.tick VALUES (project_id, new_job, new_schedule, new_recipe, new_once_for,
      new_time, new_state, new_reason, new_blocked_by, new_deadline)
    ON CONFLICT (project, job, once_for) DO UPDATE
    SET state = new_state, reason = new_reason, blocked_by = new_blocked_by, deadline = new_deadline;
  DELETE FROM runbook.tick WHERE project = project_id AND job = new_job AND once_for IN (
    SELECT t.once_for FROM runbook.tick t WHERE t.project = project_id AND t.job = new_job
    ORDER BY t.time DESC OFFSET 1000);
END $$;
