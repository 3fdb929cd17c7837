// Builds the two sides of a row in equivalence/.

/** Returns a recipe that runs `code` in one step. */
export function recipeOf(module, code, { setup = '' } = {}) {
  return `local ${module} = require '${module}'
    ${setup}
    step('change', function() ${code} end)`;
}

/** Returns a row for an operation that the tool rejects. Whether it was rejected is part of the state. */
export function rejected(project, { module, direct, call, state }) {
  const code = `if not pcall(function() ${call} end) then require('fs').write('rejected', '') end`;
  return {
    direct: `${direct} || touch rejected`,
    recipe: recipeOf(module, code),
    state: async () => [project.exists('rejected'), await state()],
  };
}
