-- Finds out which commands a script on a host had finished when it failed.
local progress, handles = ...
-- The ERR trap keeps the commands of an EXIT trap from counting as progress.
local TRAP = [[trap '{ [ -z "${-//[^e]}" ] || trap - DEBUG; } 2>/dev/null' ERR; ]]
  .. require('runbook.process.progress_trap'):gsub('\n%s*', ' ')

-- Runs a command with a file for the trap. Names the finished commands unless $0 lists the exit status. It waits for
-- the script even after a signal, because `timeout` waits only for this shell.
local REPORT = [[file=$(mktemp 2>/dev/null) || exec "$@"
trap : HUP INT TERM
RUNBOOK_PROGRESS=$file "$@"
status=$?
case ,$0, in *,"$status",*) ;; *)
  names=$({ sed -n 's/\(..*\) 0$/\1/p' "$file" 2>/dev/null || echo ...; } | tr '\n' ' ')
  printf 'runbook: finished commands: %s\n' "$names" >&2 ;;
esac
rm -f "$file"
exit "$status"]]

--- Returns the command and the input of a script whose failure names its finished commands.
--- @param words ssh.Argument[]
--- @param input string the script, after a command that closes its descriptor
--- @param expected? integer[] the exit statuses that mean success
--- @return ssh.Argument[] words
--- @return string input
function progress.traced(words, input, expected)
  local closing, script = input:match '^(.-; )(.*)$'
  return handles.joined({ 'sh', '-c', REPORT, table.concat(expected or { 0 }, ',') }, words),
    closing .. 'runbook_progress=${RUNBOOK_PROGRESS-}; unset RUNBOOK_PROGRESS; ' .. TRAP .. script
end

--- Removes the report from the last lines of a failed script.
--- @param lines string[]
--- @return string[]? names nil if there is no report
function progress.take_finished(lines)
  for index = #lines, 1, -1 do
    local before, report = lines[index]:match '^(.*)runbook: finished commands:(.*)$'
    if report then
      lines[index] = before -- the script's last line, if it had no newline
      if before == '' then
        table.remove(lines, index)
      end
      local names = {}
      for name in report:gmatch '%S+' do
        names[#names + 1] = name
      end
      return names
    end
  end
  return nil
end

return progress
