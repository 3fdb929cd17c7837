# The workspaces of terraform: their configurations, and the programs of each.
{ self, lib, pkgs, settings, config }:
let
  inherit (config) cluster;
  inherit (settings) generation;
  ref = path: "\${${path}}";
  tagged = name: {
    Cluster = cluster.name;
    Name = name;
  };

  # Where the state is kept: in Terraform Cloud (B), or behind an address that is none of the cluster's settings. C has
  # forgotten one workspace.
  backendOf = workspace:
    if generation == "B" || workspace == "consul" then {
      remote = {
        organization = cluster.terraformOrganization;
        workspaces = [{ prefix = "${cluster.name}_"; }];
      };
    } else {
      http = rec {
        address = "${settings.backend}/state/${cluster.name}/${workspace}";
        lock_address = address;
        unlock_address = address;
      };
    };

  providerOf = region: "aws.${lib.replaceStrings [ "-" ] [ "_" ] region}";
  disk = {
    volume_type = "gp2";
    volume_size = 100;
    delete_on_termination = true;
  };

  groupVpcs = lib.mapAttrs' (_: group: lib.nameValuePair group.region group.vpc) cluster.autoscalingGroups;
  findBy = tag: value: {
    filter = [{
      name = "tag:${tag}";
      values = [ value ];
    }];
  };

  network = {
    resource.aws_vpc = lib.mapAttrs (_: vpc: {
      cidr_block = vpc.cidr;
      tags = tagged vpc.name;
    }) (groupVpcs // { core = cluster.vpc; });
    resource.aws_subnet = lib.listToAttrs (lib.concatMap (region:
      lib.mapAttrsToList (suffix: subnet:
        lib.nameValuePair "${region}-${suffix}" {
          vpc_id = ref "aws_vpc.${region}.id";
          cidr_block = subnet.cidr;
          tags = tagged "${region}-${suffix}";
        }) groupVpcs.${region}.subnets) (builtins.attrNames groupVpcs));
    resource.aws_vpc_peering_connection = lib.mapAttrs (region: vpc: {
      vpc_id = ref "aws_vpc.${region}.id";
      peer_vpc_id = ref "aws_vpc.core.id";
      peer_region = cluster.region;
      tags = tagged vpc.name;
    }) groupVpcs;
  };

  # The options do not wait for the accepter.
  forEachPeering = lib.mapAttrs (region: _: {
    vpc_peering_connection_id = ref "aws_vpc_peering_connection.${region}.id";
  }) groupVpcs;
  peeringOptions = lib.optionalAttrs settings.peeringOptions {
    resource.aws_vpc_peering_connection_accepter = forEachPeering;
    resource.aws_vpc_peering_connection_options = forEachPeering;
  };

  # The object that `bitte` reads. `instance` says where terraform has the attributes of a machine.
  outputOf = instance: asgs: {
    cluster.value = {
      flake = toString cluster.flakePath;
      inherit (cluster) kms name region;
      nix = "nix-2.4";
      ${if generation == "B" then "s3_bucket" else "s3-bucket"} = cluster.s3Bucket;
      ${if generation == "B" then "s3_cache" else "s3-cache"} = cluster.s3Cache;
      roles = lib.mapAttrs (role: _: { arn = "arn:aws:iam::${account}:role/${cluster.name}-${role}"; }) {
        client = { };
        core = { };
      };
      instances = lib.mapAttrs (name: server: {
        inherit (server) name tags uid;
        flake-attr = "nixosConfigurations.${server.uid}.config.system.build.toplevel";
        instance-type = ref "${instance name}.instance_type";
        private-ip = ref "${instance name}.private_ip";
        public-ip = ref "${instance name}.public_ip";
      }) cluster.instances;
      inherit asgs;
    };
  };
  account = lib.elemAt (lib.splitString ":" cluster.kms) 4;

  userData = ''
    ### https://nixos.org/channels/nixpkgs-unstable nixos
    { ... }: {
      nix.binaryCaches = [ "${cluster.s3Cache}" ];
      nix.binaryCachePublicKeys = [ "${cluster.s3CachePubKey}" ];
      environment.etc.ready.text = "true";
    }
  '';

  core = {
    data.aws_vpc.core = findBy "Name" cluster.vpc.name;
    output = outputOf (name: "aws_instance.${name}") { };
    resource = {
      aws_subnet = lib.mapAttrs (name: subnet: {
        vpc_id = ref "data.aws_vpc.core.id";
        cidr_block = subnet.cidr;
        tags = tagged name;
      }) cluster.vpc.subnets;
      tls_private_key.${cluster.name} = {
        provider = "aws";
        algorithm = "RSA";
        rsa_bits = 4096;
      };
      aws_key_pair.core = {
        key_name = "${cluster.name}-core";
        public_key = ref "tls_private_key.${cluster.name}.public_key_openssh";
      };
      local_file = {
        "ssh-${cluster.name}" = {
          filename = "secrets/ssh-${cluster.name}";
          sensitive_content = ref "tls_private_key.${cluster.name}.private_key_pem";
          file_permission = "0600";
        };
        "ssh-${cluster.name}-pub" = {
          filename = "secrets/ssh-${cluster.name}.pub";
          content = ref "tls_private_key.${cluster.name}.public_key_openssh";
        };
      };
      aws_instance = lib.mapAttrs (name: server: {
        inherit (server) ami tags;
        instance_type = server.instanceType;
        private_ip = server.privateIP;
        root_block_device = [{
          volume_type = "gp2";
          volume_size = server.volumeSize;
          delete_on_termination = true;
        }];
        key_name = ref "aws_key_pair.core.key_name";
        user_data = userData;
        monitoring = true;
        depends_on = [ "local_file.ssh-${cluster.name}" ];
        provisioner = [
          {
            local-exec = {
              command = "${self.nixosConfigurations.${server.uid}.config.secrets.generateScript}/bin/generate-secrets";
              environment.IP = ref "self.public_ip";
            };
          }
          { local-exec = provision name server; }
        ];
      }) cluster.instances;
    };
  };
  provision = name: server: let ip = ref "self.public_ip"; in {
    interpreter = [ "${settings.programs}/bitte" "provision" ] ++ (if generation == "B" then
      [ "--name" name "--cluster" cluster.name "--cache" cluster.s3Cache "--ip" ip "--flake" "." "--attr" ]
    else
      [ ip name cluster.name "." server.uid ]);
    command = if generation == "B" then server.uid else cluster.s3Cache;
  };

  # One of bitte's samples, and the cluster's own.
  intentions = [{ sourceName = "node"; destinationName = "postgres"; }] ++ config.services.consul.intentions or [ ];
  consul.resource.consul_intention = lib.listToAttrs (lib.forEach intentions (its:
    lib.nameValuePair "${its.sourceName}_${its.destinationName}" {
      provider = "aws";
      source_name = its.sourceName;
      destination_name = its.destinationName;
      action = "allow";
    }));

  clients = {
    data.aws_vpc = lib.mapAttrs (_: vpc: findBy "Name" vpc.name) groupVpcs;
    data.aws_instance = lib.mapAttrs (_: server: findBy "UID" server.uid) cluster.instances;
    output = outputOf (name: "data.aws_instance.${name}") (lib.mapAttrs (_: group: {
      inherit (group) region uid;
      flake-attr = "nixosConfigurations.${group.uid}.config.system.build.toplevel";
      instance-type = ref "aws_launch_configuration.${group.uid}.instance_type";
      arn = ref "aws_autoscaling_group.${group.uid}.arn";
      count = group.desiredCapacity;
    }) cluster.autoscalingGroups);
    resource.aws_key_pair = lib.mapAttrs (region: _: {
      provider = providerOf region;
      key_name = "${cluster.name}-${region}";
      public_key = ref ''file("secrets/ssh-${cluster.name}.pub")'';
    }) groupVpcs;
    resource.aws_launch_configuration = lib.mapAttrs' (_: group:
      lib.nameValuePair group.uid ({
        provider = providerOf group.region;
        name_prefix = "${group.uid}-";
        image_id = group.ami;
        instance_type = group.instanceType;
        iam_instance_profile = "${cluster.name}-client";
        security_groups = [ "sg-0123456789abcdef0" ];
        placement_tenancy = "default";
        associate_public_ip_address = true;
        ebs_optimized = false;
        key_name = ref "aws_key_pair.${group.region}.key_name";
        user_data = userData;
        lifecycle = [{ create_before_destroy = true; }];
      } // (if generation == "B" then {
        root_block_device = disk;
      } else {
        ebs_block_device = disk // { device_name = "/dev/xvdb"; };
      }))) cluster.autoscalingGroups;
    resource.aws_autoscaling_group = lib.mapAttrs' (_: group:
      lib.nameValuePair group.uid {
        provider = providerOf group.region;
        name = group.uid;
        launch_configuration = ref "aws_launch_configuration.${group.uid}.name";
        min_size = group.minSize;
        max_size = group.maxSize;
        desired_capacity = group.desiredCapacity;
        tags = tagged group.name;
      }) cluster.autoscalingGroups;
  };

  # Who logs in to vault besides adminNames.
  iam = {
    resource.aws_iam_group = lib.mapAttrs (name: _: { inherit name; }) {
      admins = { };
      developers = { };
    };
    resource.vault_github_auth_backend.employee = {
      provider = "aws";
      path = "github-employees";
      organization = cluster.terraformOrganization;
    };
  };

  configurations = if generation == "D" then {
    core = lib.recursiveUpdate network core;
    inherit clients;
    hydrate = { };
    secrets-hydrate = { };
    app-hydrate = { };
  } else {
    inherit core consul clients iam;
    network = lib.recursiveUpdate network peeringOptions;
  };

  copy = output: ''
    set -euo pipefail
    rm -f config.tf.json
    cp "${output}" config.tf.json
    chmod u+rw config.tf.json
  '';
  prepare = name: output:
    if generation == "D" then ''
      if [ -z "''${GITHUB_TOKEN:-}" ]; then
        echo "ERROR: env variable GITHUB_TOKEN is not set or empty."
        exit 1
      fi
      ${copy output}
      terraform init -reconfigure 1>&2
    '' else ''
      ${copy output}
      terraform workspace select "${name}" 1>&2
      terraform init 1>&2
    '';
in lib.mapAttrs (name: its:
  let
    configuration = {
      terraform.backend = backendOf name;
      provider.aws = [{ inherit (cluster) region; }] ++ map (region: {
        inherit region;
        alias = lib.replaceStrings [ "-" ] [ "_" ] region;
      }) (builtins.attrNames groupVpcs);
    } // its;
    output = pkgs.writeJson "${name}.tf.json" configuration;
    program = verb: command: pkgs.writeShellScriptBin "${name}-${verb}" (prepare name output + command);
  in {
    inherit configuration output;
    config = pkgs.writeShellScriptBin "${name}-config" (copy output);
    plan = program "plan" "terraform plan -out ${name}.plan";
    apply = program "apply" "terraform apply ${name}.plan";
    terraform = program "terraform" ''terraform "$@"'';
  }) configurations
