# The outputs of the skeleton's flake: bitte's modules, evaluated with mocks for nixpkgs and NixOS.
{ self, bitte, nixpkgs }:
let
  system = "x86_64-linux";
  settings = lib.importJSON ./settings.json;
  lib = import ./lib // {
    nixosSystem = { modules, specialArgs, ... }:
      lib.evalModules {
        modules = modules ++ [ ./nixos.nix ./units.nix ./cloud.nix ];
        specialArgs = specialArgs // { inherit pkgs settings; };
      };
  };

  inputs = {
    nixpkgs = nixpkgs // { inherit lib; };
    bitte = bitte // {
      nixosModule.imports = lib.attrValues (import "${bitte}/lib/make-modules.nix" { inherit lib; } "${bitte}/modules");
    };
  };

  # The overlay supplies bitte's helper functions. Installed programs replace its packages.
  pkgs = import "${bitte}/overlay.nix" inputs pkgs pkgs // import ./packages.nix { inherit lib pkgs settings; };

  withMockWorkspaces = cluster: cluster // {
    tf = import ./fake/terraform.nix {
      inherit self lib pkgs settings;
      inherit (cluster.proto) config;
    };
  };
in {
  clusters = lib.mapAttrs (_: withMockWorkspaces) (pkgs.mkClusters {
    inherit system;
    root = "${self}/clusters";
    self = self // { inherit inputs; };
  });
  nixosConfigurations = pkgs.mkNixosConfigurations self.clusters;
  devShell.${system} = derivation {
    inherit system;
    name = "shell";
    builder = "/bin/bash";
    outputs = [ "out" ];
    PATH = settings.path;
  };
}
