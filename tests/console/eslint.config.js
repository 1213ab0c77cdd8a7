import js from "@eslint/js";
import globals from "globals";

const PARSES_HTML = /^(innerHTML|outerHTML|insertAdjacentHTML|setHTMLUnsafe|createContextualFragment|DOMParser|srcdoc)$/;

export default [
  js.configs.recommended,
  {
    languageOptions: { ecmaVersion: 2022, globals: globals.browser },
    rules: {
      "eqeqeq": "error",
      "max-len": ["error", 130],
      "max-lines": ["error", 250],
      "max-lines-per-function": ["error", 50],
      "no-eval": "error",
      "no-restricted-syntax": ["error", { selector: `Identifier[name=${PARSES_HTML}]`, message: "Names must stay text." }],
      "no-shadow": "error",
      "no-var": "error",
      "prefer-const": "error",
      "semi": "error",
    },
  },
  { files: ["tests/**"], languageOptions: { globals: globals.node } },
];
