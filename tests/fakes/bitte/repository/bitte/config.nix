# What a cluster's default.nix says, with the defaults of everything that it does not say.
{ self, lib, pkgs, settings, file }:
let
  # Modules are paths, sets, or functions that get the result, too.
  load = module:
    let
      its = if builtins.isAttrs module || builtins.isFunction module then module else import module;
      said = if builtins.isFunction its then its { inherit self lib pkgs config; } else its;
    in lib.concatMap load (said.imports or [ ]) ++ [ (removeAttrs said [ "imports" ]) ];
  profile.services.consul.acl = if settings.generation == "C" then null else { enabled = true; defaultPolicy = "deny"; };
  said = lib.foldl' lib.recursiveUpdate profile (load file);
  config = lib.recursiveUpdate said { inherit cluster; };

  imageOf = kind: region:
    (builtins.fromJSON (builtins.readFile ./images.json)).${kind}.${region} or (throw
      "Please make sure the NixOS ${if kind == "client" then "ZFS Client" else "core"} AMI is copied to ${region}");

  regions = [
    "ap-northeast-1" "ap-northeast-2" "ap-south-1" "ap-southeast-1" "ap-southeast-2" "ca-central-1" "eu-central-1"
    "eu-north-1" "eu-west-1" "eu-west-2" "eu-west-3" "sa-east-1" "us-east-1" "us-east-2" "us-west-1" "us-west-2"
  ];
  places = builtins.genList (index: lib.nameValuePair (lib.elemAt regions index) index) (builtins.length regions);
  indexOf = region: (lib.listToAttrs places).${region} or (throw "${region} is no region that bitte knows");

  needed = name: throw "The option `cluster.${name}' is used but not defined.";
  defaults = {
    name = needed "name";
    domain = needed "domain";
    kms = needed "kms";
    s3Bucket = needed "s3Bucket";
    s3CachePubKey = needed "s3CachePubKey";
    terraformOrganization = needed "terraformOrganization";
    region = lib.elemAt (lib.splitString ":" cluster.kms) 3;
    ami = imageOf "core" cluster.region;
    s3Cache = "s3://${cluster.s3Bucket}/infra/binary-cache/?region=${cluster.region}";
    flakePath = self.outPath;
    adminNames = [ ];
    adminGithubTeamNames = [ ];
    developerGithubTeamNames = [ ];
    developerGithubNames = [ ];
    extraAcmeSANs = [ ];
    instances = { };
    autoscalingGroups = { };
    vpc = {
      inherit (cluster) region;
      name = "${cluster.name}-${cluster.region}";
      cidr = "172.16.0.0/16";
      subnets = lib.mapAttrs (_: cidr: { inherit cidr; }) {
        core-1 = "172.16.0.0/24";
        core-2 = "172.16.1.0/24";
        core-3 = "172.16.2.0/24";
      };
    };
  };
  unknown = builtins.attrNames (removeAttrs said.cluster (builtins.attrNames defaults));

  cluster = if unknown != [ ] then
    throw "The option `cluster.${builtins.head unknown}' does not exist."
  else
    defaults // said.cluster // {
      instances = lib.mapAttrs (name: instance:
        {
          inherit name;
          inherit (cluster) ami;
          uid = "${cluster.name}-${name}";
          volumeSize = 30;
          route53.domains = [ ];
          tags = {
            Cluster = cluster.name;
            Name = name;
            UID = "${cluster.name}-${name}";
            Consul = "server";
            Vault = "server";
            Nomad = "server";
          };
        } // instance) (said.cluster.instances or { });

      autoscalingGroups = lib.mapAttrs (name: group:
        let start = "10.${toString (4 * indexOf group.region)}";
        in {
          inherit name;
          uid = "${cluster.name}-${name}";
          ami = imageOf "client" group.region;
          instanceType = "t3a.medium";
          minSize = 0;
          maxSize = 10;
          desiredCapacity = 1;
          vpc = {
            inherit (group) region;
            name = "${cluster.name}-${group.region}-asgs";
            cidr = "${start}.0.0/16";
            subnets = lib.mapAttrs (_: third: { cidr = "${start}.${third}.0/18"; }) { a = "0"; b = "64"; c = "128"; };
          };
        } // group) (said.cluster.autoscalingGroups or { });
    };
in config
