/** The commands after the first release, in the project's folder. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { retryUntil } from "../../support/until.ts";
import {
  appendToFile,
  DOMAIN,
  inspect,
  listContainers,
  sagong,
  sagongOrThrow,
  type Step,
} from "./journey.ts";
import { expectNoFailure, withVisitors } from "./visitors.ts";

const SCHEDULE_MS = 120_000;
const POLL_MS = 5_000;
const JOB = `
  report: { image: local/nginx, command: echo reported, x-schedule: "* * * * *" }
`;
const STAGING = `x-backup: !reset null
x-notify: !reset null
services: { web: { x-domain: staging.${DOMAIN} } }
`;

export const dayTwo: Step = async (journey) => {
  const type = async (line: string): Promise<string> =>
    (await sagongOrThrow(journey, line.split(" "))).output;
  const { visits } = await withVisitors(journey, async () => {
    const undo = appendToFile(journey, "compose.yaml", JOB);
    await type("deploy --yes");
    assert.match(await type("deploy ps"), /api[^]*db[^]*web/);
    assert.match(await type("deploy logs db"), /ready to accept connections/);
    assert.match(await type("deploy exec -T db pg_isready -h 127.0.0.1"), /accepting/);
    const run = await sagong(journey, [
      "deploy",
      "run",
      "-T",
      "api",
      "sh",
      "-c",
      "echo $DATABASE_HOST; exit 7",
    ]);
    assert.deepEqual([run.code, /^db$/m.test(run.output)], [7, true], run.output);
    await type("deploy restart api");
    await type("deploy scale web=4");
    assert.match((await inspect(journey, ["get", "deployment/web"])).output, /4\/4/);
    await type("deploy scale web=3");
    const hasRun = async (): Promise<void> =>
      assert.match(await type("deploy logs report"), /reported/);
    await retryUntil("the job runs", SCHEDULE_MS, hasRun, POLL_MS);
    undo();
    await type("deploy --yes");
  });
  return `ps, logs, exec, run, restart, scale and a scheduled job; ${expectNoFailure(visits)}`;
};

export const besideProduction: Step = async (journey) => {
  const before = await listContainers(journey);
  const { project } = journey.site;
  const { visits } = await withVisitors(journey, async () => {
    await sagongOrThrow(journey, ["backup", "now"]);
    await sagongOrThrow(journey, ["backup", "rehearse", "--yes"]);
    writeFileSync(`${project}/.env.staging`, "API_KEY=of-staging\n");
    writeFileSync(`${project}/compose.staging.yaml`, STAGING);
    const staging = "--environment=staging";
    await sagongOrThrow(journey, ["deploy", "--yes", staging]);
    const { output } = await sagongOrThrow(journey, [
      "deploy",
      "exec",
      staging,
      "-T",
      "api",
      "env",
    ]);
    assert.match(output, /API_KEY=of-staging/);
    assert.equal((await inspect(journey, ["delete", "namespace", "shop-staging"])).code, 0);
  });
  assert.deepEqual(await listContainers(journey), before);
  return `a rehearsed restore and staging leave the app alone; ${expectNoFailure(visits)}`;
};
