# The builders and packages that bitte's units use. A package is a directory of links to installed programs.
{ lib, pkgs, settings }:
let
  inherit (import ./fake/pkgs.nix { inherit settings; }) build writeJson;

  write = mode: name: path: text:
    build (lib.strings.sanitizeDerivationName name) { inherit text; passAsFile = [ "text" ]; }
    ''install -D -m ${mode} "$textPath" "$out${path}"'';

  link = name: programs:
    build name { } ''
      mkdir -p "$out/bin"
      ln -s bin "$out/sbin"
      for program in ${programs}; do
        file=$(PATH=${settings.path} type -P "$program") || { echo "$program is not installed" >&2; exit 1; }
        ln -s "$file" "$out/bin"
      done
    '';

  installed = lib.mapAttrs link (lib.genAttrs [
    "bash" "consul" "consul-template" "curl" "dnsmasq" "git" "haproxy" "jq" "nomad" "openssl" "sops" "xz"
  ] lib.id // {
    awscli = "aws";
    cfssl = "cfssl cfssljson";
    coreutils = "basename cat chmod chown cp date df dirname kill ln mkdir mv rm sleep touch";
    gawk = "awk";
    gnugrep = "grep";
    gnused = "sed";
    gnutar = "tar";
    iproute = "ip";
    nixFlakes = "nix nix-store";
    openssh = "ssh ssh-keygen";
    systemd = "systemctl";
    toybox = "uuidgen";
    utillinux = "flock uuidgen";
  });

  unused = lib.genAttrs [
    "amazon-ecr-credential-helper" "busybox" "cacert" "cni-plugins" "envoy" "iptables" "terraform-with-plugins"
  ] (_: empty);
  empty = link "empty" "";
in installed // unused // rec {
  inherit lib writeJson;
  callPackage = lib.callPackageWith pkgs;

  runCommand = name: attributes: command:
    let tools = attributes.buildInputs or [ ] ++ attributes.nativeBuildInputs or [ ];
    in build name attributes "PATH=${lib.makeBinPath (tools ++ [ "/usr" ])}\n${command}";
  runCommandLocal = runCommand;
  runCommandNoCCLocal = runCommand;
  symlinkJoin = { name, paths }:
    build name { inherit paths; } ''mkdir "$out"; for path in $paths; do cp -rs --no-preserve=mode "$path/." "$out"; done'';
  writeText = name: write "644" name "";
  writeTextDir = path: write "644" (baseNameOf path) "/${path}";
  writeShellScript = name: text: write "755" name "" "#!/bin/bash\n${text}";
  writeShellScriptBin = name: text: write "755" name "/bin/${name}" "#!/bin/bash\n${text}";

  # Without HOME, Vault runs getent. Its agent runs the commands of templates with sh.
  vault-bin = writeShellScriptBin "vault" ''PATH=${link "vault-path" "getent sh vault"}/bin exec vault "$@"'';
  vault = vault-bin;

  apacheHttpd = writeShellScriptBin "htpasswd" "read -r && echo developer:mock-hash";
  json2hcl = writeShellScriptBin "json2hcl" "cat";
  pwgen = writeShellScriptBin "pwgen" "echo mock-password";
  xkcdpass = writeShellScriptBin "xkcdpass" "echo mock-password";
  haproxy-auth-request = writeTextDir "usr/share/haproxy/auth-request.lua"
    "core.register_action('auth-request', { 'http-req' }, function() end, 2)";
  haproxy-cors = writeTextDir "usr/share/haproxy/haproxy-lua-cors/cors.lua" "";
  lua53Packages.dkjson = empty;
  pkgsStatic.busybox = empty;
}
