{
  description = "Bitte for @organisation@";

  nixConfig.extra-substituters = "s3://@bucket@/infra/binary-cache/?region=@region@";
  nixConfig.extra-trusted-public-keys = "@public_key@";

  outputs = { self }:
    let
      bitte = import ./bitte { inherit self; };
      domain = "@domain@";
      bitteStack = bitte.mkBitteStack {
        inherit domain;
        clusters = ./clusters;
        jobs = ./jobs;
        deploySshKey = "./secrets/ssh-@name@";
      };
    in bitteStack // {
      devShell.x86_64-linux = let name = "@name@";
      in bitte.bitteShell {
        inherit domain;
        cluster = name;
        profile = name;
        namespace = "@namespace@";
      };
    };
}
