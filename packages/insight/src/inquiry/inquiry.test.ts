import { ApiError, badRequest } from "@sagong/api";
import type { ObjectSession } from "@sagong/client/objects";
import { expect, it } from "vitest";
import type { ContainerLog } from "../why/questions.ts";
import { readReply } from "./inquiry.ts";

/** Reads the log of a container whose runs have printed these texts. `next` starts after one request. */
function readContainerLog(
  runs: ContainerLog["runs"],
  printed: readonly string[] | ApiError,
  next: readonly string[] = [],
): Promise<unknown> {
  let requests = 0;
  const stream = async (path: string): Promise<Iterable<Buffer>> => {
    if (printed instanceof ApiError) throw printed;
    const texts = requests++ === 0 ? printed : [...printed, ...next];
    const text = texts.at(path.includes("previous=true") ? -2 : -1);
    if (text === undefined) throw badRequest("previous terminated container not found");
    return [Buffer.from(text)];
  };
  const session = { calls: { withoutWarnings: () => ({ stream }) } } as unknown as ObjectSession;
  const of = { namespace: "default", pod: "web", container: "main", runs };
  return readReply(session, { kind: "log", of });
}

it.each([
  [["previous", "current"], ["crash"], ["crash"]],
  [["previous", "current"], ["crash", "new run"], ["crash"]],
  [["current", "previous"], ["crash", ""], ["crash"]],
  [["current"], ["crash", ""], []],
  [["current"], [], []],
  [["current", "previous"], ["crash", "unable to retrieve container logs for x"], ["crash"]],
] as const)(
  "readReply() picks the right log from the runs %j if they printed %j",
  async (runs, printed, lines) => {
    expect(await readContainerLog(runs, printed)).toEqual({ kind: "lines", lines });
  },
);

it.each(["", "new run"])(
  "readReply() finds the crash if a run that prints %j starts between two requests",
  async (next) => {
    const crash = { kind: "lines", lines: ["crash"] };
    expect(await readContainerLog(["previous", "current"], ["crash"], [next])).toEqual(crash);
    expect(await readContainerLog(["current", "previous"], ["crash"], [next])).toEqual(crash);
  },
);

it.each(["Forbidden", "InternalError"] as const)(
  "readReply() does not take a log as empty after %s",
  async (reason) => {
    const reply = await readContainerLog(["current"], new ApiError(reason, "no"));
    expect(reply).toMatchObject({ kind: "refused" });
  },
);
