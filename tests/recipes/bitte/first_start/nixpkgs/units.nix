# Renders systemd.services as unit files.
{ config, lib, pkgs, ... }:
let
  inherit (lib) types;
  option = type: default: lib.mkOption { inherit type default; };

  # Monitoring, snapshots, Docker and the AWS agents are omitted.
  included = "(secret-)?(certs|consul|nomad|vault).*|acme-.*|dnsmasq|ingress.*|s3-upload";
  isIncluded = name: _: builtins.match included name != null && !lib.hasInfix "-snapshots-" name;

  service = types.submodule {
    config._module.check = false;
    options = { script = option types.lines ""; }
      // lib.genAttrs [ "environment" "serviceConfig" "unitConfig" ] (_: option (types.attrsOf types.unspecified) { })
      // lib.genAttrs [ "after" "before" "path" "requiredBy" "requires" "restartTriggers" "wantedBy" "wants" ]
      (_: option (types.listOf types.unspecified) [ ]);
  };

  render = name: unit:
    let
      PATH = lib.makeBinPath (unit.path ++ (with pkgs; [ coreutils gnugrep gnused systemd ]));
      format = key: value: "${key}=${if lib.isBool value then lib.boolToString value else toString value}";
    in lib.generators.toINI { mkKeyValue = format; listsAsDuplicateKeys = true; } {
      Unit = unit.unitConfig // {
        After = unit.after;
        Before = unit.before;
        Requires = unit.requires;
        Wants = unit.wants;
        X-Restart-Triggers = unit.restartTriggers;
      };
      Service = unit.serviceConfig // {
        Environment = map builtins.toJSON (lib.mapAttrsToList format (unit.environment // { inherit PATH; }));
        ExecStart = unit.serviceConfig.ExecStart or (pkgs.writeShellScript "${name}-start" "set -e\n${unit.script}");
      };
    };

  filesOf = name: unit:
    let
      source = "${pkgs.writeTextDir "${name}.service" (render name unit)}/${name}.service";
      folders = [ "" ] ++ map (other: "${other}.wants/") unit.wantedBy ++ map (other: "${other}.requires/") unit.requiredBy;
    in lib.genAttrs (map (folder: "systemd/system/${folder}${name}.service") folders) (_: { inherit source; });
in {
  options.systemd.services = option (types.attrsOf service) { };
  config.system.units = lib.mkMerge (lib.mapAttrsToList filesOf (lib.filterAttrs isIncluded config.systemd.services));
}
