/** Two witnesses of the whole journey: the team's webhook, and a reader of the process list. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { hasCode } from "@sagong/base";
import { spawnDaemon } from "../../support/spawn-daemon.ts";
import { LAPTOP_ADDRESS } from "../support/cloud-network.ts";
import type { Journey } from "./journey.ts";

/** Each variable of `.env` has this text. */
export const MARKER = "marker7f3a9c";
export const WEBHOOK_URL: string = `http://${LAPTOP_ADDRESS}:8099/${MARKER}`;

const PROCESS_LIST_MS = 500;
export const WEBHOOK = `http.createServer(async (request, response) => {
  fs.appendFileSync(process.argv[1], Buffer.concat(await request.toArray()) + "\\n");
  response.end();
}).listen(8099)`;

/** Returns the function that stops them. */
export function startWitnesses({ site, folder, shown }: Journey): () => void {
  const file = `${folder}/notifications`;
  writeFileSync(file, "");
  const [program, ...words] = [...site.laptop.prefix, process.execPath, "-e", WEBHOOK, file];
  const webhook = spawnDaemon(program, words);
  // This machine sees the processes of the laptop and of all servers.
  const timer = setInterval(() => {
    for (const pid of readdirSync("/proc").filter(Number)) {
      try {
        shown.add(readFileSync(`/proc/${pid}/cmdline`, "utf8"));
      } catch (error) {
        if (!hasCode(error, "ENOENT") && !hasCode(error, "ESRCH")) throw error; // The process has ended.
      }
    }
  }, PROCESS_LIST_MS);
  return () => {
    clearInterval(timer);
    webhook.kill();
  };
}

/** Returns the body of each request to the webhook. */
export function readNotifications({ folder }: Journey): readonly string[] {
  return readFileSync(`${folder}/notifications`, "utf8").split("\n").filter(Boolean);
}
