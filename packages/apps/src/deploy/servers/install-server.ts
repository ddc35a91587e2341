import { basename } from "node:path";
import type { ServerArchives } from "./server-archive.js";
import type { ServerFacts } from "./server-facts.js";
import {
  INSTALL_UPLOAD,
  installPackagesScript,
  PREPARE_UPLOAD,
  REMOVE_UPLOAD,
  UPLOAD_DIR,
} from "./server-scripts.js";
import type { SshConnection } from "./ssh-connection.js";

/** Installs the missing packages and Sagong. A running service continues with its version. */
export async function installServer(
  ssh: SshConnection,
  { missing, arch }: ServerFacts,
  archives: ServerArchives,
): Promise<void> {
  const changes = true;
  if (missing.length > 0)
    await ssh.runScript(`install ${missing.join(", ")}`, installPackagesScript(missing), {
      changes,
    });
  const files = await archives.files(arch);
  await ssh.runScript(`create ${UPLOAD_DIR}`, PREPARE_UPLOAD, { changes });
  const removeUpload = (): Promise<string> =>
    ssh.runScript(`remove ${UPLOAD_DIR}`, REMOVE_UPLOAD, { changes });
  try {
    for (const file of files) await ssh.upload(file, `${UPLOAD_DIR}/${basename(file)}`);
    await ssh.runScript("install Sagong", INSTALL_UPLOAD, { changes });
  } catch (error) {
    await removeUpload().catch(() => {}); // The first error has the cause, and the next attempt cleans up.
    throw error;
  }
  await removeUpload();
}
