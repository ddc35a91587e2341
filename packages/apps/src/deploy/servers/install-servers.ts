/** Installs packages and Sagong on servers, and starts nothing. */
import { basename } from "node:path";
import { throwAll } from "@sagong/client/session";
import type { InspectedServer } from "./plan-servers.ts";
import type { ServerArchives } from "./server-archive.ts";
import type { ServerFacts } from "./server-facts.ts";
import type { ServerPool } from "./server-pool.ts";
import {
  INSTALL_UPLOAD,
  installPackagesScript,
  PREPARE_UPLOAD,
  REMOVE_UPLOAD,
  UPLOAD_DIR,
} from "./server-scripts.ts";
import { ScriptError, type SshConnection } from "./ssh-connection.ts";

/** Installs on all servers at once. A problem that several of them have is reported once. */
export async function installServers(
  servers: readonly InspectedServer[],
  archives: ServerArchives,
  pool: ServerPool,
): Promise<void> {
  const results = await Promise.allSettled(
    servers.map(async ({ destination, facts }) =>
      installServer(await pool.connect(destination), facts, archives),
    ),
  );
  const errors = results.flatMap((one): unknown[] =>
    one.status === "rejected" ? [one.reason] : [],
  );
  const ofScripts = errors.filter((error) => error instanceof ScriptError);
  const merged = [...new Set(ofScripts.map(({ problem }) => problem))].map((problem) => {
    const same = ofScripts.filter((error) => error.problem === problem);
    return new ScriptError(same.map(({ destination }) => destination).join(", "), problem);
  });
  throwAll([...merged, ...new Set(errors.filter((error) => !(error instanceof ScriptError)))]);
}

/** Installs the missing packages and Sagong. A running service continues with its version. */
async function installServer(
  ssh: SshConnection,
  { missing, arch }: ServerFacts,
  archives: ServerArchives,
): Promise<void> {
  const changes = true;
  if (missing.length > 0)
    await ssh.runScript("install packages", installPackagesScript(missing), {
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
