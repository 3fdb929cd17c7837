# A job as `nix run .#nomadJobs.web.run` submits it.
{ }: {
  ID = "web";
  Name = "web";
  Namespace = "@namespace@";
  Type = "service";
  Datacenters = [ "@region@" ];
  TaskGroups = [{
    Name = "web";
    Count = 1;
    Tasks = [{
      Name = "web";
      Driver = "raw_exec";
      Config = {
        command = "/bin/sleep";
        args = [ "3600" ];
      };
    }];
  }];
}
