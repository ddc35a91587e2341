/** Prepares the shop on the laptop: its files, its `.env`, and the images that a registry would have. */
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { writeShellRoot } from "@sagong/node/testing";
import { copyPrograms, writeNginxFiles, writePostgresFiles } from "../../support/debian-images.ts";
import { repositoryRoot } from "../../support/repository-root.ts";
import { type Journey, sagongOrThrow } from "./journey.ts";
import { MARKER, WEBHOOK_URL } from "./witnesses.ts";

export const VAULT_HOST = "vault.test";

export async function writeProject(journey: Journey): Promise<void> {
  const { folder } = journey;
  cpSync(`${repositoryRoot()}/test/deploy/shop`, journey.site.project, { recursive: true });
  await writeBackupAccess(journey);
  for (const [name, write] of Object.entries(BASE_IMAGES)) {
    const root = `${folder}/${name}/root`;
    writeShellRoot(root);
    writeFileSync(`${folder}/${name}/Dockerfile`, `FROM scratch\nCOPY root /\n${write(root)}\n`);
    await sagongOrThrow(journey, ["image", "build", "-t", `local/${name}`, `${folder}/${name}`]);
  }
}

/** Each function writes an image's files, and returns the rest of its Dockerfile. */
const BASE_IMAGES: Readonly<Record<string, (root: string) => string>> = {
  node: (root) => {
    copyPrograms(root, [process.execPath]);
    return `ENV PATH=${process.execPath.replace(/\/node$/, "")}:/bin`;
  },
  nginx: (root) => {
    writeNginxFiles(root);
    return 'EXPOSE 80\nSTOPSIGNAL SIGQUIT\nCMD ["/usr/sbin/nginx", "-g", "daemon off;"]';
  },
  postgres: (root) => {
    const bin = writePostgresFiles(root);
    copyPrograms(root, [`${bin}/pg_dump`, `${bin}/pg_restore`, `${bin}/pg_isready`]);
    return `ENV PATH=${bin}:/bin PGDATA=/var/lib/postgresql/data
RUN mkdir -p $PGDATA && chown 999:999 $PGDATA && chmod 1777 /tmp
USER postgres
EXPOSE 5432
STOPSIGNAL SIGINT
CMD ["/bin/serve"]`;
  },
};

async function writeBackupAccess({ site, folder }: Journey): Promise<void> {
  const { laptop, project, servers } = site;
  const key = `${folder}/backup-key`;
  await laptop.runOrThrow(`ssh-keygen -q -t ed25519 -N '' -f ${key}`);
  await servers.vault.runOrThrow(
    `echo '${readFileSync(`${key}.pub`, "utf8")}' >>/etc/ssh/test_users && install -d -o deploy /home/backups`,
  );
  const scanned = await laptop.runOrThrow(`ssh-keyscan -t ed25519 ${servers.vault.publicAddress}`);
  writeFileSync(
    `${project}/.env`,
    `RESTIC_PASSWORD=backup-${MARKER}
API_KEY=api-${MARKER}
WEBHOOK_URL=${WEBHOOK_URL}
SSH_PRIVATE_KEY="${readFileSync(key, "utf8")}${MARKER}"
SSH_KNOWN_HOSTS="${scanned.replace(servers.vault.publicAddress, VAULT_HOST)} ${MARKER}"
`,
  );
}
