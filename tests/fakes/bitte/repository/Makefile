# Generates the signing key pair of the binary cache. Like a real cluster repository, it replaces the pair whenever
# its directory is newer than the private key.
keys := secrets
private := $(keys)/nix-secret-key-file
public := $(keys)/nix-public-key-file

$(public): $(private)

$(private): $(keys)
	nix-store --generate-binary-cache-key "$(BITTE_CLUSTER)-0" $@ $(public)

$(keys):
	mkdir $@
