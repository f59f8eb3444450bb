// ScriptsTest runs ESLint with this file. The packages are installed globally, and CommonJS finds them through NODE_PATH.
const js = require('@eslint/js');
const globals = require('globals');

module.exports = [
  js.configs.recommended,
  { files: ['tools/console/**/*.js'], languageOptions: { globals: globals.browser } },
  { ignores: ['tools/console/**/*.js'], languageOptions: { sourceType: 'commonjs', globals: globals.node } },
];
