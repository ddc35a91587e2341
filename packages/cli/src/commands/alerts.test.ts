import { typeCommand } from "@sagong/base/testing";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { alertsCommand } from "./alerts.ts";

it("alertsCommand() prints the same rules for Prometheus and for the Prometheus Operator", async () => {
  const file = parse((await typeCommand(alertsCommand, [])).out) as unknown;
  expect(file).toMatchObject({ groups: [{ name: "sagong-store" }, {}, {}] });
  const { out } = await typeCommand(alertsCommand, ["--operator", "--namespace=observability"]);
  expect(parse(out)).toEqual({
    apiVersion: "monitoring.coreos.com/v1",
    kind: "PrometheusRule",
    metadata: { name: "sagong", namespace: "observability" },
    spec: file,
  });
});
