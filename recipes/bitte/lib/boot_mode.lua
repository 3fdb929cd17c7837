-- bitte's systems install their boot loader for a BIOS, so they cannot be switched to on a UEFI image.

local boot_mode = {}

--- Logs a warning if an AMI boots with UEFI, as those do that older versions of the prepare recipe built.
--- @param image { ImageId: string, BootMode?: string } from ec2 describe-images
--- @param cluster string
function boot_mode.check(image, cluster)
  if image.BootMode == 'uefi' then
    log(("warning: the image %s boots with UEFI, which bitte's systems do not support. To build new images, run: "
      .. 'runbook state remove bitte/%s, then bitte/prepare without -p core_image and -p client_image. '
      .. "In an existing repository, replace the AMIs in the cluster's default.nix"):format(image.ImageId, cluster))
  end
end

return boot_mode
