import { IS_WINDOWS } from "./platform.ts";

/**
 * The folders in which kubectl looks for `.kube`, by the environment alone. Windows has three
 * variables for them. Their order is that of client-go's `HomeDir`.
 */
export function kubeconfigHomes(
  env: Readonly<Record<string, string | undefined>>,
): readonly string[] {
  const { HOME, HOMEDRIVE, HOMEPATH, USERPROFILE } = env;
  if (!IS_WINDOWS) return HOME === undefined ? [] : [HOME];
  const onDrive = HOMEDRIVE && HOMEPATH ? `${HOMEDRIVE}${HOMEPATH}` : undefined;
  return [HOME, onDrive, USERPROFILE].flatMap((folder) => folder || []);
}
