/**
 * Checks two rules for every command and every console call. Neither may show a secret's value
 * unless asked, or let untrusted text control the terminal. A new command or call fails here until
 * it is tested or has a documented exemption.
 */
import { readFile } from "node:fs/promises";
import { CALL_NAMES } from "@sagong/console";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { parseAllDocuments } from "yaml";
import { consoleCommand } from "../src/console/console-command.ts";
import { type ObjectsCluster, openObjectsCluster } from "./objects-cluster.ts";
import { NOT_RUN, type CommandRun, RUNS } from "./planted/command-runs.ts";
import { callInputs, signIn, STREAM_INPUTS } from "./planted/console-runs.ts";
import { EVIL, MARKER, PIN, plantHostileText } from "./planted/plant.ts";
import { helpOfAllCommands, type CommandOutput, runCommand } from "./planted/run-command.ts";

let cluster: ObjectsCluster;
let past: string;
let helps: ReadonlyMap<string, string>;

beforeAll(async () => {
  helps = await helpOfAllCommands();
  cluster = await openObjectsCluster();
  past = await plantHostileText(cluster);
}, 120_000);
afterAll(() => cluster.close());

/** Matches control characters. It shares no code with the rule under test. */
const CONTROL = /[^\t\n -~\u00a0-\u2027\u202f-\u2065\u206a-\uffff]/;
const COLOUR = new RegExp(`${"\u001b"}\\[\\d*m`, "g");
/** The marker as text, and in base64 at each of its three alignments. */
const SECRET_FORMS = [0, 1, 2]
  .map((shift) => btoa(`${"-".repeat(shift)}${MARKER}`).slice(4, -4))
  .concat(MARKER, `${PIN}`);
const leaksOf = (text: string): readonly string[] =>
  text.split("\n").filter((line) => SECRET_FORMS.some((form) => line.includes(form)));
const startsWith = (line: string, words: string): boolean => `${line} `.startsWith(`${words} `);

/** Arguments of the formats that need one. */
const TEMPLATES: Readonly<Record<string, string>> = {
  jsonpath: "={..note}{..data}{..text}",
  "custom-columns": "=NOTE:.metadata.annotations.note,DATA:.data",
};

/** The flags for all output formats that the command's help names. */
function formatsOf({ line }: CommandRun): readonly string[] {
  if (line.startsWith("kv "))
    return ["json", "fields", "table", "protobuf"].map((one) => `-w=${one}`);
  const [, help = ""] = [...helps].find(([path]) => startsWith(line, path)) ?? [];
  const [, text = ""] = /--output <format> +output format(.*)/.exec(help) ?? [];
  const names =
    text
      .replaceAll(/<.*?>|\(.*?\)|name: .*/g, (part) => (part.startsWith("name") ? "name" : ""))
      .match(/[-a-z]+/g) ?? [];
  return names
    .filter((name) => name !== "or")
    .map((name) => `--output=${name}${TEMPLATES[name] ?? ""}`);
}

function run(
  { line, stdin, follows }: CommandRun,
  ...flags: readonly string[]
): Promise<CommandOutput> {
  const values: Readonly<Record<string, string>> = {
    DIR: cluster.dir,
    EVIL,
    MARKER,
    PAST: past,
    PRINT: 'echo "$EVIL"; echo "$EVIL" >&2',
  };
  const words = line
    .split(" ")
    .map((word) => word.replaceAll(/\$([A-Z]+)/g, (_all, name) => values[name] ?? ""));
  const env = {
    PATH: process.env["PATH"],
    TMPDIR: cluster.dir,
    KUBECONFIG: cluster.kubeconfig,
    ETCDCTL_ENDPOINTS: cluster.storeUrl,
    EDITOR: `sh ${cluster.dir}/editor.sh`,
  };
  return runCommand([...words, ...flags], { env, stdin, follows });
}

/** The lines of the output that break a rule. */
function findUnsafeLines(
  one: CommandRun,
  format: string,
  { terminal, pipe, out }: CommandOutput,
): readonly string[] {
  const isData = /jsonpath|protobuf/.test(format) || (one.isData && format === "");
  const isRevealed = one.reveals && /json|yaml|columns/.test(format);
  const lines = (text: string, rule: RegExp) => text.split("\n").filter((line) => rule.test(line));
  if (format.endsWith("=json") && out !== "" && !one.follows) JSON.parse(out);
  return [
    ...lines(one.isData ? terminal.replaceAll(COLOUR, "") : terminal, CONTROL),
    ...(isData ? [] : lines(pipe, CONTROL)),
    ...(isData || one.hasLines ? [] : lines(pipe, /^FORGED/)),
    ...(isRevealed ? [] : leaksOf(pipe)),
  ].map((line) => `${format}: ${JSON.stringify(line)}`);
}

it("every command is tested or has a documented exemption", () => {
  const excused = Object.values(NOT_RUN).flatMap((names) => names.split(", "));
  const paths = [...helps.keys()];
  const isRun = (path: string): boolean => RUNS.some(({ line }) => startsWith(line, path));
  expect(paths).toEqual(expect.arrayContaining(["kv lease grant", "create secret tls", "get"]));
  expect(
    paths.filter((path) => isRun(path) === excused.some((name) => startsWith(path, name))),
  ).toEqual([]);
  expect(excused.filter((name) => !paths.some((path) => startsWith(path, name)))).toEqual([]);
  expect(formatsOf({ line: "get pods" })).toHaveLength(6);
});

it.each(RUNS)("sagong $line prints untrusted text safely in every output format", async (one) => {
  const printed = await run(one);
  expect(printed.terminal).toContain(one.shows ?? "");
  expect(printed.pipe).toContain(one.isData ? EVIL : "");
  expect(printed).toMatchObject(one.follows ? {} : { code: one.code ?? 0 });
  const faults = [...findUnsafeLines(one, "", printed)];
  // Errors are the same in all formats.
  for (const format of one.code === 1 || one.hasOneFormat ? [] : formatsOf(one)) {
    faults.push(...findUnsafeLines(one, format, await run(one, format)));
  }
  expect(faults).toEqual([]);
});

it("edit writes no secret value into its comments", async () => {
  const comments = await readFile(`${cluster.dir}/editor.sh.comments`, "utf8");
  expect(comments).toContain("cannot unmarshal number");
  expect(leaksOf(comments)).toEqual([]);
});

it("get prints exact values, including those of a secret", async () => {
  const get = (format: string) => run({ line: `get secret/login -o ${format}` });
  const exact = {
    metadata: { annotations: { note: EVIL } },
    data: { password: btoa(`${MARKER}-2`) },
  };
  expect(JSON.parse((await get("json")).out)).toMatchObject(exact);
  expect(parseAllDocuments((await get("yaml")).out)[0]?.toJS()).toMatchObject(exact);
  expect((await get("jsonpath={.metadata.annotations.note}")).pipe).toBe(EVIL);
});

it("the console shows the values of a secret only on request", async () => {
  const stop = new AbortController();
  let address = "";
  const flags = `--no-open --port=0 --endpoints=${cluster.storeUrl}`;
  const ended = cluster.run(consoleCommand, flags, {
    signal: stop.signal,
    onOut: (out) => (address = out),
  });
  try {
    await vi.waitFor(() => expect(address).toContain("#code="));
    const page = await signIn(address.trim());
    for (const [kind, input] of Object.entries(STREAM_INPUTS)) {
      if (typeof input === "string") continue;
      const update = await page.open(kind, input);
      expect([JSON.parse(update).kind, ...leaksOf(update)]).toEqual(["update"]);
    }
    const revealed = await page.open("object", {
      ...Object(STREAM_INPUTS.object),
      revealsSecrets: true,
    });
    expect(leaksOf(revealed)).toHaveLength(1);
    const inputs = callInputs(JSON.parse(revealed).update.yaml, Number(past));
    expect(Object.keys(inputs).toSorted()).toEqual(CALL_NAMES.toSorted());
    for (const [name, each] of Object.entries(inputs)) {
      if (typeof each === "string") continue;
      const answers = [];
      for (const input of each) {
        const answer = await page.call(name === "confirm" ? "preview" : name, input);
        const { id, canPredict } = JSON.parse(answer.text);
        answers.push(answer);
        if (canPredict) answers.push(await page.call("predict", { id }));
        if (id && name === "confirm") answers.push(await page.call(name, { id }));
      }
      const leaks = answers.flatMap(({ text }) => leaksOf(text));
      expect({ name, answers, leaks }).toMatchObject({
        answers: expect.arrayContaining([expect.objectContaining({ isOk: true })]),
        leaks: [],
      });
    }
  } finally {
    stop.abort();
    await ended;
  }
});
