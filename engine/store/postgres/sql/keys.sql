-- Makes the project accept only this key, after its other keys have been lost.
CREATE OR REPLACE FUNCTION runbook.replace_key(project_name text, key_id text)
RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM runbook.begin_write('', 0);
  UPDATE runbook.project SET key_ids = ARRAY[key_id] WHERE name = project_name;
END $$;
