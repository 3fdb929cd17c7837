# Files and scripts in the store. Builds use the machine's own shell, since nothing can be fetched.
{ settings }:
let
  build = name: more: command:
    derivation (more // {
      inherit name;
      system = "x86_64-linux";
      builder = "/bin/bash";
      # nix kills a builder that closes its output before it ends, as a program in the place of the shell may.
      args = [ "-euc" "${command}\nexit 0" ];
      PATH = "/usr/bin:/bin";
    });
in rec {
  inherit build;
  system = "x86_64-linux";

  writeJson = name: value:
    build name {
      text = builtins.toJSON value;
      passAsFile = [ "text" ];
    } ''jq . <"$textPath" >"$out"'';

  # A program bin/NAME, whose PATH begins with the programs of the dev shell.
  writeShellScriptBin = name: text:
    build name {
      text = ''
        #!/bin/bash
        export PATH="${settings.programs}:$PATH"
        ${text}'';
      passAsFile = [ "text" ];
    } ''
      mkdir -p "$out/bin"
      cp "$textPath" "$out/bin/$name"
      chmod +x "$out/bin/$name"
    '';
}
