import os

hosts = [
    (f"host{number}", {"ssh_config_file": "config", "ssh_known_hosts_file": "known_hosts", "ssh_allow_agent": False})
    for number in range(1, int(os.environ["HOSTS"]) + 1)
]
