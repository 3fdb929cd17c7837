#!/bin/sh
# A fake kubectl for generated recipes. It knows one Job, which completes as soon as it is created. The file `job` has its UID.

case " $* " in
  *' --dry-run=server '*) exit 1 ;;
  *' version '*) echo '{"clientVersion": {"gitVersion": "v1.34.3"}}' ;;
  *' delete '*) exec sh command.sh set-delete 'if [ -e ../job ]; then rm ../job; echo job.batch/migrate; fi' ;;
  *' apply '*)
    exec sh command.sh set-apply 'if [ -e ../job ]; then echo job.batch/migrate unchanged
      else echo $$ >../job; echo migrated >>migrations; echo job.batch/migrate created; fi'
    ;;
  *' get '*)
    [ -e job ] || exit 0
    read -r uid <job
    printf '{"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "migrate", "namespace": "shop", "uid": "%s"},
      "status": {"succeeded": 1, "conditions": [{"type": "Complete", "status": "True"}]}}' "$uid"
    ;;
  *) exit 1 ;;
esac
