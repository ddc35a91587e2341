// @ts-check
/**
 * Races for scarce things: disruptions, quota, addresses and node ports. No controller runs, so each
 * race writes the statuses that it needs.
 */

/** @typedef {import("./race.mjs").Race} Race */

/** The ranges of all servers. They are small, so that clients collide and use them up. */
export const SERVICE_RANGES = { ips: "10.96.0.0/28", nodePorts: "30000-30007" };

/** @param {string} name @param {object} [resources] */
function podOf(name, resources) {
  const containers = [{ name: "main", image: "web:1", resources }];
  return { metadata: { name, labels: { app: "web" } }, spec: { containers } };
}

/** Clients evict ready pods, some of them twice, while others patch the budget. @param {Race} race */
async function evictions(race) {
  const pods = race.path("pods");
  const budgets = race.path("poddisruptionbudgets", "policy/v1");
  const count = race.between(8, 12);
  const allowed = race.between(1, 4);
  await race.together(count, async (i) => {
    await race.must("create", pods, podOf(`web-${i}`));
    const status = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] };
    await race.must("merge", `${pods}/web-${i}/status`, { status });
  });
  const spec = { minAvailable: count - allowed, selector: { matchLabels: { app: "web" } } };
  await race.must("create", budgets, { metadata: { name: "web" }, spec });
  const health = { expectedPods: count, currentHealthy: count, desiredHealthy: count - allowed };
  const status = { ...health, observedGeneration: 1, disruptionsAllowed: allowed };
  await race.must("merge", `${budgets}/web/status`, { status });
  const evicted = new Set();
  await race.together(count * 2, async (client) => {
    const patch = { metadata: { annotations: { [`client-${client}`]: "1" } } };
    const name = `web-${race.between(0, count - 1)}`;
    if (client % 4 === 3) return void (await race.send("merge", `${budgets}/web`, patch));
    const eviction = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name } };
    if ((await race.send("create", `${pods}/${name}/eviction`, eviction)).isOk) evicted.add(name);
  });
  const gone = count - (await race.must("get", pods)).items.length;
  race.check(
    gone >= 1 && gone <= allowed,
    `${gone} pods are gone, and the budget allows ${allowed}`,
  );
  race.check(gone === evicted.size, `${gone} pods are gone after ${evicted.size} evictions`);
}

/** Clients create pods and secrets below two quotas. Some names collide. @param {Race} race */
async function quotas(race) {
  const maxSecrets = race.between(3, 8);
  const maxCpu = race.between(6, 12);
  const limits = {
    count: { secrets: String(maxSecrets), pods: "5" },
    cpu: { "requests.cpu": String(maxCpu) },
  };
  for (const [name, hard] of Object.entries(limits)) {
    await race.must("create", race.path("resourcequotas"), { metadata: { name }, spec: { hard } });
    const path = `${race.path("resourcequotas")}/${name}/status`;
    // A full quota shows when a server has noticed it.
    await race.must("merge", path, { status: { hard, used: hard } });
    const probe =
      name === "cpu" ? podOf("probe", { requests: { cpu: "1" } }) : { metadata: { name: "probe" } };
    await race.waitFor(
      403,
      "create",
      `${race.path(name === "cpu" ? "pods" : "secrets")}?dryRun=All`,
      probe,
    );
    const used = Object.fromEntries(Object.keys(hard).map((key) => [key, "0"]));
    await race.must("merge", path, { status: { used } });
    await race.waitFor(
      201,
      "create",
      `${race.path(name === "cpu" ? "pods" : "secrets")}?dryRun=All`,
      probe,
    );
  }
  const writes = await race.together(race.between(30, 40), (client) => {
    const name = `object-${race.between(0, 1) === 0 ? client : race.between(0, 3)}`;
    const pod = podOf(name, { requests: { cpu: String(race.between(1, 3)) } });
    return race.between(0, 1) === 0
      ? race.send("create", race.path("pods"), pod)
      : race.send("create", race.path("secrets"), { metadata: { name } });
  });
  const [pods, secrets, stored] = await Promise.all(
    ["pods", "secrets", "resourcequotas"].map(
      async (one) => (await race.must("get", race.path(one))).items,
    ),
  );
  const cpus = pods.map((/** @type {any} */ { spec }) =>
    Number(spec.containers[0].resources.requests.cpu),
  );
  const cpu = cpus.reduce((/** @type {number} */ a, /** @type {number} */ b) => a + b, 0);
  const usage = { pods: pods.length, secrets: secrets.length, "requests.cpu": cpu };
  for (const { status } of stored) {
    for (const [name, found] of Object.entries(usage).filter(([key]) => key in status.hard)) {
      race.check(
        found <= Number(status.hard[name]),
        `${name}: ${found} exceed ${status.hard[name]}`,
      );
      race.check(
        found <= Number(status.used[name]),
        `${name}: ${found} are counted as ${status.used[name]}`,
      );
    }
  }
  const created = writes.filter(({ isOk }) => isOk).length;
  race.check(
    created === pods.length + secrets.length,
    `${created} creations differ from the stored objects`,
  );
}

/** Clients ask for the same addresses and node ports, for any free ones, and return them. @param {Race} race */
async function addresses(race) {
  const collection = race.path("services");
  const names = Array.from({ length: 16 }, (_, i) => `web-${i}`);
  const withPort = (/** @type {number | undefined} */ nodePort) => ({
    type: "NodePort",
    ports: [{ port: 80, nodePort }],
  });
  /** @returns {readonly [operation: string, path: string, body?: object]} */
  const chooseRequest = () => {
    const name = race.pick(names);
    const path = `${collection}/${name}`;
    const metadata = { name, finalizers: race.pick([[], ["example.com/hold"]]) };
    const ported = withPort(race.pick([undefined, race.between(30_000, 30_007)]));
    const clusterIP = race.pick([undefined, `10.96.0.${race.between(2, 6)}`]);
    const plain = { type: "ClusterIP", ports: [{ port: 80 }] };
    return race.pick([
      ["create", collection, { metadata, spec: { ...ported, clusterIP } }],
      ["create", collection, { metadata, spec: { ...plain, clusterIP } }],
      ["merge", path, { spec: race.pick([ported, plain]) }],
      ["merge", path, { metadata: { finalizers: null }, spec: ported }],
      ["delete", path],
    ]);
  };
  const list = async () => /** @type {any[]} */ ((await race.must("get", collection)).items);
  for (let round = 0; round < 4; round++) {
    await race.together(race.between(20, 30), () => race.send(...chooseRequest()));
    const values = (await list()).flatMap(({ spec }) =>
      [spec.clusterIP, spec.ports[0].nodePort ?? []].flat(),
    );
    const twice = values.filter((value, i) => values.indexOf(value) < i);
    race.check(twice.length === 0, `two services have ${twice.join()}`);
  }
  for (const { metadata } of await list()) {
    await race.must("merge", `${collection}/${metadata.name}`, { metadata: { finalizers: null } });
    if (!metadata.deletionTimestamp) await race.must("delete", `${collection}/${metadata.name}`);
  }
  // All node ports must be free again.
  const ports = Array.from({ length: 8 }, (_, i) => ({
    name: `p${i}`,
    port: i + 1,
    nodePort: 30_000 + i,
  }));
  const all = { metadata: { name: "all" }, spec: { type: "NodePort", ports } };
  const { isOk, body } = await race.send("create", collection, all);
  race.check(isOk, `a node port was not released: ${body.message}`);
  if (isOk) await race.must("delete", `${collection}/all`);
}

/** @type {Readonly<Record<string, (race: Race) => Promise<void>>>} */
export const LIMIT_RACES = { evictions, quotas, addresses };
