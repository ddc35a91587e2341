/** The owner turns on ufw, and allows only ssh and the site. */
import assert from "node:assert/strict";
import { sagongOrThrow, type Step, waitUntilHealthy } from "./journey.ts";

export const ownFirewall: Step = async (journey) => {
  const { servers, site } = journey;
  for (const server of servers)
    await server.runOrThrow(
      `DEBIAN_FRONTEND=noninteractive apt-get install --yes --quiet --no-install-recommends ufw &&
      ufw logging off && ufw allow 22,80,443/tcp && ufw --force enable`,
      { timeoutMs: 300_000 },
    );
  try {
    const { output } = await sagongOrThrow(journey, ["deploy", "ps"]);
    const rules = [...output.matchAll(/runs ufw\. .*: (ssh .*)/g)].map(([, line = ""]) => line);
    assert.equal(rules.length, servers.length, output);
    for (const rule of rules) await site.laptop.runOrThrow(`PATH=${site.env["PATH"]} ${rule}`);
    const logs = await sagongOrThrow(journey, ["deploy", "logs", "--tail=1"]);
    assert.doesNotMatch(logs.output, /firewall/);
    await site.servers.b.reboot();
    await waitUntilHealthy(journey);
    return `the command names ufw on ${rules.length} servers; after its rules, logs and a reboot work`;
  } finally {
    for (const server of servers) await server.runOrThrow("ufw disable");
  }
};
