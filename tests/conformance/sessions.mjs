// For rows of the equivalence tests whose run takes several sessions.

/**
 * Returns a launcher that starts the direct command as it is, and runs a shell script in place of `runbook run recipe.lua`.
 * In the script, `exits CODE ARGUMENT…` runs runbook, requires that exit code, and leaves the output in the file `session`.
 */
export function sessions(script) {
  return ['sh', '-ec', `if [ "$2" != run ]; then exec "$@"; fi
    program=$1
    exits() {
      wanted=$1 status=0
      shift
      "$program" "$@" >session 2>&1 || status=$?
      cat session
      test "$status" = "$wanted"
    }
    ${script}`, 'sessions'];
}
