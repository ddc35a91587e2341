type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Rewrites the commands in a text so that the user can type them. Under npx, `sagong stop` becomes
 * `npx sagong stop`. `sagong` is then in the project's folder, which is not on the shell's PATH.
 */
export function rewriteCommandHints(text: string, env: Environment): string {
  if (env["npm_command"] !== "exec") return text;
  return text.replaceAll(/(?<!npx |[-\w./])sagong (?=[a-z])/g, "npx sagong ");
}
