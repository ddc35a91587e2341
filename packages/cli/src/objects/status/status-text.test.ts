import { PLAIN } from "@sagong/base/terminal";
import { expect, it } from "vitest";
import { type StatusReport, statusText } from "./status-text.ts";

it("statusText() says so if the time of a change is unknown", () => {
  const change = { subject: { name: "web" }, kind: "Deployment", text: "created" };
  const lists = { incidents: [], progressing: [], apps: [], unchecked: [] };
  const changes = [change, { ...change, time: "1970-01-01T00:00:00Z" }];
  const report = { ...lists, state: "healthy", server: "", checked: 1, changes };
  const view = { style: PLAIN, nowMs: 5_000, columns: undefined, hint: String };
  expect(statusText(report as unknown as StatusReport, view)).toMatch(
    /^ {2}<unknown> +deployment\/web +created\n {2}5s ago /m,
  );
});
