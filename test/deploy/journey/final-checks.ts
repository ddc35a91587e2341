/** The checks after all other steps. */
import assert from "node:assert/strict";
import { askApi, inspect, sagongOrThrow, type Step } from "./journey.ts";
import { MARKER, readNotifications } from "./witnesses.ts";

/** Matches the marker, without putting it into the process list. */
const PATTERN = `[${MARKER[0]}]${MARKER.slice(1)}`;

export const confirmedRows: Step = async (journey) => {
  const { orders } = journey;
  const stored = new Set((await askApi(journey, journey.site.servers.a, "GET /api/orders")).rows);
  assert.ok(orders.length > 0, "no order was confirmed");
  assert.deepEqual(
    orders.filter((id) => !stored.has(id)),
    [],
  );
  assert.equal(new Set(orders).size, orders.length, "a lost order's number was used again");
  return `the database has all ${orders.length} confirmed orders`;
};

/** Needs the steps that break releases, fill disks and lose servers. */
export const notifications: Step = async (journey) => {
  const bodies = readNotifications(journey);
  for (const body of bodies) journey.trace(body);
  const kinds = Map.groupBy(bodies, (body) => String(JSON.parse(body).kind));
  for (const kind of ["release-failed", "server-lost", "disk-filling"])
    assert.ok(kinds.has(kind), `no ${kind}`);
  for (const cause of ["Cannot find package 'forgotten'", "does not exist"])
    assert.equal(bodies.filter((body) => body.includes(cause)).length, 1, cause);
  return [...kinds].map(([kind, own]) => `${own.length} ${kind}`).join(", ");
};

export const hiddenSecrets: Step = async (journey) => {
  await sagongOrThrow(journey, [
    "deploy",
    "exec",
    "-T",
    "api",
    "sh",
    "-c",
    `env | grep -q '${PATTERN}'`,
  ]);
  const objects = await inspect(journey, [
    "get",
    "configmaps,pods,events,namespaces",
    "-A",
    "-o",
    "yaml",
  ]);
  assert.equal(objects.code, 0, objects.output);
  const texts = [...journey.shown, ...readNotifications(journey)];
  assert.deepEqual(
    texts.filter((text) => text.includes(MARKER)),
    [],
  );
  for (const server of journey.servers) {
    const { stdout, stderr } = await server.run(`journalctl | grep '${PATTERN}'
      grep -rl '${PATTERN}' /var/log /var/lib/sagong/images
      find /var/lib/sagong/.sagong -xdev -type f -path '*/logs/*' -exec grep -l '${PATTERN}' {} +`);
    assert.equal(stdout + stderr, "");
  }
  return "no output, log, config map, image, process list or notification has the marker of .env";
};

export const uninstall: Step = async ({ servers }) => {
  for (const server of servers) {
    await server.runOrThrow("sagong uninstall --yes");
    const { stdout } = await server.run(`
      cat /proc/[0-9]*/comm | grep -E 'node|sagong|nginx|postgres|wireguard|runc'
      ls /sys/class/net | grep -vE '^(lo|eth0)$'
      { nft list ruleset; findmnt -rno TARGET; ls /etc/systemd/system; } | grep -i sagong
      ls /var/lib/sagong/.sagong`);
    assert.equal(stdout, "", `${server.name} keeps:\n${stdout}`);
  }
  return "no process, link, rule, mount, unit or data is left";
};
