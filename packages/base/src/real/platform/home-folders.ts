import { IS_WINDOWS } from "./platform.js";

/**
 * The folders that may hold the user's settings, by the environment alone. Windows has three
 * variables for them. Their order is that of client-go's `HomeDir`.
 */
export function homeFoldersOf(
  env: Readonly<Record<string, string | undefined>>,
): readonly string[] {
  const { HOME, HOMEDRIVE, HOMEPATH, USERPROFILE } = env;
  if (!IS_WINDOWS) return HOME === undefined ? [] : [HOME];
  const onDrive = HOMEDRIVE && HOMEPATH ? `${HOMEDRIVE}${HOMEPATH}` : undefined;
  return [HOME, onDrive, USERPROFILE].flatMap((folder) => folder || []);
}
