/** One command leads from bare servers to a site with a trusted certificate. */
import assert from "node:assert/strict";
import { curl, DOMAIN, liveVersions, sagongOrThrow, seconds, type Step } from "./journey.ts";
import { retryUntil } from "../../support/until.ts";

/** The other servers learn of the certificate a moment after the command. */
const SPREAD_MS = 5_000;

export const firstRelease: Step = async (journey) => {
  const { servers, acmeFlags } = journey;
  const startMs = performance.now();
  const named = servers.map(({ name }) => `root@${name}`);
  const { output } = await sagongOrThrow(journey, ["deploy", "--yes", ...acmeFlags, ...named]);
  assert.ok(output.includes(`https://${DOMAIN}`), `the command names no address:\n${output}`);
  for (const server of servers) {
    const page = await retryUntil(`${server.name} answers`, SPREAD_MS, () =>
      curl(journey, server, `https://${DOMAIN}/`),
    );
    assert.match(page, /<title>Shop</);
  }
  const ms = performance.now() - startMs;
  assert.deepEqual(await liveVersions(journey), [journey.version]);
  for (const server of servers) {
    const words = `-o /dev/null -w '%{http_code} %{redirect_url}' http://${DOMAIN}/cart?a=1`;
    assert.equal(await curl(journey, server, words), `308 https://${DOMAIN}/cart?a=1`);
  }
  return `trusted HTTPS at ${servers.length} servers after ${seconds(ms)}; HTTP redirects`;
};
