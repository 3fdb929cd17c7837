// ESLint's recommended rules. This file is CommonJS so that NODE_PATH can point to packages outside the tree.
const js = require('@eslint/js');
const globals = require('globals');

const BROWSER_SCRIPTS = ['engine/**/assets/**'];
const WITHOUT_EXTENSION = ['**/!(*.*)'];
const NEWER_METHODS = ['toReversed', 'toSorted', 'toSpliced', 'groupBy', 'fromAsync', 'withResolvers']
  .map((property) => ({ property, message: 'Debian 12 has Node.js 18, which lacks it.' }));

module.exports = [
  js.configs.recommended,
  { files: WITHOUT_EXTENSION },
  { files: BROWSER_SCRIPTS, languageOptions: { globals: globals.browser } },
  { ignores: BROWSER_SCRIPTS, languageOptions: { globals: globals.node }, rules: { 'no-restricted-properties': ['error', ...NEWER_METHODS] } },
];
