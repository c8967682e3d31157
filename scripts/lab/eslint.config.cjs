// For scripts/lab/lint, which leaves out the files in scripts/lab/lint-exempt.txt.
const js = require("@eslint/js");
const globals = require("globals");

module.exports = [
  js.configs.recommended,
  { files: ["src/main/resources/**"], languageOptions: { globals: globals.browser } },
  { files: ["src/test/resources/**"], languageOptions: { globals: globals.node } },
];
