-- Images of EC2 that belong to the account.
local images = ...
local command = require 'runbook.aws.command'
local ask = command.ask

--- Returns the id of the account's own image of this name; if there is none, nil and the ids of those that have failed.
--- Fails if the image has another source. AWS does not report the source of every image, nor to an old CLI.
--- @param options aws.Options
--- @param name string
--- @param source string ID of the image that is to be copied
--- @return string?
--- @return string?
function images.find(options, name, source)
  local pattern = name:gsub('[*?\\]', '\\%0')
  local input = { Owners = { 'self' }, Filters = { { Name = 'name', Values = { pattern } } } }
  local failed = ''
  for _, image in ipairs(ask(options, { 'ec2', 'describe-images' }, input).Images) do
    if image.State == 'available' or image.State == 'pending' then
      if image.ImageId ~= source and (image.SourceImageId or source) ~= source then
        command.refuse(('the image %s is already named %s, but was created from %s, not from %s'):format(
          image.ImageId, name, image.SourceImageId, source),
          "choose another name, for example one that includes the source's ID; then runbook resume")
      end
      return image.ImageId
    end
    failed = ('%s %s'):format(failed, image.ImageId)
  end
  return nil, failed
end

--- Fails if a copy is in a state from which it cannot become available. The CLI's waiter only recognises "failed".
--- @param options aws.Options
--- @param copy string
--- @param original string
local function check_state(options, copy, original)
  local response = ask(options, { 'ec2', 'describe-images' }, { ImageIds = { copy } }, 'InvalidAMIID.Unavailable')
  local image = response and response.Images[1] or { State = 'deregistered or disabled' } -- these are not listed
  if image.State ~= 'pending' and image.State ~= 'transient' and image.State ~= 'available' then
    local reason = (image.StateReason or {}).Message or 'its state is ' .. image.State
    command.refuse(('the copy %s of %s has failed: %s'):format(copy, original, reason),
      'to start a new copy, run: runbook resume')
  end
end

--- Waits until a copy can be used, however long that takes. Fails if AWS could not make it.
--- @param options aws.Options
--- @param copy string
--- @param original string
function images.wait(options, copy, original)
  local function wait(what)
    return pcall(command.run, options, { 'ec2', 'wait', what, '--image-ids', copy, reads = true })
  end
  repeat
    local is_there, problem = wait 'image-available'
    local said = is_there or command.words_of(problem)
    if not is_there and said:find('InvalidAMIID.NotFound', 1, true) then -- AWS shows new images late
      is_there = not wait 'image-exists' and error(problem, 0)
    elseif not is_there then
      check_state(options, copy, original)
      if not said:find 'Max attempts exceeded' then -- the waiter gives up after ten minutes
        error(problem, 0)
      end
    end
  until is_there
end

return images
