// A step that handles data which must stay out of the journal, and that has conflicts about it.
export const PRIVATE = /private-(file|input|edit)/;
export const SECRET = 'correct-horse-battery';

export const PRIVATE_STEP = {
  files: { settings: `private-file ${SECRET}\n`, input: 'private-input', token: SECRET },
  recipe: `local token = secret('token', { file = 'token' })
    step('s', function()
      local content = fs.read 'settings'
      process.run { 'sh', '-c', 'cat >/dev/null', stdin = fs.read 'input' .. token, idempotent = true }
      fs.write('settings', content:gsub('file', 'edit') .. '')
      once 'true'
      verify()
      fs.write('restored', content)
    end)`,
};
