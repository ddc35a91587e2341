// @ts-check
/** The server of the generated webhooks. */
import { once } from "node:events";
import { createServer } from "node:https";
import { json } from "node:stream/consumers";
import { realClock } from "@sagong/base/real";
import { openPki } from "@sagong/client/pki";
import { PATCHES } from "./rule-manifests.mjs";

/** Applies the patch that the path names, and denies all other requests. @param {string} folder */
export async function startWebhookServer(folder) {
  const pki = await openPki(folder, { clock: realClock(), say: console.log });
  const server = createServer(pki.apiServer, (incoming, outgoing) => {
    const patch = PATCHES[incoming.url?.split(/[/?]/)[1] ?? ""];
    const verdict = patch
      ? { allowed: true, patchType: "JSONPatch", patch: btoa(JSON.stringify([patch])) }
      : { allowed: false };
    json(incoming).then(
      (/** @type {any} */ { request: { uid }, ...review }) =>
        outgoing.end(JSON.stringify({ ...review, response: { uid, ...verdict } })),
      (error) => outgoing.destroy(error),
    );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = /** @type {import("node:net").AddressInfo} */ (server.unref().address());
  return { url: `https://127.0.0.1:${port}`, caBundle: btoa(pki.ca) };
}
