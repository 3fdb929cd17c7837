-- HTTP requests to a server that listens on the loopback address of a remote host. The host needs only bash.

local loopback = {}

local GET = [[exec 3<>"/dev/tcp/127.0.0.1/$0" || exit 0
printf 'GET %s HTTP/1.0\r\n\r\n' "$1" >&3
sed '1,/^\r$/d' <&3]]

--- Returns the body of the response, or '' if nothing listens on the port. Call it inside a step.
--- Errors: RB0613: the server does not respond
--- @param host ssh.Host
--- @param port integer|string
--- @param path string
--- @return string
function loopback.get(host, port, path)
  return host:run({ 'bash', '-c', GET, tostring(port), path, reads = true, timeout = '10s' }).stdout
end

return loopback
