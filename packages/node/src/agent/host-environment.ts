/**
 * Variables that an image would normally set. Pods without an image find programs the same way as
 * the agent.
 */
const INHERITED = ["PATH", "LANG", "LC_ALL", "TZ", "TMPDIR"] as const;

export function hostEnvironment(
  env: Readonly<Record<string, string | undefined>>,
): Readonly<Record<string, string>> {
  const inherited: Record<string, string> = {};
  for (const name of INHERITED) {
    const value = env[name];
    if (value !== undefined) inherited[name] = value;
  }
  return inherited;
}
