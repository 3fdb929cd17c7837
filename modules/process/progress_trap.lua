-- Bash code that records which commands of a script have run. process.sh and ssh.sh put it before a non-idempotent
-- script, on one line, so that the script keeps its line numbers. script_progress.cc reads the text in the brackets.
--
-- The file $runbook_progress gets a line "NAME STATUS" for each command, when the next one starts. NAME is only the
-- first word, because the rest may contain a secret. It is empty for a command that changes only the shell, for
-- `source` and for a function: `set -T` traces the commands in those. A command substitution, where errexit is off,
-- belongs to its command. The trap removes itself after eight names.
--
-- `set -T` would also pass a RETURN trap on to functions. The last argument restores $_, and the subshell protects
-- BASH_REMATCH.
return [==[
runbook_note() {
  [[ $BASH_SUBSHELL = 0 || $- = *e* ]] || return 0;
  local text=$BASH_COMMAND name word;
  name=${text%%[[:space:]]*};
  case $name in
    trap) name=; [[ $text != *RETURN* ]] || set +T ;;
    cd|pushd|popd|set|shopt|umask|source|.|for|case|select|test|'['|'[['|'(('*) name= ;;
    shift|unset|read|exit|return|break|continue) name= ;;
    export|local|declare|readonly|:|true) [[ ${text//'$(('} == *'$('* || $text == *[\`\>]* ]] || name= ;;
    *=*)
      name=${name%%=*}=...;
      word="'[^']*'|\"([^\"\\]|\\\\.)*\"|\\\\.|\\\$?\(\(?[^)]*\)?\)|\\\$\{[^}]*}|[^[:space:]'\"\\]";
      word="[[:alnum:]_]+(\[[^]]*])?\+?=($word)*";
      if [[ ${text//'$(('} != *'$('* && $text != *\`* ]] &&
        { [[ $text != *[[:space:]]* ]] || ( [[ $text =~ ^$word([[:space:]]+$word)*$ ]] ); }; then name=; fi ;;
    *) ! builtin declare -F -- "$name" >/dev/null || name= ;;
  esac;
  [[ ! -e $runbook_progress ]] || builtin printf ' %s\n%s' "$1" "$name" >>"$runbook_progress";
  [[ -z $name ]] || (( ++runbook_count < 9 )) || { builtin trap - DEBUG; set +T; };
};
runbook_count=0; set -T; trap '{ runbook_note $? "$_" || :; } 2>/dev/null' DEBUG;
]==]
