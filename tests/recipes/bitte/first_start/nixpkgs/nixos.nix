# A mock of NixOS: a system consists of files for /etc and an activation script. Undeclared options are ignored.
{ config, lib, pkgs, ... }:
let
  inherit (lib) types;
  option = type: default: lib.mkOption { inherit type default; };

  etcFile = types.submodule ({ name, config, ... }: {
    options.text = option types.lines "";
    options.source = option types.path (pkgs.writeText (baseNameOf name) config.text);
  });

  linkFile = name: file: ''
    mkdir -p "$out/etc/${dirOf name}"
    ln -s ${file.source} "$out/etc/${name}"
  '';
  activate = pkgs.writeShellScript "activate" (lib.concatStringsSep "\n" (lib.attrValues config.system.activationScripts));
  dnsmasqConfig = pkgs.writeText "dnsmasq.conf" config.services.dnsmasq.extraConfig;
in {
  options = {
    environment.etc = option (types.attrsOf etcFile) { };
    environment.variables = option (types.attrsOf types.str) { };
    networking.extraHosts = option types.lines "";
    nix.package = option types.package pkgs.nixFlakes;
    security.acme.certs = option (types.attrsOf types.attrs) { };
    services.dnsmasq.extraConfig = option types.lines "";
    services.hydra.enable = option types.bool false;
    system.activationScripts = option (types.attrsOf types.lines) { };
    system.build = option types.attrs { };
    system.units = option (types.attrsOf etcFile) { }; # separate, because restartTriggers read environment.etc
  };

  config = {
    _module.check = false;

    environment.etc.hosts.text = "127.0.0.1 localhost\n${config.networking.extraHosts}";
    systemd.services.dnsmasq = {
      wantedBy = [ "multi-user.target" ];
      script = "exec ${pkgs.dnsmasq}/bin/dnsmasq --keep-in-foreground --no-resolv --conf-file=${dnsmasqConfig}";
    };

    system.build.toplevel = pkgs.runCommand "nixos-system" { } ''
      install -D ${./switch-to-configuration.sh} "$out/bin/switch-to-configuration"
      ln -s ${activate} "$out/activate"
      ${lib.concatStrings (lib.mapAttrsToList linkFile (config.environment.etc // config.system.units))}
    '';
  };
}
