/** Runs the guide's commands for a deployment without servers, as an ordinary user. */
import { readFileSync } from "node:fs";
import { expect, it, onTestFinished } from "vitest";
import { LIMIT_MS, TestComputer } from "../compose/test-computer.ts";
import { hasDebianPrograms, writePostgresFiles } from "../support/debian-images.ts";
import { hasMachines } from "../support/machines.ts";
import { repositoryRoot } from "../support/repository-root.ts";
import { findTool } from "../support/tools.ts";

const canRun = hasMachines() && findTool("buildah") && findTool("newuidmap");

/** Like most apps, this one listens on all addresses. */
const COMPOSE = `name: shop
services:
  web: { build: ., expose: [3000], init: true, command: httpd -f -p 3000 -h /www }
`;

/** Writes to each database that answers, and prints the confirmed rows. */
const VISITOR = `n=0
while sleep 0.1; do
  n=$((n + 1))
  psql -qh $1 -c "create table if not exists orders (id text); insert into orders values ('$1-$n')" 2>/dev/null &&
    echo "confirmed $1-$n"
done`;

const shopWith = (database: string, command = "serve"): string => `name: shop
volumes: { data: }
services:
  ${database}:
    { build: ../image, command: ${command}, expose: [5432], volumes: ["data:/var/lib/postgresql/data"] }
  visitors: { build: ../image, command: sh /visitors }
`;

async function openComputer(isRoot = false): Promise<TestComputer> {
  const computer = await TestComputer.open({ isRoot });
  onTestFinished(() => computer.close());
  return computer;
}

/** Returns a script that runs the commands beside the guide's cluster. */
function withCluster(computer: TestComputer, commands: string): string {
  const guide = readFileSync(`${repositoryRoot()}/docs/operate/deploy.md`, "utf8");
  const [, start] =
    /## Try it without servers\n[^]*?```text\n([^]*?)\nsagong deploy/.exec(guide) ?? [];
  return `set -e
sagong() { "${process.execPath}" "${computer.sagong}" "$@"; }
trap 'sagong stop' EXIT
${start}
${commands}`;
}

it.skipIf(!canRun)("the guide's cluster takes a second release and a rollback", async () => {
  const computer = await openComputer();
  const folder = await computer.write("image", new Map([["compose.yaml", COMPOSE]]));
  const script = `sagong deploy --yes
echo changed >root/www/index.html
sagong deploy --yes
sagong rollback --yes`;

  const { code, stdout, stderr } = await computer.run(withCluster(computer, script), folder);

  expect(stdout + stderr).toMatch(/Release 2 is live[^]*Release 3 is live/);
  expect(code).toBe(0);
});

it.skipIf(!canRun)("a service keeps its image's VOLUME, and has Docker's protections", async () => {
  const computer = await openComputer();
  const compose = `name: shop
services:
  app:
    build: { dockerfile_inline: "FROM scratch\\nCOPY root /\\nVOLUME /state" }
    command: sleep 600
    init: true
    healthcheck: { test: [CMD, test, "\${KEY}", =, "it's"], interval: 1s }
    post_start: [{ command: [sh, -c, 'echo "$$0" >>/state/starts', "\${KEY}"] }]
    environment: [ROUND]
`;
  const folder = await computer.write("image", new Map([["compose.yaml", compose]]));
  const script = `export KEY="it's"
ROUND=1 sagong deploy --yes
ROUND=2 sagong deploy --yes
sagong deploy exec app cat /state/starts
sagong deploy exec app grep Seccomp: /proc/self/status
sagong get networkpolicies -n shop`;

  const { stdout, stderr } = await computer.run(withCluster(computer, script), folder);

  expect(stdout + stderr).toMatch(/it's\nit's\n[^]*Seccomp:\s+2[^]*sagong\.project/);
});

it.skipIf(!canRun)(
  "a copy's files outside of volumes move into the claims of a release",
  async () => {
    const computer = await openComputer();
    // With x-ephemeral, a release is the same as one of version 0.3.0.
    const compose = `name: shop
services:
  app:
    build: { dockerfile_inline: "FROM scratch\\nCOPY root /\\nVOLUME /state" }
    command: [sh, -c, 'trap "echo saved >>/state/last; exit" TERM; sleep 600 & wait']
    volumes: [/listed]
    x-ephemeral: true
`;
    const folder = await computer.write("image", new Map([["compose.yaml", compose]]));
    const script = `sagong deploy --yes
sagong deploy exec app sh -c 'mkdir -p /state; echo first >/state/last; echo second >/listed/file'
sed -i /x-ephemeral/d compose.yaml
sagong deploy --yes
sagong delete pod -n shop app-0
sagong wait -n shop --for=create pod/app-0
sagong wait -n shop --for=condition=Ready pod/app-0
sagong deploy exec app cat /listed/file /state/last`;

    const { stdout, stderr } = await computer.run(withCluster(computer, script), folder);

    expect(stdout + stderr).toMatch(/^second\nfirst\nsaved\n/m);
  },
);

it.skipIf(!canRun || !hasDebianPrograms())(
  "PostgreSQL keeps each confirmed row in a rename, its rollback and a failed rename",
  { timeout: 2 * LIMIT_MS },
  async ({ annotate }) => {
    const computer = await openComputer();
    const image = {
      Dockerfile: `FROM scratch
COPY root /
COPY --chown=999:999 data /var/lib/postgresql/data
ENV PATH=${writePostgresFiles(computer.imageRoot)}:/bin PGDATA=/var/lib/postgresql/data/pg PGCONNECT_TIMEOUT=2
USER postgres
STOPSIGNAL SIGINT`,
      "root/visitor": VISITOR,
      "root/visitors": "sh /visitor db & sh /visitor postgres",
    };
    await computer.write("image", new Map(Object.entries(image)));
    const versions = {
      "compose.yaml": shopWith("db"),
      renamed: shopWith("postgres"),
      broken: shopWith("postgres", "postgres --wrong"),
    };
    const folder = await computer.write("shop", new Map(Object.entries(versions)));
    const script = `confirmed() { sagong logs -n shop deployment/visitors; }
count() { confirmed | grep "confirmed $1" | wc -l; }
await_rows() { goal=$(($(count $1) + 10)); until [ $(count $1) -ge $goal ]; do sleep 1; done; }
sagong deploy --yes
await_rows db
cp renamed compose.yaml
sagong deploy --yes
await_rows postgres
sagong rollback --yes
await_rows db
cp broken compose.yaml
sagong deploy --yes || await_rows db
confirmed
sagong exec -n shop db-0 -- psql -h 127.0.0.1 -Atc "select 'stored ' || id from orders"`;

    const { code, stdout, stderr } = await computer.run(withCluster(computer, script), folder);

    expect(stderr).toMatch(/Release 4 failed[^]*Release 3 is live\./);
    expect(code).toBe(0);
    const confirmed = stdout.match(/(?<=^confirmed ).*/gm) ?? [];
    const stored = new Set(stdout.match(/(?<=^stored ).*/gm));
    await annotate(`${confirmed.length} rows were confirmed, and ${stored.size} are stored`);
    expect(confirmed.length).toBeGreaterThanOrEqual(40);
    expect(confirmed.filter((row) => !stored.has(row))).toEqual([]);
  },
);

it.skipIf(!canRun)(
  "a restored cluster waits for its volumes, and gets back a row, one moment of a writer and a later claim",
  { timeout: 2 * LIMIT_MS },
  async () => {
    const computer = await openComputer(true);
    const compose = `name: shop
x-backup: { repository: ${computer.home}/backups, environment: { RESTIC_PASSWORD: secret } }
volumes: { data: , counts: , late: }
services:
  db:
    { build: ../image, command: sleep 600, init: true, volumes: ["data:/rows"], x-backup: { dump: cat /rows/all, restore: cat >/rows/all } }
  writer: { build: ../image, command: sh /writer, init: true, volumes: ["counts:/counts"] }
`;
    // At each moment, the first file has as many lines as the last one, or one more.
    const writer = `cd /counts
if [ -e a ]; then echo "ahead by $(($(wc -l <a) - $(wc -l <z)))" >/found; fi
while :; do for name in a b c d e f g h z; do echo >>$name; done; done`;
    await computer.write("image", new Map([["root/writer", writer]]));
    const later = `${compose}  late: { build: ../image, command: sleep 600, init: true, volumes: ["late:/rows"] }`;
    const versions = { "compose.yaml": compose, later };
    const folder = await computer.write("shop", new Map(Object.entries(versions)));
    const script = `mkdir ../backups
sagong annotate nodes --all sagong.dev/backup-folders=$HOME/backups
sagong deploy --yes
sagong deploy exec db sh -c 'echo the row >/rows/all'
sagong backup now
sagong backup save-cluster ../cluster.backup
cp later compose.yaml
sagong deploy --yes
sagong deploy exec late sh -c 'echo the later row >/rows/all'
sagong backup now late
sagong stop
mkdir ../new && cp compose.yaml ../new && cd ../new
sagong start --detach --restore-from ../cluster.backup
. .sagong/env
until sagong get events -n shop | grep -q 'db-0.*start-empty'; do sleep 1; done
sagong backup now || echo "no backup"
sagong backup restore-volumes --yes
sagong deploy exec db cat /rows/all
sagong deploy exec writer cat /found
sagong deploy --yes
sagong deploy exec late cat /rows/all`;

    const { stdout, stderr } = await computer.run(withCluster(computer, script), folder);
    expect(stdout + stderr).toMatch(/no backup[^]*the row\nahead by [01]\n[^]*the later row\n/);
  },
);

it.skipIf(!canRun)(
  "checkouts that build the same names at once run their own code",
  { timeout: 2 * LIMIT_MS },
  async () => {
    const computer = await openComputer();
    const compose = `name: shop
services:
  base: { build: ., profiles: [tools] }
  web:
    build: { dockerfile_inline: "FROM base\\nCOPY name /top", additional_contexts: { base: "service:base" } }
    command: sleep 600
    init: true
`;
    for (const name of ["main", "branch", "draft"]) {
      const files = { "compose.yaml": compose, Dockerfile: "FROM scratch\nCOPY root name /", name };
      await computer.write(name, new Map(Object.entries(files)));
      await computer.runOrThrow(`cp -a image/root ${name}`);
    }
    const script = `(cd draft && sagong dev up --data-dir ../.sagong -d)
for name in main branch; do (cd $name && sagong deploy --yes -n $name) & done
wait
for name in main branch; do echo "$name has $(sagong exec -n $name deployment/web -- cat /name /top)"; done
sagong delete pods --all
sagong rollout status deployment/web
echo "draft has $(sagong exec deployment/web -- cat /name /top)"`;

    const { stdout, stderr } = await computer.run(withCluster(computer, script));

    expect(stdout + stderr).toMatch(
      /main has mainmain\nbranch has branchbranch\n[^]*draft has draftdraft\n/,
    );
  },
);
