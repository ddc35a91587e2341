import { expect, it } from "vitest";
import { eventDetailsAnnotations } from "@sagong/api/extensions";
import { ACME_REASONS, acmeStatusOf } from "./acme-certificate.ts";

it("acmeStatusOf() finds a certificate's events by their details, whatever their message says", () => {
  const events = ["web", "other"].map((secret) => ({
    metadata: { annotations: eventDetailsAnnotations({ secret, text: `no DNS for ${secret}` }) },
    involvedObject: {},
    reason: ACME_REASONS.failed,
    message: "secret/web: another wording",
  }));
  const request = { secretName: "web", hosts: ["web.test"], refusals: [], field: "spec.tls[0]" };
  const status = acmeStatusOf(request, { secret: undefined, events, nowMs: 0, isEnabled: true });
  expect(status).toMatchObject({ state: "missing", warnings: ["no DNS for web"] });
});
