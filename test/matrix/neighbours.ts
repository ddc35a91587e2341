/**
 * The neighbours of a cluster: another account, another computer and another pod. A marker is put
 * into each private place. Root then lists where it is, and each neighbour tries to read it there.
 * A path or a port that is only hard to guess does not count as protected.
 */
import assert from "node:assert/strict";
import { pod } from "./app-objects.ts";
import { MACHINE_ADDRESS, MARKER } from "./outside.ts";
import { eventually, type ScenarioContext, WAIT_MS } from "./scenario.ts";
import type { Shell } from "./shell.ts";

export interface Neighbourhood extends ScenarioContext {
  /** Root of the other computer. */
  readonly computer: Shell;
}

const OTHER_ACCOUNT = ["setpriv", "--reuid=54322", "--regid=54322", "--clear-groups"];
const VAULT_PORT = 8_123;
/** The brackets keep the searching command from finding itself in the process list. */
const PATTERN = `'[${MARKER[0]}]${MARKER.slice(1)}[a-z-]*|BEGIN [A-Z ]*PRIVATE KE[Y]'`;
const VOLUMES = ["claim", "scratch"];
const ALL_KEYS = `'{"key":"AA==","range_end":"AA=="}'`;

/** `image` is `host` on a machine that cannot run images. */
export async function checkNeighbours(stage: Neighbourhood, image: string): Promise<void> {
  const { row, root, user, report } = stage;
  report("neighbours");
  await user.runOrThrow("sagong kv put private", { input: `${MARKER}-key` });
  await user.runOrThrow(
    `kubectl create --validate=false -f - && kubectl wait --for=condition=Ready pod/vault pod/neighbour --timeout=${WAIT_MS}ms`,
    { input: JSON.stringify({ apiVersion: "v1", kind: "List", items: vaultObjects(image) }) },
  );
  const account = root.through(OTHER_ACCOUNT);
  const files = await findMarkedFiles(stage, image);
  const ports = await findPorts(root);
  // With `--network=host`, the user has chosen containers that others can reach.
  const isIsolated = row.network === "pods" && image !== "host";
  const closed = isIsolated ? [...ports, VAULT_PORT] : ports.filter((port) => port !== VAULT_PORT);
  // At once, because each of them waits ten seconds for the ports that do not answer.
  const [ofOwner, ofAccount, ofComputer] = await Promise.all([
    askPorts(user, ["127.0.0.1"], ports),
    askPorts(account, ["127.0.0.1", MACHINE_ADDRESS], closed),
    askPorts(stage.computer, [MACHINE_ADDRESS], closed),
  ]);
  assert.match(ofOwner, /-key/, "the owner reads the key");
  const found = {
    "another account reads files": await account.runOrThrow(
      `xargs -0 grep -aHoE ${PATTERN} 2>/dev/null || true`,
      { input: files.join("\0") },
    ),
    "another account writes files": await account.runOrThrow(
      `xargs -0 sh -c 'for file; do ! test -w "$file" -o -w "\${file%/*}" || echo "$file"; done' sh`,
      { input: files.join("\0") },
    ),
    "another account reads processes": await account.runOrThrow(
      `grep -aHosE ${PATTERN} /proc/[0-9]*/cmdline /proc/[0-9]*/environ /proc/[0-9]*/root/claim/* || true`,
    ),
    "another account reads ports": ofAccount,
    "another computer reads ports": ofComputer,
    ...(isIsolated && (await askVault(stage))),
  };
  assert.deepEqual(Object.fromEntries(Object.entries(found).filter(([, text]) => text)), {});
}

/** The pod `vault` has no service. It copies a secret to its volumes and its log, and serves it. */
function vaultObjects(image: string): readonly object[] {
  const metadata = { name: "vault" };
  const script = `
    for name in ${VOLUMES.join(" ")}; do echo "$SECRET-$name" >"$SAGONG_ROOT/$name/index.html"; done
    echo "$SECRET-log"
    exec ${image === "host" ? "sleep 1000" : `httpd -f -h /scratch -p ${VAULT_PORT}`}`;
  const container = {
    image,
    command: ["sh", "-ec", script],
    envFrom: [{ secretRef: metadata }],
    volumeMounts: [...VOLUMES, "secret"].map((name) => ({ name, mountPath: `/${name}` })),
  };
  const volumes = [
    { name: "claim", persistentVolumeClaim: { claimName: "vault" } },
    { name: "scratch", emptyDir: {} },
    { name: "secret", secret: { secretName: "vault" } },
  ];
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Mi" } } };
  return [
    { apiVersion: "v1", kind: "Secret", metadata, stringData: { SECRET: MARKER } },
    { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, spec: claim },
    pod("vault", container, { volumes }),
    pod("neighbour", { image, command: ["sleep", "1000"] }),
  ];
}

/** Waits until root finds each marker, which proves that the search reaches its place. */
async function findMarkedFiles(stage: Neighbourhood, image: string): Promise<readonly string[]> {
  const { root, user } = stage;
  const places = await user.runOrThrow(
    `printf '%s\\0' "$PWD" "\${HOME-}" "\${TMPDIR-}" /var/lib/sagong /run/sagong`,
  );
  const expected = [...VOLUMES, "log", "key", ...(image === "host" ? [] : ["image"])];
  return eventually("root finds the markers", async () => {
    const lines = await root.runOrThrow(
      `xargs -0 grep -raHoZE --devices=skip ${PATTERN} 2>/dev/null || true`,
      { input: places },
    );
    for (const name of expected) assert.ok(lines.includes(`${MARKER}-${name}`), `no ${name}`);
    return [...new Set(lines.split("\n").map((line) => line.split("\0")[0] ?? ""))];
  });
}

async function findPorts(root: Shell): Promise<readonly number[]> {
  const list = "ss --no-header --listening --tcp --numeric | awk '{ print $4 }'";
  const addresses = (await root.runOrThrow(list)).split("\n");
  return [...new Set(addresses.map((address) => Number(address.split(":").at(-1))))];
}

/** Asks each port for its first page and for all keys. Returns the markers in the answers. */
async function askPorts(
  shell: Shell,
  hosts: readonly string[],
  ports: readonly number[],
): Promise<string> {
  const urls = `{http,https}://{${hosts.join()}}:{${ports.join()}}`;
  const curl = "curl --parallel --silent --insecure --noproxy '*' --max-time 10";
  const answers = await shell.runOrThrow(
    `${curl} '${urls}/' & ${curl} --data ${ALL_KEYS} '${urls}/v3/kv/range' || true; wait`,
  );
  const values = [...answers.matchAll(/"value":"([^"]*)"/g)].map(([, value = ""]) => atob(value));
  const markers = [answers, ...values].join("\n").match(new RegExp(`${MARKER}[a-z-]*`, "g"));
  return [...new Set(markers)].join(" ");
}

/** Tries the pod's own address: from the other computer with a route, and against a policy. */
async function askVault({ user, computer }: Neighbourhood): Promise<Record<string, string>> {
  const address = await user.runOrThrow("kubectl get pod vault -o 'jsonpath={.status.podIP}'");
  const request = String.raw`printf 'GET / HTTP/1.0\r\n\r\n' | kubectl exec -i neighbour -- nc -w 2 ${address} ${VAULT_PORT}`;
  await eventually("another pod reads the vault while no policy forbids it", async () =>
    assert.ok((await user.runOrThrow(request)).includes(MARKER)),
  );
  await computer.runOrThrow(`ip route add ${address} via ${MACHINE_ADDRESS}`);
  const routed = await askPorts(computer, [address], [VAULT_PORT]);
  const spec = { podSelector: { matchLabels: { app: "vault" } }, policyTypes: ["Ingress"] };
  const policy = { apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", spec };
  await user.runOrThrow("kubectl create --validate=false -f -", {
    input: JSON.stringify({ ...policy, metadata: { name: "vault" } }),
  });
  await eventually("the policy stops another pod", async () =>
    assert.equal((await user.run(request)).stdout, ""),
  );
  return { "another computer reads the pod's address": routed };
}
