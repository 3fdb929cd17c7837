-- The cluster's admins. Vault admits only the IAM users that the repository names, and looks each up when the servers
-- start. Call these functions in a step.

local administrators = {}

--- The IAM user of the present credentials, which is also their Vault role. Fails unless that user is an admin.
--- @param account aws.Account
--- @param admins string[]
--- @return string name
function administrators.caller(account, admins)
  local caller = account:call({ 'sts', 'get-caller-identity', reads = true }).value.Arn
  local user = caller:match '^arn:[%w-]+:iam::%d+:user/.-([^/]+)$' -- without its path
  for _, name in ipairs(admins) do
    if name == user then
      return user
    end
  end
  fail {
    user and ('you are signed in as the IAM user %s, who is not one of the admins (%s)')
      :format(user, table.concat(admins, ', '))
      or ('you are signed in to AWS as %s, but vault accepts only IAM users, not roles or single sign-on')
      :format(caller),
    hint = ("enter an admin's access key with: aws configure --profile %s. To use another profile or other admins, "
      .. 'cancel this run'):format(account.env.AWS_PROFILE),
    exit = 12,
  }
end

--- Fails unless the caller is an admin, and Vault can recognize every admin.
--- @param account aws.Account
--- @param p table<string, any> the parameters of bootstrap
function administrators.check(account, p)
  administrators.caller(account, p.admins)
  for _, name in ipairs(p.admins) do
    local found = account:call({
      'iam', 'get-user', input = { UserName = name }, reads = true, missing = { 'NoSuchEntity' },
    }).value
    if not found then
      fail {
        ('the admin %s has no IAM user'):format(name), exit = 12,
        hint = ('to create the admins, run: runbook run recipes/bitte/prepare -p cluster=%s -p domain=%s -p profile=%s '
          .. '-p region=%s -p admins=%s; then resume this run'):format(p.cluster, p.domain, p.profile, p.region,
          table.concat(p.admins, ',')),
      }
    elseif found.User.Path ~= '/' then
      fail {
        ('the IAM user %s has the path %s, so vault cannot recognize that user'):format(name, found.User.Path),
        hint = ('aws iam update-user --profile %s --user-name %s --new-path /'):format(p.profile, name), exit = 12,
      }
    end
  end
end

return administrators
