# The few functions of nixpkgs that the repository and its bitte use.
let inherit (builtins) attrNames concatMap concatStringsSep elemAt filter foldl' isAttrs isString listToAttrs map readFile;
in rec {
  inherit (builtins) attrValues concatMap concatStringsSep elemAt filter foldl' listToAttrs mapAttrs replaceStrings;
  forEach = list: function: map function list;
  mkForce = value: value;
  nameValuePair = name: value: { inherit name value; };
  mapAttrsToList = function: set: map (name: function name set.${name}) (attrNames set);
  mapAttrs' = function: set: listToAttrs (mapAttrsToList function set);
  optionalAttrs = condition: set: if condition then set else { };
  splitString = separator: text: filter isString (builtins.split separator text);
  recursiveUpdate = left: right:
    left // builtins.mapAttrs (name: value:
      if isAttrs value && left ? ${name} && isAttrs left.${name} then recursiveUpdate left.${name} value else value) right;
  fileContents = path: let parts = builtins.match "(.*[^\n])\n*" (readFile path); in if parts == null then "" else elemAt parts 0;
}
