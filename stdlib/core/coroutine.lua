-- Coroutines of a recipe. A primitive that waits yields to the scheduler with a private tag; a
-- coroutine of the recipe on the way passes it on, and brings the scheduler's answer back.

local raw, await_tag = ...

local create, status, running = raw.create, raw.status, raw.running
local raw_resume, raw_yield = raw.resume, raw.yield

-- Coroutines that the recipe made: only in these it may yield.
local ours = setmetatable({}, { __mode = 'k' })

local M = { status = status, running = running }

local function pass(co, ok, tag, ...)
  if ok and tag == await_tag then
    return pass(co, raw_resume(co, raw_yield(tag, ...)))
  end
  return ok, tag, ...
end

local function raise_or_return(ok, ...)
  if ok then
    return ...
  end
  error((...), 0)
end

--- Creates a coroutine from a function.
--- @param fn function
--- @return thread
function M.create(fn)
  local co = create(fn)
  ours[co] = true
  return co
end

--- Resumes a coroutine. If the coroutine waits for an operation, the caller waits too.
--- @param co thread
--- @return boolean ok, any ...
function M.resume(co, ...)
  return pass(co, raw_resume(co, ...))
end

--- Returns a function that resumes the coroutine on each call and propagates its errors.
--- @param fn function
--- @return function
function M.wrap(fn)
  local co = M.create(fn)
  return function(...)
    return raise_or_return(pass(co, raw_resume(co, ...)))
  end
end

--- Suspends the coroutine and passes values to its caller.
--- @return any ... the arguments of the next resume
function M.yield(...)
  if not ours[running()] then
    error('coroutine.yield was called outside a coroutine created by the recipe', 2)
  end
  return raw_yield(...)
end

--- Returns true if coroutine.yield may be called here.
--- @return boolean
function M.isyieldable()
  return ours[running()] == true
end

return M
