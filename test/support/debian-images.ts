/**
 * Creates folders for images from installed Debian packages. They contain the programs, their
 * linked libraries and their own files. The images are based on the shell's image.
 */
import { execFileSync } from "node:child_process";
import {
  chmodSync,
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";

const NGINX = "/usr/sbin/nginx";
const POSTGRES_VERSIONS = "/usr/lib/postgresql";
const NGINX_CONF = `user web;
worker_processes 1;
events {}
http {
  include mime.types;
  server {
    listen 80;
    root /usr/share/nginx/html;
  }
}
`;
/**
 * Start script like those of database images: it creates the database if it does not exist and then
 * becomes the server. A pod's fsGroup makes the folder group-writable, and PostgreSQL refuses such
 * a folder.
 */
const SERVE_DATABASE = `#!/bin/sh
set -e
if [ ! -s "$PGDATA/PG_VERSION" ]; then
  initdb --no-locale --encoding=UTF8 --username=postgres --auth=trust
  echo "host all all all trust" >>"$PGDATA/pg_hba.conf"
fi
chmod 700 "$PGDATA"
exec postgres -c listen_addresses='*' -c unix_socket_directories=/tmp
`;

/** Whether the programs are installed. Throws in CI, where they must be. */
export function hasDebianPrograms(): boolean {
  const missing = [
    ...(existsSync(NGINX) ? [] : ["nginx"]),
    ...(postgresVersion() === undefined ? ["postgresql"] : []),
  ];
  if (missing.length === 0) return true;
  if (process.env["CI"] === "true") {
    throw new Error(`${missing.join(", ")}: not there; run node scripts/install-tools.mjs as root`);
  }
  console.log(`skipped: needs Debian's ${missing.join(", ")}`);
  return false;
}

/** nginx serves /usr/share/nginx/html on port 80 and logs to the container's output. */
export function writeNginxFiles(folder: string): void {
  copyPrograms(folder, [NGINX]);
  for (const name of ["etc/nginx", "var/lib/nginx", "var/log/nginx", "run"]) {
    mkdirSync(join(folder, name), { recursive: true });
  }
  copyFileSync("/etc/nginx/mime.types", join(folder, "etc/nginx/mime.types"));
  writeFileSync(join(folder, "etc/nginx/nginx.conf"), NGINX_CONF);
  symlinkSync("/dev/stdout", join(folder, "var/log/nginx/access.log"));
  symlinkSync("/dev/stderr", join(folder, "var/log/nginx/error.log"));
}

/** `/bin/serve` runs a database in `$PGDATA` as user 999. Returns the folder of its programs. */
export function writePostgresFiles(folder: string): string {
  const version = postgresVersion() ?? "";
  const home = `${POSTGRES_VERSIONS}/${version}`;
  const bin = `${home}/bin`;
  copyPrograms(
    folder,
    ["postgres", "initdb", "psql"].map((name) => `${bin}/${name}`),
  );
  cpSync(`${home}/lib`, join(folder, home, "lib"), {
    recursive: true,
    filter: (path) => !/\/bitcode$|llvm/.test(path), // The query compiler is very large.
  });
  const data = `/usr/share/postgresql/${version}`;
  const isNeeded = (path: string): boolean => !/\/(man|extension\/(?!plpgsql).+)$/.test(path);
  cpSync(data, join(folder, data), { recursive: true, filter: isNeeded });
  for (const name of ["bin", "etc", "usr/share/zoneinfo"])
    mkdirSync(join(folder, name), { recursive: true });
  writeFileSync(join(folder, "etc/passwd"), "postgres:x:999:999::/var/lib/postgresql:/bin/sh\n");
  writeFileSync(join(folder, "etc/group"), "postgres:x:999:\n");
  writeFileSync(join(folder, "bin/serve"), SERVE_DATABASE);
  chmodSync(join(folder, "bin/serve"), 0o755);
  return bin;
}

/** Folder with the programs of the newest PostgreSQL; undefined if there is none. */
export function postgresBin(): string | undefined {
  const version = postgresVersion();
  return version && `${POSTGRES_VERSIONS}/${version}/bin`;
}

function postgresVersion(): string | undefined {
  const versions = existsSync(POSTGRES_VERSIONS) ? readdirSync(POSTGRES_VERSIONS) : [];
  return versions
    .filter((version) => existsSync(`${POSTGRES_VERSIONS}/${version}/bin/initdb`))
    .toSorted((one, other) => Number(other) - Number(one))[0];
}

/** Copies programs with their libraries and the linker. All keep their paths. */
export function copyPrograms(folder: string, programs: readonly string[]): void {
  const linked = execFileSync("ldd", programs, { encoding: "utf8" });
  const libraries = linked.match(/\/\S+(?= \(0x)/g) ?? [];
  for (const path of new Set([...programs, ...libraries])) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    copyFileSync(path, join(folder, path));
  }
}
