# Replaces or disables the services that a machine would use outside its cluster.
{ config, lib, pkgs, settings, ... }:
let
  hostsLine = _: machine: "${machine.privateIP} ${toString machine.route53.domains}\n";

  # Like NixOS, it runs postRun only once for a certificate. The wait replaces the duration of the DNS challenge.
  issueCertificate = name: certificate:
    lib.nameValuePair "acme-${name}" {
      wantedBy = [ "multi-user.target" ];
      path = [ pkgs.openssl ];
      serviceConfig = { StateDirectory = "acme/${name}"; WorkingDirectory = "/var/lib/acme/${name}"; };
      script = ''
        if [ -e cert.pem ]; then exit; fi
        until [ -s /run/keys/vault-token ]; do sleep 1; done
        openssl req -config /dev/null -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem \
          -subj /CN=${certificate.domain} -addext 'subjectAltName=DNS:*.${certificate.domain}'
        cp cert.pem fullchain.pem
        ${certificate.postRun}
      '';
    };
in {
  networking.extraHosts = lib.concatStrings (lib.mapAttrsToList hostsLine config.cluster.instances);
  systemd.services = lib.mapAttrs' issueCertificate config.security.acme.certs;

  services.bootstrap.extraVaultBootstrapConfig = ''
    vault write auth/aws/config/client {,iam_,sts_}endpoint=${settings.awsUrl} sts_region=us-east-1
  '';

  environment.etc = {
    "consul.d/offline.json".text = builtins.toJSON { disable_update_check = true; };
    "nomad.d/offline.json".text = builtins.toJSON {
      disable_update_check = true;
      client = {
        network_interface = "ens5";
        options."driver.allowlist" = "raw_exec";
        options."fingerprint.denylist" = "env_aws,env_azure,env_digitalocean,env_gce";
      };
    };
    "systemd/system/traefik.service".text = "[Service]\nExecStart=/bin/true\n"; # postRun requires the unit
  };
}
