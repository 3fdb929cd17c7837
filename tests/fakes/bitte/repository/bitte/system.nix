# The system of one machine: what is installed there, and the script that makes the cluster's secrets.
{ lib, pkgs, settings, config, node }:
let
  inherit (config) cluster;
  encrypted = name:
    let path = config.secrets.encryptedRoot + "/${name}";
    in if builtins.pathExists path then path else throw ''

      Failed assertions:
      - secrets: source path "${toString path}" must exist.'';
  isCore = cluster.instances ? ${node};
  # The login of its pages, which nothing generates.
  hasPages = node == "monitoring" || (settings.generation == "C" && node == "routing");
in {
  config = config // {
    networking.hostName = node;
    security.acme.certs = lib.optionalAttrs (settings.generation == "C" && node == "routing") { routing = { }; };
    secrets = config.secrets // {
      generateScript = import ./secrets.nix { inherit lib pkgs cluster; };
      install = lib.optionalAttrs hasPages { oauth.script = "sops -d ${encrypted "oauth-secrets"} >/run/keys/oauth-secrets"; };
    };

    # Installed by `nixos-rebuild switch`, or by hand: bin/switch-to-configuration switch.
    system.build.toplevel = pkgs.build "nixos-system-${node}-21.05" {
      inherit node;
      nomad = encrypted "nomad.json";
      consul = encrypted (if isCore then "consul-core.json" else "consul-clients.json");
      # Read by a script, and so no part of the assertions, which come first.
      cert = builtins.seq (encrypted "nomad.json") (config.secrets.encryptedRoot + "/cert.json");
      oauth = if hasPages then encrypted "oauth-secrets" else null;
      namespaces = builtins.toJSON (lib.mapAttrs (_: its: its.description) (config.services.nomad.namespaces or { }));
      acl = builtins.toJSON (config.services.consul.acl.enabled or false);
      switch = ./switch-to-configuration;
    } ''
      mkdir -p "$out/bin" "$out/secrets"
      cp "$switch" "$out/bin/switch-to-configuration"
      echo "$acl" >"$out/acl-enabled"
      for name in nomad consul cert; do cp "''${!name}" "$out/secrets/$name.json"; done
      if [ "$node" = core-1 ]; then echo "$namespaces" >"$out/namespaces.json"; fi
    '';
  };
}
