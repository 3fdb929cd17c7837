# The work of fleet.lua, for pyinfra.
from pyinfra import host
from pyinfra.operations import files, server

files.put(src="app.conf", dest=f"{host.name}.conf")
for _ in range(5):
    server.shell(commands=["uname -s"])
