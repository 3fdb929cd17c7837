// ESLint's recommended rules. This file is CommonJS so that NODE_PATH can point to packages outside the tree.
const js = require('@eslint/js');
const globals = require('globals');

const BROWSER_SCRIPTS = ['engine/**/assets/**'];
const WITHOUT_EXTENSION = ['**/!(*.*)'];

module.exports = [
  js.configs.recommended,
  { files: WITHOUT_EXTENSION },
  { files: BROWSER_SCRIPTS, languageOptions: { globals: globals.browser } },
  { ignores: BROWSER_SCRIPTS, languageOptions: { globals: globals.node } },
];
