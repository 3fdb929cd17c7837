-- The former wording of prompts. Do not edit it: a run that has asked one keeps its answer only with the same text.

local _, handles = ...

return {
  backend = handles.reworded('Terraform has kept what it knows of %s in `%s`, and would now look in `%s`. If nobody '
    .. 'has moved it there, it would make the cluster a second time: then deny, `runbook cancel`, and begin a new '
    .. 'run with the parameters `backend`, `state_url` and `organization` of the last one.'),
  delegation = handles.reworded('`%s` says that %s serve `%s`. They have another zone: the world would no longer see '
    .. 'what is in there.'),
  deploy_job = handles.reworded('Bring this to the cluster?\n\n%s'),
  ns_record = handles.reworded('Whoever has the zone above `%s` (a registrar, another account) adds there a '
    .. 'record\n\n- name: `%s`\n- type: `NS`\n- TTL: `300`\n- values: `%s`'),
  oauth_client = handles.reworded [[
The pages that watch the cluster let in whom Google knows. Only a person can make that login:

1. Open https://console.cloud.google.com/apis/credentials, and choose *Create credentials*, *OAuth client ID*, *Web
   application*.
2. Under *Authorized redirect URIs* add these:
%s
3. Paste here the *Client ID* and the *Client secret* that Google shows.

Bitte lets in addresses of `iohk.io` alone. For those of yours write into the cluster's `default.nix`:
`services.oauth2_proxy.email.domains = lib.mkForce [ "example.com" ];`]],
  repository = handles.reworded('This is what is changed in the skeleton. Change more in `%s` if you like, such as '
    .. 'the groups of clients and their sizes; then approve. For other parameters deny, remove `%s`, and begin a '
    .. 'new run.'),
  unused_key = handles.reworded('nobody has ever used this access key; false: another one takes its place'),
}
