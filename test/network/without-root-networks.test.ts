/**
 * An ordinary user runs a Compose app whose pods have networks of their own: PostgreSQL, a migration,
 * an API and nginx on port 80. The machine has a name server on its loopback address, like
 * systemd-resolved, and a neighbour.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { shellQuoted } from "@sagong/base";
import { signalProcess } from "@sagong/base/real";
import { missingForImages, writeShellRoot } from "@sagong/node/testing";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  hasDebianPrograms,
  writeNginxFiles,
  writePostgresFiles,
} from "../support/debian-images.ts";
import { reportOf } from "../support/doctor-machine.ts";
import { listProcesses } from "../support/local-cluster.ts";
import { hasMachines, Machine } from "../support/machines.ts";
import { OrdinaryUser } from "../support/ordinary-user.ts";
import { repositoryRoot } from "../support/repository-root.ts";
import { findTool } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const LIMIT_MS = 300_000;
const PATIENT = { timeout: LIMIT_MS / 4, interval: 200 };
const canRun =
  missingForImages(process.env) === undefined &&
  hasMachines() &&
  hasDebianPrograms() &&
  (["buildah", "newuidmap", "pasta", "slirp4netns"] as const).every((tool) => findTool(tool));

const COMPOSE = `
services:
  db:
    image: postgres:1
    environment: { PGDATA: /var/lib/postgresql/data }
    volumes: ["data:/var/lib/postgresql"]
    expose: [5432]
    healthcheck: { test: [CMD, psql, -h, localhost, -c, select], interval: 1s, timeout: 30s, retries: 100 }
  migration:
    image: postgres:1
    command: [psql, -h, db, -c, "create table if not exists starts (); insert into starts default values"]
    depends_on: { db: { condition: service_healthy } }
  api:
    image: postgres:1
    command: [httpd, -f, -p, "80", -h, /api]
    stop_grace_period: 1s
    expose: [80]
    depends_on: { migration: { condition: service_completed_successfully } }
  web:
    image: nginx:1
    ports: ["80:80"]
    depends_on: [api]
  worker:
    build: worker
    volumes: ["state:/state"]
    develop: { watch: [{ action: sync, path: worker/root/etc, target: /app }] }
volumes: { data: {}, state: {} }
`;
const WORKER = `FROM scratch
COPY root /
COPY --chown=101:102 root/etc /state
COPY --chown=101:102 root/etc /app
USER web
CMD ["/bin/sleep", "1000"]
`;
const EXTRA_POD = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "extra" },
  spec: {
    terminationGracePeriodSeconds: 0,
    containers: [
      {
        name: "server",
        image: "nginx:1",
        command: ["httpd", "-f", "-h", "/etc"],
        ports: [{ containerPort: 80, hostPort: 81 }],
      },
    ],
  },
};
const NGINX_CONF = `user web;
events {}
http { server { listen 80; location / { proxy_pass http://api/cgi-bin/starts; } } }
`;

describe.skipIf(!canRun)("pod networks without root", { timeout: LIMIT_MS }, () => {
  let machine: Machine;
  let neighbour: Machine;
  let user: OrdinaryUser;
  let dev: ChildProcess | undefined;
  let said = "";
  const servers: ChildProcess[] = [];

  const sagong = (words: string): Promise<string> =>
    user.runOrThrow(`${process.execPath} ${user.program} ${words}`, { timeoutMs: LIMIT_MS });
  const curl = (url: string): Promise<string> =>
    user.runOrThrow(`curl --noproxy '*' -fsS -m 20 ${url}`);
  const inApi = (line: string): Promise<string> =>
    sagong(`exec deployment/api -- sh -c ${shellQuoted(line)}`);
  const askNeighbour = (): Promise<string> =>
    inApi(
      '(printf "GET / HTTP/1.0\\r\\n\\r\\n"; sleep 0.5) | timeout 2 nc far.example 8000 | grep hello',
    );
  /** Processes of this test's user, and of its containers. */
  const ofUser = (): ReturnType<typeof listProcesses> =>
    listProcesses().filter(({ pid, command }) => command !== "" && isOwnedByUser(pid, user));
  const kill = (word: string): void => {
    const found = ofUser().filter(({ command }) => command.includes(word));
    expect(found).not.toEqual([]);
    for (const { pid } of found) signalProcess(pid, "SIGKILL");
  };
  /** Kills all Sagong processes. Containers and their monitor keep running. */
  const killCluster = (): void => kill(user.program);

  async function startDev(awaited: string, ...flags: string[]): Promise<void> {
    const [program, ...words] = user.sagong.command;
    const child = spawn(program, [...words, "dev", ...flags], {
      stdio: ["ignore", "pipe", "pipe"],
    });
    [dev, said] = [child, ""];
    for (const stream of [child.stdout, child.stderr])
      stream.on("data", (text) => (said += String(text)));
    await retryUntil("dev reports the app", LIMIT_MS / 2, async () => {
      if (!said.includes(awaited)) throw new Error(said);
    });
  }

  async function stopDev(): Promise<void> {
    if (dev?.kill("SIGINT")) await once(dev, "exit");
  }

  async function serve(on: Machine, address: string): Promise<void> {
    const script = join(repositoryRoot(), "test/network/support/outside.mjs");
    const [program, ...words] = [...on.prefix, process.execPath, script, address, "10.10.0.1"];
    const child = spawn(program, words, { stdio: ["ignore", "pipe", "inherit"] });
    servers.push(child);
    await once(child.stdout, "data");
  }

  async function buildImages(): Promise<void> {
    const [postgres, nginx] = [join(user.home, "postgres"), join(user.home, "nginx")];
    for (const folder of [postgres, nginx]) writeShellRoot(folder);
    writeNginxFiles(nginx);
    writeFileSync(join(nginx, "etc/nginx/nginx.conf"), NGINX_CONF);
    const bin = writePostgresFiles(postgres);
    mkdirSync(join(postgres, "api/cgi-bin"), { recursive: true });
    const starts = `#!/bin/sh\nprintf '\\r\\n'\n${bin}/psql -h db -Atc 'select count(*) from starts'\n`;
    writeFileSync(join(postgres, "api/cgi-bin/starts"), starts, { mode: 0o755 });
    mkdirSync(join(postgres, "var/lib/postgresql"), { recursive: true });
    chmodSync(join(postgres, "var/lib/postgresql"), 0o1777); // The official image has this mode.
    writeShellRoot(join(user.home, "worker/root"));
    writeFileSync(join(user.home, "worker/Dockerfile"), WORKER);
    const asUser = `--user postgres --env PATH=${bin}:/bin --cmd /bin/serve`;
    await Promise.all([
      sagong(`image build-from-folder nginx nginx:1 --cmd 'nginx -g "daemon off;"'`),
      sagong(`image build-from-folder postgres postgres:1 ${asUser}`),
    ]);
  }

  beforeAll(async () => {
    [machine, neighbour] = await Promise.all([Machine.open("laptop"), Machine.open("neighbour")]);
    await machine.connectTo(neighbour, ["eth0", "eth0"]);
    await neighbour.runOrThrow("ip address add 10.10.0.1/24 dev eth0");
    await machine.runOrThrow(
      "ip address add 10.10.0.2/24 dev eth0 && ip route add default via 10.10.0.1",
    );
    user = await OrdinaryUser.add(machine);
    await user.replaceFile("/etc/resolv.conf", "nameserver 127.0.0.53\n");
    await Promise.all([serve(neighbour, "10.10.0.1"), serve(machine, "127.0.0.53"), buildImages()]);
    writeFileSync(join(user.home, "compose.yaml"), COMPOSE);
    await startDev("The app is ready");
  }, LIMIT_MS);

  afterAll(async () => {
    await stopDev();
    await sagong("stop");
    for (const server of servers) server.kill();
    await Promise.all([machine.close(), neighbour.close()]);
    user.remove();
  }, LIMIT_MS);

  it("sagong dev runs a four-service app, and reports which port it uses instead of port 80", async () => {
    expect(said).toContain("web: port 80 needs root; it answers at port 28080 instead");
    await expect.poll(() => curl("localhost:28080"), PATIENT).toBe("1");
  });

  it("the doctor's pod check passes in the cluster's namespace", async () => {
    const words = ["doctor", "--container-runtime=process", "--output=json"];
    const { findings } = reportOf(await user.run([process.execPath, user.program, ...words]));
    const levels = findings.filter(({ check }) => check === "pods").map(({ level }) => level);
    expect(levels).toEqual(["ok", "ok", "ok", "ok"]);
  });

  it("a container's own user may write to its volume and to a synced folder", async () => {
    const line = "touch /state/a /app/a && stat -c %U /state";
    expect(await sagong(`exec deployment/worker -- sh -c '${line}'`)).toBe("web");
  });

  it("node ports, host ports and ingresses answer on the machine", async () => {
    writeFileSync(join(user.home, "extra.json"), JSON.stringify(EXTRA_POD));
    await sagong("apply -f extra.json");
    await sagong("create ingress api --rule='api.localhost/*=api:80'");
    const nodePort = await sagong("get service web-public -o 'jsonpath={.spec.ports[0].nodePort}'");
    for (const url of [`localhost:${nodePort}`, "api.localhost:10080/cgi-bin/starts"])
      await expect.poll(() => curl(url), PATIENT).toBe("1");
    await expect.poll(() => curl("localhost:28081/hosts"), PATIENT).toContain("extra");
    const log = readFileSync(join(user.home, ".sagong/log/start.log"), "utf8");
    expect(log).toContain("pod/extra: port 81 needs root; it answers at port 28081 instead");
    await sagong("delete pod extra");
  });

  it("pods resolve external names and reach other machines (slirp4netns, pasta)", async () => {
    await expect.poll(askNeighbour, PATIENT).toBe("hello from 10.10.0.1");
    await user.replaceFile(findTool("slirp4netns") ?? "", "");
    kill("/slirp4netns\0");
    await expect.poll(askNeighbour, PATIENT).toBe("hello from 10.10.0.1");
    expect(ofUser().filter(({ command }) => command.includes("/pasta\0"))).not.toEqual([]);
  });

  it("sagong start adopts the running containers after a kill -9", async () => {
    killCluster();
    await sagong("start --detach");
    await expect.poll(() => inApi("psql -h db -Atc 'select 7'"), PATIENT).toBe("7");
    const restarts = "jsonpath={.items[0].status.containerStatuses[0].restartCount}";
    expect(await sagong(`get pods -l app=db -o '${restarts}'`)).toBe("0");
  });

  it("--reset stops a killed cluster's containers, and sagong dev reports missing prerequisites", async () => {
    killCluster();
    expect(ofUser().filter(({ command }) => command.startsWith("postgres"))).not.toEqual([]);
    await user.replaceFile("/usr/sbin/nft", "");
    const idle = "{ image: nginx:1, command: [sleep, '1000'], stop_grace_period: 1s }";
    writeFileSync(join(user.home, "compose.yaml"), `services: { one: ${idle}, two: ${idle} }`);
    await startDev("PodNetworkMissing", "--reset");
    expect(said).toMatch(/create a new cluster: sudo .* nftables\n/);
    await stopDev();
    await startDev("cannot find each other by name", "--network=host");
    expect(said).not.toContain("The app is ready");
    expect(existsSync(join(user.home, ".sagong/volumes/data"))).toBe(false);
    await stopDev();
    await expect.poll(ofUser, PATIENT).toEqual([]);
  });
});

/**
 * Other tests have a user with the same id. Only this user's processes have mounts from its home
 * folder.
 */
function isOwnedByUser(pid: number, { home }: OrdinaryUser): boolean {
  try {
    const isRoot = /^Uid:\t0\t/m.test(readFileSync(`/proc/${pid}/status`, "utf8"));
    return (
      !isRoot && readFileSync(`/proc/${pid}/mountinfo`, "utf8").includes(basename(dirname(home)))
    );
  } catch {
    return false; // The process has ended.
  }
}
