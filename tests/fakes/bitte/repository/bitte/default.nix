# Plays the flake `bitte` offline: what its users and its program ask of a cluster, without NixOS. settings.json says of which
# generation it is, where programs are, and where terraform's state is kept.
{ self }:
let
  lib = import ./lib.nix;
  settings = builtins.fromJSON (builtins.readFile ./settings.json);
  pkgs = import ./pkgs.nix { inherit settings; };

  # All default.nix below a folder. Nothing follows from where they lie.
  clusterFiles = folder:
    let entries = builtins.readDir folder;
    in lib.concatMap (name:
      if name == "default.nix" then [ (folder + "/default.nix") ]
      else if entries.${name} == "directory" then clusterFiles (folder + "/${name}")
      else [ ]) (builtins.attrNames entries);

  mkCluster = file:
    let
      config = import ./config.nix { inherit self lib pkgs settings file; };
      system = name: _:
        import ./system.nix {
          inherit lib pkgs settings config;
          node = name;
        };
    in {
      proto = { inherit config; };
      tf = import ./terraform.nix { inherit self lib pkgs settings config; };
      nodes = lib.mapAttrs system config.cluster.instances;
      groups = lib.mapAttrs system config.cluster.autoscalingGroups;
      topology = {
        nodes = lib.mapAttrs (_: node: {
          inherit (config.cluster) kms region;
          inherit (node) name privateIP instanceType;
        }) config.cluster.instances;
        groups = builtins.attrNames config.cluster.autoscalingGroups;
      };
    };

  mkJob = file:
    let evaluated.Job = import file { };
    in rec {
      inherit evaluated;
      json = pkgs.writeJson "${evaluated.Job.Name}.json" evaluated;
      run = pkgs.writeShellScriptBin "nomad-run" ''
        echo "running job: ${json}"
        set -euo pipefail
        curl -s -q -X POST -H "X-Nomad-Token: $NOMAD_TOKEN" -d @${json} "$NOMAD_ADDR/v1/jobs"
      '';
    };
in {
  mkBitteStack = { domain, clusters, jobs, deploySshKey }:
    let
      made = lib.listToAttrs (lib.forEach (clusterFiles clusters) (file:
        let cluster = mkCluster file; in lib.nameValuePair cluster.proto.config.cluster.name cluster));
    in {
      clusters = made;
      nixosConfigurations = lib.foldl' (all: more: all // more) { } (lib.mapAttrsToList (name: cluster:
        lib.mapAttrs' (node: lib.nameValuePair "${name}-${node}") (cluster.nodes // cluster.groups)) made);
      nomadJobs = lib.listToAttrs (lib.concatMap (file:
        let name = builtins.match "(.*)\\.nix" file;
        in if name == null then [ ] else [ (lib.nameValuePair (lib.elemAt name 0) (mkJob (jobs + "/${file}"))) ])
        (builtins.attrNames (builtins.readDir jobs)));
    };

  bitteShell = { domain, cluster, profile, namespace }:
    let config = self.clusters.${cluster}.proto.config.cluster;
    in derivation {
      name = "bitte-shell";
      system = "x86_64-linux";
      builder = "/bin/bash";
      outputs = [ "out" ];
      PATH = settings.programs;
      LOG_LEVEL = "debug";
      NIX_CONFIG = "extra-experimental-features = nix-command flakes";
      BITTE_CLUSTER = cluster;
      BITTE_DOMAIN = domain;
      BITTE_PROVIDER = "AWS";
      AWS_PROFILE = profile;
      AWS_DEFAULT_REGION = config.region;
      AWS_ASG_REGIONS = lib.concatStringsSep ":" (lib.mapAttrsToList (_: group: group.region) config.autoscalingGroups);
      NOMAD_NAMESPACE = namespace;
      VAULT_ADDR = "https://vault.${domain}";
      NOMAD_ADDR = "https://nomad.${domain}";
      CONSUL_HTTP_ADDR = "https://consul.${domain}";
    };
}
