-- Who may begin. Vault lets in the IAM users that the repository names, and looks each up when the servers start: what
-- is wrong here would be found out only then.

local administrators = {}

--- Returns an IAM user, for the body of a step.
--- @param account table of aws.account
--- @param name string
--- @param p table<string, any> the parameters of bootstrap
--- @return table
local function get_user(account, name, p)
  local found, result = pcall(account.call, account, { 'iam', 'get-user', input = { UserName = name }, reads = true })
  if found then
    return result.value.User
  elseif type(result) == 'table' and (result.detail or {}).error == 'NoSuchEntity' then
    fail {
      ('the admin %s has no IAM user'):format(name), exit = 12,
      hint = ('to create the admins, run: runbook run recipes/bitte/prepare -p cluster=%s -p domain=%s -p profile=%s '
        .. '-p region=%s -p admins=%s; then runbook resume %s'):format(p.cluster, p.domain, p.profile, p.region,
        table.concat(p.admins, ','), run_id()),
    }
  end
  error(result, 0)
end

--- Fails unless an IAM user among the admins starts this, and all admins exist.
--- @param account table of aws.account
--- @param admins string[] names
--- @param p table<string, any> the parameters of bootstrap
--- @return string name of the user
function administrators.check(account, admins, p)
  local user = setup(function() -- each time: another admin may resume what one has begun
    local caller = account:call({ 'sts', 'get-caller-identity', reads = true }).value.Arn
    local user = caller:match '^arn:[%w-]+:iam::%d+:user/.-([^/]+)$' -- behind its path, if it has one
    if not user then
      fail {
        ('you are signed in to AWS as %s, but vault accepts only IAM users, not roles or single '
          .. 'sign-on'):format(caller),
        hint = "runbook cancel @last --force; enter an admin's access key with: aws configure --profile NAME; then "
          .. 'start a new run with -p profile=NAME', exit = 12,
      }
    end
    for _, name in ipairs(admins) do
      if name == user then
        return user
      end
    end
    fail {
      ('you are signed in as the IAM user %s, who is not one of the admins '
        .. '(%s)'):format(user, table.concat(admins, ', ')),
      hint = 'runbook cancel @last --force; then start a new run, and either add your name to -p admins=… or set '
        .. "-p profile=… to an admin's profile", exit = 12,
    }
  end)
  step('check IAM user paths', function()
    for _, name in ipairs(admins) do
      local there = get_user(account, name, p)
      if there.Path ~= '/' then
        fail {
          ('the IAM user %s has the path %s, so vault cannot recognise that user'):format(name, there.Path),
          hint = ('aws iam update-user --profile %s --user-name %s --new-path /; then runbook resume')
            :format(account.env.AWS_PROFILE, name), exit = 12,
        }
      end
    end
  end)
  return user
end

return administrators
