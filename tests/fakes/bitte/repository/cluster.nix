{ self, lib, pkgs, config, ... }:
let
  inherit (config) cluster;

  amis = {
    @region@ = "@client_ami@";
  };

in {
  services.nomad.namespaces = {
    @namespace@.description = "What runs at @organisation@";
  };

  users.extraUsers.root.openssh.authorizedKeys.keys = [
    "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ0q9dYm3xkRl6Tz8pN1vW4sBhUeKgFo7cXj5LiQyMaD @admin@@laptop"
  ];

  secrets.encryptedRoot = ../../../encrypted;

  cluster = {
    name = "@name@";

    adminNames = [ "@admin@" ];
    adminGithubTeamNames = [ "devops" ];
    developerGithubTeamNames = [ "@namespace@" ];
    developerGithubNames = [ ];
    domain = "@domain@";
    extraAcmeSANs = [
      "*.@namespace@.example"
      "@namespace@.example"
    ];
    kms =
      "@kms@";
    s3Bucket = "@bucket@";
    terraformOrganization = "@organisation@";

    s3CachePubKey = lib.fileContents ../../../encrypted/nix-public-key-file;
    flakePath = ../../..;

    autoscalingGroups = lib.listToAttrs (lib.forEach [{
      region = "@region@";
      desiredCapacity = 2;
    }] (args:
      let
        attrs = {
          instanceType = "t3a.medium";
          associatePublicIP = true;
          maxInstanceLifetime = 0;
          ami = amis.${args.region};
        } // args;
        asgName = "client-${attrs.region}-${
            lib.replaceStrings [ "." ] [ "-" ] attrs.instanceType
          }";
      in lib.nameValuePair asgName attrs));

    instances = {
@instances@
      monitoring = {
        instanceType = "t3a.xlarge";
        privateIP = "172.16.0.20";
        subnet = cluster.vpc.subnets.core-1;
        volumeSize = 500;
        route53.domains = [
          "consul.${cluster.domain}"
          "docker.${cluster.domain}"
          "monitoring.${cluster.domain}"
          "nomad.${cluster.domain}"
          "vault.${cluster.domain}"
          "vbk.${cluster.domain}"
        ];
      };

      routing = {
        instanceType = "t3a.small";
        privateIP = "172.16.1.40";
        subnet = cluster.vpc.subnets.core-2;
        volumeSize = 100;
        route53.domains = [ "*.${cluster.domain}" ];
      };
    };
  };
}
