-- Bash code that records which commands of a script have run. process.sh and ssh.sh put it before a non-idempotent
-- script, on one line, so that the script keeps its line numbers. script_progress.cc reads the text in the brackets.
--
-- The file $runbook_progress gets a line "NAME STATUS" for each command, when the next one starts or the script exits.
-- NAME is only the first word, because the rest may contain a secret. It is empty for a command that changes only the
-- shell, for `source` and for a function: `set -T` traces the commands in those.
--
-- STATUS is 0 if any part of the command may have succeeded. $? alone does not show that after `!`, a pipeline, a
-- syntax error or a failed redirection. A command substitution, where errexit is off, belongs to its command, and
-- counts as finished if the script continues with anything but `exit` or `return`. The status of a failed subshell does
-- not belong to the command before it.
--
-- The line "... 0" ends an incomplete record: after eight names, or if the script takes over the tracing.
--
-- `set -T` would also pass a RETURN trap on to functions. The last argument restores $_. The subshell protects
-- BASH_REMATCH, and is traced too. All variables have a prefix, because the script's own may be read-only. In old
-- versions of Bash, an EXIT trap can reset the exit status.
return [==[
runbook_note() {
  [[ -z ${runbook_text-} && ( $BASH_SUBSHELL = 0 || $- = *e* || -z $runbook_strict ) ]] || return 0;
  local runbook_text=$BASH_COMMAND runbook_status=$1 runbook_name runbook_word runbook_last;
  runbook_name=${runbook_text%%[[:space:]]*};
  while (( $# > 2 )); do shift; [[ $1 != 0 ]] || runbook_status=0; done;
  case $runbook_name in exit|return) ;; *)
    [[ -z $runbook_outer || $runbook_outer = "$runbook_text" ]] || runbook_status=0 ;;
  esac;
  runbook_outer=; runbook_strict=;
  case ${runbook_text//'$(('} in for\ *|select\ *) ;; *'$('*|*'<('*|*\`*)
    runbook_outer=$runbook_text; [[ $- != *e* ]] || runbook_strict=1 ;;
  esac;
  case $runbook_name in
    trap) runbook_name=; [[ $runbook_text != *RETURN* && $runbook_text != *DEBUG* ]] || runbook_last=1 ;;
    set|shopt) runbook_name=; [[ $runbook_text != *+*T* && $runbook_text != *functrace* ]] || runbook_last=1 ;;
    cd|pushd|popd|umask|source|.|for|case|select|test|'['|'[['|'(('*) runbook_name= ;;
    '(') runbook_name=; IFS= builtin read -rd '' runbook_word <"$runbook_progress";
      [[ $runbook_word != *$'\n'"$runbook_previous" ]] || runbook_status=0 ;;
    shift|unset|read|exit|return|break|continue) runbook_name= ;;
    export|local|declare|readonly|:|true) [[ -n $runbook_outer || $runbook_text = *\>* ]] || runbook_name= ;;
    *=*)
      runbook_name=${runbook_name%%=*}=...;
      runbook_word="'[^']*'|\"([^\"\\]|\\\\.)*\"|\\\\.|\\\$?\(\(?[^)]*\)?\)|\\\$\{[^}]*}|[^[:space:]'\"\\]";
      runbook_word="[[:alnum:]_]+(\[[^]]*])?\+?=($runbook_word)*";
      if [[ -z $runbook_outer ]] && { [[ $runbook_text != *[[:space:]]* && $runbook_name != */* ]] ||
        ( [[ $runbook_text =~ ^$runbook_word([[:space:]]+$runbook_word)*$ ]] ); }; then runbook_name=; fi ;;
    *) ! builtin declare -F -- "$runbook_name" >/dev/null || runbook_name= ;;
  esac;
  [[ -n $runbook_name || -z $runbook_outer || $runbook_text = '( '* ]] || runbook_name='$(...)';
  runbook_previous=$runbook_name;
  [[ -z $runbook_name ]] || (( ++runbook_count < 9 )) || runbook_last=1;
  [[ -z ${runbook_last-} ]] || { runbook_name=$'... 0\n'; builtin trap - DEBUG; set +T; };
  [[ ! -e $runbook_progress ]] || builtin printf ' %s\n%s' "$runbook_status" "$runbook_name" >>"$runbook_progress";
};
runbook_count=0; runbook_previous=; runbook_outer=; runbook_strict=;
(( BASH_VERSINFO < 5 )) || trap '{ :; } 2>/dev/null' EXIT;
set -T; trap '{ runbook_note "$?" "${PIPESTATUS[@]}" "$_" || :; } 2>/dev/null' DEBUG;
]==]
