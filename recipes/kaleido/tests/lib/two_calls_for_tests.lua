-- A parent recipe that applies two versions of the manifests to one cluster.
for _, manifests in ipairs { 'project', 'next' } do
  run_recipe('../../cluster.lua', { manifests = manifests, files = 'tmp' }, { name = manifests })
end
gate 'finish'
