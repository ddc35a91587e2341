import type { User } from "@sagong/api";
import { microTimeText } from "@sagong/api/meta";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { AuditEvent } from "./audit-event.ts";
import { encodeEvent } from "./encode-event.ts";

const time = fc.integer({ min: 0, max: 4e12 }).map(microTimeText);
const optionalOf = (one: fc.Arbitrary<unknown>) => fc.option(one, { nil: undefined });

/** Generates events. The field order matters and matches `AuditEvent`. */
function eventsOf(text: fc.Arbitrary<string>) {
  const notes = optionalOf(fc.dictionary(text, text));
  const user = fc.record({
    name: text,
    uid: optionalOf(text),
    groups: fc.array(text),
    extra: notes,
  });
  const maybeText = optionalOf(text);
  return fc.record({
    kind: fc.constant("Event"),
    apiVersion: fc.constant("audit.k8s.io/v1"),
    level: fc.constantFrom("Metadata", "RequestResponse"),
    auditID: text,
    stage: fc.constantFrom("RequestReceived", "ResponseComplete"),
    requestURI: text,
    verb: text,
    user: optionalOf(user),
    impersonatedUser: optionalOf(user),
    authenticationMetadata: optionalOf(fc.record({ impersonationConstraint: text })),
    sourceIPs: optionalOf(fc.array(text)),
    userAgent: maybeText,
    objectRef: optionalOf(
      fc.record({
        resource: text,
        namespace: maybeText,
        name: maybeText,
        uid: maybeText,
        apiGroup: maybeText,
        apiVersion: text,
        resourceVersion: maybeText,
        subresource: maybeText,
      }),
    ),
    responseStatus: optionalOf(fc.record({ metadata: fc.constant({}), code: fc.nat(599) })),
    requestObject: optionalOf(fc.object()),
    responseObject: optionalOf(fc.object()),
    requestReceivedTimestamp: time,
    stageTimestamp: time,
    annotations: notes,
  });
}

const userFieldsOf = (one: User | undefined) =>
  one && { username: one.name, uid: one.uid, groups: one.groups, extra: one.extra };

const plain = fc.string({ unit: fc.constantFrom("w", "1", "/", ":", " ") });
const any = fc.string({ unit: "binary" });

describe("encodeEvent()", () => {
  it("matches JSON.stringify for any user input", async () => {
    await fc.assert(
      fc.property(fc.oneof(eventsOf(plain), eventsOf(any)), (one) => {
        const given = one as AuditEvent;
        const by = {
          user: userFieldsOf(given.user) ?? {},
          impersonatedUser: userFieldsOf(given.impersonatedUser),
        };
        expect(encodeEvent(given)).toBe(JSON.stringify({ ...given, ...by }));
      }),
    );
  });
});
